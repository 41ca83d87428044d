package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import io.grape.platform.JavaCommand;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.kernel.CodeTiles;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.kernel.SliceScan;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.io.BufferedReader;
import java.lang.foreign.Arena;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that callers never run uncompiled Vector API code, which would allocate every vector. Each test starts a JVM
 * without the compiler commands of {@code bin/jvm-flags}, as an embedding application might.
 */
@Tag("extended")
class ColdJvmTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final String RESULT = "allocatedBytes=";
    private static final long MAX_SEARCH_BYTES = 20_000_000;
    private static final int ROWS = 1_500;
    private static final List<Column> COLUMNS = List.of(
            Column.dense(0, 384, Metric.COSINE),
            Column.dense(0, 100, Metric.EUCLIDEAN),
            Column.dense(0, 130, Metric.DOT),
            Column.dense(0, 7, Metric.MANHATTAN));

    @TempDir
    static Path directory;

    @BeforeAll
    static void buildIndexes() {
        Random random = new Random(1);
        for (Column column : COLUMNS) {
            try (PointStore store = open(directory, column);
                    GraphIndexer indexer = store.newIndexer(0, GraphConfig.of(column.dimension()))) {
                for (int id = 0; id < ROWS; id++) {
                    TestVectors.put(store, id, 1, TestVectors.random(random, column.dimension()));
                }
                indexer.buildWork(ROWS);
                TestStores.checkpoint(store, 1);
            }
        }
    }

    @Test
    void firstThousandSearchesOfEveryIndexTogetherAllocateUnder20Megabytes() throws Exception {
        assertThat(allocatedBytes(FirstSearches.class, "-XX:+TieredCompilation"))
                .isLessThan(MAX_SEARCH_BYTES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:-UseFMA", "-XX:UseAVX=0", "-XX:TieredStopAtLevel=1"})
    @Tag("slow")
    void firstSearchesAllocateAsLittleWithoutFmaOrC2(String option) throws Exception {
        assertThat(allocatedBytes(FirstSearches.class, option)).isLessThan(MAX_SEARCH_BYTES);
    }

    /** A kernel that needs type profiles would stay scalar in any JVM that compiled it too early. */
    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseTypeProfile", "-XX:-UseTypeProfile"})
    @Tag("slow")
    void probeSelectsEveryKernelAndNoSizeDeoptimizesOne(String option) throws Exception {
        var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        assumeTrue(Boolean.parseBoolean(jvm.getVMOption("UseFMA").getValue()), "the float kernels need FMA");
        assertThat(allocatedBytes(EverySize.class, option)).isLessThan(500_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:UseAVX=2", "-XX:MaxVectorSize=16"})
    @Tag("slow")
    void probeSelectsEveryKernelAtNarrowerWidths(String option) throws Exception {
        probeSelectsEveryKernelAndNoSizeDeoptimizesOne(option);
    }

    private static long allocatedBytes(Class<?> main, String option) throws Exception {
        assumeTrue(!option.contains("AVX") || System.getProperty("os.arch").equals("amd64"));
        List<String> command = new ArrayList<>(JavaCommand.of(main.getName(), List.of("-Xmx256m", option)));
        command.removeIf(argument -> argument.startsWith("-XX:CompileCommand"));
        command.add(directory.toString());
        Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader reader = child.inputReader()) {
            List<String> output = reader.lines().toList();
            String result = output.stream()
                    .filter(line -> line.startsWith(RESULT))
                    .findAny()
                    .orElseThrow(() -> new AssertionError(String.join("\n", output)));
            System.out.println(main.getSimpleName() + " " + option + " " + result);
            return Long.parseLong(result.substring(RESULT.length()));
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    private static PointStore open(Path parent, Column column) {
        return TestStores.open(
                PointStoreConfig.of(parent.resolve(column.metric().name()), List.of(column), 1L << 30));
    }

    /** Searches each index 1,000 times, of which every tenth is exact. */
    static final class FirstSearches {
        private FirstSearches() {}

        public static void main(String[] arguments) {
            Random random = new Random(2);
            long allocatedBytes = 0;
            for (Column column : COLUMNS) {
                try (PointStore store = open(Path.of(arguments[0]), column);
                        GraphIndexer indexer = store.newIndexer(0, GraphConfig.of(column.dimension()));
                        TestSearcher searcher = new TestSearcher(store)) {
                    for (int i = 0; i < 1_000; i++) {
                        UnsafeBuffer query = TestVectors.buffer(TestVectors.random(random, column.dimension()));
                        long before = THREADS.getCurrentThreadAllocatedBytes();
                        int found = i % 10 == 0 ? searcher.search(query, 0, 10) : searcher.search(query, 0, 10, 32);
                        allocatedBytes += THREADS.getCurrentThreadAllocatedBytes() - before;
                        assertThat(found).isEqualTo(10);
                    }
                    assertThat(indexer.indexedRows()).isEqualTo(ROWS);
                    assertThat(searcher.visitedRows()).isPositive();
                }
            }
            System.out.println(RESULT + allocatedBytes);
        }
    }

    /** Waits for the probe, then calls the kernels from cold code, with sizes that the probe did not use. */
    static final class EverySize {
        private static final int MAX_COUNT = 32;

        private EverySize() {}

        public static void main(String[] arguments) {
            assertThat(Kernels.startProbe().join()).as("every kernel uses SIMD").isTrue();
            assertThat(CodeTiles.startProbe().join()).isTrue();
            long zeros = Arena.global().allocate(1 << 20, 64).address();
            long[] codes = new long[MAX_COUNT + 1];
            Arrays.fill(codes, zeros);
            int[] ints = new int[MAX_COUNT + 1];
            float[] floats = new float[1 << 12];
            float[][] maxima = {new float[16], new float[48]};
            SliceScan[] scans = {new SliceScan(20), new SliceScan(384), new SliceScan(1_536)};
            long[] ruledOut = new long[SliceScan.WORDS];
            CodeTiles[] tiles = {
                new CodeTiles(20, Arena.global()), new CodeTiles(CodeTiles.MAX_DIMENSION, Arena.global())
            };
            long before = THREADS.getCurrentThreadAllocatedBytes();
            for (int bytes = 64; bytes <= 8192; bytes += 64) {
                for (int count = 0; count <= MAX_COUNT; count++) {
                    Kernels.dot(zeros, zeros, bytes);
                    Kernels.squaredDistance(zeros, count, zeros, -1, bytes);
                    Kernels.manhattanDistance(zeros, zeros, bytes);
                    Kernels.dots(zeros, zeros, bytes, 4 * count, floats);
                    Kernels.squaredDistances(zeros, zeros, bytes, 4 * count, floats);
                    Kernels.int4Query(zeros, bytes, codes, 64, count, ints);
                    Kernels.int4Weights(zeros, zeros, bytes, zeros);
                    Kernels.bitPlanes(zeros, bytes, codes, count, ints);
                    Kernels.maxSim(count % 3, zeros, zeros, bytes / 64 + count, 1 + count % 4, maxima[count % 2]);
                    int size = 1 << count % 13;
                    Kernels.hadamard(floats, floats.length - size, size);
                    Kernels.fastScan(zeros, zeros, FastScan.codeBytes(bytes), count, -1, count - 2);
                    scans[count % scans.length].ruleOut(zeros, count, count - 2, ruledOut);
                    Kernels.maxSigns(zeros, zeros, 16 * (1 + bytes / 512), 1 + count, 1, floats);
                    Kernels.maxCentroids(zeros, zeros, 1 + count * bytes / 64);
                    Kernels.gridProjection(count % 2 == 0 ? floats : maxima[0], 1, count);
                    tiles[count % 2].setQuery(0, zeros, 1, count);
                    tiles[count % 2].findNearest(1, 1 + count % CodeTiles.MAX_RESULTS);
                }
            }
            long allocatedBytes = THREADS.getCurrentThreadAllocatedBytes() - before;
            System.out.println(RESULT + allocatedBytes);
        }
    }
}
