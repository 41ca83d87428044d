package io.grape.engine.text;

import static io.grape.model.TextAnalysis.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.Bm25;
import io.grape.model.TextAnalysis;
import io.grape.model.TextAnalysis.Tokenizer;
import io.grape.model.Vector;
import io.grape.model.schema.Bm25Tokens;
import io.grape.platform.testing.GoldenFiles;
import java.io.IOException;
import java.text.Normalizer;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextAnalyzerTest {
    @Test
    void appliesEachOption() {
        String text = "The Café's\u00a0running, m²";
        assertThat(tokens(DEFAULT, text)).isEqualTo("the café s running m²");
        assertThat(tokens(DEFAULT.lowercase(false).asciiFolding(true), text)).isEqualTo("The Cafe s running m2");
        assertThat(tokens(DEFAULT.tokenizer(TextAnalysis.Tokenizer.WHITESPACE), text))
                .isEqualTo("the café's running, m²");
        assertThat(tokens(DEFAULT.minTokenLength(3).maxTokenLength(4), text)).isEqualTo("the café");
        assertThat(String.join(
                        " ",
                        new TextAnalyzer(TextAnalysis.language("english").stopwords(List.of("CAFÉ")))
                                .documentTokens(text)))
                .isEqualTo("run m2");
        assertThat(tokens(DEFAULT, "x".repeat(5000))).isEqualTo("x".repeat(5000));
    }

    @Test
    void bm25PrefixQueriesKeepStopWordsAndAreTruncated() {
        var analyzer = TextAnalyzer.forBm25(
                DEFAULT.tokenizer(TextAnalysis.Tokenizer.PREFIX)
                        .stopwords(List.of("the"))
                        .maxTokenLength(4),
                Bm25Tokens.LEGACY);
        assertThat(analyzer.documentTokens("the theory")).containsExactly("theo");
        assertThat(analyzer.queryTokens("the theory")).containsExactly("the", "theo");
    }

    @Test
    void everyLanguageAnalyzesArbitraryWordsIndependentlyOfEarlierOnes() {
        Random random = new Random(1);
        for (String language : TextAnalysis.LANGUAGES) {
            String alphabet = String.join(" ", new TreeSet<>(Stopwords.of(language))) + "\ud800";
            StringBuilder text = new StringBuilder();
            random.ints(20_000, 0, alphabet.length()).forEach(i -> text.append(alphabet.charAt(i)));
            TextAnalyzer analyzer = new TextAnalyzer(TextAnalysis.language(language));
            List<String> words = List.of(text.toString().split(" "));
            assertThat(words.reversed().stream()
                            .map(analyzer::documentTokens)
                            .toList()
                            .reversed())
                    .as(language)
                    .isEqualTo(words.stream().map(analyzer::documentTokens).toList())
                    .anyMatch(tokens -> !tokens.isEmpty());
        }
    }

    @Test
    void bm25UsesMurmurHashesAndSaturatedFrequencies() {
        // MurmurHash3 of "foo" is -156908512, and that of "hello" is 613153351.
        int[] indices = {156908512, 613153351};
        Vector.Text text = Vector.text("Hello, the foo won't just HELLO");
        double saturation = 1.2 * (0.25 + 0.75 * 3 / 256);
        assertThat(Bm25Embedder.document(text, Bm25Tokens.LEGACY)).isEqualTo(Vector.sparse(indices, new float[] {
            (float) (2.2 / (1 + saturation)), (float) (4.4 / (2 + saturation))
        }));
        assertThat(Bm25Embedder.query(text, Bm25Tokens.LEGACY)).isEqualTo(Vector.sparse(indices, new float[] {1, 1}));
        assertThat(Bm25Embedder.document(Vector.text("the"), Bm25Tokens.LEGACY).indices())
                .isEmpty();
        Bm25 prefixes = Bm25.DEFAULT.analysis(DEFAULT.tokenizer(TextAnalysis.Tokenizer.PREFIX));
        assertThat(Bm25Embedder.document(new Vector.Text("food", prefixes), Bm25Tokens.LEGACY)
                        .indices())
                .hasSize(4)
                .contains(indices[0]);
    }

    private static String tokens(TextAnalysis options, String text) {
        return String.join(" ", TextAnalyzer.forBm25(options, Bm25Tokens.LEGACY).documentTokens(text));
    }

    /** Apply uses these tokens. If an upgrade of Lucene, ICU or the JDK changes them, older entries still need the old ones. */
    @Test
    @Tag("extended")
    void tokensOfAReleaseNeverChange() throws IOException {
        assertThat(GoldenTokens.describe(TextAnalyzer::new))
                .containsExactlyElementsOf(GoldenFiles.lines("tokens-index.txt"));
        assertThat(GoldenTokens.describe(options -> TextAnalyzer.forBm25(options, Bm25Tokens.LEGACY)))
                .containsExactlyElementsOf(GoldenFiles.lines("tokens-bm25.txt"));
        assertThat(GoldenTokens.describeVersion5()).containsExactlyElementsOf(GoldenFiles.lines("tokens-5.txt"));
        assertThat(GoldenTokens.describeConditions())
                .containsExactlyElementsOf(GoldenFiles.lines("tokens-conditions.txt"));
    }

    @Test
    void veryLongWordIsNotStemmed() {
        TextAnalysis german = TextAnalysis.language("german");
        String word = "ß".repeat(1_025);

        assertThat(TextAnalyzer.forBm25(german, Bm25Tokens.LEGACY).documentTokens(word + " Bücher"))
                .containsExactly(word, "buch");
    }

    /** Like the golden files, these tokens must never change. They depend on ICU's dictionaries. */
    @Test
    void multilingualTokenizerSplitsUnspacedText() {
        TextAnalysis multilingual = TextAnalysis.DEFAULT.tokenizer(Tokenizer.MULTILINGUAL);
        assertThat(tokens(multilingual, "新款USB充电器")).isEqualTo("新 新款 款 usb 充 充电 电 电器 器");
        assertThat(tokens(multilingual, "ฉันชอบดื่มน้ำทุกวัน")).isEqualTo("ฉัน ชอบ ดื่ม น้ำ ทุก วัน");
        assertThat(tokens(multilingual, "ພາສາລາວ ផ្ទះស្កឹមស្កៃបីបួនខ្នងនេះ"))
                .isEqualTo("ພາສາ ລາວ ផ្ទះ ស្កឹមស្កៃ បី បួន ខ្នង នេះ");
    }

    @Test
    void bm25NormalizesOnlyWithTheMultilingualTokenizer() {
        for (Tokenizer tokenizer : Tokenizer.values()) {
            Bm25 options = Bm25.DEFAULT.analysis(TextAnalysis.DEFAULT.tokenizer(tokenizer));
            Vector.Text composed = new Vector.Text("crème", options);
            Vector.Text decomposed = new Vector.Text("cre\u0300me", options);
            assertThat(Bm25Embedder.query(composed, Bm25Tokens.LEGACY)
                            .equals(Bm25Embedder.query(decomposed, Bm25Tokens.LEGACY)))
                    .isEqualTo(Bm25Embedder.document(composed, Bm25Tokens.LEGACY)
                            .equals(Bm25Embedder.document(decomposed, Bm25Tokens.LEGACY)))
                    .isEqualTo(tokenizer == Tokenizer.MULTILINGUAL);
        }
    }

    @Test
    void bm25SearchesForSingleCharactersOnlyBesideParticles() {
        TextAnalyzer analyzer = new TextAnalyzer(TextAnalysis.DEFAULT.tokenizer(Tokenizer.MULTILINGUAL));
        assertThat(analyzer.rankingTokens("猫の写真 図書館で 食べ物 我们的仓库 책을 가을 아이 고양이 차를 近所の犬"))
                .filteredOn(token -> token.length() == 1)
                .containsExactlyInAnyOrder("猫", "책", "차", "犬");
    }

    @Test
    void hostileTextHasBoundedTokens() {
        TextAnalyzer analyzer = new TextAnalyzer(TextAnalysis.DEFAULT.tokenizer(Tokenizer.MULTILINGUAL));
        assertThat(analyzer.documentTokens("x" + "\u0301\u0316".repeat(10_000)))
                .singleElement()
                .asString()
                .hasSize(31);
        assertThat(analyzer.documentTokens("\ufdfa")).containsExactly("\ufdfa");
        assertThatThrownBy(() -> analyzer.queryTokens("中".repeat(600_000))).hasMessageContaining("500000 tokens");
    }

    /** The tokens are those of Qdrant Edge 0.9. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTPServer2Go | http server2 go httpserver2go
            parse_URLs | parse urls parseurls
            std::io __init__ _ | std io init
            URLsFoo URLsfoo URLs2 | urls foo urlsfoo ur lsfoo urlsfoo urls2
            get_fooBar_ | get foo bar foobar getfoobar
            0xFF_00 2Go _2Go | 0xff00 2go 2 go 2go
            AB中c ÉcoleÉté | a b中c ab中c école été écoleété
            """)
    void codeTokenizerSplitsIdentifiers(String text, String tokens) {
        TextAnalysis code = TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.CODE);
        for (TextAnalyzer analyzer : List.of(new TextAnalyzer(code), TextAnalyzer.forBm25(code, Bm25Tokens.LEGACY))) {
            assertThat(analyzer.documentTokens(text)).containsExactly(tokens.split(" "));
            assertThat(analyzer.rankingTokens(text)).containsExactly(tokens.split(" "));
        }
        assertThat(new TextAnalyzer(code).documentTokens(Normalizer.normalize(text, Normalizer.Form.NFD)))
                .containsExactly(tokens.split(" "));
        assertThat(new TextAnalyzer(code.lowercase(false)).documentTokens("get_fooBar"))
                .containsExactly("get", "foo", "Bar");
    }
}
