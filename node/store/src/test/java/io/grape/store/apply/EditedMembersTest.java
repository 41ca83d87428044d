package io.grape.store.apply;

import static io.grape.model.filter.Filter.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.index.PayloadIndexer;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.store.capacity.IndexingBackpressure;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.catalog.Collection;
import io.grape.store.request.Requests;
import io.grape.store.storage.MappedStore;
import io.grape.store.testing.StateMachineFixture;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.roaringbitmap.RoaringBitmap;

/** Filters on a store whose payload index lags behind edits of payloads. */
class EditedMembersTest {
    private static final int POINTS = 200;
    private static final List<String> MEMBERS = List.of("n", "inner", "list", "seen", "views");

    private final PayloadIndexer indexer = new PayloadIndexer(0);
    private final List<Runnable> indexing = new ArrayList<>();
    private StateMachineFixture replica;
    private long sequence;
    private long nowNs;
    private long payloadsRead;

    @BeforeEach
    void load(@TempDir Path directory) {
        replica = new StateMachineFixture(
                directory,
                10,
                points -> new MappedStore(
                        VectorCollection.of(points, IndexConfig.disabled()),
                        indexer.indexFor(points, _ -> {}, (task, _) -> indexing.add(task), () -> nowNs),
                        new NodeBudget(Long.MAX_VALUE),
                        IndexingBackpressure.NONE));
        CollectionSchema schema = CollectionSchema.empty()
                .withIndex("n", IndexType.INTEGER)
                .withIndex("inner.n", IndexType.INTEGER)
                .withIndex("list", IndexType.INTEGER);
        replica.apply(new Requests().create(2, 1, "c", schema));
        apply(Update.upsert(IntStream.range(0, POINTS)
                .mapToObj(id -> Point.of(id).payload(Map.of("n", id % 4)))
                .toList()));
        index();
    }

    @AfterEach
    void close() {
        replica.close();
        indexer.close();
    }

    @Test
    void filterReadsOnlyThePointsWhoseIndexedMembersWereEdited() {
        apply(Update.setPayload(Selector.where(Filter.all()), Map.of("seen", true)));
        apply(Update.increment(Selector.ids(1, 2), "views", 1), Update.deletePayload(Selector.ids(3), "seen"));

        assertThat(matches(field("n").eq(0), payloadIndex()).getCardinality()).isEqualTo(POINTS / 4);
        assertThat(payloadsRead).isZero();

        apply(Update.setPayload(Selector.ids(4, 8), Map.of("n", 1)));
        apply(Update.setPayload(Selector.ids(12), Map.of("seen", false)));

        assertThat(matches(field("n").eq(1), payloadIndex()).getCardinality()).isEqualTo(POINTS / 4 + 2);
        assertThat(payloadsRead).isEqualTo(2);
    }

    @Test
    void cachedResultOutlastsEditsOfOtherMembers() {
        Filter unindexed = Filter.not(field("views").eq(1));
        assertThat(matches(unindexed, payloadIndex()).getCardinality()).isEqualTo(POINTS);

        apply(Update.setPayload(Selector.where(Filter.all()), Map.of("n", 7)));
        apply(Update.increment(Selector.ids(1, 2), "views", 1));

        assertThat(matches(unindexed, payloadIndex()).getCardinality()).isEqualTo(POINTS - 2);
        assertThat(payloadsRead).isEqualTo(2);
    }

    @Test
    void filtersMatchWhatAScanMatches() {
        long seed = Long.getLong("grape.test.seed", 1);
        Random random = new Random(seed);
        for (int write = 0; write < 700; write++) {
            apply(Stream.generate(() -> operation(random))
                    .limit(random.nextInt(1, 3))
                    .toArray(Update[]::new));
            // The last stretch is longer than the store remembers edits.
            if (write < 100 && random.nextInt(40) == 0) {
                index();
            }
            String path = List.of("n", "inner.n", "list", "views").get(random.nextInt(4));
            // Whole numbers repeat, and so are answered from the cache.
            Filter filter = field(path).gte(random.nextBoolean() ? random.nextInt(4) : random.nextDouble(4));

            assertThat(matches(filter, payloadIndex()))
                    .as("seed %d, write %d", seed, write)
                    .isEqualTo(matches(filter, StoreIndex.NONE));
        }
    }

    private static Update operation(Random random) {
        int id = random.nextInt(POINTS);
        int value = random.nextInt(4);
        Selector point = Selector.where(Filter.hasId(id));
        String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
        return switch (random.nextInt(16)) {
            case 0 -> Update.delete(point);
            case 1, 2 -> Update.upsert(Point.of(id).payload(Map.of(member, value)));
            case 3 -> Update.clearPayload(point);
            case 4 -> Update.overwritePayload(point, Map.of(member, value));
            case 5, 6 -> Update.deletePayload(point, member, "inner.other");
            case 7, 8 -> Update.deletePayload(point, member);
            case 9, 10 -> Update.increment(point, member, value);
            case 11 -> Update.append(point, member, value);
            case 12, 13 -> Update.setPayload(point, Map.of("n", value)).at(member);
            default -> Update.setPayload(point, Map.of(member, value));
        };
    }

    private void apply(Update... operations) {
        replica.apply(new Requests().update(1, ++sequence, 1, UpdateBatches.encode(List.of(operations))));
    }

    private void index() {
        nowNs += TimeUnit.SECONDS.toNanos(1);
        List<Runnable> due = List.copyOf(indexing);
        indexing.clear();
        due.forEach(Runnable::run);
        assertThat(payloadIndex().pendingRows()).isZero();
    }

    private Collection collection() {
        return replica.machine.catalog().live(1);
    }

    private StoreIndex payloadIndex() {
        return collection().store().payloadIndex();
    }

    private RoaringBitmap matches(Filter filter, StoreIndex index) {
        try (StoreView view = collection().store().newView().begin();
                PayloadSearcher searcher = index.searcher(view, collection().schema(), WorkMeter.UNLIMITED)) {
            RoaringBitmap rows = searcher.select(filter).rows();
            payloadsRead = view.rowsRead();
            return rows;
        }
    }
}
