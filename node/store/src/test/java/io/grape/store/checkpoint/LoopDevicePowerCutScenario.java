package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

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
        boolean made = run("truncate", "-s", DISK_MIB + "M", image.toString())
                && run("mkfs.ext4", "-q", "-F", image.toString());
        mounted = made && mountDisk(image);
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
    void nothingIsLostByAPowerCut(CheckpointStep step) throws Exception {
        Path copy = directory.resolve("copy");
        try (Cluster cluster = new Cluster(disk, 1, Cluster.every(60, 10), Replica.SEGMENT_ROWS)) {
            Copier copier = new Copier(step, image, copy, () -> cluster.newestMark(cluster.at(1), 1));
            cluster.beforeTurn(copier::copyIfWanted);
            cluster.start(1, copier);
            try {
                cluster.createCollection("a");
                for (int i = 0; i < 2000; i++) {
                    cluster.write(1, i, i + 20);
                }
                throw new AssertionError(step + " was not reached");
            } catch (Died expected) {
                assertThat(expected).hasMessage(step.name());
            }
            long mark = copier.mark;
            assertThat(mark).isPositive();
            cluster.beforeTurn(() -> {});
            cluster.kill(1);
            assertThat(run("umount", disk.toString())).isTrue();
            mounted = mountDisk(copy);
            assertThat(mounted).isTrue();
            Replica after = cluster.start(1);
            cluster.run("the replay", () -> after.applied() == after.log().lastIndex());
            long newest = cluster.newestMark(after, 1);
            assertThat(newest).isGreaterThanOrEqualTo(mark);
            cluster.assertHoldsAllThrough(after, 1, newest);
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
        private final Thread test = Thread.currentThread();
        private final AtomicInteger seen = new AtomicInteger();
        private final AtomicReference<CountDownLatch> wanted = new AtomicReference<>();
        private final LongSupplier newestMark;
        private volatile long mark;

        private Copier(CheckpointStep step, Path image, Path copy, LongSupplier newestMark) {
            this.step = step;
            this.image = image;
            this.copy = copy;
            this.newestMark = newestMark;
        }

        @Override
        public void reached(CheckpointStep now) {
            if (now != step || seen.incrementAndGet() < 2) {
                return;
            }
            if (seen.get() == 2) {
                if (Thread.currentThread() == test) {
                    copy();
                } else {
                    CountDownLatch done = new CountDownLatch(1);
                    wanted.set(done);
                    try {
                        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
                    } catch (InterruptedException ex) {
                        throw new IllegalStateException(ex);
                    }
                }
            }
            throw new Died(step);
        }

        private void copyIfWanted() {
            CountDownLatch done = wanted.getAndSet(null);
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
            mark = newestMark.getAsLong();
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
