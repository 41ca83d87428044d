package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs a node on a loop device and copies the device at a checkpoint step without syncing. The copy is what a power
 * loss would leave of the journal, stores, id maps and checkpoints. Skipped without permission to mount.
 */
@Tag("slow")
class LoopDevicePowerCutScenario {
    private static final int DISK_MIB = 96;

    @TempDir
    Path directory;

    private Path image;
    private Path disk;
    private boolean mounted;

    @BeforeEach
    void mount() throws Exception {
        image = directory.resolve("image");
        disk = Files.createDirectory(directory.resolve("disk"));
        boolean created = run("truncate", "-s", DISK_MIB + "M", image.toString())
                && run("mkfs.ext4", "-q", "-F", image.toString());
        mounted = created && mountDisk(image);
        Assumptions.assumeTrue(mounted, "requires permission to mount a file system");
    }

    /** Mounts with a long commit interval, so that only synced data reaches the device. */
    private boolean mountDisk(Path from) throws Exception {
        return run("mount", "-o", "loop,commit=300", from.toString(), disk.toString());
    }

    @AfterEach
    void unmount() throws Exception {
        if (mounted) {
            assertThat(run("umount", disk.toString())).isTrue();
        }
    }

    @ParameterizedTest(name = "power loss at {0}")
    @EnumSource(
            names = {
                "CAPTURED",
                "STORES_SYNCED",
                "MANIFEST_WRITTEN",
                "MANIFEST_RENAMED",
                "MANIFEST_DURABLE",
                "OLD_REMOVED",
                "COMPACTED"
            })
    void powerLossLosesNoWrites(CheckpointStep step) throws Exception {
        Path copy = directory.resolve("copy");
        try (CheckpointCluster cluster = new CheckpointCluster(
                disk, 1, CheckpointCluster.checkpointEvery(60, 10), CheckpointReplica.SEGMENT_ROWS)) {
            Copier copier = new Copier(step, image, copy, () -> cluster.latestStamp(cluster.replica(1), 1));
            cluster.beforeStep(copier::copyIfRequested);
            cluster.start(1, copier);
            try {
                cluster.createCollection("a");
                for (int i = 0; i < 2000; i++) {
                    cluster.write(1, i, i + 20);
                }
                throw new AssertionError(step + " was not reached");
            } catch (SimulatedCrashException expected) {
                assertThat(expected).hasMessage(step.name());
            }
            long stamp = copier.stamp;
            assertThat(stamp).isPositive();
            cluster.beforeStep(() -> {});
            cluster.kill(1);
            assertThat(run("umount", disk.toString())).isTrue();
            mounted = mountDisk(copy);
            assertThat(mounted).isTrue();
            CheckpointReplica restarted = cluster.start(1);
            cluster.runUntil(
                    "the replay",
                    () -> restarted.appliedIndex() == restarted.log().lastIndex());
            long newest = cluster.latestStamp(restarted, 1);
            assertThat(newest).isGreaterThanOrEqualTo(stamp);
            cluster.assertContainsWritesThrough(restarted, 1, newest);
            cluster.write(1, 0, 100);
        }
    }

    /**
     * Copies the device on the test thread between cluster steps, while the thread that reached the checkpoint step
     * waits.
     */
    private static final class Copier implements CheckpointStep.Listener {
        private final CheckpointStep step;
        private final Path image;
        private final Path copy;
        private final Thread testThread = Thread.currentThread();
        private final AtomicInteger occurrences = new AtomicInteger();
        private final AtomicReference<CountDownLatch> copyRequest = new AtomicReference<>();
        private final LongSupplier latestStamp;
        private volatile long stamp;

        private Copier(CheckpointStep step, Path image, Path copy, LongSupplier latestStamp) {
            this.step = step;
            this.image = image;
            this.copy = copy;
            this.latestStamp = latestStamp;
        }

        @Override
        public void reached(CheckpointStep current) {
            if (current != step || occurrences.incrementAndGet() < 2) {
                return;
            }
            if (occurrences.get() == 2) {
                if (Thread.currentThread() == testThread) {
                    copy();
                } else {
                    CountDownLatch done = new CountDownLatch(1);
                    copyRequest.set(done);
                    try {
                        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
                    } catch (InterruptedException ex) {
                        throw new IllegalStateException(ex);
                    }
                }
            }
            throw new SimulatedCrashException(step);
        }

        private void copyIfRequested() {
            CountDownLatch done = copyRequest.getAndSet(null);
            if (done != null) {
                copy();
                done.countDown();
            }
        }

        private void copy() {
            try {
                assertThat(run("cp", "--sparse=always", image.toString(), copy.toString()))
                        .isTrue();
            } catch (Exception ex) {
                throw new IllegalStateException(ex);
            }
            stamp = latestStamp.getAsLong();
        }
    }

    private static boolean run(String... command) throws Exception {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            return process.waitFor(30, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException ex) {
            return false;
        }
    }
}
