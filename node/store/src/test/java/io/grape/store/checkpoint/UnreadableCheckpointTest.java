package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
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

    private interface Reading {
        byte[] read(Path file) throws IOException;
    }

    /** Returns the real file system with manifest reads overridden. */
    private static CheckpointFiles filesThatRead(Reading reading) {
        CheckpointFiles platform = new PlatformCheckpointFiles();
        return (CheckpointFiles) Proxy.newProxyInstance(
                CheckpointFiles.class.getClassLoader(),
                new Class<?>[] {CheckpointFiles.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("read")) {
                        return reading.read((Path) arguments[0]);
                    }
                    try {
                        return method.invoke(platform, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static byte[] badBlock(Path file) {
        throw new VectorsException(
                Reason.CORRUPT_FILE, "file " + file + " cannot be read at offset 4096: EIO");
    }

    @Test
    void aManifestThatMayNotBeOpenedRefusesTheStartOfAMemberAndNothingIsGivenUp() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 50), 4096)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 700);
            cluster.awaitSameState();
            int member = cluster.leader().nodeId() % 3 + 1;
            Replica before = cluster.at(member);
            cluster.run("a compaction", () -> before.log().firstIndex() > 300);
            cluster.kill(member);
            cluster.files(filesThatRead(file -> {
                throw new AccessDeniedException(file.toString());
            }));
            assertThatThrownBy(() -> cluster.start(member))
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.code()).isEqualTo(ErrorCode.IO_FAILURE))
                    .hasMessageContaining(".checkpoint");
            cluster.files(new PlatformCheckpointFiles());
            Replica after = cluster.start(member);
            assertThat(after.applied()).isPositive();
            assertThat(after.log().isUnderRepair()).isFalse();
            cluster.awaitSameState();
        }
    }

    @Test
    void aManifestThatTheDiskDoesNotGiveIsRepairedByAMemberAndRefusedByANodeAlone() throws Exception {
        try (Cluster cluster = new Cluster(directory.resolve("three"), 3, Cluster.every(300, 50), 4096)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 700);
            cluster.awaitSameState();
            int member = cluster.leader().nodeId() % 3 + 1;
            Replica before = cluster.at(member);
            cluster.run("a compaction", () -> before.log().firstIndex() > 300);
            cluster.kill(member);
            cluster.files(filesThatRead(UnreadableCheckpointTest::badBlock));
            Replica after = cluster.start(member);
            assertThat(after.log().isUnderRepair()).isTrue();
            cluster.awaitSameState();
            cluster.write(1, 0, 20);
            cluster.awaitSameState();
            assertThat(after.log().isUnderRepair()).isFalse();
        }
        try (Cluster cluster = new Cluster(directory.resolve("alone"), 1, Cluster.every(60, 0), 4096)) {
            Replica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 200);
            cluster.run("compacted", () -> replica.log().firstIndex() > 60);
            // Let the snapshot marker reach the journal.
            cluster.turn();
            cluster.turn();
            cluster.stop(1);
            cluster.files(filesThatRead(UnreadableCheckpointTest::badBlock));
            assertThatThrownBy(() -> cluster.start(1))
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                    .hasMessageContainingAll("cannot be read at offset 4096", "no peers", "restore a backup");
        }
    }
}
