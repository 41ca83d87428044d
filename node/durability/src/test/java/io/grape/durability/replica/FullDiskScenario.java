package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.platform.Counters;
import io.grape.store.request.Requests;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills the disk at each write of a checkpoint or snapshot installation. Existing state must survive, and work must
 * resume once space is available.
 */
class FullDiskScenario {
    @TempDir
    Path directory;

    @Test
    void failedCheckpointIsRetriedWithoutNewWrites() throws Exception {
        FullDisk files = new FullDisk(Long.MAX_VALUE);
        CheckpointPolicy byTime = new CheckpointPolicy(
                1L << 40, 1L << 40, TimeUnit.SECONDS.toNanos(10), 0, new CheckpointPolicy.Trailing(0, 0));
        try (CheckpointCluster cluster = new CheckpointCluster(directory, 1, byTime, CheckpointReplica.SEGMENT_ROWS)) {
            cluster.files(files);
            CheckpointReplica replica = cluster.start(1);
            files.allowWrites(0);
            cluster.createCollection("a");
            cluster.runUntil("a failure", () -> replica.checkpoints().counters().get(CheckpointCounter.FAILED) > 0);
            files.allowWrites(Long.MAX_VALUE);

            replica.propose(new Requests().timeAdvance(1, 60_000));

            cluster.runUntil(
                    "a checkpoint", () -> replica.checkpoints().counters().get(CheckpointCounter.COMPLETED) > 0);
        }
    }

    @Test
    void fullDiskFailsOnlyCurrentCheckpoint() throws Exception {
        FullDisk files = new FullDisk(Long.MAX_VALUE);
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.files(files);
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 100);
            cluster.runUntil(
                    "a checkpoint", () -> replica.checkpoints().counters().get(CheckpointCounter.COMPLETED) > 0);
            files.allowWrites(0);
            long before = replica.checkpoints().counters().get(CheckpointCounter.LAST_INDEX);
            cluster.write(1, 0, 100);
            cluster.runUntil("a failure", () -> replica.checkpoints().counters().get(CheckpointCounter.FAILED) > 0);
            assertThat(replica.checkpoints().counters().get(CheckpointCounter.LAST_INDEX))
                    .isEqualTo(before);
            files.allowWrites(Long.MAX_VALUE);
            cluster.write(1, 100, 200);
            cluster.runUntil(
                    "the next checkpoint",
                    () -> replica.checkpoints().counters().get(CheckpointCounter.LAST_INDEX) > before);
            long hash = replica.hash();
            long applied = replica.appliedIndex();
            cluster.kill(1);
            CheckpointReplica restarted = cluster.start(1);
            cluster.runUntil("the replay", () -> restarted.appliedIndex() >= applied);
            assertThat(restarted.hash()).isEqualTo(hash);
        }
    }

    @Test
    void snapshotInstallRecoversFromFullDiskAtAnyWrite() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(200, 20), 4096)) {
            cluster.startAll();
            cluster.createCollection("a");
            int follower = cluster.leader().nodeId() % 3 + 1;
            boolean allWritesTested = false;
            for (long allowedWrites = 0; !allWritesTested && allowedWrites < 40; allowedWrites++) {
                cluster.kill(follower);
                cluster.files(new PlatformCheckpointFiles());
                CheckpointReplica leader = cluster.leader();
                long before = leader.log().lastIndex();
                cluster.write(1, 600 * allowedWrites, 600 * allowedWrites + 600);
                cluster.runUntil("a compaction", () -> leader.log().firstIndex() > before + 1);
                FullDisk disk = new FullDisk(allowedWrites);
                cluster.files(disk);
                CheckpointReplica lagging = cluster.start(follower);
                Counters<CheckpointCounter> counters = lagging.checkpoints().counters();
                cluster.runUntil(
                        "the installation to fail or complete",
                        () -> counters.get(CheckpointCounter.FAILED) > 0
                                || counters.get(CheckpointCounter.INSTALLED) > 0);
                allWritesTested = counters.get(CheckpointCounter.FAILED) == 0;
                if (!allWritesTested) {
                    assertThat(disk.rejectedWrites()).isPositive();
                    assertThat(lagging.failure()).isNull();
                }
                disk.allowWrites(Long.MAX_VALUE);
                cluster.awaitConvergence();
                assertThat(counters.get(CheckpointCounter.INSTALLED))
                        .as("disk full after %d writes", allowedWrites)
                        .isEqualTo(1);
            }
            assertThat(allWritesTested).isTrue();
        }
    }
}
