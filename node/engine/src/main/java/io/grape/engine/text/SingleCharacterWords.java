package io.grape.engine.text;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Recognizes Japanese and Korean words of one character by an adjacent particle. Pairs find such a word only with the same
 * particle, and searching for every character would return unrelated texts. Thread-safe.
 */
final class SingleCharacterWords {
    private static final String PARTICLE = "[のがをはにへともでや]";
    private static final String JAPANESE =
            "(?<!\\p{IsHan})\\p{IsHan}(?=" + PARTICLE + ")|(?<=" + PARTICLE + ")\\p{IsHan}(?!\\p{L})";
    private static final String KOREAN = "(?<!\\p{L})[가-힣](?=(?:[을은이를에]|에서|으로)(?!\\p{L}))";
    private static final Pattern CANDIDATE = Pattern.compile(JAPANESE + "|" + KOREAN);

    /** Unicode lists each open syllable before its 27 forms with a final consonant. */
    private static final int SYLLABLE_ENDINGS = 28;

    private SingleCharacterWords() {}

    /** Returns the distinct words in a text. Decomposed Hangul is not recognized. */
    static List<String> find(String text) {
        return CANDIDATE
                .matcher(text)
                .results()
                .filter(word -> fitsParticle(text, word))
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    /** Three Korean particles follow only consonants, so 가을 and 아이 are whole words. */
    private static boolean fitsParticle(String text, MatchResult word) {
        return word.end() == text.length()
                || "을은이".indexOf(text.charAt(word.end())) < 0
                || (text.charAt(word.start()) - '가') % SYLLABLE_ENDINGS != 0;
    }
}
