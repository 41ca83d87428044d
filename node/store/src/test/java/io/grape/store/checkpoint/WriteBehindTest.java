package io.grape.store.checkpoint;

import static io.grape.store.checkpoint.StoreSection.BLOCK_BYTES;
import static io.grape.store.checkpoint.WriteBehind.MOST_UNFORCED_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that snapshots and backups keep the amount of unsynced data small. */
class WriteBehindTest {
    /** Large enough for each column to have its own blocks. */
    private static final int SEGMENT_ROWS = 1 << 17;

    private final FullDisk disk = new FullDisk(Long.MAX_VALUE);

    @TempDir
    Path directory;

    @Test
    void aSnapshotGoesToTheDiskWhileItArrives() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(200, 20), SEGMENT_ROWS)) {
            Replica late = startBehindTheLog(cluster);

            cluster.awaitSameState();

            assertThat(late.checkpoints().counters().receivedBytes()).isGreaterThan(2L * MOST_UNFORCED_BYTES);
            assertLittleWasUnforced();
        }
    }

    @Test
    void aFollowerStopsIfBlocksCannotBeForced() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(200, 20), SEGMENT_ROWS)) {
            Replica late = startBehindTheLog(cluster);
            disk.refuseForces();

            assertThatThrownBy(cluster::awaitSameState)
                    .hasMessageContaining("segment-")
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            ex -> assertThat(ex.severity()).isEqualTo(FaultException.Severity.FAIL_NODE));
            assertThat(late.checkpoints().counters().installed()).isZero();
        }
    }

    @Test
    void aBackupGoesToTheDiskWhileItIsTaken() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 10);
            cluster.stop(1);
        }
        Path data = directory.resolve("data");
        for (String part : List.of("checkpoints", "collections")) {
            ForgetfulDisk.copy(
                    directory.resolve("n1").resolve(part), data.resolve(part).resolve("0"));
        }

        List<CheckpointCopy.Summary> copied =
                CheckpointCopy.copy(data, directory.resolve("backup"), null, Replica.NO_SHARD_TABLE, disk, CheckpointStep.Listener.NONE);

        assertThat(copied.getFirst().bytes()).isGreaterThan(2L * MOST_UNFORCED_BYTES);
        assertLittleWasUnforced();
    }

    @Test
    void aFileThatWasRemovedMeanwhileIsNoFailureOfTheDisk() throws IOException {
        WriteBehind behind = new WriteBehind(disk);
        behind.writeAt(directory.resolve("first"), ByteBuffer.allocate(1), 0);
        Files.delete(directory.resolve("first"));

        assertThatThrownBy(
                        () -> behind.writeAt(directory.resolve("second"), ByteBuffer.allocate(MOST_UNFORCED_BYTES), 0))
                .isInstanceOf(NoSuchFileException.class);
    }

    private Replica startBehindTheLog(Cluster cluster) throws Exception {
        cluster.startAll();
        cluster.createCollection("a");
        Replica leader = cluster.leader();
        int follower = leader.nodeId() % 3 + 1;
        cluster.kill(follower);
        long before = leader.log().lastIndex();
        cluster.write(1, 0, 210);
        cluster.run("a compaction", () -> leader.log().firstIndex() > before + 1);
        cluster.files(disk);
        return cluster.start(follower);
    }

    private void assertLittleWasUnforced() {
        assertThat(disk.mostUnforcedBytes()).isPositive().isLessThan(MOST_UNFORCED_BYTES + BLOCK_BYTES);
    }
}
