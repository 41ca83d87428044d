package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.schema.IndexType;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the documents that ordered pages and facets visit in a field with five values, and checks their results. */
@Tag("extended")
class FieldScanCostTest {
    private static final int POINTS = 40_000;
    private static final int SEGMENTS = 4;
    private static final int VALUES = 5;
    private static final int CHANGES = 100;
    private static final int PAGE = 20;
    private static final int LEAF_DOCUMENTS = 512;
    private static final int DOCUMENTS_PER_SEEK = IndexSegment.SEEK_COST / IndexSegment.DOCUMENT_COST;

    private final Random random = new Random(1);
    private final List<PointId> ids = new ArrayList<>();
    private final Map<PointId, Set<Long>> expected = new TreeMap<>();
    private IndexFixture fixture;
    private long cost;

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sequential", "hashed", "uuid", "equal when rounded"})
    void costFollowsThePageTheValuesAndTheChanges(String idKind, @TempDir Path directory) throws IOException {
        fixture = new IndexFixture(
                directory,
                IndexFixture.BASE_SCHEMA.withIndex("n", IndexType.INTEGER).withIndex("tag", IndexType.KEYWORD));
        for (int i = 0; i < POINTS; i++) {
            ids.add(
                    switch (idKind) {
                        case "sequential" -> new PointId(0, i);
                        case "hashed" -> new PointId(0, random.nextLong());
                        case "uuid" -> new PointId(random.nextLong(), random.nextLong());
                        default -> new PointId(-1L - ((long) (i / 200) << 32), random.nextLong());
                    });
            write(ids.getLast());
        }
        // Leaves a gap, so that the documents of one segment are not consecutive rows.
        delete(ids.get(1));
        fixture.store.publish();
        for (int i = 0; i < SEGMENTS; i++) {
            fixture.task.indexBatch(POINTS / SEGMENTS);
        }
        assertReads(0);
        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < CHANGES / 2; i++) {
                delete(i % 2 == 0 ? expected.keySet().iterator().next() : ids.get(random.nextInt(POINTS)));
                write(ids.get(random.nextInt(POINTS)));
            }
            fixture.store.publish();
            assertReads(round * CHANGES);
            fixture.task.indexBatch(POINTS);
            assertReads(round * CHANGES);
        }
    }

    private void write(PointId id) {
        Set<Long> values =
                new TreeSet<>(random.longs(random.nextInt(4), 0, VALUES).boxed().toList());
        expected.put(id, values);
        String payload = "{\"n\":" + values + ",\"tag\":"
                + values.stream().map(value -> "\"" + value + "\"").toList() + "}";
        fixture.store.put(new Row().reset(id.high(), id.low(), 1).putPayload(payload.getBytes(StandardCharsets.UTF_8)));
    }

    private void delete(PointId id) {
        expected.remove(id);
        fixture.store.delete(id.high(), id.low());
    }

    private Stream<PointId> idsWith(long value) {
        return expected.entrySet().stream()
                .filter(point -> point.getValue().contains(value))
                .map(Map.Entry::getKey);
    }

    private void assertReads(int changes) {
        try (StoreView view = fixture.store.newView().begin();
                PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, units -> cost += units)) {
            RowSelection all = searcher.select(Filter.all());
            // A change that awaits indexing costs a payload, and any other one a document.
            long changeDocuments = changes * (fixture.index.pendingRows() > 0 ? 50L : 5L);
            for (boolean descending : List.of(false, true)) {
                for (Long start : Arrays.asList(null, 2L)) {
                    long extreme = descending ? VALUES - 1 : 0;
                    assertThat(searcher.orderBy(PayloadPath.parse("n"), descending, start, PAGE, all))
                            .map(hit -> new PointId(view.idHigh(hit.row()), view.idLow(hit.row())))
                            .isEqualTo(idsWith(start == null ? extreme : start)
                                    .limit(PAGE)
                                    .toList());
                    assertVisitedAtMost(3 * SEGMENTS * LEAF_DOCUMENTS + changeDocuments);
                }
            }
            for (String field : List.of("n", "tag")) {
                Map<Long, Long> counts = new TreeMap<>();
                searcher.facet(
                        PayloadPath.parse(field),
                        all,
                        (value, count) -> counts.put(Long.valueOf(value.toString()), count));
                assertThat(counts)
                        .hasSize(VALUES)
                        .allSatisfy((value, count) ->
                                assertThat(count).isEqualTo(idsWith(value).count()));
                assertVisitedAtMost(2 * SEGMENTS * VALUES * DOCUMENTS_PER_SEEK + changeDocuments);
            }
        }
    }

    private void assertVisitedAtMost(long documents) {
        assertThat(cost / IndexSegment.DOCUMENT_COST).isLessThanOrEqualTo(documents);
        cost = 0;
    }
}
