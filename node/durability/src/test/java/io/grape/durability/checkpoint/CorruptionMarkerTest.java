package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.durability.replica.SimulatedCrashException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a corruption marker applies only to the checkpoint for which it was written. */
class CorruptionMarkerTest {
    @TempDir
    Path directory;

    /** Returns a file system that crashes just before deleting a corruption marker. */
    private static CheckpointFiles crashBeforeMarkerDeletion() {
        CheckpointFiles delegate = new PlatformCheckpointFiles();
        return (CheckpointFiles) Proxy.newProxyInstance(
                CheckpointFiles.class.getClassLoader(),
                new Class<?>[] {CheckpointFiles.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("delete")
                            && arguments[0].toString().endsWith(".damage")) {
                        throw new SimulatedCrashException(CheckpointStep.OLD_REMOVED);
                    }
                    try {
                        return method.invoke(delegate, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static void markCorrupt(Path home) {
        new CheckpointDirectory(
                        home.resolve("checkpoints"),
                        home.resolve("collections"),
                        new PlatformCheckpointFiles(),
                        CheckpointStep.Listener.NONE)
                .markCorrupt(new FaultException(
                        FaultException.Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, "a block is corrupt", null));
    }

    @Test
    void orphanedMarkerDoesNotInvalidateLaterCheckpointWithSameIndex() throws Exception {
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(1_000_000, 1_000_000), 1024)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 50);
            cluster.awaitConvergence();
            int member = cluster.leader().nodeId() % 3 + 1;
            long index = cluster.replica(member).appliedIndex();
            cluster.stop(member);

            markCorrupt(cluster.directory(member));
            cluster.files(crashBeforeMarkerDeletion());
            assertThatThrownBy(() -> cluster.start(member)).isInstanceOf(SimulatedCrashException.class);
            cluster.files(new PlatformCheckpointFiles());
            CheckpointReplica replaying = cluster.start(member);
            assertThat(replaying.appliedIndex())
                    .as("the corrupt checkpoint is discarded")
                    .isZero();
            cluster.awaitConvergence();
            assertThat(replaying.appliedIndex()).isEqualTo(index);

            cluster.stop(member);
            assertThat(cluster.start(member).appliedIndex())
                    .as("the new checkpoint is loaded")
                    .isEqualTo(index);
        }
    }
}
