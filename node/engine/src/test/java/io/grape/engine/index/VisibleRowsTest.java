package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FeatureVersion;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Sharding;
import io.grape.shards.ShardHash;
import io.grape.vectors.ShardRowIndex;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.roaringbitmap.RoaringBitmap;

/** Compares reads with a scan of the rows. A point's version is also its payload values and its sparse weight. */
class VisibleRowsTest {
    private static final int SHARD_BITS = 3;
    private static final int SHARDS = 1 << SHARD_BITS;
    private static final PayloadPath N = PayloadPath.parse("n");
    private static final List<StoredIds> KEYS =
            IntStream.range(0, 12).mapToObj(i -> new StoredIds(ShardKey.of(i))).toList();

    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(64);
    private IndexFixture fixture;
    private ShardRowIndex shardIndex;
    private boolean hasKeys;
    private int collectionId;
    private long work;

    private void open(Sharding sharding) {
        CollectionSchema schema = IndexFixture.BASE_SCHEMA.withIndex("n", IndexType.INTEGER);
        fixture = new IndexFixture(directory, schema.sharding(sharding));
        hasKeys = sharding == Sharding.BY_KEY;
        collectionId = hasKeys ? ShardHash.BY_KEY_FLAG + 1 : 1;
        shardIndex = new ShardRowIndex(fixture.store, SHARDS, this::shardOf);
        fixture.index.setShardIndex(shardIndex);
        if (hasKeys) {
            KEYS.forEach(
                    key -> fixture.store.put(new Row().reset(key.keyRecord().high(), 0, 1)));
        }
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void readsOfOldAndNewSnapshotsSeeExactlyTheVisibleRows(Sharding sharding) {
        open(sharding);
        writeRandomly(1_500);
        HiddenShards hidden = hide(0);
        for (int round = 0; round < 24; round++) {
            try (StoreView old = fixture.store.newView().begin();
                    StoreView latest = fixture.store.newView()) {
                HiddenShards hiddenBefore = hidden;
                writeRandomly(40);
                if (round % 5 == 1) {
                    fixture.task.run();
                    shardIndex.catchUp(1_000);
                }
                if (round % 3 == 0) {
                    hidden = hide(round % 2 == 0 ? random.nextInt(1 << SHARDS) : round & 4);
                }
                List<StoredIds> keys = List.of(KEYS.get(round % KEYS.size()), KEYS.get(random.nextInt(KEYS.size())));
                check(latest.begin(), hidden, keys);
                check(old, hiddenBefore, keys);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void hugeHiddenShardCostsNothingAfterTheFirstRequest(Sharding sharding) {
        open(sharding);
        PointId first = id(0, 0);
        int shard = shardOf(first.high(), first.low());
        List<PointId> candidates =
                IntStream.range(0, 160_000).mapToObj(i -> id(i % SHARDS, i)).toList();
        candidates.stream()
                .filter(id -> shardOf(id.high(), id.low()) == shard || id.low() < 12 || id.low() > 159_990)
                .forEach(this::put);
        fixture.store.publish();
        readPage(hide(1 << shard));
        put(first);
        fixture.store.publish();

        work = 0;
        readPage(hide(1 << shard));

        assertThat(work).isLessThan(fixture.store.size() * IndexSegment.DOCUMENT_COST / 2);
    }

    private void readPage(HiddenShards hidden) {
        try (StoreView view = fixture.store.newView().begin();
                PayloadSearcher searcher = fixture.index.searcher(
                        view, fixture.schema, FeatureVersion.LATEST, hidden, cost -> work += cost)) {
            List<Integer> expected = scan(view, row -> isShown(view, hidden, row) && isPoint(view, row));
            assertThat(drain(searcher.visible().ascendingIds(PointId.of(0))))
                    .isNotEmpty()
                    .isEqualTo(expected);
            assertThat(searcher.select(Filter.field("u").lt(100)).rows()).hasSameSizeAs(expected);
        }
    }

    @Test
    void updateCopiesOnlyTheContainersThatChange() {
        open(Sharding.BY_ID);
        IntStream.range(0, 70_000).forEach(id -> fixture.store.put(new Row().reset(0, id, 1)));
        RoaringBitmap before = publishAndList();
        RoaringBitmap copy = before.clone();
        fixture.store.delete(0, before.last());

        RoaringBitmap after = publishAndList();

        assertThat(before).isEqualTo(copy);
        assertThat(RoaringBitmap.xor(before, after)).containsExactly(before.last());
        assertThat(after.getContainerPointer().getContainer())
                .isSameAs(before.getContainerPointer().getContainer());
    }

    private RoaringBitmap publishAndList() {
        fixture.store.publish();
        try (StoreView view = fixture.store.newView().begin()) {
            return fixture.index
                    .visibleRows(view, fixture.schema, hide(1), WorkMeter.UNLIMITED)
                    .rows();
        }
    }

    private void check(StoreView view, HiddenShards hidden, List<StoredIds> keys) {
        try (PayloadSearcher searcher =
                fixture.index.searcher(view, fixture.schema, FeatureVersion.LATEST, hidden, WorkMeter.UNLIMITED)) {
            IntPredicate isShown = row -> isShown(view, hidden, row);
            checkReads(view, searcher, isShown);
            for (int count = 0; hasKeys && count <= keys.size(); count++) {
                List<StoredIds> named = keys.subList(0, count);
                IntPredicate isNamed = row -> named.stream().anyMatch(key -> key.contains(view.idHigh(row)));
                checkReads(view, searcher.withinKeys(named), isShown.and(isNamed));
            }
        }
    }

    private void checkReads(StoreView view, PayloadSearcher searcher, IntPredicate isInScope) {
        IntPredicate isVisible = isInScope.and(row -> isPoint(view, row));
        List<Integer> points = scan(view, isVisible);
        VisibleRows visible = searcher.visible();
        assertThat(visible.count()).isEqualTo(points.size()).isEqualTo(searcher.indexedPoints(N));
        assertThat(drain(visible.ascendingIds(PointId.of(0)))).isEqualTo(points);
        assertThat(drain(visible.ascendingIdsWithKeyRecords(PointId.of(0)))).isEqualTo(scan(view, isInScope));

        Map<Filter, IntPredicate> filters = Map.of(
                Filter.all(),
                _ -> true,
                Filter.field("u").lt(5),
                row -> view.version(row) < 5,
                Filter.field("n").lt(5),
                row -> view.version(row) < 5,
                new Filter.Not(Filter.field("n").lt(5)),
                row -> view.version(row) >= 5,
                Filter.hasId(PointId.list(0, 1, 2, 3, 4, 5)),
                row -> view.idLow(row) <= 5);
        filters.forEach((filter, matches) -> assertThat(
                        searcher.select(filter).rows().stream().boxed().toList())
                .as("%s", filter)
                .isEqualTo(points.stream().filter(matches::test).sorted().toList()));

        RowSelection all = searcher.select(Filter.all());
        Map<Object, Long> facet = new HashMap<>();
        searcher.facet(N, all, facet::put);
        assertThat(facet)
                .isEqualTo(points.stream().collect(Collectors.groupingBy(view::version, Collectors.counting())));
        List<Integer> best = points.stream()
                .sorted(Comparator.comparingLong(row -> -view.version(row)))
                .limit(10)
                .toList();
        assertThat(searcher.orderBy(N, true, null, 10, all))
                .map(OrderedRow::row)
                .isEqualTo(best);
        assertThat(searcher.sparseTopK(0, new int[] {0}, new float[] {1}, 10, all))
                .map(ScoredRow::row)
                .isEqualTo(best);
        assertThat(searcher.sparseStatistics(0, new int[] {3}, Filter.all()))
                .usingRecursiveComparison()
                .isEqualTo(new SparseStatistics(points.size(), new long[] {facet.getOrDefault(3L, 0L)}));
    }

    /** Each key receives half as many writes as the one before. */
    private void writeRandomly(int writes) {
        for (int i = 0; i < writes; i++) {
            int key = Math.min(KEYS.size() - 1, Integer.numberOfTrailingZeros(random.nextInt()));
            PointId id = id(key, random.nextInt(2048 >> key));
            if (random.nextInt(5) == 0) {
                fixture.store.delete(id.high(), id.low());
            } else {
                put(id);
            }
        }
        fixture.store.publish();
    }

    private void put(PointId id) {
        int n = random.nextInt(1, 10);
        fixture.store.put(new Row()
                .reset(id.high(), id.low(), n)
                .putPayload(("{\"n\":" + n + ",\"u\":" + n + "}").getBytes(StandardCharsets.UTF_8))
                .putSparse(IndexFixture.SPARSE, new int[] {0, n}, new float[] {n, 1}));
    }

    private PointId id(int key, long number) {
        return hasKeys ? KEYS.get(key).of(PointId.of(number)) : PointId.of(number);
    }

    private int shardOf(long idHigh, long idLow) {
        return ShardHash.shardOf(ShardHash.hash(collectionId, idHigh, idLow), SHARD_BITS);
    }

    private HiddenShards hide(long mask) {
        return new HiddenShards(collectionId, SHARDS, BitSet.valueOf(new long[] {mask}));
    }

    private boolean isShown(StoreView view, HiddenShards hidden, int row) {
        return !hidden.shards().get(shardOf(view.idHigh(row), view.idLow(row)));
    }

    private static boolean isPoint(StoreView view, int row) {
        return view.hasVector(row, IndexFixture.SPARSE.id());
    }

    private static List<Integer> scan(StoreView view, IntPredicate wanted) {
        return drain(view.ascendingIds(0, 0, WorkMeter.UNLIMITED)).stream()
                .filter(wanted::test)
                .toList();
    }

    private static List<Integer> drain(RowCursor cursor) {
        List<Integer> rows = new ArrayList<>();
        for (int row = cursor.next(); row != StoreView.NO_ROW; row = cursor.next()) {
            rows.add(row);
        }
        return rows;
    }
}
