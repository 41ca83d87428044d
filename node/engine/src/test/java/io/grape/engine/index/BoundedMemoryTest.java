package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Payloads;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoundedMemoryTest {
    @Test
    void valueCountsReportEachValueOnceOverSeveralPasses() {
        Map<Object, Long> totals = new HashMap<>();
        for (long next = 0; next < ValueCounts.HASH_LIMIT; ) {
            ValueCounts counts = new ValueCounts(next, 10_000);
            IntStream.range(0, 3000).forEach(i -> counts.add("v" + i % 1000, 2));
            int before = totals.size();
            next = counts.drainTo(
                    (value, count) -> assertThat(totals.put(value, count)).isNull());
            assertThat(totals.size() - before).isLessThanOrEqualTo(100);
        }
        assertThat(totals.values()).hasSize(1000).containsOnly(6L);
    }

    @Test
    void cacheEvictsTheLeastRecentlyUsedEntryAndCountsTheFilter() {
        BitmapCache cache = new BitmapCache(100_000);
        for (int i = 0; i < 20; i++) {
            cache.put("store", Filter.hasId(i), i, 10_000);
            assertThat(cache.get("store", Filter.hasId(0))).isEqualTo(0);
        }
        assertThat(cache.get("store", Filter.hasId(10))).isNull();
        assertThat(cache.get("store", Filter.hasId(19))).isEqualTo(19);
        assertThat(cache.get("other", Filter.hasId(19))).isNull();
        Filter large = Filter.not(Filter.field("a").eq("x".repeat(50_000)));
        cache.put("store", large, 1, 0);
        assertThat(cache.get("store", large)).isNull();
    }

    @Test
    @Tag("extended")
    void rowWithTooManyValuesIsMatchedFromItsPayload(@TempDir Path directory) throws IOException {
        List<Integer> numbers = IntStream.range(0, 70_000).boxed().toList();
        try (var fixture = new IndexFixture(
                directory,
                IndexFixture.BASE_SCHEMA.withIndex("n", IndexType.INTEGER).withIndex("t", IndexType.TEXT))) {
            fixture.store.put(IndexFixture.row(1, "{\"n\":%s,\"t\":\"%s\"}".formatted(numbers, numbers)));
            fixture.store.publish();
            fixture.task.indexBatch(1);

            for (int n : List.of(69_999, 70_000)) {
                for (Filter filter :
                        List.of(Filter.field("n").eq(n), Filter.field("t").text("" + n))) {
                    int matches = fixture.search(
                            searcher -> searcher.select(filter).rows().getCardinality());
                    assertThat(matches).isEqualTo(numbers.contains(n) ? 1 : 0);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"word", "prefix"})
    void conditionsOnALargeTextReadNoPayload(String tokenizer, @TempDir Path directory) throws IOException {
        var analysis =
                TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.valueOf(tokenizer.toUpperCase(Locale.ROOT)));
        List<String> words = IntStream.range(0, 70_000).mapToObj(i -> "w" + i).toList();
        try (var fixture =
                new IndexFixture(directory, IndexFixture.BASE_SCHEMA.withIndex("t", PayloadIndex.text(analysis)))) {
            String text = String.join(" ", words) + " " + "x".repeat(5_000);
            fixture.store.put(IndexFixture.row(1, Payloads.of(Map.of("t", text)).toString()));
            fixture.store.put(
                    IndexFixture.row(2, Payloads.of(Map.of("t", words)).toString()));
            fixture.store.publish();
            fixture.task.indexBatch(2);

            Map.of("w0 w69999", 2, "w0 w70000", 0, "x".repeat(4_096), tokenizer.equals("prefix") ? 1 : 0)
                    .forEach((query, matches) -> fixture.search(searcher -> {
                        assertThat(searcher.select(Filter.field("t").text(query))
                                        .rows()
                                        .getCardinality())
                                .isEqualTo(matches);
                        return assertThat(searcher.view().store().rowsRead()).isZero();
                    }));
        }
    }
}
