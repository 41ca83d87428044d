package io.grape.engine.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.filter.Expiry;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.key.StoredIds;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StageResult;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the rows that reads by id visit. Many keys share three ids, and one key has many UUIDs. */
class KeyedIdScanTest {
    private static final int COUNT = 2_000;
    private static final ShardKey LARGE = ShardKey.of("large");
    private static final CollectionSchema SCHEMA = CollectionSchema.empty().sharding(Sharding.BY_KEY);
    private static final QueryRequest PAGE =
            QueryRequest.of(new Query.IdOrder()).limit(3);
    private static final List<PointId> UUIDS =
            IntStream.range(0, COUNT).mapToObj(i -> PointId.of(new UUID(i, -i))).toList();
    private static PointStore store;

    @BeforeAll
    static void fill(@TempDir Path directory) {
        store = PointStore.create(PointStoreConfig.of(directory, List.of(Column.KEYED_ID, Column.SHARD_KEY), 1L << 32));
        IntStream.range(0, COUNT).forEach(key -> put(ShardKey.of(key), PointId.list(1, 2, 3)));
        put(LARGE, UUIDS.reversed());
        store.publish();
    }

    @AfterAll
    static void close() {
        store.close();
    }

    private static void put(ShardKey key, List<PointId> ids) {
        StoredIds stored = new StoredIds(key);
        store.put(row(stored.keyRecord()).putOpaque(Column.SHARD_KEY, key.toBytes()));
        ids.forEach(id -> store.put(row(stored.of(id)).putOpaque(Column.KEYED_ID, new KeyedId(key, id).toBytes())));
    }

    private static Row row(PointId storedId) {
        return new Row().reset(storedId.high(), storedId.low(), 1);
    }

    private static StageResult.Points run(Stage stage, int maxK) {
        try (StoreView view = store.newView();
                PayloadSearcher searcher = StoreIndex.NONE.searcher(view.begin(), SCHEMA, WorkMeter.UNLIMITED)) {
            // Only one of several groups shortens its pages to maxK.
            StageContext context =
                    new StageContext(view, SCHEMA, searcher, Expiry.NEVER, WorkMeter.UNLIMITED, false, 1);
            List<StoredIds> keys = Stream.ofNullable(stage.namedKeys())
                    .flatMap(List::stream)
                    .map(StoredIds::new)
                    .toList();
            return (StageResult.Points) new StageExecutor(context, maxK, 1 << 26, _ -> {}).execute(stage, keys);
        }
    }

    private static void assertFindsWithoutScan(Stage stage, List<PointId> expected) {
        StageResult.Points result = run(stage, 100);
        assertThat(result.hits()).extracting(StageHit::pointId).isEqualTo(expected);
        assertThat(result.plan().scanned()).isBetween(1L, COUNT / 5L);
    }

    @Test
    void pageAfterAnIdSkipsAllItsKeys() {
        assertFindsWithoutScan(Stage.Points.of(PAGE).page(IdPosition.after(PointId.of(1)), 3), PointId.list(2, 2, 2));
    }

    @Test
    void pageOfAKeyVisitsNeitherOtherKeysNorEarlierIds() {
        Stage.Points stage = Stage.Points.of(PAGE.shardKey(ShardKeySelector.of(LARGE)));
        assertFindsWithoutScan(stage, UUIDS.subList(0, 3));
        assertFindsWithoutScan(stage.page(IdPosition.first(UUIDS.getLast()), 3), List.of(UUIDS.getLast()));
    }

    @Test
    void retrievalWithoutAKeySearchesForEachId() {
        assertFindsWithoutScan(
                Stage.Points.among(List.of(UUIDS.get(1500), PointId.of(9), UUIDS.get(2)), PAGE),
                List.of(UUIDS.get(2), UUIDS.get(1500)));
    }

    @Test
    void shortenedPageContinuesWithinAnId() {
        Stage.Points stage = Stage.Points.of(PAGE);
        assertThat(run(stage.page(run(stage, 2).next(), 1), 2).hits().getFirst().keyedId())
                .isEqualTo(run(stage, 3).hits().getLast().keyedId());
    }
}
