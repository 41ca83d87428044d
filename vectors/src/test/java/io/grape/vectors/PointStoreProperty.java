package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.vectors.kernel.ForcedKernels;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/** Checks random operation sequences against a map and a float64 brute-force search. */
class PointStoreProperty {
    @SeededTest(cases = 25)
    void resultsMatchBruteForceAfterRandomOperations(
            @Range(min = 1, max = 70) int dimension,
            Metric metric,
            @Range(min = 1, max = 400) int operations,
            long seed)
            throws IOException {
        Path directory = Files.createTempDirectory("store");
        try {
            run(TestVectors.config(directory, dimension, metric), operations, seed);
        } finally {
            deleteTree(directory);
        }
    }

    private static void run(PointStoreConfig config, int operations, long seed) {
        Random random = new Random(seed);
        Map<Long, float[]> model = new HashMap<>();
        PointStore store = TestStores.open(config);
        try {
            for (int version = 1; version <= operations; version++) {
                long id = random.nextInt(1 + operations / 2);
                if (random.nextInt(4) == 0) {
                    assertThat(TestStores.remove(store, 0, id)).isEqualTo(model.remove(id) != null);
                } else {
                    float[] vector = TestVectors.random(
                            random, config.columns().getFirst().dimension());
                    put(store, id, version, vector);
                    model.put(id, vector);
                }
                if (random.nextInt(100) == 0) {
                    TestStores.checkpoint(store, version);
                    long hash = store.stateHash();
                    store.close();
                    store = TestStores.open(config);
                    assertThat(store.stateHash()).isEqualTo(hash);
                }
            }
            assertMatchesModel(store, model, random);
        } finally {
            store.close();
        }
    }

    private static void assertMatchesModel(PointStore store, Map<Long, float[]> model, Random random) {
        assertThat(store.size()).isEqualTo(model.size());
        Metric metric = store.columns().getFirst().metric();
        try (TestSearcher simd = new TestSearcher(store);
                TestSearcher scalar = new TestSearcher(store);
                PointReader reader = new PointReader(store.newView())) {
            for (int round = 0; round < 3; round++) {
                float[] query =
                        TestVectors.random(random, store.columns().getFirst().dimension());
                int k = 1 + random.nextInt(model.size() + 3);
                int found = ForcedKernels.simd(() -> simd.search(buffer(query), 0, k));
                assertThat(found).isEqualTo(Math.min(k, model.size()));
                assertThat(ForcedKernels.scalar(() -> scalar.search(buffer(query), 0, k)))
                        .isEqualTo(found);
                double[] expected = model.values().stream()
                        .mapToDouble(vector -> TestVectors.score(metric, query, vector))
                        .sorted()
                        .toArray();
                for (int i = 0; i < found; i++) {
                    double rankScore = expected[metric.largerIsNearer() ? expected.length - 1 - i : i];
                    double pointScore = TestVectors.score(metric, query, model.get(simd.idLow(i)));
                    assertThat((double) simd.score(i)).isCloseTo(rankScore, within(1e-3));
                    assertThat((double) simd.score(i)).isCloseTo(pointScore, within(1e-3));
                    assertThat(scalar.score(i)).isEqualTo(simd.score(i));
                    assertThat(reader.get(0, simd.idLow(i))).isTrue();
                    assertThat(reader.row().version()).isEqualTo(simd.version(i));
                }
            }
        }
    }

    private static void deleteTree(Path directory) throws IOException {
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, IOException failure) throws IOException {
                Files.delete(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
