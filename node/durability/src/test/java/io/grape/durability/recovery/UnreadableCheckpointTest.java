package io.grape.durability.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a media error on a manifest counts as corruption, but a permission error does not. */
class UnreadableCheckpointTest {
    @TempDir
    Path directory;

    private interface ManifestReader {
        byte[] read(Path file) throws IOException;
    }

    /** Returns the real file system with manifest reads overridden. */
    private static CheckpointFiles filesWithReader(ManifestReader reader) {
        CheckpointFiles delegate = new PlatformCheckpointFiles();
        return (CheckpointFiles) Proxy.newProxyInstance(
                CheckpointFiles.class.getClassLoader(),
                new Class<?>[] {CheckpointFiles.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("read")) {
                        return reader.read((Path) arguments[0]);
                    }
                    try {
                        return method.invoke(delegate, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static byte[] badBlock(Path file) {
        throw new VectorsException(Reason.CORRUPT_FILE, "file " + file + " cannot be read at offset 4096: EIO");
    }

    @Test
    void permissionErrorFailsStartupWithoutDiscardingCheckpoint() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 50), 4096)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 700);
            cluster.awaitConvergence();
            int member = cluster.leader().nodeId() % 3 + 1;
            CheckpointReplica before = cluster.replica(member);
            cluster.runUntil("a compaction", () -> before.log().firstIndex() > 300);
            cluster.kill(member);
            cluster.files(filesWithReader(file -> {
                throw new AccessDeniedException(file.toString());
            }));
            assertThatThrownBy(() -> cluster.start(member))
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.code()).isEqualTo(ErrorCode.IO_FAILURE))
                    .hasMessageContaining(".checkpoint");
            cluster.files(new PlatformCheckpointFiles());
            CheckpointReplica restarted = cluster.start(member);
            assertThat(restarted.appliedIndex()).isPositive();
            assertThat(restarted.log().isUnderRepair()).isFalse();
            cluster.awaitConvergence();
        }
    }

    @Test
    void mediaErrorIsRepairedInClusterAndFatalOnSingleNode() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory.resolve("three"), 3, CheckpointCluster.checkpointEvery(300, 50), 4096)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 700);
            cluster.awaitConvergence();
            int member = cluster.leader().nodeId() % 3 + 1;
            CheckpointReplica before = cluster.replica(member);
            cluster.runUntil("a compaction", () -> before.log().firstIndex() > 300);
            cluster.kill(member);
            cluster.files(filesWithReader(UnreadableCheckpointTest::badBlock));
            CheckpointReplica restarted = cluster.start(member);
            assertThat(restarted.log().isUnderRepair()).isTrue();
            cluster.awaitConvergence();
            cluster.write(1, 0, 20);
            cluster.awaitConvergence();
            assertThat(restarted.log().isUnderRepair()).isFalse();
        }
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory.resolve("alone"), 1, CheckpointCluster.checkpointEvery(60, 0), 4096)) {
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 200);
            cluster.runUntil("compacted", () -> replica.log().firstIndex() > 60);
            // Let the snapshot marker reach the journal.
            cluster.step();
            cluster.step();
            cluster.stop(1);
            cluster.files(filesWithReader(UnreadableCheckpointTest::badBlock));
            assertThatThrownBy(() -> cluster.start(1))
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                    .hasMessageContainingAll("cannot be read at offset 4096", "no peers", "restore a backup");
        }
    }
}
