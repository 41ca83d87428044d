package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.common.FaultException;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointVerifierTest {
    @TempDir
    Path directory;

    private CheckpointDirectory source;
    private Checkpoint checkpoint;

    @BeforeEach
    void createCheckpoint() throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(60, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 500);
            cluster.stop(1);
        }
        source = new CheckpointDirectory(
                directory.resolve("n1/checkpoints"),
                directory.resolve("n1/collections"),
                new PlatformCheckpointFiles(),
                CheckpointStep.Listener.NONE);
        checkpoint = Checkpoint.of(source.newest());
    }

    @Test
    void filesDeletedByNewerCheckpointAreNotCorruption() throws IOException {
        CheckpointVerifier verifier = new CheckpointVerifier(checkpoint.manifest(), source);
        assertThat(verifier.verify("1", null, _ -> false))
                .as("verification was cancelled")
                .isFalse();
        verifier.verifyAll(_ -> {
            // Simulate a newer checkpoint that completes between two blocks and deletes the old files.
            verifier.retain(Set.of());
            try {
                new PlatformCheckpointFiles().delete(source.collections());
                Files.createDirectories(source.collections());
            } catch (IOException ex) {
                throw new AssertionError(ex);
            }
            return true;
        });
        assertThat(source.scan().corruption()).isNull();
        assertThat(verifier.verify("1", null, _ -> false)).isTrue();
        CheckpointVerifier superseded = new CheckpointVerifier(checkpoint.manifest(), source);
        superseded.retain(Set.of());
        superseded.verifyAll(_ -> true);
        CheckpointVerifier missing = new CheckpointVerifier(checkpoint.manifest(), source);
        assertThatThrownBy(() -> missing.verifyAll(_ -> true))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("is missing");
        assertThat(source.scan().corruption()).isNotNull();
        try (Stream<Path> paths = Files.list(directory.resolve("n1").resolve("checkpoints"))) {
            assertThat(paths.map(path -> path.getFileName().toString())).anyMatch(name -> name.endsWith(".damage"));
        }
    }
}
