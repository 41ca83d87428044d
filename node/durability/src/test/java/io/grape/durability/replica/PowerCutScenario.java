package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.store.storage.CompactionRequests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every applied write is recovered after a power loss, which may discard any unsynced data or directory
 * entry of checkpoints and stores.
 */
class PowerCutScenario {
    private static final String[] SUBDIRECTORIES = {"checkpoints", "collections"};

    @TempDir
    Path directory;

    /** Simulates a power loss and crash at the given occurrence of a step. */
    private static final class PowerLossInjector implements CheckpointStep.Listener {
        private final CheckpointStep step;
        private final int occurrence;
        private final PowerLossDisk disk;
        private final Path surviving;
        private final Random random;
        private final AtomicInteger occurrences = new AtomicInteger();

        private PowerLossInjector(CheckpointStep step, int occurrence, PowerLossDisk disk, Path surviving, int seed) {
            this.step = step;
            this.occurrence = occurrence;
            this.disk = disk;
            this.surviving = surviving;
            this.random = new Random(seed);
        }

        @Override
        public void reached(CheckpointStep current) {
            if (current == step && occurrences.incrementAndGet() == occurrence) {
                try {
                    disk.powerCut(random, surviving, SUBDIRECTORIES);
                } catch (IOException ex) {
                    throw new UncheckedIOException(ex);
                }
            }
            if (current == step && occurrences.get() >= occurrence) {
                throw new SimulatedCrashException(step);
            }
        }
    }

    /** Replaces the node's files with those that survived. The journal is tested separately. */
    private static void restore(Path node, Path surviving) throws IOException {
        for (String subdirectory : SUBDIRECTORIES) {
            new PlatformCheckpointFiles().delete(node.resolve(subdirectory));
            PowerLossDisk.copy(surviving.resolve(subdirectory), node.resolve(subdirectory));
        }
    }

    @ParameterizedTest(name = "power loss at {0}")
    @MethodSource("io.grape.durability.replica.CrashTestSupport#checkpointSteps")
    @Tag("extended")
    void powerLossDuringCheckpointLosesNoWrites(CheckpointStep step) throws Exception {
        for (int seed = 0; seed < 2; seed++) {
            Path home = directory.resolve(Integer.toString(seed));
            Path surviving = home.resolve("left");
            try (CheckpointCluster cluster = new CheckpointCluster(
                    home, 1, CheckpointCluster.checkpointEvery(60, 10), CheckpointReplica.SEGMENT_ROWS)) {
                PowerLossDisk disk = new PowerLossDisk(cluster.directory(1));
                cluster.files(disk);
                CheckpointReplica crashing =
                        cluster.start(1, new PowerLossInjector(step, 1 + seed % 2, disk, surviving, seed));
                CrashTestSupport.runUntilCrash(step, () -> {
                    cluster.createCollection("a");
                    for (int i = 0; i < 2000; i++) {
                        cluster.write(1, i, i + 20);
                    }
                });
                long stamp = cluster.latestStamp(crashing, 1);
                cluster.kill(1);
                restore(cluster.directory(1), surviving);
                cluster.files(new PlatformCheckpointFiles());
                CrashTestSupport.assertRecovered(cluster, cluster.start(1), 0, stamp, step + ", seed " + seed);
            }
        }
    }

    @ParameterizedTest(name = "power loss at {0}")
    @EnumSource(from = "CAPTURED", to = "OLD_REMOVED")
    @Tag("extended")
    void powerLossWhileCheckpointIsRewrittenLosesNoWrites(CheckpointStep step) throws Exception {
        try (CheckpointCluster cluster = singleNodeWithoutPeriodicCheckpoints()) {
            PowerLossDisk disk = new PowerLossDisk(cluster.directory(1));
            long stamp = crashWhileCheckpointIsRewritten(cluster, disk, step);

            assertSurvivesPowerLoss(cluster, disk, stamp);
        }
    }

    @Test
    void powerLossAfterRecoveryFromUnsyncedManifestLosesNoWrites() throws Exception {
        try (CheckpointCluster cluster = singleNodeWithoutPeriodicCheckpoints()) {
            PowerLossDisk disk = new PowerLossDisk(cluster.directory(1));
            long stamp = crashWhileCheckpointIsRewritten(cluster, disk, CheckpointStep.MANIFEST_RENAMED);
            cluster.assertContainsWritesThrough(cluster.start(1), 1, stamp);
            cluster.kill(1);

            assertSurvivesPowerLoss(cluster, disk, stamp);
        }
    }

    private CheckpointCluster singleNodeWithoutPeriodicCheckpoints() {
        return new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(1L << 40, 0), CheckpointReplica.SEGMENT_ROWS);
    }

    /** Compacts a store whose checkpoint is the only copy of its points, and returns the stamp of the last write. */
    private static long crashWhileCheckpointIsRewritten(
            CheckpointCluster cluster, PowerLossDisk disk, CheckpointStep step) throws Exception {
        AtomicInteger occurrences = new AtomicInteger();
        cluster.files(disk);
        CheckpointReplica replica = cluster.start(1, reached -> {
            if (reached == step && occurrences.incrementAndGet() > 1) {
                throw new SimulatedCrashException(step);
            }
        });
        cluster.createCollection("a");
        cluster.write(1, 0, 100);
        cluster.write(1, 0, 50);
        long index = replica.appliedIndex();
        long stamp = cluster.latestStamp(replica, 1);
        replica.checkpoints().request();
        cluster.runUntil("log compaction", () -> replica.log().firstIndex() > index);
        replica.machine().stores().compactionRequests().submit(1, 1, CompactionRequests.Mode.COMPACT, 0);
        CrashTestSupport.runUntilCrash(step, () -> cluster.runUntil("the crash", () -> false));
        assertThat(replica.appliedIndex()).isEqualTo(index);
        cluster.kill(1);
        return stamp;
    }

    /** Starts a killed node on several of the states that a power loss could leave. */
    private void assertSurvivesPowerLoss(CheckpointCluster cluster, PowerLossDisk disk, long stamp) throws IOException {
        Random random = new Random(5);
        cluster.files(new PlatformCheckpointFiles());
        for (int round = 0; round < 6; round++) {
            Path image = directory.resolve("image-" + round);
            PowerLossDisk.copy(cluster.directory(1).resolve("journal"), image.resolve("journal"));
            disk.powerCut(random, image, SUBDIRECTORIES);
            cluster.assertContainsWritesThrough(cluster.startIn(image, 1), 1, stamp);
        }
    }

    @Test
    @Tag("extended")
    void powerLossAtRandomTimesLosesNoWrites() throws Exception {
        List<Long> stamps = new ArrayList<>();
        Path images = directory.resolve("images");
        Random random = new Random(11);
        int rounds = 16;
        try (CheckpointCluster cluster = new CheckpointCluster(
                directory.resolve("run"),
                1,
                CheckpointCluster.checkpointEvery(40, 10),
                CheckpointReplica.SEGMENT_ROWS)) {
            PowerLossDisk disk = new PowerLossDisk(cluster.directory(1));
            cluster.files(disk);
            CheckpointReplica replica = cluster.start(1);
            cluster.createCollection("a");
            for (int round = 0; round < rounds; round++) {
                cluster.write(1, random.nextInt(300), 300 + random.nextInt(40));
                // Wait for progress, so that on a slow disk not every round interrupts the first checkpoint.
                int expected = round / 2;
                cluster.runUntil("checkpoint progress", () -> disk.storeSyncCount() >= expected);
                for (int remainingSteps = random.nextInt(8); remainingSteps > 0; remainingSteps--) {
                    cluster.step();
                }
                // Copy the log first, so that its compacted prefix is covered by an already durable checkpoint.
                Path image = images.resolve(Integer.toString(round)).resolve("n1");
                Files.createDirectories(image);
                PowerLossDisk.copy(cluster.directory(1).resolve("journal"), image.resolve("journal"));
                disk.powerCut(random, image, SUBDIRECTORIES);
                stamps.add(cluster.latestStamp(replica, 1));
            }
            cluster.files(new PlatformCheckpointFiles());
            for (int round = 0; round < rounds; round++) {
                long stamp = stamps.get(round);
                CheckpointReplica restarted =
                        cluster.startIn(images.resolve(Integer.toString(round)).resolve("n1"), 1);
                cluster.runUntil(
                        "the replay",
                        () -> restarted.appliedIndex() == restarted.log().lastIndex());
                long newest = cluster.latestStamp(restarted, 1);
                assertThat(newest).as("image %d", round).isGreaterThanOrEqualTo(stamp);
                cluster.assertContainsWritesThrough(restarted, 1, newest);
                cluster.kill(1);
            }
        }
    }

    @ParameterizedTest(name = "power loss at {0}")
    @MethodSource("io.grape.durability.replica.CrashTestSupport#installSteps")
    @Tag("extended")
    void powerLossDuringSnapshotInstallLosesNoWrites(CheckpointStep step) throws Exception {
        Path surviving = directory.resolve("left");
        try (CheckpointCluster cluster =
                new CheckpointCluster(directory, 3, CheckpointCluster.checkpointEvery(300, 20), 4096)) {
            int follower = CrashTestSupport.createLaggingFollower(cluster);
            PowerLossDisk disk = new PowerLossDisk(cluster.directory(follower));
            // Treat the files from the previous run as durable.
            for (String subdirectory : SUBDIRECTORIES) {
                disk.markDurable(cluster.directory(follower).resolve(subdirectory));
            }
            cluster.files(disk);
            cluster.start(follower, new PowerLossInjector(step, 1, disk, surviving, step.ordinal()));
            CrashTestSupport.runUntilCrash(step, cluster::awaitConvergence);
            cluster.kill(follower);
            restore(cluster.directory(follower), surviving);
            cluster.files(new PlatformCheckpointFiles());
            cluster.start(follower);
            cluster.awaitConvergence();
        }
    }
}
