package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every applied write is recovered after a power loss, which may discard any unsynced data or directory
 * entry of checkpoints and stores.
 */
class PowerCutScenario {
    private static final String[] PARTS = {"checkpoints", "collections"};

    @TempDir
    Path directory;

    /** Simulates a power loss and crash at the given occurrence of a step. */
    private static final class Cut implements CheckpointStep.Listener {
        private final CheckpointStep step;
        private final int time;
        private final ForgetfulDisk disk;
        private final Path left;
        private final Random random;
        private final AtomicInteger seen = new AtomicInteger();

        private Cut(CheckpointStep step, int time, ForgetfulDisk disk, Path left, int seed) {
            this.step = step;
            this.time = time;
            this.disk = disk;
            this.left = left;
            this.random = new Random(seed);
        }

        @Override
        public void reached(CheckpointStep now) {
            if (now == step && seen.incrementAndGet() == time) {
                try {
                    disk.powerCut(random, left, PARTS);
                } catch (IOException ex) {
                    throw new UncheckedIOException(ex);
                }
            }
            if (now == step && seen.get() >= time) {
                throw new Died(step);
            }
        }
    }

    /** Replaces the node's files with those that survived. The journal is tested separately. */
    private static void restore(Path node, Path left) throws IOException {
        for (String part : PARTS) {
            new PlatformCheckpointFiles().delete(node.resolve(part));
            ForgetfulDisk.copy(left.resolve(part), node.resolve(part));
        }
    }

    @ParameterizedTest(name = "power loss at {0}")
    @MethodSource("io.grape.store.checkpoint.StepTrials#ofACheckpoint")
    void nothingIsLostByAPowerCutWhileACheckpointIsTaken(CheckpointStep step) throws Exception {
        for (int seed = 0; seed < 2; seed++) {
            Path home = directory.resolve(Integer.toString(seed));
            Path left = home.resolve("left");
            try (Cluster cluster = new Cluster(home, 1, Cluster.every(60, 10), Replica.SEGMENT_ROWS)) {
                ForgetfulDisk disk = new ForgetfulDisk(cluster.directory(1));
                cluster.files(disk);
                Replica dying = cluster.start(1, new Cut(step, 1 + seed % 2, disk, left, seed));
                StepTrials.untilItDies(step, () -> {
                    cluster.createCollection("a");
                    for (int i = 0; i < 2000; i++) {
                        cluster.write(1, i, i + 20);
                    }
                });
                long mark = cluster.newestMark(dying, 1);
                cluster.kill(1);
                restore(cluster.directory(1), left);
                cluster.files(new PlatformCheckpointFiles());
                StepTrials.assertHoldsAll(cluster, cluster.start(1), 0, mark, step + ", seed " + seed);
            }
        }
    }

    @Test
    void nothingIsLostByAPowerCutAtAnyMomentBetweenTwoWrites() throws Exception {
        List<Long> marks = new ArrayList<>();
        Path images = directory.resolve("images");
        Random random = new Random(11);
        int rounds = 16;
        try (Cluster cluster = new Cluster(directory.resolve("run"), 1, Cluster.every(40, 10), Replica.SEGMENT_ROWS)) {
            ForgetfulDisk disk = new ForgetfulDisk(cluster.directory(1));
            cluster.files(disk);
            Replica replica = cluster.start(1);
            cluster.createCollection("a");
            for (int round = 0; round < rounds; round++) {
                cluster.write(1, random.nextInt(300), 300 + random.nextInt(40));
                // Wait for progress, so that on a slow disk not every round interrupts the first checkpoint.
                int expected = round / 2;
                cluster.run("checkpoint progress", () -> disk.storesForced() >= expected);
                for (int turns = random.nextInt(8); turns > 0; turns--) {
                    cluster.turn();
                }
                // Copy the log first, so that its compacted prefix is covered by an already durable checkpoint.
                Path image = images.resolve(Integer.toString(round)).resolve("n1");
                Files.createDirectories(image);
                ForgetfulDisk.copy(cluster.directory(1).resolve("journal"), image.resolve("journal"));
                disk.powerCut(random, image, PARTS);
                marks.add(cluster.newestMark(replica, 1));
            }
            cluster.files(new PlatformCheckpointFiles());
            for (int round = 0; round < rounds; round++) {
                long mark = marks.get(round);
                Replica after =
                        cluster.startIn(images.resolve(Integer.toString(round)).resolve("n1"), 1);
                cluster.run("the replay", () -> after.applied() == after.log().lastIndex());
                long newest = cluster.newestMark(after, 1);
                assertThat(newest).as("image %d", round).isGreaterThanOrEqualTo(mark);
                cluster.assertHoldsAllThrough(after, 1, newest);
                cluster.kill(1);
            }
        }
    }

    @ParameterizedTest(name = "power loss at {0}")
    @MethodSource("io.grape.store.checkpoint.StepTrials#ofAnInstall")
    void nothingIsLostByAPowerCutWhileASnapshotIsInstalled(CheckpointStep step) throws Exception {
        Path left = directory.resolve("left");
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 20), 4096)) {
            int follower = StepTrials.stoppedFollowerBehindTheLog(cluster);
            ForgetfulDisk disk = new ForgetfulDisk(cluster.directory(follower));
            // Treat the files from the previous run as durable.
            for (String part : PARTS) {
                disk.adopt(cluster.directory(follower).resolve(part));
            }
            cluster.files(disk);
            cluster.start(follower, new Cut(step, 1, disk, left, step.ordinal()));
            StepTrials.untilItDies(step, cluster::awaitSameState);
            cluster.kill(follower);
            restore(cluster.directory(follower), left);
            cluster.files(new PlatformCheckpointFiles());
            cluster.start(follower);
            cluster.awaitSameState();
        }
    }
}
