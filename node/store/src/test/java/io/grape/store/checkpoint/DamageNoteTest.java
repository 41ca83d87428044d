package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a corruption marker applies only to the checkpoint for which it was written. */
class DamageNoteTest {
    @TempDir
    Path directory;

    /** Returns a file system that crashes just before deleting a corruption marker. */
    private static CheckpointFiles filesThatDieBeforeANoteGoes() {
        CheckpointFiles platform = new PlatformCheckpointFiles();
        return (CheckpointFiles) Proxy.newProxyInstance(
                CheckpointFiles.class.getClassLoader(),
                new Class<?>[] {CheckpointFiles.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("delete")
                            && arguments[0].toString().endsWith(".damage")) {
                        throw new Died(CheckpointStep.OLD_REMOVED);
                    }
                    try {
                        return method.invoke(platform, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static void noteDamage(Path home) {
        new CheckpointDirectory(
                        home.resolve("checkpoints"),
                        home.resolve("collections"),
                        new PlatformCheckpointFiles(),
                        CheckpointStep.Listener.NONE)
                .noteDamage(new FaultException(
                        FaultException.Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, "a block is corrupt", null));
    }

    @Test
    void aNoteThatOutlivedItsCheckpointIsNotTakenForOneOfALaterCheckpointWithTheSameIndex() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(1_000_000, 1_000_000), 1024)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.write(1, 0, 50);
            cluster.awaitSameState();
            int member = cluster.leader().nodeId() % 3 + 1;
            long index = cluster.at(member).applied();
            cluster.stop(member);

            noteDamage(cluster.directory(member));
            cluster.files(filesThatDieBeforeANoteGoes());
            assertThatThrownBy(() -> cluster.start(member)).isInstanceOf(Died.class);
            cluster.files(new PlatformCheckpointFiles());
            Replica replaying = cluster.start(member);
            assertThat(replaying.applied()).as("the corrupt checkpoint is discarded").isZero();
            cluster.awaitSameState();
            assertThat(replaying.applied()).isEqualTo(index);

            cluster.stop(member);
            assertThat(cluster.start(member).applied())
                    .as("the new checkpoint is loaded")
                    .isEqualTo(index);
        }
    }
}
