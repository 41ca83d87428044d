package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SealStatsTest {
    private static final int SHARD = 5;
    private static final long MIGRATION = 9;

    private final SealStats stats = new SealStats();

    @Test
    void leaderMeasuresFromSealUntilWritesResume() {
        stats.observe(SHARD, MIGRATION, false, true, 10);
        stats.observe(SHARD, MIGRATION, true, true, 20);
        stats.observe(SHARD, MIGRATION, true, true, 30);
        stats.observe(SHARD, MIGRATION, false, true, 50);
        assertThat(stats.lastNs(SHARD)).isEqualTo(30);
        assertThat(stats.count()).isOne();
    }

    @Test
    void followerRecordsNothing() {
        stats.observe(SHARD, MIGRATION, true, false, 20);
        stats.observe(SHARD, MIGRATION, false, false, 5_000);
        assertThat(stats.count()).isZero();
        assertThat(stats.maxNs()).isZero();
    }

    @Test
    void leaderElectedDuringSealIncludesElectionTime() {
        stats.observe(SHARD, MIGRATION, true, false, 20);
        stats.observe(SHARD, MIGRATION, true, true, 520);
        stats.observe(SHARD, MIGRATION, false, true, 540);
        assertThat(stats.lastNs(SHARD)).isEqualTo(520);
    }

    @Test
    void leaderDeposedDuringSealRecordsFullDuration() {
        stats.observe(SHARD, MIGRATION, true, true, 20);
        stats.observe(SHARD, MIGRATION, true, false, 520);
        stats.observe(SHARD, MIGRATION, false, false, 540);
        assertThat(stats.lastNs(SHARD)).isEqualTo(520);
    }
}
