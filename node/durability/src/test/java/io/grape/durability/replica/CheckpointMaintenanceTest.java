package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.platform.testing.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointMaintenanceTest {
    @TempDir
    Path directory;

    @Test
    void scrubRewritesCorruptManifest() throws Exception {
        try (var cluster = new CheckpointCluster(directory, 1, CheckpointCluster.checkpointEvery(100, 0), 64)) {
            GroupCheckpoints checkpoints = cluster.start(1).checkpoints();
            cluster.createCollection("a");
            checkpoints.request();
            cluster.runUntil("a checkpoint", () -> checkpoints.counters().get(CheckpointCounter.COMPLETED) > 0);
            var files = new GroupDirectories(
                    cluster.directory(1).resolve("checkpoints"),
                    cluster.directory(1).resolve("collections"));
            Path manifest = files.manifests()
                    .resolve("%019d.checkpoint".formatted(checkpoints.counters().get(CheckpointCounter.LAST_INDEX)));
            byte[] intact = Files.readAllBytes(manifest);
            byte[] otherVersion = intact.clone();
            otherVersion[8] ^= 1;
            Files.write(manifest, otherVersion);
            Files.write(Path.of(manifest + ".copy"), otherVersion);
            assertThat(StoredCheckpoints.newest(files)).isEmpty();

            checkpoints.scrubManifest();
            Wait.until("the repair", () -> StoredCheckpoints.newest(files).isPresent());
            assertThat(manifest).hasBinaryContent(intact);
        }
    }

    @Test
    void countersReportTheRecoveredCheckpoint() throws Exception {
        try (var cluster = new CheckpointCluster(directory, 1, CheckpointCluster.checkpointEvery(100, 0), 64)) {
            GroupCheckpoints checkpoints = cluster.start(1).checkpoints();
            cluster.createCollection("a");
            checkpoints.request();
            cluster.runUntil("a checkpoint", () -> checkpoints.counters().get(CheckpointCounter.COMPLETED) > 0);
            cluster.stop(1);

            assertThat(cluster.start(1).checkpoints().counters().get(CheckpointCounter.LAST_INDEX))
                    .isEqualTo(checkpoints.counters().get(CheckpointCounter.LAST_INDEX));
        }
    }

    @Test
    void deletionWaitsForBackgroundTasksWithoutTimeout() throws Exception {
        try (var cluster = new CheckpointCluster(directory, 1, CheckpointCluster.checkpointEvery(100, 0), 64)) {
            CheckpointReplica replica = cluster.start(1);
            Runnable unblock = replica.blockWriters();
            replica.checkpoints().scrubManifest();
            Thread deletion = Thread.ofPlatform().start(() -> {
                replica.checkpoints().delete(false);
            });
            Wait.until(
                    "the wait",
                    () -> deletion.getState() != Thread.State.RUNNABLE && deletion.getState() != Thread.State.BLOCKED);
            Thread.State state = deletion.getState();
            unblock.run();
            deletion.join();
            assertThat(state).isNotIn(Thread.State.TIMED_WAITING, Thread.State.TERMINATED);
            assertThat(cluster.directory(1).resolve("checkpoints")).doesNotExist();
        }
    }
}
