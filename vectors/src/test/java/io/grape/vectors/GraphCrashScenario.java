package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Metric;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills a writing and indexing process with SIGKILL during a checkpoint or graph insertion, then restarts on the same
 * files. After each crash the store must match its last checkpoint, and graph searches must return valid results with
 * high recall both before and after reindexing.
 */
@Tag("slow")
class GraphCrashScenario {
    static final int DIMENSION = 8;
    private static final int CRASHES = 2;
    private static final int K = 10;
    private static final String CHECKPOINT_STARTED = "checkpoint started ";
    private static final String CHECKPOINT_FINISHED = "checkpoint finished ";

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{1}, killed during {0}")
    @CsvSource({"checkpoint, EUCLIDEAN", "indexing, EUCLIDEAN", "indexing, DOT"})
    void storeAndGraphRecoverAfterKill(String phase, Metric metric) throws Exception {
        long durablePosition = 0;
        for (int crash = 1; crash <= CRASHES; crash++) {
            durablePosition = runChildAndKill(
                    phase.equals("checkpoint") ? CHECKPOINT_STARTED : CHECKPOINT_FINISHED,
                    2 + crash,
                    durablePosition,
                    metric);
            long recoveredPosition = verifyRecovery(crash, metric);
            assertThat(recoveredPosition).isGreaterThanOrEqualTo(durablePosition);
        }
    }

    /**
     * Kills the child after it prints the trigger the given number of times. Returns the last checkpoint position
     * that it reported durable.
     */
    private long runChildAndKill(String triggerPrefix, int occurrences, long previousPosition, Metric metric)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (!flag.startsWith("-javaagent") && !flag.startsWith("-Xmx")) {
                command.add(flag);
            }
        }
        command.addAll(List.of("-Xmx256m", "-cp", System.getProperty("java.class.path"), Child.class.getName()));
        command.addAll(List.of(storeDirectory().toString(), metric.name()));
        Process process = new ProcessBuilder(command)
                .redirectError(directory.resolve("child.log").toFile())
                .start();
        long durablePosition = previousPosition;
        try (BufferedReader lines = process.inputReader()) {
            int seen = 0;
            for (String text = lines.readLine(); text != null; text = lines.readLine()) {
                if (text.startsWith(CHECKPOINT_FINISHED)) {
                    durablePosition = Long.parseLong(text.substring(CHECKPOINT_FINISHED.length()));
                }
                if (text.startsWith(triggerPrefix) && ++seen == occurrences) {
                    break;
                }
            }
            assertThat(seen).as("trigger lines printed by the child process").isEqualTo(occurrences);
        } finally {
            process.destroyForcibly().waitFor();
        }
        return durablePosition;
    }

    private Path storeDirectory() {
        return directory.resolve("store");
    }

    /** Reopens and verifies the store, and returns the recovered checkpoint position. */
    private long verifyRecovery(int crash, Metric metric) {
        try (VectorCollection collection = open(storeDirectory(), metric);
                TestSearcher approximate = new TestSearcher(collection.points());
                TestSearcher exact = new TestSearcher(collection.points())) {
            long position = TestStores.checkpointPosition(collection.points());
            Map<Long, Long> model = Operations.model(position);
            assertThat(collection.points().size()).isEqualTo(model.size());
            assertThat(collection.indexedRows())
                    .as("indexed rows after recovery")
                    .isPositive();
            assertRecall(approximate, exact, model, crash, metric);
            int cycles = 0;
            while (collection.buildWork(200) > 0) {
                assertThat(++cycles).isLessThan(100_000);
            }
            assertThat(collection.backlogRows()).isZero();
            assertRecall(approximate, exact, model, crash + 100, metric);
            return position;
        }
    }

    private static void assertRecall(
            TestSearcher approximate, TestSearcher exact, Map<Long, Long> model, int seed, Metric metric) {
        // Recall is about 0.99 with graph recovery and about 0.87 without it.
        assertThat(recall(approximate, exact, model, seed, metric)).isGreaterThan(0.95);
    }

    /** Validates every result against the model and returns the recall. */
    static double recall(TestSearcher approximate, TestSearcher exact, Map<Long, Long> model, int seed, Metric metric) {
        Random random = new Random(seed);
        int hits = 0;
        int queries = 200;
        for (int query = 0; query < queries; query++) {
            float[] vector = TestVectors.random(random, DIMENSION);
            exact.search(buffer(vector), 0, K);
            approximate.search(buffer(vector), 0, K, 64);
            Set<Long> nearest = new HashSet<>();
            for (int i = 0; i < K; i++) {
                nearest.add(exact.idLow(i));
            }
            Set<Long> seen = new HashSet<>();
            for (int i = 0; i < approximate.count(); i++) {
                long id = approximate.idLow(i);
                assertThat(seen.add(id)).isTrue();
                assertThat(approximate.version(i)).isEqualTo(model.get(id));
                double expectedScore = TestVectors.score(metric, vector, Operations.vector(id, approximate.version(i)));
                assertThat(Math.abs(approximate.score(i) - expectedScore)).isLessThan(1e-4);
                hits += nearest.contains(id) ? 1 : 0;
            }
        }
        return hits / (double) (queries * K);
    }

    static VectorCollection open(Path directory, Metric metric) {
        return VectorCollection.of(
                TestStores.open(config(directory, DIMENSION, metric)),
                VectorCollectionTest.indexConfig(DIMENSION, 100, 10_000));
    }

    /** A deterministic workload: operation n is the same in every process. */
    static final class Operations {
        private static final int IDS = 900;

        private Operations() {}

        static boolean isDelete(long n) {
            return n % 6 == 5;
        }

        static long id(long n) {
            return Math.floorMod(n * 0x9E3779B97F4A7C15L >>> 20, IDS);
        }

        static float[] vector(long id, long version) {
            return TestVectors.random(new Random(id * 1_000_003 + version), DIMENSION);
        }

        static void apply(VectorCollection collection, long n) {
            if (isDelete(n)) {
                TestStores.remove(collection.points(), 0, id(n));
            } else {
                TestStores.upsert(
                        collection.points(), 0, id(n), n, buffer(vector(id(n), n)), 0, TestVectors.NO_PAYLOAD, 0, 0);
            }
        }

        static Map<Long, Long> model(long upTo) {
            Map<Long, Long> versions = new java.util.HashMap<>();
            for (long n = 1; n <= upTo; n++) {
                if (isDelete(n)) {
                    versions.remove(id(n));
                } else {
                    versions.put(id(n), n);
                }
            }
            return versions;
        }
    }

    /** Entry point of the child process that the test kills. */
    static final class Child {
        private static final int OPERATIONS_PER_CHECKPOINT = 400;

        private Child() {}

        public static void main(String[] arguments) {
            IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
            VectorCollection collection = open(Path.of(arguments[0]), Metric.valueOf(arguments[1]));
            builder.add(collection);
            long n = buildInitialGraph(collection, builder);
            Thread thread = new Thread(() -> {
                for (; ; ) {
                    if (builder.doWork() == 0) {
                        Thread.yield();
                    }
                }
            });
            thread.setDaemon(true);
            thread.start();
            for (; ; ) {
                for (int i = 0; i < OPERATIONS_PER_CHECKPOINT; i++) {
                    Operations.apply(collection, ++n);
                }
                System.out.println(CHECKPOINT_STARTED + n);
                collection.requestIndexCheckpoint();
                TestStores.checkpoint(collection.points(), n);
                System.out.println(CHECKPOINT_FINISHED + n);
            }
        }

        /** Ensures that a graph exists at the time of the crash, however little the indexing thread runs afterwards. */
        private static long buildInitialGraph(VectorCollection collection, IndexBuilder builder) {
            long n = TestStores.checkpointPosition(collection.points());
            for (int i = 0; i < OPERATIONS_PER_CHECKPOINT; i++) {
                Operations.apply(collection, ++n);
            }
            collection.requestIndexCheckpoint();
            while (builder.doWork() > 0) {
                Thread.onSpinWait();
            }
            TestStores.checkpoint(collection.points(), n);
            return n;
        }
    }
}
