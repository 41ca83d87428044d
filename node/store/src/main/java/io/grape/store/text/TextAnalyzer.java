package io.grape.store.text;

import io.grape.codecs.FeatureVersion;
import io.grape.model.TextAnalysis;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.CharacterUtils;
import org.apache.lucene.analysis.FilteringTokenFilter;
import org.apache.lucene.analysis.LowerCaseFilter;
import org.apache.lucene.analysis.StopFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.miscellaneous.KeywordMarkerFilter;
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

    /** In chars. Some stemmers take quadratic time, because they move the rest of the word for each replacement. */
    private static final int MAX_STEMMED_LENGTH = 1024;

    private final TextAnalysis options;
    private final int maxStemmedLength;
    private final Chain documents;
    private final Chain queries;

    private record Chain(Tokenizer source, TokenStream result) {}

    /** Creates an analyzer for reads and indexes, which follow the latest feature version. */
    public TextAnalyzer(TextAnalysis options) {
        this(options, FeatureVersion.LATEST);
    }

    /** Creates an analyzer that yields the tokens of a {@link FeatureVersion}. Those must never change. */
    public TextAnalyzer(TextAnalysis options, int featureVersion) {
        this.options = options;
        this.maxStemmedLength = featureVersion >= FeatureVersion.RELEASE_0_3 ? MAX_STEMMED_LENGTH : Integer.MAX_VALUE;
        this.documents = chain(true);
        // As a prefix, "the" must find "theory" even if it is a stop word.
        this.queries = matchesPrefixes() ? chain(false) : documents;
    }

    /** Returns the last feature version that changed the tokens for the given options. */
    public static int lastChange(TextAnalysis options) {
        return options.stemmer() == null ? FeatureVersion.INITIAL : FeatureVersion.RELEASE_0_3;
    }

    /** Returns whether a query token matches every document token that starts with it. */
    public boolean matchesPrefixes() {
        return options.tokenizer() == TextAnalysis.Tokenizer.PREFIX;
    }

    /** Returns the tokens of stored text, in order. */
    public List<String> documentTokens(String text) {
        return tokens(documents, text);
    }

    /** Tests the tokens of stored text in order, without collecting them, and returns whether one passed. */
    public boolean anyDocumentToken(String text, Predicate<String> test) {
        return anyToken(documents, text, test);
    }

    /** Returns the tokens of a query, in order. */
    public List<String> queryTokens(String text) {
        return tokens(queries, text);
    }

    /** Returns whether a code point has the Unicode property White_Space. */
    public static boolean isWhitespace(int codePoint) {
        return Character.isSpaceChar(codePoint) || (codePoint >= '\t' && codePoint <= '\r') || codePoint == 0x85;
    }

    private List<String> tokens(Chain chain, String text) {
        List<String> tokens = new ArrayList<>();
        anyToken(chain, text, token -> {
            tokens.add(token);
            return false;
        });
        return tokens;
    }

    private boolean anyToken(Chain chain, String text, Predicate<String> test) {
        chain.source().setReader(new StringReader(text));
        try (TokenStream stream = chain.result()) {
            CharTermAttribute term = stream.getAttribute(CharTermAttribute.class);
            stream.reset();
            while (stream.incrementToken()) {
                String token = term.toString();
                int length = token.codePointCount(0, token.length());
                if (length > options.maxTokenLength()) {
                    if (matchesPrefixes()
                            && test.test(token.substring(0, token.offsetByCodePoints(0, options.maxTokenLength())))) {
                        return true;
                    }
                } else if (length >= Math.max(1, options.minTokenLength()) && test.test(token)) {
                    return true;
                }
            }
            stream.end();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return false;
    }

    private Chain chain(boolean dropsStopwords) {
        boolean splitAtWhitespace = options.tokenizer() == TextAnalysis.Tokenizer.WHITESPACE;
        Tokenizer source = new CharTokenizer(TokenStream.DEFAULT_TOKEN_ATTRIBUTE_FACTORY, MAX_WORD_LENGTH) {
            @Override
            protected boolean isTokenChar(int codePoint) {
                return splitAtWhitespace ? !isWhitespace(codePoint) : TextAnalysis.isAlphanumeric(codePoint);
            }
        };
        TokenStream stream = options.asciiFolding() ? new ASCIIFoldingFilter(source) : source;
        stream = options.lowercase() ? new LowerCaseFilter(stream) : stream;
        stream = dropsStopwords ? dropStopwords(stream) : stream;
        String language = options.stemmer();
        if (language != null) {
            stream = new SnowballFilter(
                    protectLongWords(stream), Character.toUpperCase(language.charAt(0)) + language.substring(1));
        }
        return new Chain(source, stream);
    }

    private TokenStream protectLongWords(TokenStream stream) {
        CharTermAttribute term = stream.getAttribute(CharTermAttribute.class);
        return new KeywordMarkerFilter(stream) {
            @Override
            protected boolean isKeyword() {
                return term.length() > maxStemmedLength;
            }
        };
    }

    private TokenStream dropStopwords(TokenStream stream) {
        CharArraySet listed = new CharArraySet(0, options.lowercase());
        options.stopwordLanguages().stream().distinct().forEach(language -> listed.addAll(Stopwords.of(language)));
        // Unlike Lucene's set, a HashSet stays fast if a client chooses words with equal hashes.
        Set<String> custom = new HashSet<>();
        options.stopwords().forEach(word -> custom.add(options.lowercase() ? toLowerCase(word) : word));
        CharTermAttribute term = stream.getAttribute(CharTermAttribute.class);
        return new FilteringTokenFilter(new StopFilter(stream, listed)) {
            @Override
            protected boolean accept() {
                return custom.isEmpty() || !custom.contains(term.toString());
            }
        };
    }

    private static String toLowerCase(String word) {
        char[] chars = word.toCharArray();
        CharacterUtils.toLowerCase(chars, 0, chars.length);
        return new String(chars);
    }
}
