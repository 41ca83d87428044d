package io.grape.vectors;

import static io.grape.platform.testing.TestScale.scaled;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphCounter;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replaces every point ten times, compacting as a node does, and compares the graph with a new one. */
@Tag("extended")
class GraphChurnTest {
    /** Increase for a longer run. Graphs use their codes above 16 dimensions. */
    private static final int LARGE_DIMENSION = Integer.getInteger("grape.turnover.dimension", 20);

    private static final int TURNOVERS = 10;
    private static final int BATCHES = 25;
    private static final int QUERIES = 1_000;

    enum Workload {
        /** Overwrites the points in random order. */
        RANDOM,
        /** Deletes a whole cluster and inserts another, while the clusters drift away from the origin. */
        CLUSTERED
    }

    @TempDir
    Path directory;

    private final Random random = new Random(62);
    private final float[][] centers = new float[BATCHES][];
    private IndexedStore store;

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void smallGraphKeepsRecallAndSize(Workload workload) {
        checkTurnovers(workload, 1_500, 24, 32);
    }

    @Test
    @Tag("slow")
    void largeRandomGraphKeepsRecallAndSize() {
        checkTurnovers(Workload.RANDOM, scaled(10_000), LARGE_DIMENSION, 2 * LARGE_DIMENSION);
    }

    @Test
    @Tag("slow")
    void largeClusteredGraphKeepsRecallAndSize() {
        checkTurnovers(Workload.CLUSTERED, scaled(10_000), LARGE_DIMENSION, 2 * LARGE_DIMENSION);
    }

    /** @param ef low enough that a worse graph has a lower recall */
    private void checkTurnovers(Workload workload, int points, int dimension, int ef) {
        Arrays.setAll(centers, _ -> new float[dimension]);
        store = IndexedStore.open(directory.resolve("0"), List.of(Column.dense(0, dimension, Metric.EUCLIDEAN)));
        List<Integer> ids = new ArrayList<>(IntStream.range(0, points).boxed().toList());
        List<Long> diskBytes = new ArrayList<>();
        long insertions = 0;
        for (int turnover = 0; turnover <= TURNOVERS; turnover++) {
            if (StoreCompaction.shouldCompact(store.points(), 1)) {
                insertions += store.indexer().counters().get(GraphCounter.INSERTIONS);
                store = store.compactInto(directory.resolve(Integer.toString(turnover)), false);
                assertThat(store.indexer().counters().get(GraphCounter.REMAPPED_NODES))
                        .isEqualTo(points);
            }
            replaceAll(workload, ids, turnover);
            diskBytes.add(store.points().measureDiskBytes());
        }
        insertions += store.indexer().counters().get(GraphCounter.INSERTIONS);
        List<float[]> queries = Stream.generate(() -> near(centers[random.nextInt(BATCHES)]))
                .limit(QUERIES)
                .toList();
        double churned = store.recall(queries, ef);
        store = store.compactInto(directory.resolve("remapped"), false);
        double remapped = store.recall(queries, ef);
        store = store.compactInto(directory.resolve("rebuilt"), true);
        double rebuilt = store.recall(queries, ef);
        System.out.printf(
                "%s points=%d churned=%.4f remapped=%.4f rebuilt=%.4f insertions=%d diskBytes=%s%n",
                workload, points, churned, remapped, rebuilt, insertions, diskBytes);

        assertThat(churned).isGreaterThan(rebuilt - 0.01);
        assertThat(remapped).isGreaterThan(rebuilt - 0.01);
        assertThat(insertions).isLessThan((TURNOVERS + 1L) * points * 5 / 4);
        assertThat(Collections.max(diskBytes)).isEqualTo(Collections.max(diskBytes.subList(0, TURNOVERS / 2)));
    }

    private void replaceAll(Workload workload, List<Integer> ids, int turnover) {
        if (workload == Workload.RANDOM) {
            Collections.shuffle(ids, random);
        }
        int size = ids.size() / BATCHES;
        for (int batch = 0; batch < BATCHES; batch++) {
            List<Integer> replaced = ids.subList(batch * size, (batch + 1) * size);
            if (workload == Workload.CLUSTERED) {
                replaced.forEach(id -> TestStores.remove(store.points(), 0, id));
                for (int i = 0; i < centers[batch].length; i++) {
                    centers[batch][i] = (float) random.nextGaussian(2.0 * turnover, 2);
                }
            }
            for (int id : replaced) {
                put(store.points(), id, turnover, near(centers[batch]));
            }
            store.drain();
        }
    }

    private float[] near(float[] center) {
        float[] vector = TestVectors.random(random, center.length);
        for (int i = 0; i < center.length; i++) {
            vector[i] += center[i];
        }
        return vector;
    }
}
