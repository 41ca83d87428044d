package io.grape.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.text.TextAnalyzer;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Field;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Compares the linear algorithms with their definitions, on a small alphabet that causes many partial matches. */
class MatchersProperty {
    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);

    @Test
    void substringsAreThoseThatTheJdkFinds() {
        for (int i = 0; i < 5_000; i++) {
            List<String> words = words(random.nextInt(4), 8);
            String text = words(1, 20).getFirst();

            assertThat(new SubstringMatcher(words).occursIn(text))
                    .as("seed %d: %s in %s", seed, words, text)
                    .isEqualTo(words.stream().anyMatch(text::contains));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tokenConditionsFollowTheirDefinitions(boolean prefixes) {
        TextAnalyzer analyzer = new TextAnalyzer(
                TextAnalysis.DEFAULT.tokenizer(prefixes ? TextAnalysis.Tokenizer.PREFIX : TextAnalysis.Tokenizer.WORD));
        BiPredicate<String, String> matches = prefixes ? String::startsWith : String::equals;
        for (int i = 0; i < 10_000; i++) {
            List<String> query = words(1 + random.nextInt(6), 1 + i % 2);
            List<String> stored = words(random.nextInt(20), 1 + random.nextInt(3));
            Predicate<String> occurs = word -> stored.stream().anyMatch(token -> matches.test(token, word));
            Filter.TextMode mode = Filter.TextMode.values()[i % 3];
            boolean expected = switch (mode) {
                case ALL -> query.stream().allMatch(occurs);
                case ANY -> query.stream().anyMatch(occurs);
                case PHRASE ->
                    IntStream.rangeClosed(0, stored.size() - query.size())
                            .anyMatch(start -> IntStream.range(0, query.size())
                                    .allMatch(at -> matches.test(stored.get(start + at), query.get(at))));
            };
            var condition = new Filter.MatchText(PayloadPath.parse("a"), String.join(" ", query), mode);

            assertThat(TextConditions.tokens(condition, analyzer, _ -> {}).get().test(String.join(" ", stored)))
                    .as("seed %d: %s in %s", seed, condition, stored)
                    .isEqualTo(expected);
        }
    }

    @Test
    void sortedArrayGivesTheResultsOfAScan() {
        ObjectNode payload = Payloads.empty();
        ArrayNode array = payload.putArray("a").add(true).addNull().add(-0.0);
        random.ints(20, -50, 50).forEach(n -> array.add(n).add(n / 2.0).add("s" + n));
        LongFunction<Instant> micros = n -> Instant.EPOCH.plus(n, ChronoUnit.MICROS);
        random.ints(20, -50, 50).forEach(n -> array.add(micros.apply(n).toString()));
        SortedArrays shared = new SortedArrays();
        for (int n = -60; n < 60; n++) {
            Field a = Filter.field("a");
            for (Filter filter : List.of(
                    a.eq(n),
                    a.in("s" + n, "t"),
                    a.eq(n > 0),
                    a.gt(n),
                    a.lt(n),
                    a.between(n, n + 1),
                    a.gt(micros.apply(n)),
                    a.lt(micros.apply(n)),
                    a.between(micros.apply(n), micros.apply(n + 1)))) {
                CompiledFilter compiled = CompiledFilter.compile(filter, CollectionSchema.empty());
                Predicate<SortedArrays> test =
                        arrays -> compiled.test(() -> PointId.of(1), () -> payload, _ -> false, arrays, _ -> {});

                assertThat(test.test(shared)).as("seed %d: %s", seed, filter).isEqualTo(test.test(new SortedArrays()));
            }
        }
    }

    private List<String> words(int count, int maxLength) {
        return Stream.generate(() -> random.ints(1 + random.nextInt(maxLength), 'a', 'c')
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining()))
                .limit(count)
                .toList();
    }
}
