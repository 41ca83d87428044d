package io.grape.engine.text;

import io.grape.model.PayloadPath;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Bm25Tokens;
import io.grape.platform.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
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

    /** Writes the golden files for text indexes, conditions and the analyzers of 0.5.0 to the given paths. That for BM25 must never be recorded again. */
    public static void main(String[] paths) throws IOException {
        Files.write(Path.of(paths[0]), describe(TextAnalyzer::new));
        Files.write(Path.of(paths[1]), describeConditions());
        Files.write(Path.of(paths[2]), describeVersion5());
    }

    /** Describes how conditions are split into words. Random texts sample the dictionary. */
    static List<String> describeConditions() {
        TextAnalyzer analyzer = new TextAnalyzer(TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.MULTILINGUAL));
        PayloadPath path = PayloadPath.parse("t");
        List<String> lines = new ArrayList<>();
        for (String text :
                List.of("ー〱ーコーヒー豆", "公司退款政策", "我们公司的退款政策", "王小明的新款USB充电器", "明日は図書館で勉強します", "𠮷野家の牛丼 학교에서", TEXT)) {
            for (Filter.TextMode mode : Filter.TextMode.values()) {
                lines.add(mode + ": " + analyzer.conditionTokens(new Filter.MatchText(path, text, mode)));
            }
        }
        Random random = new Random(1);
        for (int[] range : new int[][] {{0x3000, 0x3130}, {0x4e00, 0x5200}, {0x4e00, 0xa000}}) {
            int[] codePoints = random.ints(200_000, range[0], range[1]).toArray();
            var condition =
                    new Filter.MatchText(path, new String(codePoints, 0, codePoints.length), Filter.TextMode.ALL);
            lines.add("%x to %x: %d"
                    .formatted(
                            range[0],
                            range[1],
                            analyzer.conditionTokens(condition).hashCode()));
        }
        return lines;
    }

    /** Describes the analyzers that release 0.5.0 added: Qdrant's BM25 tokens, and the tokenizer for source code. */
    static List<String> describeVersion5() throws IOException {
        List<String> lines = new ArrayList<>(describe(options -> TextAnalyzer.forBm25(options, Bm25Tokens.QDRANT)));
        TextAnalyzer code = new TextAnalyzer(TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.CODE));
        for (String text : List.of("parseHTTPResponse2(max_retry_count, a.b->c::utf8) // TODO", TEXT)) {
            lines.add("CODE document: " + code.documentTokens(text));
            lines.add("CODE query: " + code.queryTokens(text));
        }
        return lines;
    }

    static List<String> describe(Function<TextAnalysis, TextAnalyzer> analyzers) throws IOException {
        // The JDK supplies the character classes and case mappings. Later planes have no letters.
        String unicode =
                IntStream.range(0, 0x40000).mapToObj(Character::toString).collect(Collectors.joining(" "));
        List<String> lines = new ArrayList<>();
        for (TextAnalysis.Tokenizer tokenizer :
                EnumSet.range(TextAnalysis.Tokenizer.WORD, TextAnalysis.Tokenizer.MULTILINGUAL)) {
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
