package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SealTimesTest {
    private static final int SHARD = 5;
    private static final long MIGRATION = 9;

    private final SealTimes times = new SealTimes();

    @Test
    void aLeaderCountsFromTheSealUntilWritesGoOn() {
        times.saw(SHARD, MIGRATION, false, true, 10);
        times.saw(SHARD, MIGRATION, true, true, 20);
        times.saw(SHARD, MIGRATION, true, true, 30);
        times.saw(SHARD, MIGRATION, false, true, 50);
        assertThat(times.lastNs(SHARD)).isEqualTo(30);
        assertThat(times.count()).isOne();
    }

    @Test
    void aReplicaThatLedNothingCountsNothing() {
        times.saw(SHARD, MIGRATION, true, false, 20);
        times.saw(SHARD, MIGRATION, false, false, 5_000);
        assertThat(times.count()).isZero();
        assertThat(times.maxNs()).isZero();
    }

    @Test
    void whoIsElectedMeanwhileCountsTheElectionToo() {
        times.saw(SHARD, MIGRATION, true, false, 20);
        times.saw(SHARD, MIGRATION, true, true, 520);
        times.saw(SHARD, MIGRATION, false, true, 540);
        assertThat(times.lastNs(SHARD)).isEqualTo(520);
    }

    @Test
    void whoIsDeposedMeanwhileCountsToTheEnd() {
        times.saw(SHARD, MIGRATION, true, true, 20);
        times.saw(SHARD, MIGRATION, true, false, 520);
        times.saw(SHARD, MIGRATION, false, false, 540);
        assertThat(times.lastNs(SHARD)).isEqualTo(520);
    }
}
