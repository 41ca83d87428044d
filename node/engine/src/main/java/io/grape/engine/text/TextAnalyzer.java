package io.grape.engine.text;

import io.grape.model.ModelException;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Bm25Tokens;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
import org.jspecify.annotations.Nullable;

/**
 * Splits text into words, and applies folding, stop words, stemming and length limits, in that order. Applying a write
 * depends on the tokens, so they may change only with a feature version. Not thread-safe.
 *
 * <p>With the multilingual tokenizer, a run of Chinese, Japanese or Korean characters is stored as its characters and their
 * adjacent pairs, and is searched for by its pairs. Unlike a dictionary, this finds a word in any context. A condition
 * that needs all its words omits the pairs that span two {@linkplain CjkWords words}, so that those need not be adjacent.
 *
 * <p>With the prefix tokenizer, a document token stands for all of its prefixes. They are not expanded, because their
 * total length is quadratic.
 *
 * <p>A stemmer needs the accents to recognize an ending, but people omit them. With {@link TextAnalysis#extendedFolding}, a word
 * therefore has two tokens if they differ: its folded stem, and the stem of its folded form.
 */
public final class TextAnalyzer {
    /** Lucene's limit, in chars. A longer word is split. */
    private static final int MAX_WORD_LENGTH = 1 << 20;

    /** In chars. Some stemmers take quadratic time, because they move the rest of the word for each replacement. */
    static final int MAX_STEMMED_LENGTH = 1024;

    /** Bounds the heap for a query. Only the multilingual and code tokenizers can exceed it, because they need no separators. */
    private static final int MAX_QUERY_TOKENS = TextAnalysis.MAX_TEXT_LENGTH / 2;

    /** Longest prefix that BM25 counts, in characters. It bounds the work for one word. */
    private static final int MAX_PREFIX_LENGTH = 256;

    /** Separates the two stems of a word within a chain. No word contains it. */
    private static final char STEM_SEPARATOR = '\n';

    private final TextAnalysis options;
    private final Stems queryStems;
    private final boolean normalizesUnicode;
    private final boolean isLikeQdrant;
    private final Chain documents;
    private final Chain withStopwords;

    /** Like {@link #documents}, without the concatenations of the code tokenizer. */
    private final Chain parts;

    /** The tokens of a run of Chinese, Japanese or Korean characters. A character that is in no pair is always a token. */
    private enum Grams {
        CHARACTERS_AND_PAIRS,
        PAIRS,
        PAIRS_WITHIN_WORDS
    }

    /** The tokens of a word that has two. */
    private enum Stems {
        BOTH,
        FOLDED_STEM,
        STEM_OF_FOLDED
    }

    private record Chain(Tokenizer source, TokenStream result) {}

    /** Creates the analyzer of a text index. */
    public TextAnalyzer(TextAnalysis options) {
        this(options, true, false);
    }

    private TextAnalyzer(TextAnalysis options, boolean normalizesUnicode, boolean isLikeQdrant) {
        this.isLikeQdrant = isLikeQdrant;
        this.options = options;
        this.queryStems = Stems.BOTH;
        this.normalizesUnicode = normalizesUnicode;
        this.documents = chain(true, true);
        this.withStopwords = matchesPrefixes() ? chain(false, true) : documents;
        this.parts = isCode() ? chain(true, false) : documents;
    }

    private TextAnalyzer(TextAnalyzer base, Stems queryStems) {
        this.options = base.options;
        this.queryStems = queryStems;
        this.isLikeQdrant = base.isLikeQdrant;
        this.normalizesUnicode = base.normalizesUnicode;
        this.documents = base.documents;
        this.withStopwords = base.withStopwords;
        this.parts = base.parts;
    }

    /**
     * Creates the analyzer for BM25, which normalizes Unicode only with the multilingual tokenizer. Stored vectors consist
     * of hashes of its tokens and cannot be rebuilt, so the tokens must never change.
     */
    static TextAnalyzer forBm25(TextAnalysis options, Bm25Tokens tokens) {
        return new TextAnalyzer(
                options, options.tokenizer() == TextAnalysis.Tokenizer.MULTILINGUAL, tokens == Bm25Tokens.QDRANT);
    }

    /**
     * Returns analyzers whose queries and phrases have one token for each word. A condition holds if it does under any of them.
     * They share this one's state.
     */
    public List<TextAnalyzer> variants() {
        return options.extendedFolding() && options.stemmer() != null
                ? List.of(new TextAnalyzer(this, Stems.FOLDED_STEM), new TextAnalyzer(this, Stems.STEM_OF_FOLDED))
                : List.of(this);
    }

    /** Joins the two stems of a word. */
    static String joinStems(String foldedStem, String stemOfFolded) {
        return foldedStem.equals(stemOfFolded) ? foldedStem : foldedStem + STEM_SEPARATOR + stemOfFolded;
    }

    /** Returns whether a query token matches every document token that starts with it. */
    public boolean matchesPrefixes() {
        return options.tokenizer() == TextAnalysis.Tokenizer.PREFIX;
    }

    /** Returns the tokens of stored text, in order. */
    public List<String> documentTokens(String text) {
        List<String> tokens = new ArrayList<>();
        anyDocumentToken(text, token -> !tokens.add(token));
        return tokens;
    }

    /** Tests the tokens of stored text in order, without collecting them, and returns whether one passed. */
    public boolean anyDocumentToken(String text, Predicate<String> test) {
        return anyToken(documents, text, Grams.CHARACTERS_AND_PAIRS, Stems.BOTH, test);
    }

    /** Like {@link #anyDocumentToken}, for BM25, in which each prefix that the prefix tokenizer implies is a token. */
    public boolean anyScoredToken(String text, Predicate<String> test) {
        return anyDocumentToken(text, token -> test.test(token) || (matchesPrefixes() && anyPrefix(token, test)));
    }

    private boolean anyPrefix(String token, Predicate<String> test) {
        int longest = Math.min(MAX_PREFIX_LENGTH, token.codePointCount(0, token.length()) - 1);
        return IntStream.rangeClosed(Math.max(1, options.minTokenLength()), longest)
                .anyMatch(length -> test.test(token.substring(0, token.offsetByCodePoints(0, length))));
    }

    /** Like {@link #anyDocumentToken}, but yields only the tokens that can be adjacent in a phrase. */
    public boolean anyPhraseToken(String text, Predicate<String> test) {
        return anyToken(parts, text, Grams.CHARACTERS_AND_PAIRS, queryStems, test);
    }

    /**
     * Returns the tokens of a query, in order.
     *
     * @throws ModelException if there are too many
     */
    public List<String> queryTokens(String text) {
        return queryTokens(text, Grams.PAIRS);
    }

    private List<String> queryTokens(String text, Grams grams) {
        if (!normalizesUnicode) {
            return collect(withStopwords, text, grams);
        }
        List<String> tokens = collect(parts, text, grams);
        // As a prefix, "the" must find "theory" even if it is a stop word. But "the cat" must find itself.
        return tokens.isEmpty() && matchesPrefixes() ? collect(withStopwords, text, grams) : tokens;
    }

    /**
     * Like {@link #queryTokens(String)}, but the tokens of a phrase are adjacent among those of a text that contains it, and
     * alternatives include an {@linkplain #unfinishedStopword unfinished stop word}.
     */
    public List<String> conditionTokens(Filter.MatchText condition) {
        Grams grams = switch (condition.mode()) {
            case PHRASE -> Grams.CHARACTERS_AND_PAIRS;
            case ALL -> Grams.PAIRS_WITHIN_WORDS;
            // A particle that became a word of its own would match almost every text.
            case ANY -> Grams.PAIRS;
        };
        List<String> tokens = queryTokens(condition.text(), grams);
        String unfinished = unfinishedStopword(condition.text(), tokens);
        if (unfinished != null && condition.mode() == Filter.TextMode.ANY) {
            tokens.add(unfinished);
        }
        return tokens;
    }

    /**
     * Returns the stop word at the very end of a prefix query, or null if there is none or it is among the query's tokens. In
     * "quantum the" it may begin "theory". It may also be complete, so test it with {@link #hasWordStartingWith}.
     */
    public @Nullable String unfinishedStopword(String query, List<String> tokens) {
        if (!matchesPrefixes()) {
            return null;
        }
        List<String> last = collect(withStopwords, WordTokenizer.trailingWord(query), Grams.PAIRS);
        return last.isEmpty() || tokens.contains(last.getLast()) ? null : last.getLast();
    }

    /** Returns whether a token or a stop word of stored text has a prefix. Only for the prefix tokenizer. */
    public boolean hasWordStartingWith(String text, String prefix) {
        return anyToken(withStopwords, text, Grams.CHARACTERS_AND_PAIRS, Stems.BOTH, token -> token.startsWith(prefix));
    }

    /** Returns the tokens of a BM25 query, in no particular order. */
    public List<String> rankingTokens(String text) {
        List<String> tokens = isCode() ? collect(documents, text, Grams.PAIRS) : queryTokens(text);
        if (isMultilingual()) {
            tokens.addAll(queryTokens(String.join(" ", SingleCharacterWords.find(text))));
        }
        return tokens;
    }

    /** Returns whether a code point has the Unicode property White_Space. */
    public static boolean isWhitespace(int codePoint) {
        return Character.isSpaceChar(codePoint) || (codePoint >= '\t' && codePoint <= '\r') || codePoint == 0x85;
    }

    private List<String> collect(Chain chain, String text, Grams grams) {
        List<String> tokens = new ArrayList<>();
        if (anyToken(chain, text, grams, queryStems, token -> tokens.add(token) && tokens.size() > MAX_QUERY_TOKENS)) {
            throw ModelException.invalid("the query text has more than " + MAX_QUERY_TOKENS + " tokens; shorten it");
        }
        return tokens;
    }

    private boolean anyToken(Chain chain, String text, Grams grams, Stems stems, Predicate<String> test) {
        chain.source().setReader(new StringReader(text));
        try (TokenStream stream = chain.result()) {
            CharTermAttribute term = stream.getAttribute(CharTermAttribute.class);
            stream.reset();
            while (stream.incrementToken()) {
                if (anyStem(term.toString(), grams, stems, test)) {
                    return true;
                }
            }
            stream.end();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return false;
    }

    private boolean anyStem(String term, Grams grams, Stems stems, Predicate<String> test) {
        int separator = options.extendedFolding() ? term.indexOf(STEM_SEPARATOR) : -1;
        if (separator < 0) {
            return anyPart(term, grams, test);
        }
        return (stems != Stems.STEM_OF_FOLDED && anyPart(term.substring(0, separator), grams, test))
                || (stems != Stems.FOLDED_STEM && anyPart(term.substring(separator + 1), grams, test));
    }

    private boolean anyPart(String token, Grams grams, Predicate<String> test) {
        int length = token.codePointCount(0, token.length());
        if (isMultilingual() && length > 0 && ScriptFilter.isCjk(token.codePointAt(0))) {
            return anyGram(token, grams, test);
        }
        if (length > options.maxTokenLength()) {
            return matchesPrefixes()
                    && test.test(token.substring(0, token.offsetByCodePoints(0, options.maxTokenLength())));
        }
        return length >= Math.max(isLikeQdrant ? 0 : 1, options.minTokenLength()) && test.test(token);
    }

    private static boolean anyGram(String run, Grams grams, Predicate<String> test) {
        if (grams == Grams.PAIRS_WITHIN_WORDS) {
            return CjkWords.split(run).stream().anyMatch(word -> anyGram(word, Grams.PAIRS, test));
        }
        boolean withUnigrams = grams == Grams.CHARACTERS_AND_PAIRS || run.offsetByCodePoints(0, 1) == run.length();
        int previous = -1;
        for (int start = 0; start < run.length(); ) {
            int end = run.offsetByCodePoints(start, 1);
            if ((previous >= 0 && test.test(run.substring(previous, end)))
                    || (withUnigrams && test.test(run.substring(start, end)))) {
                return true;
            }
            previous = start;
            start = end;
        }
        return false;
    }

    private boolean isMultilingual() {
        return options.tokenizer() == TextAnalysis.Tokenizer.MULTILINGUAL;
    }

    private boolean isCode() {
        return options.tokenizer() == TextAnalysis.Tokenizer.CODE;
    }

    private Chain chain(boolean dropsStopwords, boolean concatenates) {
        return normalizesUnicode
                ? unicodeChain(dropsStopwords, concatenates)
                : simpleChain(dropsStopwords, concatenates);
    }

    /** As in Qdrant, an analysis that keeps the case has no concatenations. */
    private TokenStream splitIdentifiers(Tokenizer source, boolean concatenates) {
        return isCode() ? new IdentifierFilter(source, concatenates && options.lowercase()) : source;
    }

    private Chain unicodeChain(boolean dropsStopwords, boolean concatenates) {
        WordFolder folder = new WordFolder(options);
        Tokenizer source = new WordTokenizer(options.tokenizer());
        WordFolder first = options.extendedFolding() ? new WordFolder(options.asciiFolding(false)) : folder;
        TokenStream stream = new RewriteFilter(splitIdentifiers(source, concatenates), first::fold);
        stream = isMultilingual() ? new ScriptFilter(stream) : stream;
        if (isLikeQdrant) {
            return new Chain(source, new QdrantWordFilter(stream, options, folder::fold, dropsStopwords));
        }
        Set<String> stopwords = dropsStopwords ? foldedStopwords(folder) : Set.of();
        if (options.extendedFolding()) {
            return new Chain(source, new RewriteFilter(stream, bothStems(folder, stopwords)));
        }
        if (!stopwords.isEmpty()) {
            stream = new RewriteFilter(stream, word -> stopwords.contains(folder.mergeDotlessI(word)) ? "" : word);
        }
        return new Chain(source, new RewriteFilter(stem(stream), folder::mergeDotlessI));
    }

    private UnaryOperator<String> bothStems(WordFolder folder, Set<String> stopwords) {
        String language = options.stemmer();
        UnaryOperator<String> stemmer = language == null ? UnaryOperator.identity() : QdrantStemmers.lucene(language);
        return word -> {
            String folded = folder.fold(word);
            if (stopwords.contains(folded)) {
                return "";
            }
            if (language == null || Math.max(word.length(), folded.length()) > MAX_STEMMED_LENGTH) {
                return folded;
            }
            String stem = stemmer.apply(word);
            return joinStems(folder.fold(stem), folder.fold(folded.equals(word) ? stem : stemmer.apply(folded)));
        };
    }

    private Set<String> foldedStopwords(WordFolder folder) {
        return Stream.concat(
                        options.stopwordLanguages().stream().distinct().flatMap(name -> Stopwords.of(name).stream()),
                        options.stopwords().stream())
                .map(word -> folder.mergeDotlessI(folder.fold(word)))
                .collect(Collectors.toSet());
    }

    private Chain simpleChain(boolean dropsStopwords, boolean concatenates) {
        boolean splitAtWhitespace = options.tokenizer() == TextAnalysis.Tokenizer.WHITESPACE;
        Tokenizer source = new CharTokenizer(TokenStream.DEFAULT_TOKEN_ATTRIBUTE_FACTORY, MAX_WORD_LENGTH) {
            @Override
            protected boolean isTokenChar(int codePoint) {
                return splitAtWhitespace
                        ? !isWhitespace(codePoint)
                        : TextAnalysis.isAlphanumeric(codePoint) || (codePoint == '_' && isCode());
            }
        };
        TokenStream stream = splitIdentifiers(source, concatenates);
        if (isLikeQdrant) {
            return new Chain(
                    source, new QdrantWordFilter(stream, options, WordFolder::mergeKeyboardVariants, dropsStopwords));
        }
        stream = options.asciiFolding() ? new ASCIIFoldingFilter(stream) : stream;
        stream = options.lowercase() ? new LowerCaseFilter(stream) : stream;
        stream = dropsStopwords ? dropStopwords(stream) : stream;
        return new Chain(source, stem(stream));
    }

    private TokenStream stem(TokenStream stream) {
        String language = options.stemmer();
        return language == null
                ? stream
                : new SnowballFilter(
                        protectLongWords(stream), Character.toUpperCase(language.charAt(0)) + language.substring(1));
    }

    private static TokenStream protectLongWords(TokenStream stream) {
        CharTermAttribute term = stream.getAttribute(CharTermAttribute.class);
        return new KeywordMarkerFilter(stream) {
            @Override
            protected boolean isKeyword() {
                return term.length() > MAX_STEMMED_LENGTH;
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

    /** Replaces each token, and drops those that become empty. */
    private static final class RewriteFilter extends FilteringTokenFilter {
        private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
        private final UnaryOperator<String> rewrite;

        RewriteFilter(TokenStream input, UnaryOperator<String> rewrite) {
            super(input);
            this.rewrite = rewrite;
        }

        @Override
        protected boolean accept() {
            String rewritten = rewrite.apply(term.toString());
            term.setEmpty().append(rewritten);
            return !rewritten.isEmpty();
        }
    }
}
