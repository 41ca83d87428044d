package io.grape.model;

/**
 * Parameters of BM25 term weighting; see Robertson and Zaragoza (2009).
 *
 * @param k term frequency saturation, from 0 to 1,000
 * @param b strength of length normalisation, from 0 to 1
 * @param averageLength assumed average number of tokens in a document; positive
 * @param analysis how text is split into terms. Unlike in a text index, only the multilingual tokenizer normalizes
 *     Unicode.
 */
public record Bm25(double k, double b, double averageLength, TextAnalysis analysis) {
    /** The usual parameters, with English stop words and stemming. */
    public static final Bm25 DEFAULT = new Bm25(1.2, 0.75, 256, TextAnalysis.language("english"));

    /** Returns a copy with the given average document length, in tokens. */
    public Bm25 averageLength(double averageLength) {
        return new Bm25(k, b, averageLength, analysis);
    }

    /** Returns a copy with the given text analysis. */
    public Bm25 analysis(TextAnalysis analysis) {
        return new Bm25(k, b, averageLength, analysis);
    }
}
