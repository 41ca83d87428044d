package io.grape.engine.filter;

import io.grape.vectors.search.WorkMeter;
import java.util.BitSet;
import java.util.List;

/**
 * Finds a phrase in a stream of tokens, in linear time, with the algorithm of Knuth, Morris and Pratt (1977).
 *
 * <p>That algorithm requires that a stored token matches at most one distinct token of the phrase. The exception is a phrase
 * of prefixes such as "a ab". All of its partial matches are followed instead, and charged to the meter. Not thread-safe.
 */
final class PhraseMatcher {
    /** Cost of comparing a token, apart from its characters, in the units of a work meter. */
    private static final int COMPARISON_COST = 32;

    /** Kept only if the phrase is ambiguous, because it is large. */
    private final List<String> phrase;

    private final boolean prefixes;
    private final WorkMeter meter;
    private final Trie trie;
    private final boolean isAmbiguous;

    /** The phrase as nodes of the trie. */
    private final int[] words;

    /** For each length of a partial match, the length of the next shorter one that it implies. */
    private final int[] failure;

    /** The lengths of all partial matches of an ambiguous phrase. */
    private final BitSet partialMatches = new BitSet();

    private int matched;

    /** @param phrase at least one token */
    PhraseMatcher(List<String> phrase, boolean prefixes, WorkMeter meter) {
        this.prefixes = prefixes;
        this.meter = meter;
        trie = new Trie(phrase);
        isAmbiguous = prefixes && trie.hasNestedWords();
        this.phrase = isAmbiguous ? phrase : List.of();
        words = phrase.stream().mapToInt(this::wordOf).toArray();
        failure = new int[words.length];
        for (int length = 2; length < words.length; length++) {
            failure[length] = extend(failure[length - 1], words[length - 1]);
        }
    }

    boolean occursIn(String text, TextConditions.Tokens tokens) {
        matched = 0;
        partialMatches.clear();
        return tokens.any(text, isAmbiguous ? this::advanceAll : this::advance);
    }

    private int wordOf(String token) {
        return trie.match(token, prefixes, _ -> {});
    }

    private boolean advance(String token) {
        matched = extend(matched, wordOf(token));
        return matched == words.length;
    }

    private int extend(int longest, int word) {
        int length = longest;
        while (length > 0 && words[length] != word) {
            length = failure[length];
        }
        return words[length] == word ? length + 1 : 0;
    }

    private boolean advanceAll(String token) {
        partialMatches.set(0);
        meter.charge((long) partialMatches.length() * (COMPARISON_COST + token.length()));
        for (int length = partialMatches.length() - 1; length >= 0; length--) {
            partialMatches.set(length + 1, partialMatches.get(length) && token.startsWith(phrase.get(length)));
        }
        return partialMatches.get(words.length);
    }
}
