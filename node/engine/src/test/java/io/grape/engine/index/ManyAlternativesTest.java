package io.grape.engine.index;

import static io.grape.model.filter.Filter.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.FilterCost;
import io.grape.engine.filter.SortedArrays;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.vectors.search.WorkMeter;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class ManyAlternativesTest {
    private static final CollectionSchema SCHEMA =
            IndexFixture.BASE_SCHEMA.withIndex("a", IndexType.UUID).withIndex("b", IndexType.INTEGER);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("extended")
    void disjunctionMatchesWhatItsAlternativesMatch(long seed, @TempDir Path directory) {
        Random random = new Random(seed);
        List<Filter> alternatives =
                Stream.generate(() -> alternative(random)).limit(400).toList();
        List<CompiledFilter> separate = alternatives.stream()
                .map(one -> CompiledFilter.compile(one, SCHEMA))
                .toList();
        List<JsonNode> payloads =
                Stream.generate(() -> payload(random)).limit(300).toList();
        int[] expected = IntStream.range(0, payloads.size())
                .filter(row -> separate.stream().anyMatch(one -> test(one, payloads.get(row), WorkMeter.UNLIMITED)))
                .toArray();
        assertThat(expected).hasSizeBetween(10, 290);

        Filter filter = Filter.anyOf(alternatives);
        try (IndexFixture fixture = new IndexFixture(directory, SCHEMA)) {
            for (int row = 0; row < payloads.size(); row++) {
                fixture.store.put(IndexFixture.row(row, payloads.get(row).toString()));
            }
            fixture.store.publish();
            fixture.task.run();
            assertThat(rows(fixture, filter)).isEqualTo(expected);
            assertThat(rows(fixture, Filter.not(filter)))
                    .hasSize(payloads.size() - expected.length)
                    .doesNotContain(expected);
        }
    }

    @Test
    void workPerPointDoesNotGrowWithTheNumberOfFiles() {
        assertThat(workOnLastFile(20_000)).isLessThanOrEqualTo(2 * workOnLastFile(200));
    }

    @Test
    @Tag("extended")
    void longListsOfEqualitiesAreAdmittedAndCheap() {
        List<Filter> equalities = IntStream.range(0, 100_000)
                .<Filter>mapToObj(i -> field("b").eq(i))
                .toList();
        Filter negations = Filter.allOf(equalities.stream().map(Filter::not).toList());
        Filter repeated = Filter.allOf(Collections.nCopies(100_000, equalities.get(7)));

        assertThat(cheapMatches(Filter.anyOf(equalities))).containsExactly(7);
        assertThat(cheapMatches(Filter.not(Filter.anyOf(equalities)))).containsExactly(-1);
        assertThat(cheapMatches(Filter.allOf(equalities))).isEmpty();
        assertThat(cheapMatches(negations)).containsExactly(-1);
        assertThat(cheapMatches(repeated)).containsExactly(7);
        assertThat(cheapMatches(files(20_000))).isEmpty();
    }

    /** Returns which of two values of {@code b} match. */
    private static int[] cheapMatches(Filter filter) {
        FilterCost.check(filter);
        CompiledFilter compiled = CompiledFilter.compile(filter, SCHEMA);
        AtomicLong work = new AtomicLong();
        int[] matches = IntStream.of(-1, 7)
                .filter(value -> test(compiled, Payloads.of(Map.of("b", value)), work::addAndGet))
                .toArray();
        assertThat(work.get()).isLessThan(10_000);
        return matches;
    }

    @Test
    void logEntryMayHaveOverTenThousandConditions() {
        byte[] entry = UpdateBatches.encode(List.of(Update.delete(Selector.where(files(2000)))));
        assertThat(UpdateBatches.decode(new UnsafeBuffer(entry), null)).hasSize(1);
    }

    private static long workOnLastFile(int count) {
        String digits = digits(count - 1);
        JsonNode payload = Payloads.of(
                Map.of("path", digits.chars().mapToObj(Character::toString).toList()));
        AtomicLong work = new AtomicLong();
        assertThat(test(CompiledFilter.compile(files(count), SCHEMA), payload, work::addAndGet))
                .isTrue();
        return work.get();
    }

    /** Each digit of a file's number is a segment of its path, so no single equality is selective. */
    private static Filter files(int count) {
        return Filter.anyOf(IntStream.range(0, count)
                .mapToObj(ManyAlternativesTest::digits)
                .map(digits -> Filter.allOf(IntStream.range(0, digits.length())
                        .mapToObj(i -> field("path[" + i + "]").eq(digits.substring(i, i + 1)))
                        .toList()))
                .toList());
    }

    private static String digits(int file) {
        return Integer.toString(100_000 + file).substring(1);
    }

    private static Filter alternative(Random random) {
        Filter a = field("a").eq(uuid(random));
        Filter b = field("b").eq(random.nextInt(100));
        Filter c = new Filter.Match(PayloadPath.parse("c"), random.nextBoolean());
        return switch (random.nextInt(4)) {
            case 0 -> Filter.allOf(a, b);
            case 1 -> Filter.allOf(c, a, b);
            case 2 -> Filter.allOf(Filter.not(c), b, a);
            default -> random.nextInt(20) == 0 ? b : Filter.allOf(a, b, c);
        };
    }

    private static JsonNode payload(Random random) {
        return Payloads.of(Map.of(
                "a", oneOrMany(random, () -> uuid(random)),
                "b", oneOrMany(random, () -> random.nextInt(400)),
                "c", random.nextBoolean()));
    }

    private static Object oneOrMany(Random random, Supplier<Object> value) {
        return random.nextBoolean()
                ? value.get()
                : Stream.generate(value).limit(random.nextInt(50)).toList();
    }

    private static String uuid(Random random) {
        String text = new UUID(-1, random.nextInt(30)).toString();
        return random.nextBoolean() ? text : text.toUpperCase(Locale.ROOT);
    }

    private static boolean test(CompiledFilter filter, JsonNode payload, WorkMeter meter) {
        return filter.test(() -> PointId.of(1), () -> payload, _ -> false, new SortedArrays(), meter);
    }

    private static int[] rows(IndexFixture fixture, Filter filter) {
        return fixture.search(searcher -> searcher.select(filter).rows().toArray());
    }
}
