package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a store on a full file system while its free-space check reports unlimited space. Writes must fail with an
 * exception and never touch a mapped page that the disk cannot back, which would crash the process. Skipped without
 * permission to mount a tmpfs.
 */
class FullDiskTest {
    private static final int DISK_MIB = 24;
    private static final int DIMENSION = 64;

    @TempDir
    private Path directory;

    private Path disk;
    private boolean mounted;

    @BeforeEach
    void mount() throws Exception {
        disk = Files.createDirectory(directory.resolve("disk"));
        mounted = run("mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "grape-test", disk.toString());
        Assumptions.assumeTrue(mounted, "requires permission to mount a tmpfs");
    }

    @AfterEach
    void unmount() throws Exception {
        if (mounted) {
            assertThat(run("umount", disk.toString())).isTrue();
        }
    }

    @Test
    void upsertOnFullDiskChangesNothingAndSucceedsOnceSpaceIsFreed() throws IOException {
        try (PointStore store = TestStores.open(config(1 << 15))) {
            put(store, 0);
            Path filler = fillDisk(0);
            long stored = 1;
            VectorsException failure = null;
            while (failure == null) {
                try {
                    put(store, stored);
                    stored++;
                } catch (VectorsException ex) {
                    failure = ex;
                }
            }
            assertThat(failure.reason()).isEqualTo(Reason.DISK_FULL);
            assertThat(store.size()).isEqualTo(stored);
            Files.delete(filler);
            put(store, stored);
            StoreManifest manifest = store.captureManifest(1);
            assertThat(manifest.liveCount()).isEqualTo(stored + 1);
            TestStores.checkpoint(store, 1);
        }
        try (PointStore reopened = TestStores.open(config(1 << 15))) {
            assertThat(TestStores.checkpointPosition(reopened)).isEqualTo(1);
        }
    }

    private PointStoreConfig config(int idEntries) {
        return new PointStoreConfig(
                disk.resolve("store"),
                List.of(Column.dense(0, DIMENSION, Metric.EUCLIDEAN)),
                new StoreManifest.Sizes(1 << 14, 1 << 20, Integer.MAX_VALUE),
                1L << 30,
                idEntries,
                path -> Long.MAX_VALUE,
                _ -> {});
    }

    private static void put(PointStore store, long id) {
        UnsafeBuffer vector = new UnsafeBuffer(new byte[DIMENSION * Float.BYTES]);
        vector.putFloat(0, id);
        TestStores.upsert(store, 0, id, id, vector, 0, vector, 0, 64);
    }

    /** Creates a file that fills the disk except for the given free space. */
    private Path fillDisk(int freeMib) throws IOException {
        Path filler = disk.resolve("filler");
        long bytes = Files.getFileStore(disk).getUsableSpace() - ((long) freeMib << 20);
        byte[] block = new byte[4096];
        try (var out = Files.newOutputStream(filler)) {
            for (long offset = 0; offset + block.length <= bytes; offset += block.length) {
                out.write(block);
            }
        }
        return filler;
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
