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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates power loss while a memory-mapped graph grows. Each page randomly holds either its last synced or its
 * latest contents, and the graph checkpoint may be newer or older than the store checkpoint. After recovery the
 * points must match the store checkpoint, searches must return valid results with adequate recall, and log replay
 * must reach the state before the failure.
 */
class GraphPowerCutScenario {
    private static final int PAGE_BYTES = 4096;
    private static final int ROUNDS = 6;
    private static final int OPERATIONS = 350;

    @TempDir
    Path directory;

    /** Contents of each file at its last sync. Files that were never synced may be lost. */
    private final Map<String, byte[]> forced = new TreeMap<>();

    /** The files left by a power loss, their checkpoint position, and the last operation applied before it. */
    private record Left(Path image, long position, long until) {}

    @Test
    void aGraphOfPagesOfTwoMomentsIsRightOrBuiltAgain() throws IOException {
        Path store = directory.resolve("store");
        Random random = new Random(5);
        List<Left> cuts = new ArrayList<>();
        long n = 0;
        try (VectorCollection collection = GraphCrashScenario.open(store, Metric.EUCLIDEAN)) {
            // The manifest is synced when the store is created.
            force(store, "manifest");
            for (int round = 0; round < ROUNDS; round++) {
                long checkpoint = n;
                n = goOn(collection, n, random);
                cuts.add(cut(store, "between-" + round, random, checkpoint, n));
                // A graph checkpoint syncs the node files and then the graph manifest.
                force(store, "graph-");
                cuts.add(cut(store, "nodes-" + round, random, checkpoint, n));
                collection.requestIndexCheckpoint();
                collection.buildWork(1);
                force(store, "graph");
                cuts.add(cut(store, "graph-" + round, random, checkpoint, n));
                // A store checkpoint syncs the rows, then the store manifest, then the graph.
                n = goOn(collection, n, random);
                collection.checkpoint(n);
                force(store, "segment");
                force(store, "payload");
                force(store, "manifest");
                cuts.add(cut(store, "points-" + round, random, n, n));
                force(store, "graph");
                cuts.add(cut(store, "all-" + round, random, n, n));
            }
        }
        int kept = 0;
        DoubleSummaryStatistics recalls = new DoubleSummaryStatistics();
        for (Left left : cuts) {
            kept += check(left, recalls) ? 1 : 0;
        }
        // Edges on unsynced pages are lost. That lowers recall slightly but never produces invalid results.
        assertThat(recalls.getMin()).as("%s", recalls).isGreaterThan(0.75);
        assertThat(recalls.getAverage()).as("%s", recalls).isGreaterThan(0.9);
        // Most graphs must be reused rather than rebuilt, or the test would not exercise recovery.
        assertThat(kept).isGreaterThan(cuts.size() * 3 / 4);
    }

    /** Applies a batch of operations with randomly interleaved indexing, and returns the last operation number. */
    private static long goOn(VectorCollection collection, long from, Random random) {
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
    private void force(Path store, String prefix) throws IOException {
        forced.keySet().removeIf(name -> name.startsWith(prefix));
        forced.putAll(contents(store, prefix));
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

    private Left cut(Path store, String name, Random random, long position, long until) throws IOException {
        Path image = Files.createDirectories(directory.resolve(name));
        Map<String, byte[]> live = contents(store, "");
        for (Map.Entry<String, byte[]> file : live.entrySet()) {
            byte[] sure = forced.get(file.getKey());
            boolean durable = sure != null || isDurableOnceMade(file.getKey());
            if (file.getKey().startsWith("ids") || (!durable && random.nextBoolean())) {
                // The id map is rebuilt from the rows. A file that was never synced may lose its directory entry.
                continue;
            }
            Files.write(image.resolve(file.getKey()), pages(sure, file.getValue(), file.getKey(), random));
        }
        return new Left(image, position, until);
    }

    /** Returns whether the file and its directory entry are synced as part of its creation. */
    private static boolean isDurableOnceMade(String name) {
        return name.endsWith("manifest") || name.equals("graph.changed");
    }

    /**
     * Returns a file's contents after power loss. Manifests are replaced by atomic rename; other files are modified
     * in place, page by page.
     */
    private static byte[] pages(byte[] sure, byte[] live, String name, Random random) {
        if (name.endsWith("manifest")) {
            return sure == null ? live : sure;
        }
        byte[] left = sure == null ? new byte[live.length] : Arrays.copyOf(sure, live.length);
        for (int at = 0; at < live.length; at += PAGE_BYTES) {
            if (random.nextBoolean()) {
                System.arraycopy(live, at, left, at, Math.min(PAGE_BYTES, live.length - at));
            }
        }
        return left;
    }

    /** Verifies recovery and replay, and returns whether the existing graph was reused. */
    private static boolean check(Left left, DoubleSummaryStatistics recalls) {
        try (VectorCollection collection = GraphCrashScenario.open(left.image(), Metric.EUCLIDEAN);
                Searcher near = collection.newSearcher();
                Searcher exact = collection.newSearcher()) {
            assertThat(collection.points().checkpointPosition()).as("%s", left).isEqualTo(left.position());
            Map<Long, Long> model = Operations.model(left.position());
            assertThat(collection.points().size()).isEqualTo(model.size());
            boolean kept = collection.stats().indexedRows() > 0;
            if (!model.isEmpty()) {
                recalls.accept(GraphCrashScenario.recall(near, exact, model, 1, Metric.EUCLIDEAN));
            }
            // Replay the log with interleaved indexing.
            for (long n = left.position() + 1; n <= left.until(); n++) {
                Operations.apply(collection, n);
                collection.buildWork(1);
            }
            int turns = 0;
            while (collection.buildWork(200) > 0) {
                assertThat(++turns).isLessThan(100_000);
            }
            assertThat(collection.tailRows()).isZero();
            recalls.accept(GraphCrashScenario.recall(near, exact, Operations.model(left.until()), 2, Metric.EUCLIDEAN));
            return kept;
        }
    }
}
