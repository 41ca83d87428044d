package io.grape.engine.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.WordlistLoader;
import org.apache.lucene.analysis.snowball.SnowballFilter;

/** Loads Lucene's stop word lists by language name. Thread-safe. */
final class Stopwords {
    /** Lucene packages of the languages that have no Snowball list. */
    private static final Map<String, String> PACKAGES = Map.ofEntries(
            Map.entry("arabic", "ar"),
            Map.entry("armenian", "hy"),
            Map.entry("basque", "eu"),
            Map.entry("catalan", "ca"),
            Map.entry("greek", "el"),
            Map.entry("nepali", "ne"),
            Map.entry("romanian", "ro"),
            Map.entry("tamil", "ta"),
            Map.entry("turkish", "tr"));

    private static final Map<String, Set<String>> LOADED = new ConcurrentHashMap<>();

    private Stopwords() {}

    /** Returns the lower-case stop words of a language that the model accepts. */
    static Set<String> of(String language) {
        return LOADED.computeIfAbsent(language, Stopwords::load);
    }

    private static Set<String> load(String language) {
        String code = PACKAGES.get(language);
        String name = code == null ? language + "_stop.txt" : "/org/apache/lucene/analysis/" + code + "/stopwords.txt";
        try (InputStream list = Objects.requireNonNull(SnowballFilter.class.getResourceAsStream(name), name)) {
            CharArraySet entries = code == null
                    ? WordlistLoader.getSnowballWordSet(list, UTF_8)
                    : WordlistLoader.getWordSet(list, UTF_8, "#");
            Set<String> words = new HashSet<>();
            entries.forEach(entry -> words.add(new String((char[]) entry)));
            if (language.equals("english")) {
                alignWithNltk(words);
            }
            return Set.copyOf(words);
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * BM25 weights depend on the document length, so compatible vectors need the same stop words. {@code qdrant/bm25}
     * uses NLTK's variant of the Snowball list, which also has the fragments of contractions.
     */
    private static void alignWithNltk(Set<String> words) {
        for (String word : List.copyOf(words)) {
            words.addAll(List.of(word.split("'", -1)));
        }
        words.addAll(List.of("ain", "just", "ma", "mightn", "needn", "now", "o", "will", "y"));
        words.removeAll(Set.of("cannot", "could", "let", "ought", "would"));
    }
}
