package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.capacity.ClientPressure.ClientLoad;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CutoverBatcherTest {
    private static final long TIMEOUT_NS = 100;

    private final CutoverBatcher batcher = new CutoverBatcher(TIMEOUT_NS);
    private long nowNs;

    private int addShards(int source, int shards) {
        return (int) IntStream.range(0, shards)
                .filter(shard -> batcher.tryAdd(source))
                .count();
    }

    @Test
    void shardsWaitForNextBatchWhileOthersAreSealed() {
        batcher.startPoll(1, ClientLoad.NONE);
        assertThat(addShards(7, 1)).isEqualTo(1);
        batcher.startPoll(2, ClientLoad.NONE);
        assertThat(addShards(7, 3)).as("the first batch is in flight").isZero();
        batcher.startPoll(3, ClientLoad.NONE);
        batcher.onSealed(7);
        assertThat(addShards(7, 3)).isZero();
        batcher.startPoll(4, ClientLoad.NONE);
        assertThat(addShards(7, 3))
                .as("a shard was sealed in the previous poll")
                .isZero();
        batcher.startPoll(5, ClientLoad.NONE);
        assertThat(addShards(7, 40)).isEqualTo(CutoverBatcher.MAX_BATCH_SIZE);
    }

    @Test
    void groupsDoNotWaitForEachOther() {
        batcher.startPoll(1, ClientLoad.NONE);
        assertThat(addShards(7, 2)).isEqualTo(2);
        assertThat(addShards(8, 2)).isEqualTo(2);
    }

    @Test
    void unobservedBatchTimesOut() {
        batcher.startPoll(1, ClientLoad.NONE);
        assertThat(addShards(7, 2)).isEqualTo(2);
        batcher.startPoll(TIMEOUT_NS, ClientLoad.NONE);
        assertThat(addShards(7, 2)).isZero();
        batcher.startPoll(1 + TIMEOUT_NS, ClientLoad.NONE);
        assertThat(addShards(7, 2)).isEqualTo(2);
    }

    @Test
    void congestionUsesMinimumBatchAndLongPause() {
        batcher.startPoll(1_000, ClientLoad.DEGRADED);
        assertThat(addShards(7, 40)).isEqualTo(CutoverBatcher.MIN_BATCH_SIZE);
        for (long ns = 1_001; ns <= 1_010; ns++) {
            batcher.startPoll(ns, ClientLoad.DEGRADED);
            batcher.onSealed(7);
        }
        batcher.startPoll(1_050, ClientLoad.DEGRADED);
        assertThat(addShards(7, 3))
                .as("the batch took 10 ns and ended 40 ns ago")
                .isZero();
        batcher.startPoll(1_169, ClientLoad.DEGRADED);
        assertThat(addShards(7, 3)).isZero();
        batcher.startPoll(1_170, ClientLoad.DEGRADED);
        assertThat(addShards(7, 3)).isEqualTo(CutoverBatcher.MIN_BATCH_SIZE);
    }

    @Test
    void pauseEndsWhenClientsAreIdleOrAfterOneSecond() {
        batcher.startPoll(0, ClientLoad.DEGRADED);
        assertThat(addShards(7, 1)).isEqualTo(1);
        assertThat(addShards(8, 1)).isEqualTo(1);
        long endNs = TimeUnit.MINUTES.toNanos(1);
        batcher.startPoll(endNs, ClientLoad.DEGRADED);
        batcher.onSealed(7);
        batcher.onSealed(8);
        batcher.startPoll(endNs + 1, ClientLoad.DEGRADED);
        batcher.startPoll(endNs + 2, ClientLoad.NONE);
        assertThat(addShards(7, 1)).as("no client load").isEqualTo(1);
        batcher.startPoll(endNs + TimeUnit.SECONDS.toNanos(1) - 1, ClientLoad.DEGRADED);
        assertThat(addShards(8, 1)).isZero();
        batcher.startPoll(endNs + TimeUnit.SECONDS.toNanos(1), ClientLoad.DEGRADED);
        assertThat(addShards(8, 1)).isEqualTo(1);
    }

    @Test
    void batchSizeGrowsAdditivelyAndHalvesOnCongestion() {
        for (int size = CutoverBatcher.MIN_BATCH_SIZE;
                size <= CutoverBatcher.MAX_BATCH_SIZE;
                size += CutoverBatcher.MIN_BATCH_SIZE) {
            assertThat(runBatch(ClientLoad.NORMAL, CutoverBatcher.SLOW_BATCH_NS))
                    .isEqualTo(size);
        }
        assertThat(runBatch(ClientLoad.NORMAL, CutoverBatcher.SLOW_BATCH_NS + 1))
                .isEqualTo(CutoverBatcher.MAX_BATCH_SIZE);
        assertThat(runBatch(ClientLoad.NORMAL, 1)).isEqualTo(CutoverBatcher.MAX_BATCH_SIZE / 2);
        assertThat(runBatch(ClientLoad.DEGRADED, 1)).isEqualTo(CutoverBatcher.MAX_BATCH_SIZE / 4);

        nowNs += CutoverBatcher.RESET_AFTER_NS;
        assertThat(runBatch(ClientLoad.NORMAL, 1)).isEqualTo(CutoverBatcher.MIN_BATCH_SIZE);
    }

    @Test
    void pauseIsShortWithoutCongestion() {
        runBatch(ClientLoad.NORMAL, 10);
        batcher.startPoll(nowNs + 10 * CutoverBatcher.PAUSE_FACTOR - 1, ClientLoad.NORMAL);
        assertThat(addShards(7, 1)).isZero();
        batcher.startPoll(nowNs + 10 * CutoverBatcher.PAUSE_FACTOR, ClientLoad.NORMAL);
        assertThat(addShards(7, 1)).isOne();
    }

    /** Runs one batch after the maximum pause and returns its size. */
    private int runBatch(ClientLoad clients, long durationNs) {
        nowNs += TimeUnit.SECONDS.toNanos(1);
        batcher.startPoll(nowNs, clients);
        int size = addShards(7, 100);
        nowNs += durationNs;
        batcher.startPoll(nowNs, clients);
        batcher.onSealed(7);
        batcher.startPoll(nowNs, clients);
        return size;
    }
}
