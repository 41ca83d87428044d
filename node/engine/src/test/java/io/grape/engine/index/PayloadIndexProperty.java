package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.SortedArrays;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.vectors.PointStore;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.roaringbitmap.RoaringBitmap;
import tools.jackson.databind.JsonNode;

/** Compares indexed reads with the evaluator, under random writes, lag, schema changes, restarts and rollbacks. */
@Tag("extended")
class PayloadIndexProperty {
    @TempDir
    Path directory;

    private Random random;
    private RandomData data;
    private int indexedSelections;
    private int automaticSelections;
    private int maxAutomatic;

    @Test
    void indexedReadsEqualDirectEvaluation() throws IOException {
        run(Long.getLong("grape.test.seed", 0), 40, 150);
    }

    @Test
    void automaticIndexesChangeNoResult() throws IOException {
        maxAutomatic = 64;
        run(Long.getLong("grape.test.seed", 0), 40, 60);
        assertThat(automaticSelections).isGreaterThan(60);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"1, 100, 40, 0", "2, 60, 150, 0", "3, 12, 4000, 0", "2, 60, 150, 64", "3, 12, 4000, 64"})
    void indexedReadsEqualDirectEvaluationInLongRuns(long seed, int rounds, int points, int automatic)
            throws IOException {
        maxAutomatic = automatic;
        run(seed + Long.getLong("grape.test.seed", 0), rounds, points);
    }

    private void run(long seed, int rounds, int points) throws IOException {
        random = new Random(seed);
        data = new RandomData(random);
        List<Filter> filters = new ArrayList<>(Collections.nCopies(20, Filter.all()));
        try (IndexFixture fixture = new IndexFixture(directory, schema(), maxAutomatic)) {
            for (int round = 0; round < rounds; round++) {
                disturb(fixture);
                write(fixture.store, points, round == 0 ? points : random.nextInt(points / 4));
                for (int batches = random.nextInt(3); batches > 0; batches--) {
                    fixture.task.indexBatch(random.nextInt(points));
                }
                if (maxAutomatic > 0) {
                    advanceAutomatic(fixture, points);
                }
                // The filters that stay are answered from the cache.
                filters.replaceAll(filter -> random.nextInt(4) == 0 ? filter : data.filter(random.nextInt(4)));
                try (StoreView view = fixture.store.newView().begin()) {
                    if (random.nextInt(4) == 0) {
                        write(fixture.store, points, 10);
                        fixture.task.indexBatch(points);
                        fixture.search(newer -> newer.select(filters.getFirst()).rows());
                    }
                    compare(fixture, view, filters, "seed " + seed + ", round " + round);
                }
            }
        }
        assertThat(indexedSelections).isGreaterThan(3 * rounds);
    }

    /** Leaves most fields to the automatic indexes, if there are any. */
    private CollectionSchema schema() {
        CollectionSchema full = data.schema();
        CollectionSchema schema = IndexFixture.BASE_SCHEMA;
        for (var index : full.indexes().entrySet()) {
            if (maxAutomatic == 0 || schema.indexes().isEmpty() || random.nextInt(4) == 0) {
                schema = schema.withIndex(index.getKey().toString(), index.getValue());
            }
        }
        return schema;
    }

    /** The automatic indexes change and lag independently of the explicit ones. */
    private void advanceAutomatic(IndexFixture fixture, int points) throws IOException {
        if (fixture.automatic.fields().isEmpty() || random.nextInt(6) == 0) {
            fixture.nowNs += AutomaticIndexes.MIN_IDLE_NS;
            data.schema().indexes().forEach((path, index) -> {
                IndexType type = switch (index.type()) {
                    case TEXT, UUID -> IndexType.KEYWORD;
                    case INTEGER -> IndexType.FLOAT;
                    default -> index.type();
                };
                fixture.automatic.adopt(List.of(new FieldKey(path, type)));
            });
        }
        switch (random.nextInt(4)) {
            case 0 -> write(fixture.store, points, 5);
            case 1 -> fixture.runAutomatic();
            default -> fixture.automatic.task().indexBatch(random.nextInt(points));
        }
    }

    private void disturb(IndexFixture fixture) {
        switch (random.nextInt(12)) {
            case 0 -> fixture.define(schema());
            case 1, 2, 3 -> fixture.checkpoint();
            case 4 -> {
                if (random.nextBoolean()) {
                    fixture.index.discard();
                }
                fixture.close();
                fixture.open();
            }
            default -> {}
        }
    }

    private void write(PointStore store, int points, int count) {
        for (int i = 0; i < count; i++) {
            Row row = IndexFixture.row(random.nextInt(points), random.nextInt(20) == 0 ? "" : data.payload(1));
            Vector.Sparse vector = data.sparse();
            switch (random.nextInt(6)) {
                case 0 -> store.delete(0, row.idLow());
                case 1 -> store.setPayload(row);
                case 2 -> store.put(row);
                default -> store.put(row.putSparse(IndexFixture.SPARSE, vector.indices(), vector.values()));
            }
        }
        store.publish();
    }

    private void compare(IndexFixture fixture, StoreView view, List<Filter> filters, String context) {
        Map<Integer, JsonNode> payloads = new TreeMap<>();
        IntStream.range(0, view.rowCount())
                .filter(view::isLive)
                .forEach(row -> payloads.put(
                        row, Payloads.parse(view.read(row, new Row()).payload())));
        try (PayloadSearcher indexed = fixture.index.searcher(view, fixture.schema, WorkMeter.UNLIMITED);
                PayloadSearcher direct = StoreIndex.NONE.searcher(view, fixture.schema, WorkMeter.UNLIMITED)) {
            for (Filter filter : filters) {
                CompiledFilter evaluator = CompiledFilter.compile(filter, fixture.schema);
                int[] expected = payloads.keySet().stream()
                        .mapToInt(Integer::intValue)
                        .filter(row -> evaluator.test(
                                () -> PointId.of(view.idLow(row)),
                                () -> payloads.get(row),
                                column -> view.hasVector(row, column),
                                new SortedArrays(),
                                _ -> {}))
                        .toArray();
                String description = context + ": " + filter;
                RowSelection selection = indexed.select(filter);
                indexedSelections += selection.indexes().isEmpty() ? 0 : 1;
                automaticSelections += selection.indexes().toString().contains("automatic") ? 1 : 0;
                assertThat(IntStream.range(0, view.rowCount()).filter(selection).toArray())
                        .as(description)
                        .isEqualTo(expected);
                var read = randomRead(fixture.schema);
                assertThat(read.apply(indexed, selection))
                        .as(description)
                        .isEqualTo(read.apply(
                                direct, direct.select(Filter.all()).restrict(RoaringBitmap.bitmapOf(expected))));
                assertThat(selection.rows().toArray()).as(description).isEqualTo(expected);
                assertThat(selection.estimate()).as(description).isEqualTo(expected.length);
            }
        }
    }

    private BiFunction<PayloadSearcher, RowSelection, Object> randomRead(CollectionSchema schema) {
        PayloadPath path = List.copyOf(schema.indexes().keySet())
                .get(random.nextInt(schema.indexes().size()));
        IndexType type = schema.indexes().get(path).type();
        int limit = 1 + random.nextInt(30);
        boolean descending = random.nextBoolean();
        Number start = random.nextBoolean() ? null : data.number();
        Vector.Sparse query = data.sparse();
        return (searcher, selection) -> {
            Map<Object, Long> facets = new HashMap<>();
            if (Set.of(IndexType.KEYWORD, IndexType.UUID, IndexType.INTEGER, IndexType.BOOL)
                    .contains(type)) {
                searcher.facet(path, selection, facets::put);
            }
            boolean ordered = Set.of(IndexType.INTEGER, IndexType.FLOAT, IndexType.DATETIME)
                    .contains(type);
            SparseStatistics statistics = searcher.sparseStatistics(0, query.indices(), Filter.all());
            SparseStatistics corpus = searcher.sparseStatistics(0, query.indices(), Filter.slice(2, 0));
            return List.of(
                    path,
                    facets,
                    ordered ? searcher.orderBy(path, descending, start, limit, selection) : List.of(),
                    searcher.indexedPoints(path),
                    searcher.sparseTopK(0, query.indices(), query.values(), limit, selection),
                    corpus.points() + Arrays.toString(corpus.frequencies()),
                    statistics.points() + Arrays.toString(statistics.frequencies()));
        };
    }
}
