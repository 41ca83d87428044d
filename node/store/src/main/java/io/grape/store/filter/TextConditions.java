package io.grape.store.filter;

import io.grape.model.filter.Filter;
import io.grape.store.text.TextAnalyzer;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Compiles text conditions into tests of the strings at a path. */
final class TextConditions {
    private static final Pattern WHITESPACE = Pattern.compile("\\p{IsWhite_Space}+");

    private TextConditions() {}

    /** Returns the test of one string for a field without a text index. */
    static Predicate<String> substring(Filter.MatchText condition) {
        if (condition.mode() != Filter.TextMode.ANY) {
            return stored -> stored.contains(condition.text());
        }
        List<String> words = WHITESPACE
                .splitAsStream(condition.text())
                .filter(word -> !word.isEmpty())
                .distinct()
                .toList();
        return stored -> words.stream().anyMatch(stored::contains);
    }

    /** Returns the test of all values for a field with a text index. A query without tokens matches nothing. */
    static Predicate<List<JsonNode>> tokens(Filter.MatchText condition, TextAnalyzer analyzer) {
        List<String> query = analyzer.queryTokens(condition.text());
        boolean prefixes = analyzer.matchesPrefixes();
        if (query.isEmpty()) {
            return _ -> false;
        }
        return values -> {
            Stream<List<String>> strings = FieldValues.flatten(values).stream()
                    .filter(JsonNode::isString)
                    .map(value -> analyzer.documentTokens(value.stringValue()));
            if (condition.mode() == Filter.TextMode.PHRASE) {
                return strings.anyMatch(stored -> containsPhrase(stored, query, prefixes));
            }
            TreeSet<String> stored = new TreeSet<>();
            strings.forEach(stored::addAll);
            Predicate<String> occurs = token -> matches(stored.ceiling(token), token, prefixes);
            return condition.mode() == Filter.TextMode.ALL
                    ? query.stream().allMatch(occurs)
                    : query.stream().anyMatch(occurs);
        };
    }

    private static boolean containsPhrase(List<String> stored, List<String> phrase, boolean prefixes) {
        for (int start = 0; start + phrase.size() <= stored.size(); start++) {
            int matched = 0;
            while (matches(stored.get(start + matched), phrase.get(matched), prefixes)) {
                if (++matched == phrase.size()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean matches(@Nullable String stored, String token, boolean prefixes) {
        return stored != null && (prefixes ? stored.startsWith(token) : stored.equals(token));
    }
}
