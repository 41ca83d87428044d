package io.grape.durability.snapshot;

import static io.grape.durability.checkpoint.StoreSection.BLOCK_BYTES;
import static io.grape.durability.snapshot.IncrementalSyncWriter.MAX_UNSYNCED_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.common.FaultException;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.durability.replica.FullDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that snapshots keep the amount of unsynced data small. */
class IncrementalSyncWriterTest {
    /** Large enough for each array to have its own blocks. */
    private static final int SEGMENT_ROWS = 1 << 17;

    private final FullDisk disk = new FullDisk(Long.MAX_VALUE);

    @TempDir
    Path directory;

    @Test
    void snapshotIsSyncedIncrementally() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(200, 20), SEGMENT_ROWS)) {
            CheckpointReplica lagging = startLaggingFollower(cluster);

            cluster.awaitConvergence();

            assertThat(lagging.checkpoints().counters().get(CheckpointCounter.RECEIVED_BYTES))
                    .isGreaterThan(2L * MAX_UNSYNCED_BYTES);
            assertUnsyncedBytesBounded();
        }
    }

    @Test
    void syncFailureStopsFollower() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(200, 20), SEGMENT_ROWS)) {
            CheckpointReplica lagging = startLaggingFollower(cluster);
            disk.failSyncs();

            assertThatThrownBy(cluster::awaitConvergence)
                    .hasMessageContaining("segment-")
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            ex -> assertThat(ex.severity()).isEqualTo(FaultException.Severity.FAIL_NODE));
            assertThat(lagging.checkpoints().counters().get(CheckpointCounter.INSTALLED))
                    .isZero();
        }
    }

    @Test
    void concurrentlyDeletedFileIsNotDiskFailure() throws IOException {
        IncrementalSyncWriter writer = new IncrementalSyncWriter(disk);
        writer.writeAt(directory.resolve("first"), ByteBuffer.allocate(1), 0);
        Files.delete(directory.resolve("first"));

        assertThatThrownBy(
                        () -> writer.writeAt(directory.resolve("second"), ByteBuffer.allocate(MAX_UNSYNCED_BYTES), 0))
                .isInstanceOf(NoSuchFileException.class);
    }

    private CheckpointReplica startLaggingFollower(CheckpointCluster cluster) throws Exception {
        cluster.startAll();
        cluster.createCollection("a");
        CheckpointReplica leader = cluster.leader();
        int follower = leader.nodeId() % 3 + 1;
        cluster.kill(follower);
        long before = leader.log().lastIndex();
        // Overwriting points adds a block of deletions.
        cluster.write(1, 0, 10);
        cluster.write(1, 0, 200);
        cluster.runUntil("a compaction", () -> leader.log().firstIndex() > before + 1);
        cluster.files(disk);
        return cluster.start(follower);
    }

    private void assertUnsyncedBytesBounded() {
        assertThat(disk.maxUnsyncedBytes()).isPositive().isLessThan(MAX_UNSYNCED_BYTES + BLOCK_BYTES);
    }
}
