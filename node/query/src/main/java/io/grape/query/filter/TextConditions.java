package io.grape.query.filter;

import io.grape.model.filter.Filter;
import io.grape.query.text.TextAnalyzer;
import io.grape.vectors.query.WorkMeter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Compiles text conditions into tests of the strings at a path. */
final class TextConditions {
    private static final Pattern WHITESPACE = Pattern.compile("\\p{IsWhite_Space}+");

    /** Up to this total length, the JDK's vectorized search is faster, although its worst case is a product. */
    private static final int MAX_DIRECT_SEARCH_CHARS = 32;

    private TextConditions() {}

    /** Returns the test of one string for a field without a text index. */
    static Predicate<String> substring(Filter.MatchText condition) {
        String text = condition.text();
        boolean isShort = text.length() <= MAX_DIRECT_SEARCH_CHARS;
        if (condition.mode() != Filter.TextMode.ANY) {
            return isShort ? stored -> stored.contains(text) : new SubstringMatcher(List.of(text))::occursIn;
        }
        List<String> words = WHITESPACE
                .splitAsStream(text)
                .filter(word -> !word.isEmpty())
                .distinct()
                .toList();
        return isShort ? stored -> words.stream().anyMatch(stored::contains) : new SubstringMatcher(words)::occursIn;
    }

    /**
     * Returns a source of tests for a field with a text index. Each test receives the strings of one field in turn, and
     * passes once they meet the condition. A query without tokens matches nothing.
     */
    static Supplier<Predicate<String>> tokens(Filter.MatchText condition, TextAnalyzer analyzer, WorkMeter meter) {
        List<String> query = analyzer.conditionTokens(condition);
        Supplier<Predicate<String>> tests = tokenTests(query, condition.mode(), analyzer, meter);
        String unfinished = analyzer.unfinishedStopword(condition.text(), query);
        if (unfinished == null) {
            return tests;
        }
        return () -> new Predicate<>() {
            private final Predicate<String> tokenTest = tests.get();
            private boolean hasTokens;
            private boolean hasUnfinished;

            @Override
            public boolean test(String stored) {
                hasTokens = hasTokens || tokenTest.test(stored);
                hasUnfinished = hasUnfinished || analyzer.hasWordStartingWith(stored, unfinished);
                return hasTokens && hasUnfinished;
            }
        };
    }

    private static Supplier<Predicate<String>> tokenTests(
            List<String> query, Filter.TextMode mode, TextAnalyzer analyzer, WorkMeter meter) {
        boolean prefixes = analyzer.matchesPrefixes();
        if (query.isEmpty()) {
            return () -> _ -> false;
        }
        if (mode == Filter.TextMode.PHRASE) {
            PhraseMatcher phrase = new PhraseMatcher(query, prefixes, meter);
            return () -> stored -> phrase.occursIn(stored, analyzer);
        }
        Trie words = new Trie(query);
        int required = mode == Filter.TextMode.ALL ? words.wordCount() : 1;
        return () -> {
            Set<Integer> found = new HashSet<>();
            IntConsumer add = found::add;
            return stored -> analyzer.anyDocumentToken(stored, token -> {
                words.match(token, prefixes, add);
                return found.size() >= required;
            });
        };
    }
}
