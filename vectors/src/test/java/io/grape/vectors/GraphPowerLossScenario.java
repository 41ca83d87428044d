package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.GraphCrashScenario.Operations;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates power loss while a memory-mapped graph grows. Each page randomly holds either its last synced or its
 * latest contents, and the graph checkpoint may be newer or older than the store checkpoint. After recovery the
 * points must match the store checkpoint, searches must return valid results with adequate recall, and log replay
 * must reach the state before the failure.
 */
@Tag("extended")
class GraphPowerLossScenario {
    private static final int PAGE_BYTES = 4096;
    private static final int ROUNDS = 6;
    private static final int OPERATIONS = 350;

    @TempDir
    Path directory;

    /** Contents of each file at its last sync. Files that were never synced may be lost. */
    private final Map<String, byte[]> syncedFiles = new TreeMap<>();

    /** The files left by a power loss, their checkpoint position, and the last operation applied before it. */
    private record CrashState(Path image, long position, long lastOperation) {}

    @Test
    void graphWithPartiallySyncedPagesIsRecoveredOrRebuilt() throws IOException {
        Path store = directory.resolve("store");
        Random random = new Random(5);
        List<CrashState> crashes = new ArrayList<>();
        long n = 0;
        try (VectorCollection collection = GraphCrashScenario.open(store, Metric.EUCLIDEAN)) {
            // The manifest is synced when the store is created.
            markSynced(store, "manifest");
            for (int round = 0; round < ROUNDS; round++) {
                long checkpoint = n;
                n = applyOperations(collection, n, random);
                crashes.add(simulatePowerLoss(store, "between-" + round, random, checkpoint, n));
                // A graph checkpoint syncs the node files and then the graph manifest.
                markSynced(store, "graph-");
                crashes.add(simulatePowerLoss(store, "nodes-" + round, random, checkpoint, n));
                collection.requestIndexCheckpoint();
                collection.buildWork(1);
                markSynced(store, "graph");
                crashes.add(simulatePowerLoss(store, "graph-" + round, random, checkpoint, n));
                // A store checkpoint syncs the rows, then the store manifest, then the graph.
                n = applyOperations(collection, n, random);
                TestStores.checkpoint(collection.points(), n);
                markSynced(store, "segment");
                markSynced(store, "rows");
                markSynced(store, "payload");
                markSynced(store, "manifest");
                crashes.add(simulatePowerLoss(store, "points-" + round, random, n, n));
                markSynced(store, "graph");
                crashes.add(simulatePowerLoss(store, "all-" + round, random, n, n));
            }
        }
        int reusedGraphs = 0;
        DoubleSummaryStatistics recalls = new DoubleSummaryStatistics();
        for (CrashState crash : crashes) {
            reusedGraphs += verifyRecovery(crash, recalls) ? 1 : 0;
        }
        // Edges on unsynced pages are lost. That lowers recall slightly but never produces invalid results.
        assertThat(recalls.getMin()).as("%s", recalls).isGreaterThan(0.75);
        assertThat(recalls.getAverage()).as("%s", recalls).isGreaterThan(0.9);
        // Most graphs must be reused rather than rebuilt, or the test would not exercise recovery.
        assertThat(reusedGraphs).isGreaterThan(crashes.size() * 3 / 4);
    }

    /** Applies a batch of operations with randomly interleaved indexing, and returns the last operation number. */
    private static long applyOperations(VectorCollection collection, long from, Random random) {
        long n = from;
        for (int i = 0; i < OPERATIONS; i++) {
            Operations.apply(collection, ++n);
            if (random.nextInt(4) > 0) {
                collection.buildWork(2);
            }
        }
        return n;
    }

    /** Records the current set and contents of the files with this prefix as durable. */
    private void markSynced(Path store, String prefix) throws IOException {
        syncedFiles.keySet().removeIf(name -> name.startsWith(prefix));
        syncedFiles.putAll(contents(store, prefix));
    }

    private static Map<String, byte[]> contents(Path store, String prefix) throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(store)) {
            for (Path file : files.toList()) {
                String name = String.valueOf(file.getFileName());
                if (name.startsWith(prefix) && Files.isRegularFile(file)) {
                    contents.put(name, Files.readAllBytes(file));
                }
            }
        }
        return contents;
    }

    private CrashState simulatePowerLoss(Path store, String name, Random random, long position, long lastOperation)
            throws IOException {
        Path image = Files.createDirectories(directory.resolve(name));
        Map<String, byte[]> current = contents(store, "");
        for (Map.Entry<String, byte[]> file : current.entrySet()) {
            byte[] synced = syncedFiles.get(file.getKey());
            boolean durable = synced != null || isDurableOnCreation(file.getKey());
            if (file.getKey().startsWith("ids") || (!durable && random.nextBoolean())) {
                // The id map is rebuilt from the rows. A file that was never synced may lose its directory entry.
                continue;
            }
            Files.write(image.resolve(file.getKey()), survivingPages(synced, file.getValue(), file.getKey(), random));
        }
        return new CrashState(image, position, lastOperation);
    }

    /** Returns whether the file and its directory entry are synced as part of its creation. */
    private static boolean isDurableOnCreation(String name) {
        return name.endsWith("manifest") || name.equals("graph.changed");
    }

    /**
     * Returns a file's contents after power loss. Manifests are replaced by atomic rename; other files are modified
     * in place, page by page.
     */
    private static byte[] survivingPages(byte[] synced, byte[] current, String name, Random random) {
        if (name.endsWith("manifest")) {
            return synced == null ? current : synced;
        }
        byte[] merged = synced == null ? new byte[current.length] : Arrays.copyOf(synced, current.length);
        for (int offset = 0; offset < current.length; offset += PAGE_BYTES) {
            if (random.nextBoolean()) {
                System.arraycopy(current, offset, merged, offset, Math.min(PAGE_BYTES, current.length - offset));
            }
        }
        return merged;
    }

    /** Verifies recovery and replay, and returns whether the existing graph was reused. */
    private static boolean verifyRecovery(CrashState crash, DoubleSummaryStatistics recalls) {
        try (VectorCollection collection = GraphCrashScenario.open(crash.image(), Metric.EUCLIDEAN);
                TestSearcher approximate = new TestSearcher(collection.points());
                TestSearcher exact = new TestSearcher(collection.points())) {
            assertThat(TestStores.checkpointPosition(collection.points()))
                    .as("%s", crash)
                    .isEqualTo(crash.position());
            Map<Long, Long> model = Operations.model(crash.position());
            assertThat(collection.points().size()).isEqualTo(model.size());
            boolean graphReused = collection.indexedRows() > 0;
            if (!model.isEmpty()) {
                recalls.accept(GraphCrashScenario.recall(approximate, exact, model, 1, Metric.EUCLIDEAN));
            }
            // Replay the log with interleaved indexing.
            for (long n = crash.position() + 1; n <= crash.lastOperation(); n++) {
                Operations.apply(collection, n);
                collection.buildWork(1);
            }
            int cycles = 0;
            while (collection.buildWork(200) > 0) {
                assertThat(++cycles).isLessThan(100_000);
            }
            assertThat(collection.backlogRows()).isZero();
            recalls.accept(GraphCrashScenario.recall(
                    approximate, exact, Operations.model(crash.lastOperation()), 2, Metric.EUCLIDEAN));
            return graphReused;
        }
    }
}
