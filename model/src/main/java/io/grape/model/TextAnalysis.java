package io.grape.model;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How a text index or BM25 turns text into tokens.
 *
 * @param tokenizer where text is split
 * @param lowercase whether tokens are converted to lower case
 * @param asciiFolding whether accented letters are replaced with their ASCII equivalents
 * @param minTokenLength shorter tokens are dropped; in characters
 * @param maxTokenLength longer tokens are dropped; in characters, {@link Integer#MAX_VALUE} for no limit
 * @param stopwordLanguages members of {@link #LANGUAGES} whose stop words are dropped
 * @param stopwords further words to drop
 * @param stemmer member of {@link #LANGUAGES} whose Snowball stemmer is applied, or null
 * @param extendedFolding whether {@code asciiFolding} also merges the letters and digits that Persian and Arabic keyboards
 *     interchange, and gives a word both the stem of its folded form and its folded stem. The cluster sets this in new
 *     definitions.
 */
public record TextAnalysis(
        Tokenizer tokenizer,
        boolean lowercase,
        boolean asciiFolding,
        int minTokenLength,
        int maxTokenLength,
        List<String> stopwordLanguages,
        List<String> stopwords,
        @Nullable String stemmer,
        boolean extendedFolding) {
    /** Languages that have both a stop word list and a stemmer. */
    public static final List<String> LANGUAGES = List.of(
            "arabic",
            "armenian",
            "basque",
            "catalan",
            "danish",
            "dutch",
            "english",
            "finnish",
            "french",
            "german",
            "greek",
            "hungarian",
            "indonesian",
            "italian",
            "nepali",
            "norwegian",
            "portuguese",
            "romanian",
            "russian",
            "spanish",
            "swedish",
            "tamil",
            "turkish");
    /** Lower-case words, without stop words or stemming. */
    public static final TextAnalysis DEFAULT =
            new TextAnalysis(Tokenizer.WORD, true, false, 0, Integer.MAX_VALUE, List.of(), List.of(), null, false);

    /** Maximum chars in a text to embed, or in the text conditions of a filter. It bounds the heap for the tokens. */
    public static final int MAX_TEXT_LENGTH = 1_000_000;

    /** Where text is split. */
    public enum Tokenizer {
        /** At every character that is neither a letter nor a digit. */
        WORD,
        /** At white space. */
        WHITESPACE,
        /** Like {@link #WORD}, and every prefix of a stored word is a token. */
        PREFIX,
        /** Like {@link #WORD}, and also finds words within Chinese, Japanese, Korean, Thai, Lao, Khmer and Burmese text. */
        MULTILINGUAL,
        /** Like {@link #WORD}, and splits identifiers: {@code parse_URLs} yields parse, urls and parseurls. */
        CODE
    }

    public TextAnalysis {
        stopwordLanguages = List.copyOf(stopwordLanguages);
        stopwords = List.copyOf(stopwords);
        extendedFolding &= asciiFolding;
    }

    /** Returns the default analysis with the stop words and stemmer of {@code language}. */
    public static TextAnalysis language(String language) {
        return DEFAULT.stopwordLanguages(List.of(language)).stemmer(language);
    }

    /** Returns a copy with the given tokenizer. */
    public TextAnalysis tokenizer(Tokenizer tokenizer) {
        return with(copy -> copy.tokenizer = tokenizer);
    }

    /** Returns a copy that does or does not convert to lower case. */
    public TextAnalysis lowercase(boolean lowercase) {
        return with(copy -> copy.lowercase = lowercase);
    }

    /** Returns a copy that does or does not remove accents. */
    public TextAnalysis asciiFolding(boolean asciiFolding) {
        return with(copy -> copy.asciiFolding = asciiFolding);
    }

    /** Returns a copy with or without extended folding, which has no effect without {@link #asciiFolding}. */
    public TextAnalysis extendedFolding(boolean extendedFolding) {
        return with(copy -> copy.extendedFolding = extendedFolding);
    }

    /** Returns a copy that drops tokens with fewer characters. */
    public TextAnalysis minTokenLength(int minTokenLength) {
        return with(copy -> copy.minTokenLength = minTokenLength);
    }

    /** Returns a copy that drops tokens with more characters. */
    public TextAnalysis maxTokenLength(int maxTokenLength) {
        return with(copy -> copy.maxTokenLength = maxTokenLength);
    }

    /** Returns a copy that drops the stop words of the given languages. */
    public TextAnalysis stopwordLanguages(List<String> stopwordLanguages) {
        return with(copy -> copy.stopwordLanguages = stopwordLanguages);
    }

    /** Returns a copy that drops the given words. */
    public TextAnalysis stopwords(List<String> stopwords) {
        return with(copy -> copy.stopwords = stopwords);
    }

    /** Returns a copy with the stemmer of the given language, or none. */
    public TextAnalysis stemmer(@Nullable String stemmer) {
        return with(copy -> copy.stemmer = stemmer);
    }

    /** Returns whether a code point is a CJK radical. Text extracted from PDF files often has these for ideographs. */
    public static boolean isRadical(int codePoint) {
        return codePoint >= 0x2E80 && codePoint <= 0x2FDF;
    }

    /** Returns whether the word and prefix tokenizers keep a code point. */
    public static boolean isAlphanumeric(int codePoint) {
        return Character.isAlphabetic(codePoint)
                || Character.isDigit(codePoint)
                || Character.getType(codePoint) == Character.OTHER_NUMBER;
    }

    private TextAnalysis with(Consumer<Draft> change) {
        Draft copy = new Draft();
        change.accept(copy);
        return new TextAnalysis(
                copy.tokenizer,
                copy.lowercase,
                copy.asciiFolding,
                copy.minTokenLength,
                copy.maxTokenLength,
                copy.stopwordLanguages,
                copy.stopwords,
                copy.stemmer,
                copy.extendedFolding);
    }

    /** A mutable copy of the components that can be replaced. */
    private final class Draft {
        Tokenizer tokenizer = tokenizer();
        boolean lowercase = lowercase();
        boolean asciiFolding = asciiFolding();
        int minTokenLength = minTokenLength();
        int maxTokenLength = maxTokenLength();
        List<String> stopwordLanguages = stopwordLanguages();
        List<String> stopwords = stopwords();

        @Nullable
        String stemmer = stemmer();

        boolean extendedFolding = extendedFolding();
    }
}
