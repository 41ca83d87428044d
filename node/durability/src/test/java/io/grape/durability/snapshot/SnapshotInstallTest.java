package io.grape.durability.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.platform.Counters;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a follower receives a snapshot when the leader has compacted the entries it needs. */
class SnapshotInstallTest {
    /** Large enough for multi-block files and multi-chunk blocks. */
    private static final int ROWS = 16_384;

    @TempDir
    Path directory;

    @Test
    void stoppedFollowerCatchesUpBySnapshot() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(400, 50), ROWS)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 100);
            cluster.awaitConvergence();
            int follower = follower(cluster);
            cluster.kill(follower);
            writeUntilCompacted(cluster, 5000);
            CheckpointReplica lagging = cluster.start(follower);
            cluster.awaitConvergence();
            assertThat(lagging.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isEqualTo(1);

            // An installed snapshot also serves as a checkpoint for restart.
            cluster.kill(follower);
            cluster.write(1, 0, 10);
            assertThat(cluster.start(follower).appliedIndex()).isGreaterThan(1000);
            cluster.awaitConvergence();
        }
    }

    @Test
    void interruptedTransferResumes() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(400, 50), ROWS)) {
            int follower = createLaggingFollower(cluster, 3000);
            cluster.dropEvery(7);
            CheckpointReplica lagging = cluster.start(follower);
            cluster.runUntil(
                    "a partial transfer",
                    () -> lagging.checkpoints().counters().get(CheckpointCounter.INCOMING_BYTES) > 1 << 20);
            long receivedBytes = lagging.checkpoints().counters().get(CheckpointCounter.INCOMING_BYTES);
            cluster.kill(follower);
            CheckpointReplica restarted = cluster.start(follower);
            cluster.awaitConvergence();
            assertThat(restarted.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isEqualTo(1);
            assertThat(restarted.checkpoints().counters().get(CheckpointCounter.SKIPPED_BYTES))
                    .isGreaterThan(receivedBytes / 2);
        }
    }

    @Test
    void locallyAvailableBlocksAreNotSent() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(400, 50), 1024)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 3000);
            cluster.awaitConvergence();
            int follower = follower(cluster);
            cluster.runUntil(
                    "the follower's checkpoint",
                    () -> cluster.replica(follower).checkpoints().counters().get(CheckpointCounter.LAST_INDEX) > 2500);
            cluster.kill(follower);
            cluster.write(1, 10_000, 11_000);
            cluster.runUntil("the leader's compaction", () -> {
                Checkpoint newest = leaderOf(cluster).checkpoints().newest();
                return newest != null
                        && newest.index() > 3500
                        && leaderOf(cluster).log().firstIndex() > 3400;
            });
            CheckpointReplica lagging = cluster.start(follower);
            cluster.awaitConvergence();
            Counters<CheckpointCounter> received = lagging.checkpoints().counters();
            assertThat(received.get(CheckpointCounter.INSTALLED)).isEqualTo(1);
            assertThat(received.get(CheckpointCounter.SKIPPED_BYTES)).isGreaterThan(2 * 1024 * 120);
            // The current leader's checkpoint may be older than the one sent, so compare with an up-to-date one.
            CheckpointReplica leader = leaderOf(cluster);
            leader.checkpoints().request();
            cluster.runUntil("an up-to-date checkpoint", () -> newestIndex(leader) == leader.appliedIndex());
            Checkpoint complete = leader.checkpoints().newest();
            assertThat(received.get(CheckpointCounter.RECEIVED_BYTES))
                    .isPositive()
                    .isLessThan(new SnapshotLayout(complete.manifest(), complete.manifestBytes(), IndexFiles.NONE)
                            .totalBytes());
        }
    }

    @Test
    void corruptBlockIsRequestedAgain() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(400, 50), ROWS)) {
            int follower = createLaggingFollower(cluster, 2000);
            CheckpointReplica lagging = cluster.start(follower, step -> {
                if (step == CheckpointStep.INCOMING_MANIFEST) {
                    cluster.corruptChunks(3);
                }
            });
            cluster.awaitConvergence();
            assertThat(lagging.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isEqualTo(1);
            assertThat(lagging.checkpoints().counters().get(CheckpointCounter.REJECTED_BLOCKS))
                    .isPositive();
        }
    }

    @Test
    void shutdownWithPendingSnapshotIsClean() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(400, 50), ROWS)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 10);
            cluster.awaitConvergence();
            int follower = follower(cluster);
            cluster.kill(follower);
            writeUntilCompacted(cluster, 2000);
            // Checkpoints are written asynchronously and may lag far behind the log.
            cluster.runUntil(
                    "a recent snapshot",
                    () -> leaderOf(cluster).checkpoints().snapshots().index() > 1000);
            CheckpointReplica lagging = cluster.start(follower, step -> {
                if (step == CheckpointStep.INSTALLED) {
                    cluster.replica(follower).suspendApply();
                }
            });
            cluster.runUntil(
                    "the install", () -> lagging.checkpoints().counters().get(CheckpointCounter.INSTALLED) == 1);
            assertThat(lagging.appliedIndex()).isLessThan(lagging.log().firstIndex());
            long installed = lagging.checkpoints().snapshots().index();
            cluster.stop(follower);
            assertThat(cluster.start(follower).appliedIndex())
                    .isGreaterThan(1000)
                    .isEqualTo(installed);
            cluster.awaitConvergence();
        }
    }

    @Test
    @Tag("slow")
    void replicaRecoversFromShutdownWhileWaitingForApplyThreadToPause() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(400, 50), ROWS)) {
            int follower = createLaggingFollower(cluster, 2000);
            AtomicBoolean isReady = new AtomicBoolean();
            cluster.start(follower, step -> {
                if (step == CheckpointStep.INCOMING_SYNCED) {
                    cluster.replica(follower).suspendApply();
                    isReady.set(true);
                }
            });
            cluster.runUntil("all blocks", isReady::get);
            cluster.kill(follower);
            cluster.start(follower);
            cluster.awaitConvergence();
        }
    }

    @Test
    void corruptLogEntryIsReplacedBySnapshotInsteadOfBeingSent() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(400, 50), 1024)) {
            cluster.startAll();
            int follower = follower(cluster);
            cluster.kill(follower);
            cluster.createCollection("needle");
            cluster.write(1, 0, 10);
            Path segment = cluster.directory(cluster.leader().nodeId()).resolve("journal/00000000.journal");
            Files.writeString(
                    segment,
                    Files.readString(segment, StandardCharsets.ISO_8859_1).replace("needle", "noodle"),
                    StandardCharsets.ISO_8859_1,
                    StandardOpenOption.WRITE);

            CheckpointReplica lagging = cluster.start(follower);
            cluster.awaitConvergence();
            assertThat(lagging.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isEqualTo(1);
        }
    }

    @Test
    void abandonedSnapshotIsWithdrawnBeforeItsFilesAreWrittenAgain() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(400, 50), 1024)) {
            int follower = createLaggingFollower(cluster, 500);
            Path home = cluster.directory(follower);
            var files = new GroupDirectories(home.resolve("checkpoints"), home.resolve("collections"));
            List<Boolean> hadManifest = new CopyOnWriteArrayList<>();
            CompletableFuture<Boolean> published = new CompletableFuture<>();
            CompletableFuture<Boolean> partitioned = new CompletableFuture<>();
            CheckpointReplica lagging = cluster.start(follower, step -> {
                if (step == CheckpointStep.INCOMING_SYNCED) {
                    hadManifest.add(StoredCheckpoints.newest(files).isPresent());
                } else if (step == CheckpointStep.MANIFEST_DURABLE) {
                    published.complete(true);
                    partitioned.join();
                }
            });
            cluster.runUntil("the manifest", published::isDone);
            cluster.dropEvery(1);
            cluster.step();
            partitioned.complete(true);
            cluster.runUntil(
                    "the timeout", () -> lagging.checkpoints().counters().get(CheckpointCounter.INCOMING_BYTES) == 0);
            cluster.dropEvery(Integer.MAX_VALUE);
            cluster.awaitConvergence();
            assertThat(hadManifest).containsExactly(false, false);
        }
    }

    private static long newestIndex(CheckpointReplica replica) {
        Checkpoint newest = replica.checkpoints().newest();
        return newest == null ? 0 : newest.index();
    }

    private static CheckpointReplica leaderOf(CheckpointCluster cluster) {
        try {
            return cluster.leader();
        } catch (Exception ex) {
            throw new AssertionError(ex);
        }
    }

    private static int follower(CheckpointCluster cluster) throws Exception {
        return cluster.leader().nodeId() % 3 + 1;
    }

    /** Starts all nodes, kills a follower and compacts the leader's log past it. Returns the follower's id. */
    private static int createLaggingFollower(CheckpointCluster cluster, int entries) throws Exception {
        cluster.startAll();
        cluster.createCollection("a");
        int follower = follower(cluster);
        cluster.kill(follower);
        writeUntilCompacted(cluster, entries);
        return follower;
    }

    private static void writeUntilCompacted(CheckpointCluster cluster, int entries) throws Exception {
        long before = cluster.leader().log().lastIndex();
        cluster.write(1, 0, entries);
        cluster.runUntil(
                "a compaction past the follower", () -> leaderOf(cluster).log().firstIndex() > before + 1);
    }
}
