package io.grape.store.text;

import io.grape.model.TextAnalysis;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.LowerCaseFilter;
import org.apache.lucene.analysis.StopFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.snowball.SnowballFilter;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.util.CharTokenizer;

/**
 * Splits text into tokens, and applies ASCII folding, lower-casing, stop words, stemming and length limits, in that
 * order. Not thread-safe.
 *
 * <p>With the prefix tokenizer, a document token stands for all of its prefixes. They are not expanded, because their
 * total length is quadratic.
 */
public final class TextAnalyzer {
    /** Lucene's limit, in chars. A longer word is split. */
    private static final int MAX_WORD_LENGTH = 1 << 20;

    private final TextAnalysis options;
    private final Chain documents;
    private final Chain queries;

    private record Chain(Tokenizer source, TokenStream result) {}

    /** Creates an analyzer with the given options. */
    public TextAnalyzer(TextAnalysis options) {
        this.options = options;
        this.documents = chain(options, stopwords(options));
        // As a prefix, "the" must find "theory" even if it is a stop word.
        this.queries = matchesPrefixes() ? chain(options, CharArraySet.EMPTY_SET) : documents;
    }

    /** Returns whether a query token matches every document token that starts with it. */
    public boolean matchesPrefixes() {
        return options.tokenizer() == TextAnalysis.Tokenizer.PREFIX;
    }

    /** Returns the tokens of stored text, in order. */
    public List<String> documentTokens(String text) {
        return tokens(documents, text);
    }

    /** Returns the tokens of a query, in order. */
    public List<String> queryTokens(String text) {
        return tokens(queries, text);
    }

    /** Returns whether a code point has the Unicode property White_Space. */
    public static boolean isWhitespace(int codePoint) {
        return Character.isSpaceChar(codePoint) || (codePoint >= '\t' && codePoint <= '\r') || codePoint == 0x85;
    }

    private static boolean isAlphanumeric(int codePoint) {
        return Character.isAlphabetic(codePoint)
                || Character.isDigit(codePoint)
                || Character.getType(codePoint) == Character.OTHER_NUMBER;
    }

    private List<String> tokens(Chain chain, String text) {
        List<String> tokens = new ArrayList<>();
        chain.source().setReader(new StringReader(text));
        try (TokenStream stream = chain.result()) {
            CharTermAttribute term = stream.getAttribute(CharTermAttribute.class);
            stream.reset();
            while (stream.incrementToken()) {
                String token = term.toString();
                int length = token.codePointCount(0, token.length());
                if (length > options.maxTokenLength()) {
                    if (matchesPrefixes()) {
                        tokens.add(token.substring(0, token.offsetByCodePoints(0, options.maxTokenLength())));
                    }
                } else if (length >= Math.max(1, options.minTokenLength())) {
                    tokens.add(token);
                }
            }
            stream.end();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return tokens;
    }

    private static Chain chain(TextAnalysis options, CharArraySet stopwords) {
        boolean splitAtWhitespace = options.tokenizer() == TextAnalysis.Tokenizer.WHITESPACE;
        Tokenizer source = new CharTokenizer(TokenStream.DEFAULT_TOKEN_ATTRIBUTE_FACTORY, MAX_WORD_LENGTH) {
            @Override
            protected boolean isTokenChar(int codePoint) {
                return splitAtWhitespace ? !isWhitespace(codePoint) : isAlphanumeric(codePoint);
            }
        };
        TokenStream stream = options.asciiFolding() ? new ASCIIFoldingFilter(source) : source;
        stream = new StopFilter(options.lowercase() ? new LowerCaseFilter(stream) : stream, stopwords);
        String language = options.stemmer();
        if (language != null) {
            stream = new SnowballFilter(stream, Character.toUpperCase(language.charAt(0)) + language.substring(1));
        }
        return new Chain(source, stream);
    }

    private static CharArraySet stopwords(TextAnalysis options) {
        CharArraySet words = new CharArraySet(options.stopwords(), options.lowercase());
        options.stopwordLanguages().forEach(language -> words.addAll(Stopwords.of(language)));
        return words;
    }
}
