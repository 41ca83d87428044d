package io.grape.engine.index;

import static io.grape.model.filter.Filter.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.schema.IndexType;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the documents and terms that a facet visits under filters of different selectivity, and checks its result. */
@Tag("extended")
class FilteredFacetCostTest {
    private static final int POINTS = 20_000;
    private static final int SEGMENTS = 2;
    private static final Map<String, Integer> VALUES = Map.of("few", 7, "many", POINTS);
    private static final int DOCUMENTS_PER_SEEK = IndexSegment.SEEK_COST / IndexSegment.DOCUMENT_COST;

    private long cost;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void costFollowsTheSmallerOfTheMatchesAndTheOtherRows(boolean hasGaps, @TempDir Path directory) throws IOException {
        var schema = IndexFixture.BASE_SCHEMA
                .withIndex("rank", IndexType.INTEGER)
                .withIndex("few", IndexType.INTEGER)
                .withIndex("many", IndexType.KEYWORD);
        try (IndexFixture fixture = new IndexFixture(directory, schema)) {
            for (int id = 0; id < POINTS; id++) {
                String payload =
                        "{\"rank\":" + rank(id) + ",\"few\":" + id % VALUES.get("few") + ",\"many\":\"" + id + "\"}";
                fixture.store.put(IndexFixture.row(id, payload));
                if (hasGaps && id % 1_000 == 0) {
                    fixture.store.put(IndexFixture.row(-1, "{}"));
                    fixture.store.delete(0, -1);
                }
            }
            fixture.store.publish();
            for (int i = 0; i < SEGMENTS; i++) {
                fixture.task.indexBatch(POINTS / SEGMENTS);
            }
            // Leaves a deleted document of a row that matches.
            fixture.store.setPayload(IndexFixture.row(0, "{\"rank\":0,\"few\":0,\"many\":\"0\"}"));
            fixture.store.publish();
            fixture.task.indexBatch(POINTS);

            for (int matches : new int[] {50, 400, POINTS / 10, POINTS / 2, POINTS - 400}) {
                VALUES.keySet().forEach(key -> assertFacet(fixture, key, matches));
            }
        }
    }

    /** Scatters the matches of a range over the rows. */
    private static int rank(int id) {
        return id * 7_919 % POINTS;
    }

    private void assertFacet(IndexFixture fixture, String key, int matches) {
        Map<String, Long> expected = new HashMap<>();
        IntStream.range(0, POINTS)
                .filter(id -> rank(id) < matches)
                .forEach(id -> expected.merge(Integer.toString(id % VALUES.get(key)), 1L, Long::sum));
        try (StoreView view = fixture.store.newView().begin();
                PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, units -> cost += units)) {
            Filter filter = field("rank").lt(matches);
            RowSelection selection = searcher.select(filter);
            Map<String, Long> counts = new HashMap<>();
            cost = 0;

            searcher.facet(PayloadPath.parse(key), selection, (value, count) -> counts.put(value.toString(), count));

            assertThat(counts).isEqualTo(expected);
            assertThat(view.rowsRead()).isZero();
            long terms = key.equals("few") ? (SEGMENTS + 1L) * expected.size() : matches + 400;
            assertThat(cost / IndexSegment.DOCUMENT_COST)
                    .as("%s of %d matches", key, matches)
                    .isLessThanOrEqualTo((key.equals("few") ? Math.min(matches, POINTS - matches) : matches)
                            + (terms + 10) * DOCUMENTS_PER_SEEK);
        }
    }
}
