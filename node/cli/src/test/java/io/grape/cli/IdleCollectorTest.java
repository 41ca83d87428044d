package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IdleCollectorTest {
    private static final long LIVE_BYTES = 40 << 20;

    private long cpuNs;
    private long usedBytes = LIVE_BYTES;
    private long survivingBytes = LIVE_BYTES;
    private int collections;

    private final IdleCollector collector = new IdleCollector(() -> cpuNs, () -> usedBytes, () -> {
        collections++;
        usedBytes = survivingBytes;
    });

    @Test
    void garbageOfALoadIsCollectedOnceTheProcessIsIdle() {
        usedBytes += IdleCollector.MIN_GROWTH_BYTES;
        cpuNs += IdleCollector.INTERVAL_NS / 2;
        collector.run();
        assertThat(collections).isZero();

        collector.run();
        collector.run();
        assertThat(collections).isOne();
    }

    @Test
    void liveObjectsAreNotCollectedAgain() {
        usedBytes += 2 * IdleCollector.MIN_GROWTH_BYTES;
        survivingBytes = usedBytes;

        collector.run();
        collector.run();

        assertThat(collections).isOne();
    }

    @Test
    void smallGrowthAndALargeHeapAreLeftAlone() {
        usedBytes += IdleCollector.MIN_GROWTH_BYTES - 1;
        collector.run();
        usedBytes = IdleCollector.MAX_USED_BYTES + 1;
        collector.run();

        assertThat(collections).isZero();
    }
}
