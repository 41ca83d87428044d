package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.store.capacity.ClientPressure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointerTest {
    private final List<Throwable> failures = new ArrayList<>();

    @Test
    void storeRetainedForStreamingIsDeletedWithoutAnotherCheckpoint(@TempDir Path home) throws Exception {
        try (CheckpointCluster cluster = new CheckpointCluster(
                home, 1, CheckpointCluster.checkpointEvery(1 << 20, 0), CheckpointReplica.SEGMENT_ROWS)) {
            cluster.start(1);
            cluster.createCollection("a");
            cluster.stop(1);
        }
        Path stores = home.resolve("n1/collections");
        CheckpointDirectory directory = new CheckpointDirectory(
                home.resolve("n1/checkpoints"), stores, new PlatformCheckpointFiles(), CheckpointStep.Listener.NONE);
        CheckpointManifest first = Objects.requireNonNull(directory.newest());
        CheckpointWriter writer =
                new CheckpointWriter(directory, new CheckpointVerifier(null, directory), () -> 0, new ClientPressure());
        try (Checkpointer checkpointer = new Checkpointer(
                writer, Set::of, Checkpoint.of(first), failures::add, () -> 0, Runnable::run, "test")) {
            checkpointer.retainForStreaming(checkpointer.newest());
            checkpointer.submit(
                    new StateCapture(1, first.index() + 1, first.term(), first.membership(), first.state(), List.of()));
            assertThat(checkpointer.newestIndex()).isEqualTo(first.index() + 1);
            assertThat(stores).isNotEmptyDirectory();

            checkpointer.retainForStreaming(checkpointer.newest());

            assertThat(stores).isEmptyDirectory();
        }
        assertThat(failures).isEmpty();
    }
}
