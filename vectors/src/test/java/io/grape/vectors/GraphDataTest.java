package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares graph search with exact search on adversarial distributions of 1 to 4096 dimensions. Results must have
 * exact scores, contain no duplicates, and be as many as exact search returns. Recall must reach the minimum for the
 * distribution, with tied scores counted as hits.
 */
@Tag("extended")
class GraphDataTest {
    private static final int K = 10;
    private static final int EF = 80;
    private static final int QUERIES = 12;

    @TempDir
    Path directory;

    /** Data distributions, each with its minimum recall. */
    enum Distribution {
        RANDOM(0.9) {
            @Override
            void fill(float[] vector, int row, Random random) {
                gaussian(vector, random, 1);
            }
        },
        CLUSTERED(0.9) {
            @Override
            void fill(float[] vector, int row, Random random) {
                gaussian(vector, new Random(row % 7), 1);
                addNoise(vector, random, 0.05f);
            }
        },
        MANY_DUPLICATES(0.9) {
            @Override
            void fill(float[] vector, int row, Random random) {
                gaussian(vector, new Random(row % 12), 1);
            }
        },
        ALL_EQUAL(1) {
            @Override
            void fill(float[] vector, int row, Random random) {
                java.util.Arrays.fill(vector, 0.25f);
            }
        },
        ONE_HOT(0.9) {
            @Override
            void fill(float[] vector, int row, Random random) {
                vector[row % vector.length] = 1;
            }
        },
        ON_A_LINE(0.9) {
            @Override
            void fill(float[] vector, int row, Random random) {
                java.util.Arrays.fill(vector, 1 + row);
                vector[0] = 300;
            }
        },
        TWO_FAR_CLUSTERS(0.8) {
            @Override
            void fill(float[] vector, int row, Random random) {
                java.util.Arrays.fill(vector, row < 120 ? -100 : 100);
                addNoise(vector, random, 1);
            }
        },
        GROWING_EXPONENTIALLY(0) {
            @Override
            void fill(float[] vector, int row, Random random) {
                gaussian(vector, random, (float) Math.pow(1.2, row % 100));
            }
        },
        TINY_AND_HUGE(0) {
            @Override
            void fill(float[] vector, int row, Random random) {
                gaussian(vector, random, row % 2 == 0 ? 1e-10f : 1e10f);
            }
        };

        private final double minRecall;

        Distribution(double minRecall) {
            this.minRecall = minRecall;
        }

        abstract void fill(float[] vector, int row, Random random);

        float[] vector(int dimension, int row, Random random) {
            float[] vector = new float[dimension];
            fill(vector, row, random);
            return vector;
        }

        static void gaussian(float[] vector, Random random, float scale) {
            for (int i = 0; i < vector.length; i++) {
                vector[i] = (float) random.nextGaussian() * scale;
            }
        }

        static void addNoise(float[] vector, Random random, float scale) {
            for (int i = 0; i < vector.length; i++) {
                vector[i] += (float) random.nextGaussian() * scale;
            }
        }
    }

    static Stream<Arguments> testCases() {
        int[] dimensions = {1, 2, 3, 5, 17, 31, 64, 100, 113, 129, 255, 384, 768, 1023, 4095, 4096};
        List<Arguments> cases = new ArrayList<>();
        int next = 0;
        for (Distribution distribution : Distribution.values()) {
            for (int i = 0; i < 4; i++) {
                int dimension = dimensions[next++ % dimensions.length];
                cases.add(Arguments.of(distribution, dimension, i % 2 == 0 ? Metric.EUCLIDEAN : Metric.COSINE));
                if (i % 2 == distribution.ordinal() % 2) {
                    cases.add(Arguments.of(distribution, dimension, Metric.DOT));
                }
            }
        }
        for (int dimension : new int[] {1, 4096}) {
            cases.add(Arguments.of(Distribution.RANDOM, dimension, Metric.EUCLIDEAN));
            cases.add(Arguments.of(Distribution.MANY_DUPLICATES, dimension, Metric.COSINE));
        }
        return cases.stream();
    }

    @ParameterizedTest(name = "{0}, {1} dimensions, {2}")
    @MethodSource("testCases")
    void resultsAreValidAndMeetMinimumRecall(Distribution distribution, int dimension, Metric metric) {
        int rows = dimension > 1_000 ? 120 : 240;
        Random random = new Random(31L * dimension + distribution.ordinal());
        try (PointStore store = TestStores.open(config(directory, dimension, metric));
                GraphIndexer indexer = store.newIndexer(0, new GraphConfig(dimension, 256, 48, 16, 1));
                TestSearcher approximate = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            for (int row = 0; row < rows; row++) {
                put(store, row, 1, distribution.vector(dimension, row, random));
            }
            for (int id = 0; id < rows; id += 9) {
                TestStores.remove(store, 0, id);
            }
            GraphSearchTest.drain(indexer);
            int hits = 0;
            for (int query = 0; query < QUERIES; query++) {
                hits += countHits(approximate, exact, distribution.vector(dimension, 5 + 17 * query, random));
            }
            assertThat(hits / (double) (QUERIES * K)).isGreaterThanOrEqualTo(distribution.minRecall);
        }
    }

    private static int countHits(TestSearcher approximate, TestSearcher exact, float[] query) {
        int rows = exact.search(buffer(query), 0, 300);
        assertThat(approximate.search(buffer(query), 0, K, EF)).isEqualTo(Math.min(K, rows));
        float kthScore = exact.score(K - 1);
        boolean largerIsNearer = exact.score(0) > kthScore;
        Set<Long> seen = new HashSet<>();
        int hits = 0;
        for (int i = 0; i < K; i++) {
            assertThat(seen.add(approximate.idLow(i))).isTrue();
            int rank = rankOf(exact, approximate.idLow(i));
            assertThat(approximate.score(i)).isEqualTo(exact.score(rank));
            float score = approximate.score(i);
            hits += score == kthScore || largerIsNearer == score > kthScore ? 1 : 0;
        }
        return hits;
    }

    private static int rankOf(TestSearcher exact, long id) {
        for (int i = 0; i < exact.count(); i++) {
            if (exact.idLow(i) == id) {
                return i;
            }
        }
        throw new AssertionError("search returned point " + id + ", which is not live");
    }
}
