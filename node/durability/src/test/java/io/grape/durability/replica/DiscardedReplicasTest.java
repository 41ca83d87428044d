package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiscardedReplicasTest {
    @TempDir
    Path directory;

    @Test
    void lastCopyOfCommittedEntriesIsKeptUntilTheRepairEnds() throws Exception {
        try (var cluster = new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(60, 0), 4096)) {
            cluster.startAll();
            cluster.createCollection("a");
            cluster.awaitConvergence();
            int leader = cluster.leader().nodeId();
            int damaged = leader % 3 + 1;
            int lagging = damaged % 3 + 1;
            cluster.kill(lagging);
            cluster.write(1, 0, 70);
            cluster.runUntil(
                    "a compaction", () -> cluster.replica(damaged).log().firstIndex() > 1);
            cluster.write(1, 70, 80);
            cluster.awaitConvergence();
            cluster.kill(leader);
            cluster.kill(damaged);
            flipManifests(cluster.directory(damaged));

            cluster.start(lagging);
            for (int restart = 0; restart < 2; restart++) {
                cluster.kill(damaged);
                assertThat(cluster.start(damaged).log().isUnderRepair()).isTrue();
                for (int step = 0; step < 1_000; step++) {
                    cluster.step();
                }
            }
            Path kept = cluster.directory(damaged).resolve("checkpoints/discarded");
            assertThat(kept).isDirectory();
            PowerLossDisk.copy(kept.resolve("1"), directory.resolve("salvaged"));
            cluster.kill(lagging);
            PowerLossDisk.copy(cluster.directory(lagging), directory.resolve("lagging"));

            cluster.start(lagging);
            cluster.start(leader);
            cluster.awaitConvergence();
            cluster.runUntil("the deletion", () -> !Files.exists(kept));

            // Had the leader never returned, the copy would have lacked nothing but the flipped bit.
            List.of(leader, damaged, lagging).forEach(cluster::kill);
            flipManifests(directory.resolve("salvaged"));
            cluster.startIn(directory.resolve("salvaged"), damaged);
            CheckpointReplica survivor = cluster.startIn(directory.resolve("lagging"), lagging);
            cluster.awaitConvergence();
            cluster.assertContainsWritesThrough(survivor, 1, Long.MAX_VALUE);
        }
    }

    private static void flipManifests(Path node) throws IOException {
        for (Path manifest : new PlatformCheckpointFiles().list(node.resolve("checkpoints"), ".checkpoint")) {
            byte[] bytes = Files.readAllBytes(manifest);
            bytes[bytes.length / 2] ^= 1;
            Files.write(manifest, bytes);
            Files.write(Path.of(manifest + ".copy"), bytes);
        }
    }
}
