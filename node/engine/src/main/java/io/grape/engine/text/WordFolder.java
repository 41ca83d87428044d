package io.grape.engine.text;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.FilteredNormalizer2;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.UnicodeSet;
import io.grape.model.TextAnalysis;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;

/** Maps the spellings of a word to one, by NFKC normalization and optionally by folding case and accents. Thread-safe. */
final class WordFolder {
    /** Omits two Arabic ligatures of whole phrases, which would make a text up to 18 times as long. */
    private static final Normalizer2 NFKC = new FilteredNormalizer2(
            Normalizer2.getNFKCInstance(),
            new UnicodeSet(0xFDFA, 0xFDFB).complement().freeze());

    private static final Normalizer2 NFD = Normalizer2.getNFDInstance();

    /** Ordering marks takes quadratic time. This is the limit for stream-safe text in Unicode Standard Annex 15. */
    private static final int MAX_CONSECUTIVE_MARKS = 30;

    /** The marks of й, ў, ї, ѓ and ќ, which are letters of their own. Unlike that of ё, writers never omit them. */
    private static final String CYRILLIC_LETTER_MARK = "(?<=[иИуУ])\\u0306|(?<=[іІ])\\u0308|(?<=[гГкК])\\u0301";

    /** General diacritics, and Hebrew and Arabic points. The marks of other scripts are not optional in writing. */
    private static final Pattern ACCENT = Pattern.compile("(?!" + CYRILLIC_LETTER_MARK + ")"
            + "[\\p{M}&&[\\u0300-\\u036f\\u0591-\\u06ed\\u1ab0-\\u1aff\\u1dc0-\\u1dff\\u20d0-\\u20ff\\ufe20-\\ufe2f]]");

    private static final int MAX_ASCII_CHARS_PER_CHAR = 4;

    private final TextAnalysis options;

    /** The Turkish stemmer checks vowel harmony, for which I must become a dotless i. */
    private final boolean isTurkish;

    WordFolder(TextAnalysis options) {
        this.options = options;
        this.isTurkish = "turkish".equals(options.stemmer()) && !options.asciiFolding();
    }

    /** Returns the form of a word that is stemmed. It may be empty. */
    String fold(String word) {
        if (!isTurkish && isAscii(word)) {
            return options.lowercase() ? word.toLowerCase(Locale.ROOT) : word;
        }
        String folded = foldCase(NFKC.normalize(removeIgnored(word)));
        if (options.asciiFolding()) {
            // Lucene maps some lower-case letters to capitals.
            folded = foldCase(removeAccents(folded));
            folded = options.extendedFolding() ? mergeKeyboardVariants(folded) : folded;
        }
        // NFKC takes these Thai and Lao letters apart, but the dictionaries have them whole.
        return folded.replace("\u0e4d\u0e32", "\u0e33")
                .replace("\u0ecd\u0eb2", "\u0eb3")
                .replace("\u0eab\u0e99", "\u0edc")
                .replace("\u0eab\u0ea1", "\u0edd");
    }

    /** Completes case folding after stemming. I is the capital of both letters, depending on the language. */
    String mergeDotlessI(String word) {
        return options.lowercase() ? word.replace('ı', 'i') : word;
    }

    /** Maps the letters that Persian, Urdu and Arabic keyboards interchange to the Arabic ones, and their digits to ASCII. */
    static String mergeKeyboardVariants(String word) {
        StringBuilder merged = new StringBuilder(word.length());
        for (int i = 0; i < word.length(); i++) {
            char letter = word.charAt(i);
            switch (letter) {
                case '\u06a9', '\u06aa' -> merged.append('\u0643'); // Kaf
                case '\u06cc', '\u0649', '\u06d2' -> merged.append('\u064a'); // Yeh
                case '\u0629', '\u06be', '\u06c0', '\u06c1', '\u06c3', '\u06d5' -> merged.append('\u0647'); // Heh
                case '\u0622', '\u0623', '\u0625', '\u0671' -> merged.append('\u0627'); // Alef
                case '\u0640' -> {} // Tatweel only stretches a word.
                default -> {
                    boolean isArabicDigit = letter >= '\u0660' && letter <= '\u06f9' && Character.isDigit(letter);
                    merged.append(isArabicDigit ? Character.forDigit(Character.digit(letter, 10), 10) : letter);
                }
            }
        }
        return merged.toString();
    }

    private String foldCase(String word) {
        if (!options.lowercase()) {
            return word;
        }
        String lower = isTurkish ? word.replace('I', 'ı') : word.replace('ı', 'i');
        // The dot is what remains of İ.
        return NFKC.normalize(UCharacter.foldCase(NFD.normalize(lower), true).replace("i\u0307", "i"));
    }

    private static String removeAccents(String word) {
        char[] bare = NFKC.normalize(ACCENT.matcher(NFD.normalize(word)).replaceAll(""))
                .toCharArray();
        char[] ascii = new char[MAX_ASCII_CHARS_PER_CHAR * bare.length];
        return new String(ascii, 0, ASCIIFoldingFilter.foldToASCII(bare, 0, ascii, 0, bare.length));
    }

    private static StringBuilder removeIgnored(String word) {
        StringBuilder kept = new StringBuilder(word.length());
        int marks = 0;
        for (int index = 0; index < word.length(); ) {
            int codePoint = word.codePointAt(index);
            index += Character.charCount(codePoint);
            if (!WordTokenizer.isInvisible(codePoint)) {
                marks = WordTokenizer.isMark(codePoint) || !NFKC.hasBoundaryBefore(codePoint) ? marks + 1 : 0;
                if (marks <= MAX_CONSECUTIVE_MARKS) {
                    kept.appendCodePoint(codePoint);
                }
            }
        }
        return kept;
    }

    private static boolean isAscii(String word) {
        for (int i = 0; i < word.length(); i++) {
            if (word.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }
}
