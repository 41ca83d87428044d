package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a follower receives a snapshot when the leader has compacted the entries it needs. */
class SnapshotInstallTest {
    /** Large enough for multi-block files and multi-chunk blocks. */
    private static final int ROWS = 16_384;

    @TempDir
    Path directory;

    @Test
    void aStoppedFollowerCatchesUpBySnapshot() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(400, 50), ROWS)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 100);
            cluster.awaitSameState();
            int follower = follower(cluster);
            cluster.kill(follower);
            writePast(cluster, 5000);
            Replica late = cluster.start(follower);
            cluster.awaitSameState();
            assertThat(late.checkpoints().counters().installed()).isEqualTo(1);

            // An installed snapshot also serves as a checkpoint for restart.
            cluster.kill(follower);
            cluster.write(1, 0, 10);
            assertThat(cluster.start(follower).applied()).isGreaterThan(1000);
            cluster.awaitSameState();
        }
    }

    @Test
    void aBrokenStreamGoesOnWhereItWas() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(400, 50), ROWS)) {
            int follower = killPast(cluster, 3000);
            cluster.dropEvery(7);
            Replica late = cluster.start(follower);
            cluster.run("a partial transfer", () -> late.checkpoints().counters().incomingBytes() > 1 << 20);
            long held = late.checkpoints().counters().incomingBytes();
            cluster.kill(follower);
            Replica again = cluster.start(follower);
            cluster.awaitSameState();
            assertThat(again.checkpoints().counters().installed()).isEqualTo(1);
            assertThat(again.checkpoints().counters().skippedBytes()).isGreaterThan(held / 2);
        }
    }

    @Test
    void blocksThatAreHereAlreadyAreNotSent() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(400, 50), 1024)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 3000);
            cluster.awaitSameState();
            int follower = follower(cluster);
            cluster.run(
                    "the follower's checkpoint",
                    () -> cluster.at(follower).checkpoints().counters().lastIndex() > 2500);
            cluster.kill(follower);
            cluster.write(1, 10_000, 11_000);
            cluster.run("the leader's compaction", () -> {
                Checkpoint newest = leaderOf(cluster).checkpoints().newest();
                return newest != null
                        && newest.index() > 3500
                        && leaderOf(cluster).log().firstIndex() > 3400;
            });
            Replica late = cluster.start(follower);
            cluster.awaitSameState();
            CheckpointCounters received = late.checkpoints().counters();
            assertThat(received.installed()).isEqualTo(1);
            assertThat(received.skippedBytes()).isGreaterThan(2 * 1024 * 120);
            // The current leader's checkpoint may be older than the one sent, so compare with an up-to-date one.
            Replica leader = leaderOf(cluster);
            leader.checkpoints().request();
            cluster.run("an up-to-date checkpoint", () -> newestIndex(leader) == leader.applied());
            Checkpoint whole = leader.checkpoints().newest();
            assertThat(received.receivedBytes())
                    .isPositive()
                    .isLessThan(new SnapshotLayout(whole.manifest(), whole.manifestBytes()).totalBytes());
        }
    }

    @Test
    void aBlockThatArrivesSpoiledIsAskedForAgain() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(400, 50), ROWS)) {
            int follower = killPast(cluster, 2000);
            Replica late = cluster.start(follower, step -> {
                if (step == CheckpointStep.INCOMING_MANIFEST) {
                    cluster.spoilBlocks(3);
                }
            });
            cluster.awaitSameState();
            assertThat(late.checkpoints().counters().installed()).isEqualTo(1);
            assertThat(late.checkpoints().counters().rejectedBlocks()).isPositive();
        }
    }

    @Test
    void aNodeThatStopsBeforeItsApplyThreadHasTakenASnapshotOverStopsCleanly() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(400, 50), ROWS)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 10);
            cluster.awaitSameState();
            int follower = follower(cluster);
            cluster.kill(follower);
            writePast(cluster, 2000);
            // Checkpoints are written asynchronously and may lag far behind the log.
            cluster.run(
                    "a recent snapshot",
                    () -> leaderOf(cluster).checkpoints().snapshots().index() > 1000);
            Replica late = cluster.start(follower, step -> {
                if (step == CheckpointStep.INSTALLED) {
                    cluster.at(follower).holdUpApply();
                }
            });
            cluster.run("the install", () -> late.checkpoints().counters().installed() == 1);
            assertThat(late.applied()).isLessThan(late.log().firstIndex());
            long installed = late.checkpoints().snapshots().index();
            cluster.stop(follower);
            assertThat(cluster.start(follower).applied()).isGreaterThan(1000).isEqualTo(installed);
            cluster.awaitSameState();
        }
    }

    @Test
    void aNodeThatStopsDoesNotWaitForAnApplyThreadThatHasEndedToHoldStill() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(400, 50), ROWS)) {
            int follower = killPast(cluster, 2000);
            AtomicBoolean isReady = new AtomicBoolean();
            cluster.start(follower, step -> {
                if (step == CheckpointStep.INCOMING_FORCED) {
                    cluster.at(follower).holdUpApply();
                    isReady.set(true);
                }
            });
            cluster.run("all blocks", isReady::get);
            long begunNs = System.nanoTime();
            cluster.kill(follower);
            assertThat(Duration.ofNanos(System.nanoTime() - begunNs))
                    .as("shutdown must not wait for the 30-second pause timeout")
                    .isLessThan(Duration.ofSeconds(15));
        }
    }

    private static long newestIndex(Replica replica) {
        Checkpoint newest = replica.checkpoints().newest();
        return newest == null ? 0 : newest.index();
    }

    private static Replica leaderOf(Cluster cluster) {
        try {
            return cluster.leader();
        } catch (Exception ex) {
            throw new AssertionError(ex);
        }
    }

    private static int follower(Cluster cluster) throws Exception {
        return cluster.leader().nodeId() % 3 + 1;
    }

    /** Starts all nodes, kills a follower and compacts the leader's log past it. Returns the follower's id. */
    private static int killPast(Cluster cluster, int entries) throws Exception {
        cluster.startAll();
        cluster.createCollection("a");
        int follower = follower(cluster);
        cluster.kill(follower);
        writePast(cluster, entries);
        return follower;
    }

    private static void writePast(Cluster cluster, int entries) throws Exception {
        long before = cluster.leader().log().lastIndex();
        cluster.write(1, 0, entries);
        cluster.run(
                "a compaction past the follower", () -> leaderOf(cluster).log().firstIndex() > before + 1);
    }
}
