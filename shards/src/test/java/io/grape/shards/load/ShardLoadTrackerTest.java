package io.grape.shards.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.grape.codecs.GrapeException;
import org.junit.jupiter.api.Test;

class ShardLoadTrackerTest {
    private static final long SECOND_NS = 1_000_000_000L;
    private final ShardLoadTracker tracker = new ShardLoadTracker(4, 0);

    @Test
    void bothAveragesEqualConstantRate() {
        for (int second = 1; second <= 100; second++) {
            recordLoad(2, 50);
            tracker.sample(second * SECOND_NS);
        }
        assertThat(tracker.shortTermRate(2, LoadMetric.WRITES)).isCloseTo(50, within(1e-6));
        assertThat(tracker.longTermRate(2, LoadMetric.WRITES)).isCloseTo(50, within(1e-6));
        assertThat(tracker.longTermRate(2, LoadMetric.BYTES)).isCloseTo(5000, within(1e-3));
        assertThat(tracker.longTermRate(2, LoadMetric.READS)).isCloseTo(50, within(1e-6));
        assertThat(tracker.longTermRate(2, LoadMetric.CPU_NS)).isCloseTo(1500, within(1e-3));
        assertThat(tracker.longTermRate(1, LoadMetric.WRITES)).isZero();
    }

    @Test
    void burstAffectsShortTermRateMoreThanLongTermRate() {
        tracker.sample(SECOND_NS);
        recordLoad(0, 1000);
        tracker.sample(2 * SECOND_NS);
        assertThat(tracker.shortTermRate(0, LoadMetric.WRITES)).isCloseTo(1000 * (1 - Math.exp(-0.1)), within(1e-6));
        assertThat(tracker.longTermRate(0, LoadMetric.WRITES))
                .isCloseTo(1000 * (1 - Math.exp(-1 / 300.0)), within(1e-6));
    }

    @Test
    void rateIsIndependentOfSamplingInterval() {
        ShardLoadTracker sampledRarely = new ShardLoadTracker(1, 0);
        ShardLoadTracker sampledOften = new ShardLoadTracker(1, 0);
        sampledRarely.sample(SECOND_NS);
        sampledOften.sample(SECOND_NS);
        for (int second = 2; second <= 21; second++) {
            sampledRarely.add(0, LoadMetric.READS, 10);
            sampledOften.add(0, LoadMetric.READS, 10);
            sampledOften.sample(second * SECOND_NS);
        }
        sampledRarely.sample(21 * SECOND_NS);
        assertThat(sampledRarely.shortTermRate(0, LoadMetric.READS))
                .isCloseTo(sampledOften.shortTermRate(0, LoadMetric.READS), within(1e-9));
    }

    @Test
    void sampleWithoutElapsedTimeIsIgnored() {
        recordLoad(0, 10);
        tracker.sample(0);
        tracker.sample(-5);
        assertThat(tracker.shortTermRate(0, LoadMetric.WRITES)).isZero();
        tracker.sample(SECOND_NS);
        assertThat(tracker.shortTermRate(0, LoadMetric.WRITES)).isEqualTo(10);
    }

    @Test
    void rejectsZeroShardCount() {
        assertThatThrownBy(() -> new ShardLoadTracker(0, 0)).isInstanceOf(GrapeException.class);
    }

    private void recordLoad(int shard, int operations) {
        tracker.add(shard, LoadMetric.READS, operations);
        tracker.add(shard, LoadMetric.WRITES, operations);
        tracker.add(shard, LoadMetric.BYTES, 100L * operations);
        tracker.add(shard, LoadMetric.CPU_NS, 30L * operations);
    }
}
