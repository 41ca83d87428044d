package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower whose entries are gone from the leader's log gets a checkpoint instead. */
class SnapshotInstallTest {
    /** Some files of more than one block, and of more than one chunk a block. */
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

            // What was installed is a checkpoint like any other.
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
            cluster.run("a part", () -> late.checkpoints().counters().incomingBytes() > 1 << 20);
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
                    "its checkpoint",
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
            // Who leads now may lag with its checkpoint behind the one that was sent: only one of everything is
            // comparable.
            Replica leader = leaderOf(cluster);
            leader.checkpoints().request();
            cluster.run("a checkpoint of everything", () -> newestIndex(leader) == leader.applied());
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
            // Checkpoints are written beside the entries, and may be far behind them.
            cluster.run(
                    "a late snapshot",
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
                    .as("the patience with one that runs is half a minute")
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

    /** Starts all nodes and kills a follower, whose log has been compacted past what it has when this returns. */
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
