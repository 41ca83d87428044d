package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointStep;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Helpers shared by the crash and power loss tests. */
final class CrashTestSupport {
    private CrashTestSupport() {}

    /** Returns the steps of a checkpoint and the subsequent log compaction. */
    static Stream<CheckpointStep> checkpointSteps() {
        return Stream.of(
                CheckpointStep.CAPTURED,
                CheckpointStep.STORES_SYNCED,
                CheckpointStep.CHECKSUMMED,
                CheckpointStep.MANIFEST_WRITTEN,
                CheckpointStep.MANIFEST_SYNCED,
                CheckpointStep.MANIFEST_RENAMED,
                CheckpointStep.MANIFEST_DURABLE,
                CheckpointStep.OLD_REMOVED,
                CheckpointStep.COMPACTED);
    }

    /** Returns the steps of a snapshot installation. */
    static Stream<CheckpointStep> installSteps() {
        return Stream.of(
                CheckpointStep.INCOMING_MANIFEST,
                CheckpointStep.INCOMING_BLOCK,
                CheckpointStep.INCOMING_SYNCED,
                CheckpointStep.MANIFEST_WRITTEN,
                CheckpointStep.MANIFEST_SYNCED,
                CheckpointStep.MANIFEST_RENAMED,
                CheckpointStep.MANIFEST_DURABLE,
                CheckpointStep.INSTALLED,
                CheckpointStep.SWAPPED);
    }

    /** Runs an action and asserts that it crashes at the given step. */
    static void runUntilCrash(CheckpointStep step, ThrowingCallable action) {
        try {
            action.call();
        } catch (SimulatedCrashException expected) {
            assertThat(expected).hasMessage(step.name());
            return;
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable failure) {
            throw new AssertionError(failure);
        }
        throw new AssertionError(step + " was not reached");
    }

    /**
     * Asserts that a restarted single node recovers every write up to a stamp and accepts new writes.
     *
     * @param minAppliedIndex index that replay must reach
     */
    static void assertRecovered(
            CheckpointCluster cluster,
            CheckpointReplica restarted,
            long minAppliedIndex,
            long stamp,
            String description)
            throws Exception {
        cluster.runUntil(
                "the replay",
                () -> restarted.appliedIndex() >= minAppliedIndex
                        && restarted.appliedIndex() == restarted.log().lastIndex());
        // Replay may also include writes that were logged but not applied before the crash.
        long newest = cluster.latestStamp(restarted, 1);
        assertThat(newest).as(description).isGreaterThanOrEqualTo(stamp);
        cluster.assertContainsWritesThrough(restarted, 1, newest);
        cluster.write(1, 0, 100);
    }

    /** Starts three members, kills a follower and compacts the leader's log past it. Returns the follower's id. */
    static int createLaggingFollower(CheckpointCluster cluster) throws Exception {
        cluster.startAll();
        cluster.createCollection("a");
        cluster.write(1, 0, 50);
        int follower = cluster.leader().nodeId() % 3 + 1;
        cluster.kill(follower);
        cluster.write(1, 0, 1500);
        CheckpointReplica leader = cluster.leader();
        cluster.runUntil("a compaction", () -> leader.log().firstIndex() > 100);
        return follower;
    }
}
