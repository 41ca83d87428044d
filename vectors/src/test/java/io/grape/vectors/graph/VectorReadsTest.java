package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.kernel.ForcedKernels;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.DiskBudget;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the full vectors that the graph reads, each of which may cost a disk access. */
class VectorReadsTest {
    private static final int ROWS = 600;

    @ParameterizedTest
    @ValueSource(ints = {100, 200})
    void insertionReadsOnlyItsOwnVectorAndTraversalReadsNone(int dimension, @TempDir Path directory) {
        GaussianRows rows = new GaussianRows(dimension);
        try (VectorGraph graph = VectorGraph.open(
                        directory, GraphConfig.of(dimension), rows, new DiskBudget(1L << 30, _ -> Long.MAX_VALUE));
                GraphInserter inserter = graph.newInserter();
                GraphSearcher searcher = new GraphSearcher(graph)) {
            IntStream.range(0, ROWS - 20).forEach(_ -> inserter.insertNext());
            rows.read.clear();
            long earlierRefreshes = graph.counters().get(GraphCounter.REFRESHES);
            IntStream.range(0, 20).forEach(_ -> inserter.insertNext());
            int refreshes = (int) (graph.counters().get(GraphCounter.REFRESHES) - earlierRefreshes);
            assertThat(refreshes).isLessThan(4);
            assertThat(rows.read).hasSize(20 + refreshes);

            float[] query = rows.vectors.asSlice(0, 4L * dimension).toArray(ValueLayout.JAVA_FLOAT);
            rows.read.clear();
            searcher.begin();
            searcher.prepare(query);
            searcher.search(128, 10, WorkMeter.UNLIMITED);
            assertThat(searcher.row(0)).isZero();
            assertThat(rows.read).isEmpty();
            assertEstimatesAreAccurate(new NodeDistances(graph.nodes(), rows), new RowSpace(rows));
        }
    }

    private static void assertEstimatesAreAccurate(NodeDistances distances, RowSpace space) {
        for (int node = 0; node < 50; node++) {
            int index = distances.add(node);
            float estimate = ForcedKernels.simd(() -> distances.between(index, 0));
            assertThat(estimate).isBetween(0.93f * space.distance(node, 0), 1.07f * space.distance(node, 0));
            assertThat(ForcedKernels.scalar(() -> distances.between(index, 0))).isEqualTo(estimate);
        }
    }

    private static final class GaussianRows extends CollinearRows {
        private static final int WIDTH = 208;

        final Set<Integer> read = new HashSet<>();
        final MemorySegment vectors = Arena.ofAuto().allocate(4L * WIDTH * ROWS, 64);

        GaussianRows(int dimension) {
            super(Arena.ofAuto(), ROWS);
            Random random = new Random(1);
            for (int i = 0; i < WIDTH * ROWS; i++) {
                vectors.setAtIndex(
                        ValueLayout.JAVA_FLOAT, i, i % WIDTH < dimension ? (float) random.nextGaussian() : 0);
            }
        }

        @Override
        public long address(int row) {
            read.add(row);
            return vectors.address() + (long) row * strideBytes();
        }

        @Override
        public long prefetch(int row) {
            return address(row);
        }

        @Override
        public int strideBytes() {
            return 4 * WIDTH;
        }
    }
}
