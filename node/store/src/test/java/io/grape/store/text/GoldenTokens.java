package io.grape.store.text;

import io.grape.model.TextAnalysis;
import io.grape.store.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Describes the output of every tokenizer, token filter, stop word list and stemmer. Large outputs appear as hashes. */
final class GoldenTokens {
    private static final String TEXT =
            "The Café's cafe\u0301 STRAẞE İı ΟΔΟΣ ﬁn x² ½ Ⅷ 3.14 e-mail a_b 東京タワー 中文分词 한국어 ภาษาไทย 𐐀𐐁 😀 a\u00a0b\u0085c";

    private GoldenTokens() {}

    /** Writes the golden file for text indexes to the given path. That for BM25 must never be recorded again. */
    public static void main(String[] paths) throws IOException {
        Files.write(Path.of(paths[0]), describe(TextAnalyzer::new));
    }

    static List<String> describe(Function<TextAnalysis, TextAnalyzer> analyzers) throws IOException {
        // The JDK supplies the character classes and case mappings. Later planes have no letters.
        String unicode =
                IntStream.range(0, 0x40000).mapToObj(Character::toString).collect(Collectors.joining(" "));
        List<String> lines = new ArrayList<>();
        for (TextAnalysis.Tokenizer tokenizer : TextAnalysis.Tokenizer.values()) {
            TextAnalysis base = TextAnalysis.DEFAULT.tokenizer(tokenizer);
            Map<String, TextAnalysis> variants = Map.of(
                    "default",
                    base,
                    "case",
                    base.lowercase(false).stopwords(List.of("the", "ΟΔΟΣ")),
                    "folding",
                    base.asciiFolding(true),
                    "lengths",
                    base.minTokenLength(2).maxTokenLength(4),
                    "stopwords",
                    base.stopwords(List.of("THE", "ΟΔΟΣ", "İı", "𐐀𐐁")));
            new TreeMap<>(variants).forEach((name, options) -> {
                TextAnalyzer analyzer = analyzers.apply(options);
                lines.add(tokenizer + " " + name + " document: " + analyzer.documentTokens(TEXT));
                lines.add(tokenizer + " " + name + " query: " + analyzer.queryTokens(TEXT));
                lines.add(tokenizer + " " + name + " unicode: "
                        + analyzer.documentTokens(unicode).hashCode());
            });
        }
        for (String line : GoldenFiles.lines("texts.tsv")) {
            String language = line.split("\t")[0];
            String text = line.split("\t")[1];
            String stopwords = String.join(" ", new TreeSet<>(Stopwords.of(language)));
            TextAnalyzer stemmer = analyzers.apply(TextAnalysis.DEFAULT
                    .tokenizer(TextAnalysis.Tokenizer.WHITESPACE)
                    .stemmer(language));
            lines.add(language + ": "
                    + analyzers.apply(TextAnalysis.language(language)).documentTokens(text));
            lines.add(language + " stop words: " + stopwords.hashCode());
            lines.add(language + " stems: "
                    + stemmer.documentTokens(inflect(text, stopwords)).hashCode());
        }
        return lines;
    }

    /** Returns a very long word, the known words, and one word with each of their endings. */
    private static String inflect(String text, String stopwords) {
        String stem = text.split(" ")[1];
        StringBuilder words = new StringBuilder(stem.repeat(2_000));
        for (String word : (text + " " + stopwords).split(" ")) {
            words.append(' ').append(word);
            for (int start = 0; start < word.length(); start++) {
                words.append(' ').append(stem).append(word.substring(start));
            }
        }
        return words.toString();
    }
}
