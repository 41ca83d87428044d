package io.grape.benchmarks.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.harness.ShedException;
import io.grape.benchmarks.stores.StreamingStore;
import io.grape.model.Point;
import io.grape.model.Vector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.lucene.util.VectorUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class StreamingRunTest {
    private static final int POINTS = 150;
    private static final Window LOADED = new Window(0, POINTS);

    private final List<float[]> vectors = IntStream.range(0, 615)
            .mapToObj(seed -> Points.randomVector(seed, 4))
            .toList();
    private final List<List<float[]>> clusters = KMeans.cluster(vectors, 16);
    private final Runbook overwrites = Runbook.overwriting(vectors, POINTS, Runbook.PACED_BATCH);
    private final Runbook sliding = Runbook.sliding(clusters, POINTS);

    @Test
    void exactSearchHasFullRecallWhetherOrNotItSeesAConcurrentWrite() {
        for (Runbook runbook : List.of(overwrites, sliding)) {
            ExactStore store = new ExactStore();
            load(store, runbook);
            Window current = LOADED;
            for (Window next : runbook.churn()) {
                float[] query = query(next.to());
                int[] oldHits = store.nearestIds(query);
                runbook.write(store, current, next);
                int[] newHits = store.nearestIds(query);

                assertThat(runbook.recall(query, oldHits, current, next)).isIn(1.0, Double.NaN);
                assertThat(runbook.recall(query, newHits, current, next)).isIn(1.0, Double.NaN);
                assertThat(runbook.recall(query, newHits, next, next)).isEqualTo(1);
                assertThat(store.points.values())
                        .containsExactlyInAnyOrderElementsOf(runbook.vectors().subList(next.from(), next.to()));
                current = next;
            }
            assertThat(current.to()).isEqualTo(vectors.size());
        }
    }

    @Test
    void staleAndMissingHitsLowerRecall() {
        ExactStore store = new ExactStore();
        load(store, overwrites);
        int[] hits = store.nearestIds(query(0));
        Window last = overwrites.churn().getLast();

        assertThat(overwrites.recall(query(0), Arrays.copyOf(hits, 7), LOADED, LOADED))
                .isEqualTo(0.7);
        assertThat(overwrites.recall(query(0), hits, last, last)).isLessThan(0.5);
        assertThat(overwrites.recall(query(0), hits, Window.EMPTY, LOADED)).isNaN();
    }

    @Test
    void windowInsertsAndDeletesWholeClusters() {
        List<Integer> boundaries = new ArrayList<>(List.of(0));
        clusters.forEach(cluster -> boundaries.add(boundaries.getLast() + cluster.size()));

        Window current = LOADED;
        for (Window next : sliding.churn()) {
            assertThat(next.to() > current.to() ? next.from() : next.to()).isIn(boundaries);
            assertThat(next.to() - next.from()).isBetween(POINTS, 2 * POINTS);
            current = next;
        }
        assertThat(current.from()).isGreaterThan(POINTS).isIn(boundaries);
    }

    @Test
    void clustersSeparateDistantVectors() {
        List<float[]> line =
                IntStream.of(0, 1, 100, 2, 101).mapToObj(x -> new float[] {x}).toList();

        assertThat(KMeans.cluster(line, 2))
                .containsExactly(List.of(line.get(0), line.get(1), line.get(3)), List.of(line.get(2), line.get(4)));
    }

    @Test
    void countsShedAndFailedSearchesApart() {
        ExactStore store = new ExactStore();
        StreamingRun run = load(store, overwrites);
        store.errors.addAll(List.of(new ShedException("a"), new ShedException("b"), new IllegalStateException("c")));

        Searches searches = run.saturateWhile(number -> number < 20);

        assertThat(searches.shed()).isEqualTo(2);
        assertThat(searches.failures()).containsExactly("java.lang.IllegalStateException: c");
        assertThat(searches.answered()).hasSize(17);
        assertThat(searches.recall()).isEqualTo(1);
    }

    @Test
    void searchesAreTimedFromTheirSchedule() {
        Searches searches = load(new ExactStore(), overwrites).searchAt(1_000, 20);
        long startNs =
                searches.all().stream().mapToLong(Searches.Search::dueNs).min().orElseThrow();

        assertThat(searches.dueBetween(startNs + 5_000_000, startNs + 8_000_000).all())
                .extracting(search -> search.dueNs() - startNs)
                .containsExactlyInAnyOrder(5_000_000L, 6_000_000L, 7_000_000L);
    }

    private static float[] query(long number) {
        return Points.randomVector(-1 - number, 4);
    }

    private static StreamingRun load(StreamingStore store, Runbook runbook) {
        StreamingRun run = new StreamingRun(store, runbook, StreamingRunTest::query);
        run.write(runbook.load(), StreamingRun.UNPACED);
        return run;
    }

    private static final class ExactStore implements StreamingStore {
        final Map<Long, float[]> points = new HashMap<>();
        final Queue<RuntimeException> errors = new ConcurrentLinkedQueue<>();

        @Override
        public void upsert(List<Point> batch) {
            for (Point point : batch) {
                point.vectors()
                        .values()
                        .forEach(vector -> points.put(point.id().number(), ((Vector.Dense) vector).values()));
            }
        }

        @Override
        public void delete(long[] ids) {
            LongStream.of(ids).forEach(points::remove);
        }

        @Override
        public int[] nearestIds(float[] query) {
            RuntimeException error = errors.poll();
            if (error != null) {
                throw error;
            }
            return points.keySet().stream()
                    .sorted(Comparator.comparingDouble(id -> VectorUtil.squareDistance(query, points.get(id))))
                    .limit(Points.K)
                    .mapToInt(Long::intValue)
                    .toArray();
        }

        @Override
        public String settings() {
            return "exact";
        }

        @Override
        public void setEf(int ef) {}

        @Override
        public List<Long> pids() {
            return List.of();
        }

        @Override
        public List<Path> dataDirectories() {
            return List.of();
        }

        @Override
        public void close() {}
    }
}
