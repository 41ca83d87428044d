package io.grape.model.legacy;

import io.grape.model.TextAnalysis;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Custom stop words that keep the meaning of a BM25 language for both kinds of token. Qdrant does not recognize a name such as
 * "English", but release 0.4.0 did. A marker turns off a part of the language for Qdrant's tokens only. No token has a space, so
 * the tokens of 0.4.0 ignore it. A vector that starts empty records its options without markers.
 */
public final class Bm25Markers {
    /** Turns off the stemmer. */
    public static final String STEMMER = "legacy stemmer";

    /** Turns off the stop words of languages. */
    public static final String STOPWORDS = "legacy stop words";

    private Bm25Markers() {}

    /**
     * Marks the parts of an analysis that only release 0.4.0 derives from the name of its language.
     *
     * @param hasStemmer whether the request chose a stemmer, instead of that of the language
     * @param hasStopwords likewise for the stop words
     */
    public static TextAnalysis add(TextAnalysis analysis, String language, boolean hasStemmer, boolean hasStopwords) {
        if (language.equals(language.toLowerCase(Locale.ROOT))) {
            return analysis;
        }
        List<String> words = new ArrayList<>(analysis.stopwords());
        if (!hasStemmer) {
            words.add(STEMMER);
        }
        if (!hasStopwords) {
            words.add(STOPWORDS);
        }
        return analysis.stopwords(words);
    }

    /** Returns the analysis without markers, so that the case of its language's name makes no difference. */
    public static TextAnalysis remove(TextAnalysis analysis) {
        return analysis.stopwords(analysis.stopwords().stream()
                .filter(word -> !word.equals(STEMMER) && !word.equals(STOPWORDS))
                .toList());
    }
}
