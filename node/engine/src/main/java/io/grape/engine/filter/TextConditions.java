package io.grape.engine.filter;

import com.ibm.icu.lang.UCharacter;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.vectors.search.WorkMeter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Compiles text conditions into tests of the strings at a path. */
public final class TextConditions {
    /** Up to this total length, the JDK's vectorized search is faster, although its worst case is a product. */
    private static final int MAX_DIRECT_SEARCH_CHARS = 32;

    /** Passes the tokens of a text to a test in order, and returns whether one passed. */
    @FunctionalInterface
    interface Tokens {
        boolean any(String text, Predicate<String> test);
    }

    private TextConditions() {}

    /** Returns the test whether a string contains a text. */
    public static Predicate<String> substring(String text) {
        return text.length() <= MAX_DIRECT_SEARCH_CHARS
                ? stored -> stored.contains(text)
                : new SubstringMatcher(List.of(text))::occursIn;
    }

    /** Returns the test whether a string contains any of the texts. */
    static Predicate<String> anySubstring(List<String> texts) {
        return texts.stream().mapToLong(String::length).sum() <= MAX_DIRECT_SEARCH_CHARS
                ? stored -> texts.stream().anyMatch(stored::contains)
                : new SubstringMatcher(texts)::occursIn;
    }

    /** Returns the test of one string for a field without a text index. A query without words matches nothing. */
    static Predicate<String> words(Filter.MatchText condition, WorkMeter meter) {
        List<String> query = new ArrayList<>();
        anyWord(condition.text(), word -> !query.add(word));
        Supplier<Predicate<String>> tests = tokenTests(query, condition.mode(), TextConditions::anyWord, false, meter);
        return stored -> tests.get().test(stored);
    }

    /** Yields the lower-case runs of letters and digits. Unlike a text index, and like Qdrant, it normalizes nothing else. */
    private static boolean anyWord(String text, Predicate<String> test) {
        for (int start = 0; start < text.length(); ) {
            int end = start;
            while (end < text.length() && TextAnalysis.isAlphanumeric(text.codePointAt(end))) {
                end += Character.charCount(text.codePointAt(end));
            }
            if (end > start && test.test(UCharacter.toLowerCase(Locale.ROOT, text.substring(start, end)))) {
                return true;
            }
            start = end + 1;
        }
        return false;
    }

    /**
     * Returns a source of tests for a field with a text index. Each test receives the strings of one field in turn, and
     * passes once they meet the condition. A query without tokens matches nothing.
     */
    static Supplier<Predicate<String>> tokens(Filter.MatchText condition, TextAnalyzer analyzer, WorkMeter meter) {
        return analyzer.variants().stream()
                .map(variant -> variantTokens(condition, variant, meter))
                .reduce((first, second) -> () -> first.get().or(second.get()))
                .orElseThrow();
    }

    private static Supplier<Predicate<String>> variantTokens(
            Filter.MatchText condition, TextAnalyzer analyzer, WorkMeter meter) {
        List<String> query = analyzer.conditionTokens(condition);
        boolean needsOrder = condition.mode() == Filter.TextMode.PHRASE && query.size() > 1;
        Tokens tokens = needsOrder ? analyzer::anyPhraseToken : analyzer::anyDocumentToken;
        Supplier<Predicate<String>> tests =
                tokenTests(query, condition.mode(), tokens, analyzer.matchesPrefixes(), meter);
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
            List<String> query, Filter.TextMode mode, Tokens tokens, boolean prefixes, WorkMeter meter) {
        if (query.isEmpty()) {
            return () -> _ -> false;
        }
        if (mode == Filter.TextMode.PHRASE) {
            PhraseMatcher phrase = new PhraseMatcher(query, prefixes, meter);
            return () -> stored -> phrase.occursIn(stored, tokens);
        }
        Trie words = new Trie(query);
        int required = mode == Filter.TextMode.ALL ? words.wordCount() : 1;
        return () -> {
            Set<Integer> found = new HashSet<>();
            IntConsumer add = found::add;
            return stored -> tokens.any(stored, token -> {
                words.match(token, prefixes, add);
                return found.size() >= required;
            });
        };
    }
}
