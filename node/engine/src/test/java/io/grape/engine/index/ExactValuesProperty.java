package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.json.FilterCodec;
import io.grape.model.json.Trees;
import io.grape.model.schema.IndexType;
import io.grape.model.where.WhereParser;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares indexes and scans with BigDecimal arithmetic, on numbers around the limits of doubles and 64-bit integers. */
@Tag("extended")
class ExactValuesProperty {
    private static final PayloadPath PATH = PayloadPath.parse("a");
    private static final int ROWS = 700;

    private final long seed = Long.getLong("grape.test.seed", 63);
    private final Random random = new Random(seed);
    private final List<List<BigDecimal>> stored = new ArrayList<>();

    private record Condition(String expression, Predicate<BigDecimal> oracle) {}

    @ParameterizedTest
    @EnumSource(names = {"INTEGER", "FLOAT"})
    void indexAndScanAgreeWithExactArithmetic(IndexType type, @TempDir Path directory) throws IOException {
        try (IndexFixture fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA.withIndex("a", type))) {
            for (int row = 0; row < ROWS; row++) {
                List<String> literals =
                        Stream.generate(this::literal).limit(random.nextInt(3)).toList();
                stored.add(literals.stream()
                        .map(ExactValuesProperty::exact)
                        .distinct()
                        .toList());
                fixture.store.put(IndexFixture.row(row, "{\"a\":" + literals + "}"));
            }
            fixture.store.publish();
            fixture.task.indexBatch(ROWS);
            try (StoreView view = fixture.store.newView().begin();
                    PayloadSearcher index = fixture.index.searcher(view, fixture.schema, WorkMeter.UNLIMITED);
                    PayloadSearcher scan = StoreIndex.NONE.searcher(view, fixture.schema, WorkMeter.UNLIMITED)) {
                for (int round = 0; round < 120; round++) {
                    Condition condition = condition(type);
                    Filter filter = throughTheWire(WhereParser.parse(condition.expression()));
                    int[] rows = IntStream.range(0, ROWS)
                            .filter(row -> stored.get(row).stream().anyMatch(condition.oracle()))
                            .toArray();
                    assertThat(index.select(filter).indexes()).containsExactly("a");
                    for (PayloadSearcher searcher : List.of(index, scan)) {
                        RowSelection selection = searcher.select(filter);
                        assertThat(selection.rows().toArray())
                                .as("seed %d: %s", seed, filter)
                                .isEqualTo(rows);
                        checkOrder(searcher, selection, type);
                        if (type == IndexType.INTEGER) {
                            checkFacet(searcher, selection);
                        }
                    }
                }
            }
        }
    }

    private void checkOrder(PayloadSearcher searcher, RowSelection selection, IndexType type) {
        int sign = random.nextBoolean() ? 1 : -1;
        String start = literal();
        BigDecimal first = exact(start);
        var expected = selection.rows().stream()
                .boxed()
                .flatMap(row -> stored.get(row).stream().map(value -> Map.entry(value, row)))
                .filter(entry -> type == IndexType.FLOAT || isInteger(entry.getKey()))
                .filter(entry -> sign * entry.getKey().compareTo(first) >= 0)
                .sorted((a, b) -> sign * a.getKey().compareTo(b.getKey()))
                .limit(30)
                .toList();

        assertThat(searcher.orderBy(PATH, sign < 0, Trees.fromJson(start).numberValue(), 30, selection))
                .map(hit -> Map.entry(exact(hit.value().toString()), hit.row()))
                .as("seed %d: from %s by %d", seed, start, sign)
                .isEqualTo(expected);
    }

    private void checkFacet(PayloadSearcher searcher, RowSelection selection) {
        Map<BigDecimal, Long> counts = new HashMap<>();
        searcher.facet(PATH, selection, (value, count) -> counts.put(exact(value.toString()), count));

        assertThat(counts)
                .as("seed %d", seed)
                .isEqualTo(selection.rows().stream()
                        .boxed()
                        .flatMap(row -> stored.get(row).stream())
                        .filter(ExactValuesProperty::isInteger)
                        .collect(Collectors.groupingBy(value -> value, Collectors.counting())));
    }

    private static Filter throughTheWire(Filter filter) {
        return FilterCodec.decode(Trees.fromCbor(Trees.toCbor(FilterCodec.encode(filter))));
    }

    private Condition condition(IndexType type) {
        String text = literal();
        BigDecimal bound = exact(text);
        List<String> integers = Stream.generate(this::literal)
                .filter(literal -> isInteger(exact(literal)))
                .limit(8)
                .toList();
        List<BigDecimal> listed =
                integers.stream().map(ExactValuesProperty::exact).toList();
        return switch (random.nextInt(8)) {
            case 0 -> new Condition("a < " + text, value -> value.compareTo(bound) < 0);
            case 1 -> new Condition("a <= " + text, value -> value.compareTo(bound) <= 0);
            case 2 -> new Condition("a > " + text, value -> value.compareTo(bound) > 0);
            case 3 -> new Condition("a >= " + text, value -> value.compareTo(bound) >= 0);
            case 4 -> new Condition("a = " + text, bound::equals);
            case 5 ->
                new Condition(
                        "a between " + text + " and " + integers.getFirst(),
                        value -> value.compareTo(bound) >= 0 && value.compareTo(listed.getFirst()) <= 0);
            case 6 -> new Condition("a in (" + String.join(",", integers) + ")", listed::contains);
            default ->
                new Condition(
                        "a except (" + String.join(",", integers) + ")",
                        value -> !listed.contains(value) && (type != IndexType.INTEGER || isInteger(value)));
        };
    }

    private String literal() {
        int[] exponents = {0, 53, 60, 63, 64, 90};
        int[] offsets = {-1025, -1024, -2, -1, 0, 1, 2, 1024, 70_000, 70_001};
        String[] fractions = {"", "", "", ".0", ".5"};
        BigInteger integer = BigInteger.TWO
                .pow(exponents[random.nextInt(exponents.length)])
                .add(BigInteger.valueOf(offsets[random.nextInt(offsets.length)]));
        return (random.nextBoolean() ? "-" : "") + integer.abs() + fractions[random.nextInt(fractions.length)];
    }

    private static BigDecimal exact(String literal) {
        return literal.contains(".") ? new BigDecimal(Double.parseDouble(literal)) : new BigDecimal(literal);
    }

    private static boolean isInteger(BigDecimal value) {
        return value.scale() == 0
                && value.compareTo(BigDecimal.valueOf(Long.MIN_VALUE)) >= 0
                && value.compareTo(BigDecimal.TWO.pow(64)) < 0;
    }
}
