package io.grape.engine.text;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.util.ULocale;
import io.grape.model.TextAnalysis;
import io.grape.model.legacy.Bm25Markers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.lucene.analysis.FilteringTokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.jspecify.annotations.Nullable;

/** The folding, lower-casing, stop words and stemming of {@code qdrant/bm25}. Apply depends on them. Not thread-safe. */
final class QdrantWordFilter extends FilteringTokenFilter {
    private static final int MAX_FOLDED_CHARS = 4;
    private static final Map<String, Set<String>> STOPWORDS = loadStopwords();

    private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
    private final boolean foldsToAscii;
    private final boolean lowercase;
    private final boolean isTurkish;
    private final boolean dropsStopwords;
    private final List<Set<String>> listed;
    private final Set<String> custom = new HashSet<>();
    private final UnaryOperator<String> stemmer;
    private final @Nullable UnaryOperator<String> extension;

    /** @param extension what {@link TextAnalysis#extendedFolding} adds to Qdrant's folding */
    QdrantWordFilter(TokenStream input, TextAnalysis options, UnaryOperator<String> extension, boolean dropsStopwords) {
        super(input);
        this.extension = options.extendedFolding() ? extension : null;
        this.dropsStopwords = dropsStopwords;
        foldsToAscii = options.asciiFolding();
        lowercase = options.lowercase();
        isTurkish = "turkish".equals(options.stemmer());
        options.stopwords().forEach(word -> custom.add(toLowerCase(word)));
        List<String> languages = custom.contains(Bm25Markers.STOPWORDS) ? List.of() : options.stopwordLanguages();
        listed = languages.stream()
                .distinct()
                .map(name -> STOPWORDS.getOrDefault(name, Set.of()))
                .toList();
        stemmer = QdrantStemmers.of(custom.contains(Bm25Markers.STEMMER) ? null : options.stemmer());
    }

    /** As in Qdrant, a stem that is empty remains a token. */
    @Override
    protected boolean accept() {
        String word = term.toString();
        String folded = toLowerCase(foldsToAscii ? foldToAscii(word) : word);
        if (dropsStopwords && isStopword(folded)) {
            return false;
        }
        term.setEmpty().append(extension == null ? stem(folded) : bothStems(word, folded, extension));
        return true;
    }

    private String bothStems(String word, String folded, UnaryOperator<String> extended) {
        // The Turkish stemmer checks vowel harmony, and would take the dot of a lower-cased İ for a letter.
        String accented =
                toLowerCase(isTurkish && lowercase ? word.replace('I', 'ı').replace('İ', 'i') : word);
        String foldedStem = toLowerCase(foldToAscii(stem(accented)));
        return TextAnalyzer.joinStems(extended.apply(foldedStem), stem(extended.apply(folded)));
    }

    private String stem(String word) {
        return word.length() > TextAnalyzer.MAX_STEMMED_LENGTH ? word : stemmer.apply(word);
    }

    private boolean isStopword(String word) {
        for (Set<String> words : listed) {
            if (words.contains(word)) {
                return true;
            }
        }
        return custom.contains(word);
    }

    /** Qdrant's table is Lucene's, without three of its mistakes. */
    private static String foldToAscii(String word) {
        char[] letters = word.toCharArray();
        char[] folded = new char[MAX_FOLDED_CHARS * letters.length];
        int length = 0;
        for (int i = 0; i < letters.length; i++) {
            switch (letters[i]) {
                case 'Ə' -> folded[length++] = 'Ə';
                case 'ǥ', 'ǧ' -> folded[length++] = 'g';
                default -> length = ASCIIFoldingFilter.foldToASCII(letters, i, folded, length, 1);
            }
        }
        return new String(folded, 0, length);
    }

    /** Uses Unicode's full mapping, in which "İ" keeps its dot and a final "Σ" becomes "ς". */
    private String toLowerCase(String word) {
        return lowercase ? UCharacter.toLowerCase(ULocale.ROOT, word) : word;
    }

    private static Map<String, Set<String>> loadStopwords() {
        try (InputStream in =
                Objects.requireNonNull(QdrantWordFilter.class.getResourceAsStream("nltk-stopwords.tsv"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> List.of(line.split("\t", -1)))
                    .collect(Collectors.toMap(List::getFirst, row -> Set.copyOf(row.subList(1, row.size()))));
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
