package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.StorageColumns;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.vectors.GraphIndexer;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Searches keys that share one graph. Their sizes follow a power law. The vectors of even keys are mixed around the
 * origin, and those of each odd key form a cluster of their own.
 */
@Tag("extended")
class ManyKeysTest {
    private static final int DIMENSION = 16;
    private static final int K = 10;
    private static final int QUERIES = 20;
    private static final CollectionSchema SCHEMA =
            CollectionSchema.of(DIMENSION, Metric.EUCLIDEAN).sharding(Sharding.BY_KEY);
    private static final Column COLUMN = StorageColumns.column(SCHEMA.columns().getFirst());

    /** A short candidate list makes the graph quicker to build than the default one. */
    private static final GraphConfig GRAPH = new GraphConfig(DIMENSION, 1 << 14, 32, 256, 64);

    @TempDir
    Path directory;

    private final Random random = new Random(64);
    private final List<Key> keys = new ArrayList<>();
    private long work;
    private final WorkMeter meter = cost -> work += cost;

    private record Key(StoredIds ids, float[] centre, List<float[]> vectors) {}

    /** The averages of several searches. */
    private record Outcome(double recall, long rowsRead) {}

    @Test
    void smallAndLargeKeysKeepTheirRecallAndCost() {
        check(300, 2_000, 20);
    }

    @Test
    @Tag("slow")
    void hundredThousandKeysKeepTheirRecallAndCost() {
        check(100_000, 30_000, 64);
    }

    /** With {@code graphEf}, the graph is cheaper than a scan of the largest key. */
    private void check(int keyCount, int largest, int graphEf) {
        try (IndexFixture fixture = new IndexFixture(directory, SCHEMA, 0, COLUMN);
                GraphIndexer indexer = fixture.store.newIndexer(0, GRAPH);
                StoreView view = fixture.store.newView()) {
            load(fixture, keyCount, largest);
            while (indexer.backlog() > 0) {
                indexer.buildWork(1_000);
            }
            for (int rank : new int[] {0, 1, 2, 3, 8, 9, 50, 51, keyCount - 1}) {
                Key key = keys.get(rank);
                for (float[] centre : List.of(key.centre(), keys.get(rank ^ 1).centre())) {
                    Outcome outcome = search(fixture, view, key, centre, SearchParameters.DEFAULT_EF);
                    int size = key.vectors().size();
                    assertThat(outcome.recall()).as("recall of key %d", rank).isGreaterThanOrEqualTo(0.95);
                    assertThat(outcome.rowsRead())
                            .as("rows read for key %d", rank)
                            .isLessThanOrEqualTo(2L * size + K);
                }
            }
            Outcome near =
                    search(fixture, view, keys.getFirst(), keys.getFirst().centre(), graphEf);
            Outcome far = search(fixture, view, keys.getFirst(), keys.get(1).centre(), graphEf);
            assertThat(near.rowsRead()).as("rows read with the graph").isLessThan(largest * 3L / 4);
            assertThat(Math.min(near.recall(), far.recall())).isGreaterThanOrEqualTo(0.95);
            checkFilterReadsOnlyItsKey(fixture, view, keys.get(50));
            checkWriteDoesNotListKeyAgain(fixture, view, keys.getFirst());
            checkBacklogOfOtherKeyIsSkipped(fixture, view);
        }
    }

    private void load(IndexFixture fixture, int keyCount, int largest) {
        List<Key> writes = new ArrayList<>();
        for (int rank = 0; rank < keyCount; rank++) {
            float[] centre = around(new float[DIMENSION], rank % 2 == 0 ? 0 : 3);
            Key key = new Key(new StoredIds(ShardKey.of("tenant-" + rank)), centre, new ArrayList<>());
            keys.add(key);
            fixture.store.put(new Row().reset(key.ids().keyRecord().high(), 0, 1));
            writes.addAll(Collections.nCopies((int) Math.ceil(largest / Math.pow(rank + 1, 1.7)), key));
        }
        Collections.shuffle(writes, random);
        writes.forEach(key -> addPoint(fixture, key));
        fixture.store.publish();
    }

    private void addPoint(IndexFixture fixture, Key key) {
        PointId id = key.ids().of(PointId.of(key.vectors().size()));
        key.vectors().add(around(key.centre(), 1));
        fixture.store.put(new Row()
                .reset(id.high(), id.low(), 1)
                .putDense(COLUMN, key.vectors().getLast())
                .putPayload(("{\"n\":" + id.low() + "}").getBytes(StandardCharsets.UTF_8)));
    }

    private Outcome search(IndexFixture fixture, StoreView view, Key key, float[] centre, int ef) {
        int wanted = Math.min(K, key.vectors().size());
        int found = 0;
        try (PayloadSearcher searcher = searcher(fixture, view, key)) {
            SearchParameters parameters = new SearchParameters().ef(ef).filter(searcher.select(Filter.all()));
            for (int i = 0; i < QUERIES; i++) {
                float[] query = around(centre, 1);
                double[] distances = key.vectors().stream()
                        .mapToDouble(vector -> squaredDistance(query, vector))
                        .toArray();
                double limit = Arrays.stream(distances).sorted().toArray()[wanted - 1];
                Hits hits = view.search(COLUMN, query, K, parameters);
                assertThat(hits.count()).isEqualTo(wanted);
                for (int row : IntStream.range(0, wanted).map(hits::row).toArray()) {
                    assertThat(key.ids().contains(view.idHigh(row))).isTrue();
                    found += distances[(int) view.idLow(row)] <= limit ? 1 : 0;
                }
            }
        }
        return new Outcome((double) found / wanted / QUERIES, view.rowsRead() / QUERIES);
    }

    private void checkFilterReadsOnlyItsKey(IndexFixture fixture, StoreView view, Key key) {
        try (PayloadSearcher searcher = searcher(fixture, view, key)) {
            assertThat(searcher.select(Filter.field("n").lt(1)).rows()).hasSize(1);
            assertThat(view.rowsRead()).isEqualTo(key.vectors().size());
            assertThat(work).isLessThan(view.size() * IndexSegment.DOCUMENT_COST / 2);
        }
    }

    private void checkWriteDoesNotListKeyAgain(IndexFixture fixture, StoreView view, Key key) {
        addPoint(fixture, key);
        fixture.store.publish();
        try (PayloadSearcher searcher = searcher(fixture, view, key)) {
            assertThat(searcher.visible().count()).isEqualTo(key.vectors().size());
            assertThat(work).isEqualTo(IndexSegment.DOCUMENT_COST);
        }
    }

    private void checkBacklogOfOtherKeyIsSkipped(IndexFixture fixture, StoreView view) {
        Key key = keys.getFirst();
        long before = search(fixture, view, key, key.centre(), K).rowsRead();
        int backlog = key.vectors().size() / 2;
        IntStream.range(0, backlog).forEach(_ -> addPoint(fixture, keys.get(2)));
        fixture.store.publish();
        assertThat(search(fixture, view, key, key.centre(), K).rowsRead()).isLessThan(before + backlog / 2);
    }

    private PayloadSearcher searcher(IndexFixture fixture, StoreView view, Key key) {
        work = 0;
        return fixture.index.searcher(view.begin(), SCHEMA, meter).withinKeys(List.of(key.ids()));
    }

    private float[] around(float[] centre, double deviation) {
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) (centre[i] + deviation * random.nextGaussian());
        }
        return vector;
    }

    private static double squaredDistance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < DIMENSION; i++) {
            sum += (double) (a[i] - b[i]) * (a[i] - b[i]);
        }
        return sum;
    }
}
