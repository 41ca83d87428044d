package io.grape.durability.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the concurrency, fairness and rate limits of outgoing snapshots. */
class SnapshotSendLimiterTest {
    private static final long SECOND_NS = 1_000_000_000L;

    @TempDir
    Path directory;

    @Test
    void slotsAreSharedAcrossGroupsAndReusedAfterRelease() {
        SnapshotSendLimiter limiter = new SnapshotSendLimiter(1 << 20, 2);
        assertThat(limiter.admit(1, 7, 0, 0)).isTrue();
        assertThat(limiter.admit(2, 7, 0, 0)).isTrue();
        assertThat(limiter.admit(1, 8, 0, 0)).isFalse();
        assertThat(limiter.activeStreams(1, 0)).isEqualTo(1);
        assertThat(limiter.activeStreams(2, 0)).isEqualTo(1);
        assertThat(limiter.admit(1, 7, 4096, SECOND_NS)).isTrue();
        limiter.release(2, 7);
        assertThat(limiter.admit(1, 8, 0, SECOND_NS)).isTrue();
        assertThat(limiter.admit(2, 7, 0, SECOND_NS)).isFalse();
        assertThat(limiter.activeStreams(1, SECOND_NS)).isEqualTo(2);
    }

    @Test
    void stalledStreamYieldsSlotToWaitingStream() {
        SnapshotSendLimiter limiter = new SnapshotSendLimiter(1 << 20, 1);
        assertThat(limiter.admit(1, 7, 0, 0)).isTrue();
        for (long nowNs = 0; nowNs <= SnapshotSendLimiter.STALL_TIMEOUT_NS; nowNs += SECOND_NS) {
            assertThat(limiter.admit(1, 7, 0, nowNs)).isTrue();
            assertThat(limiter.admit(1, 8, 0, nowNs)).isFalse();
        }
        long laterNs = SnapshotSendLimiter.STALL_TIMEOUT_NS + 1;
        assertThat(limiter.admit(1, 7, 0, laterNs))
                .as("a stalled stream yields")
                .isFalse();
        assertThat(limiter.activeStreams(1, laterNs)).isZero();
        assertThat(limiter.admit(1, 8, 0, laterNs)).isTrue();
        assertThat(limiter.admit(1, 7, 0, laterNs)).isFalse();
    }

    @Test
    void stalledStreamResumesIfNoneIsWaiting() {
        SnapshotSendLimiter limiter = new SnapshotSendLimiter(1 << 20, 1);
        assertThat(limiter.admit(1, 7, 0, 0)).isTrue();
        assertThat(limiter.admit(1, 7, 0, 2 * SnapshotSendLimiter.STALL_TIMEOUT_NS + 1))
                .isTrue();
        assertThat(limiter.admit(1, 7, 4096, 3 * SnapshotSendLimiter.STALL_TIMEOUT_NS))
                .isTrue();
        // Late progress renews the slot immediately.
        assertThat(limiter.admit(1, 7, 8192, 5 * SnapshotSendLimiter.STALL_TIMEOUT_NS))
                .isTrue();
    }

    @Test
    void rateLimitIsSharedByAllStreams() {
        SnapshotSendLimiter limiter = new SnapshotSendLimiter(1 << 20, 4);
        assertThat(limiter.hasTokens(0)).isTrue();
        limiter.consume(3 << 20, 0);
        assertThat(limiter.hasTokens(1)).isFalse();
        assertThat(limiter.hasTokens(SECOND_NS / 2)).isFalse();
        assertThat(limiter.hasTokens(SECOND_NS + SECOND_NS / 2)).isTrue();
    }

    @Test
    void singleSlotServesLaggingFollowersSequentially() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 5, CheckpointCluster.checkpointEvery(300, 20), 4096)) {
            cluster.sendLimiter(new SnapshotSendLimiter(1L << 40, 1));
            cluster.startAll();
            cluster.createCollection("a");
            int leader = cluster.leader().nodeId();
            int first = leader % 5 + 1;
            int second = first % 5 + 1;
            cluster.kill(first);
            cluster.kill(second);
            cluster.write(1, 0, 1500);
            cluster.runUntil("a compaction", () -> cluster.replica(leader).log().firstIndex() > 1000);
            CheckpointReplica firstFollower = cluster.start(first);
            CheckpointReplica secondFollower = cluster.start(second);
            AtomicInteger maxStreams = new AtomicInteger();
            cluster.beforeStep(() -> maxStreams.accumulateAndGet(
                    (int) cluster.replica(leader).checkpoints().counters().get(CheckpointCounter.ACTIVE_STREAMS),
                    Math::max));
            cluster.awaitConvergence();
            assertThat(firstFollower.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isEqualTo(1);
            assertThat(secondFollower.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isEqualTo(1);
            assertThat(maxStreams).hasValue(1);
        }
    }
}
