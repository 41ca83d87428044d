package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** What deaths and power cuts at the steps of a checkpoint and of an install have in common. */
final class StepTrials {
    private StepTrials() {}

    /** The steps of a checkpoint and of the compaction behind it. */
    static Stream<CheckpointStep> ofACheckpoint() {
        return Stream.of(
                CheckpointStep.CAPTURED,
                CheckpointStep.STORES_FORCED,
                CheckpointStep.CHECKSUMMED,
                CheckpointStep.MANIFEST_WRITTEN,
                CheckpointStep.MANIFEST_FORCED,
                CheckpointStep.MANIFEST_RENAMED,
                CheckpointStep.MANIFEST_DURABLE,
                CheckpointStep.OLD_REMOVED,
                CheckpointStep.COMPACTED);
    }

    /** The steps of an install. */
    static Stream<CheckpointStep> ofAnInstall() {
        return Stream.of(
                CheckpointStep.INCOMING_MANIFEST,
                CheckpointStep.INCOMING_BLOCK,
                CheckpointStep.INCOMING_FORCED,
                CheckpointStep.MANIFEST_WRITTEN,
                CheckpointStep.MANIFEST_FORCED,
                CheckpointStep.MANIFEST_RENAMED,
                CheckpointStep.MANIFEST_DURABLE,
                CheckpointStep.INSTALLED,
                CheckpointStep.SWAPPED);
    }

    /** Does what must end with the death at a step. */
    static void untilItDies(CheckpointStep step, ThrowingCallable work) {
        try {
            work.call();
        } catch (Died expected) {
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
     * The node alone, started after its death, replays and holds every write up to a mark, and takes more.
     *
     * @param applied that it reaches at least
     */
    static void assertHoldsAll(Cluster cluster, Replica after, long applied, long mark, String what) throws Exception {
        cluster.run(
                "the replay",
                () -> after.applied() >= applied
                        && after.applied() == after.log().lastIndex());
        // What was in the log but not applied yet may have come with it.
        long newest = cluster.newestMark(after, 1);
        assertThat(newest).as(what).isGreaterThanOrEqualTo(mark);
        cluster.assertHoldsAllThrough(after, 1, newest);
        cluster.write(1, 0, 100);
    }

    /** Three members, one of which is stopped and then left behind what the others' logs reach; returns that one. */
    static int stoppedFollowerBehindTheLog(Cluster cluster) throws Exception {
        cluster.startAll();
        cluster.createCollection("a");
        cluster.write(1, 0, 50);
        int follower = cluster.leader().nodeId() % 3 + 1;
        cluster.kill(follower);
        cluster.write(1, 0, 1500);
        Replica leader = cluster.leader();
        cluster.run("a compaction", () -> leader.log().firstIndex() > 100);
        return follower;
    }
}
