package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a graph whose files are corrupt, truncated, missing or of another format version is rebuilt, and that
 * search results stay valid.
 */
class GraphFilesTest {
    private static final int DIMENSION = 6;
    private static final int POINTS = 300;
    private static final int HEADER_BYTES = 64;

    @TempDir
    Path directory;

    private Path intactDir;
    private Path corruptDir;

    @BeforeEach
    void createIntactStore() {
        intactDir = directory.resolve("intact");
        corruptDir = directory.resolve("corrupt");
        try (PointStore store = TestStores.open(config(intactDir, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION))) {
            for (int id = 0; id < POINTS; id++) {
                put(store, id, 1, vector(id));
            }
            GraphSearchTest.drain(indexer);
            TestStores.checkpoint(store, 1);
        }
    }

    @Test
    void intactGraphIsReused() throws IOException {
        copyIntactStore();
        assertThat(openAndSearch()).isEqualTo(POINTS);
    }

    @Test
    @Tag("extended")
    void corruptManifestTriggersRebuild() throws IOException {
        long length = Files.size(intactDir.resolve("graph.manifest"));
        for (long offset = 0; offset < length; offset += 5 + offset / 20) {
            copyIntactStore();
            corruptByte("graph.manifest", offset);
            assertThat(openAndSearch()).as("byte %d", offset).isZero();
        }
    }

    @Test
    void corruptNodeFileHeaderTriggersRebuild() throws IOException {
        for (int offset = 0; offset < HEADER_BYTES; offset += 7) {
            copyIntactStore();
            corruptByte("graph-0", offset);
            assertThat(openAndSearch()).as("byte %d", offset).isZero();
        }
    }

    @Test
    void truncatedOrMissingFileTriggersRebuild() throws IOException {
        for (String name : List.of("graph.manifest", "graph-0", "graph-1")) {
            long length = Files.size(intactDir.resolve(name));
            for (long truncatedLength : new long[] {0, 3, length / 2, length - 1}) {
                copyIntactStore();
                try (FileChannel channel = FileChannel.open(corruptDir.resolve(name), StandardOpenOption.WRITE)) {
                    channel.truncate(truncatedLength);
                }
                assertThat(openAndSearch())
                        .as("%s truncated to %d bytes", name, truncatedLength)
                        .isZero();
            }
            copyIntactStore();
            Files.delete(corruptDir.resolve(name));
            assertThat(openAndSearch()).as("%s is missing", name).isZero();
        }
    }

    @Test
    void unsupportedFormatVersionTriggersRebuild() throws IOException {
        copyIntactStore();
        Path manifest = corruptDir.resolve("graph.manifest");
        byte[] bytes = Files.readAllBytes(manifest);
        ByteBuffer content = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        content.putInt(8, 99);
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Integer.BYTES);
        content.putInt(bytes.length - Integer.BYTES, (int) crc.getValue());
        Files.write(manifest, bytes);
        assertThat(openAndSearch()).isZero();
    }

    @Test
    void corruptEdgesAndCodesAffectOnlyRecall() throws IOException {
        for (int seed = 0; seed < 6; seed++) {
            copyIntactStore();
            Random random = new Random(seed);
            long length = Files.size(corruptDir.resolve("graph-0"));
            for (int i = 0; i < 200; i++) {
                corruptByte("graph-0", HEADER_BYTES + (long) (random.nextDouble() * (length - HEADER_BYTES)));
            }
            assertThat(openAndSearch()).isEqualTo(POINTS);
        }
    }

    @Test
    void indexingSurvivesCorruptionOfOpenGraph() throws IOException {
        for (int seed = 0; seed < 4; seed++) {
            copyIntactStore();
            try (PointStore store = TestStores.open(config(corruptDir, DIMENSION, Metric.EUCLIDEAN));
                    GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION));
                    TestSearcher searcher = new TestSearcher(store);
                    FileChannel file =
                            FileChannel.open(corruptDir.resolve("graph-" + seed % 2), StandardOpenOption.WRITE)) {
                GraphSearchTest.drain(indexer);
                Random random = new Random(seed);
                for (int i = 0; i < 1_000; i++) {
                    file.write(ByteBuffer.wrap(new byte[] {(byte) random.nextInt()}), random.nextLong(file.size()));
                }
                assertValidResults(searcher);
                for (int id = 0; id < POINTS; id++) {
                    TestVectors.replaceRow(store, id, 2, vector(id));
                }
                GraphSearchTest.drain(indexer);
                assertThat(indexer.backlog()).isZero();
                assertValidResults(searcher);
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void unreadableManifestIsTreatedAsMissing() throws IOException {
        copyIntactStore();
        Files.delete(corruptDir.resolve("graph.manifest"));
        // Address 0 is never mapped, so reading it fails with EIO, like a bad block.
        Files.createSymbolicLink(corruptDir.resolve("graph.manifest"), Path.of("/proc/self/mem"));
        assertThat(openAndSearch()).isZero();
    }

    /** Accessing a mapping beyond the end of the file raises the same signal (SIGBUS) as an unreadable page. */
    @Test
    void unreadableNodePageIsDetectedAndTriggersRebuildOnReopen() throws IOException {
        copyIntactStore();
        try (PointStore store = TestStores.open(config(corruptDir, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION));
                FileChannel channel = FileChannel.open(corruptDir.resolve("graph-0"), StandardOpenOption.WRITE)) {
            long length = channel.size();
            channel.truncate(4096);
            assertThatThrownBy(() -> GraphSearchTest.drain(indexer))
                    .isInstanceOfSatisfying(
                            VectorsException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(Reason.IO_FAILED))
                    .hasMessageContainingAll("graph-0", "offset", "rebuilt on restart");
            channel.write(ByteBuffer.allocate(1), length - 1);
        }
        assertThat(openAndSearch()).isZero();
    }

    @Test
    void corruptCodesAreRequantizedFromRows() throws IOException {
        // With 6 dimensions, a code takes one cache line. The first file holds 256 codes and the second holds 44.
        for (String name : List.of("graph-0", "graph-1")) {
            copyIntactStore();
            int nodes = name.equals("graph-0") ? 256 : POINTS - 256;
            for (int node = 3; node < nodes; node += 10) {
                corruptByte(name, HEADER_BYTES + 64L * node + node % 3);
            }
            assertThat(codes(corruptDir, name, nodes)).isNotEqualTo(codes(intactDir, name, nodes));
            assertThat(openAndSearch()).isEqualTo(POINTS);
            assertThat(codes(corruptDir, name, nodes)).isEqualTo(codes(intactDir, name, nodes));
        }
    }

    private static byte[] codes(Path store, String name, int nodes) throws IOException {
        byte[] file = Files.readAllBytes(store.resolve(name));
        return Arrays.copyOfRange(file, HEADER_BYTES, HEADER_BYTES + 64 * nodes);
    }

    /** Validates search results before and after indexing, and returns the number of rows that were indexed on open. */
    private long openAndSearch() {
        try (PointStore store = TestStores.open(config(corruptDir, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION));
                TestSearcher searcher = new TestSearcher(store)) {
            long recoveredRows = indexer.indexedRows();
            assertValidResults(searcher);
            GraphSearchTest.drain(indexer);
            assertThat(indexer.backlog()).isZero();
            assertValidResults(searcher);
            return recoveredRows;
        }
    }

    private static void assertValidResults(TestSearcher searcher) {
        for (int query = 0; query < 3; query++) {
            float[] vector = vector(-1 - query);
            searcher.search(buffer(vector), 0, 10, 60);
            assertThat(searcher.count()).isEqualTo(10);
            for (int i = 0; i < searcher.count(); i++) {
                double expectedScore = TestVectors.score(Metric.EUCLIDEAN, vector, vector((int) searcher.idLow(i)));
                assertThat(Math.abs(searcher.score(i) - expectedScore)).isLessThan(1e-4);
            }
        }
    }

    private void copyIntactStore() throws IOException {
        Files.createDirectories(corruptDir);
        try (Stream<Path> staleFiles = Files.list(corruptDir)) {
            for (Path file : staleFiles.toList()) {
                Files.delete(file);
            }
        }
        try (Stream<Path> files = Files.list(intactDir)) {
            for (Path file : files.toList()) {
                Files.copy(file, corruptDir.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private void corruptByte(String name, long offset) throws IOException {
        try (FileChannel channel =
                FileChannel.open(corruptDir.resolve(name), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer singleByte = ByteBuffer.allocate(1);
            channel.read(singleByte, offset);
            singleByte.put(0, (byte) (singleByte.get(0) ^ 0x41)).flip();
            channel.write(singleByte, offset);
        }
    }

    private static float[] vector(int id) {
        return TestVectors.random(new Random(id), DIMENSION);
    }
}
