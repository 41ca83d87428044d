package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.text.Bm25Embedder;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.Bm25;
import io.grape.model.PayloadPath;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.PayloadIndex;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Text conditions in many languages, answered both from the payload and from the index. */
class TextSearchTest {
    /** Tokenizer, further options, stored text, phrases that find it, and phrases that do not. */
    private static final String CASES = """
            multilingual | | 我们的仓库今天发货 | 仓库,货,库今天 | 库仓,仓货,猫
            multilingual | ,'min_token_len':2,'max_token_len':20 | 新款USB充电器 a 猫 | usb,充电器,款usb充,猫 | a,us
            multilingual | ,'min_token_len':3 | 明日は図書館で勉強します | 図書館,勉強 | 図書室
            multilingual | | 北京，都是 𠮷野家 \u2f08口 葛\udb40\udd00城 | 北京,𠮷,人口,葛城 | 京都
            multilingual | ,'ascii_folding':true | ｶﾞｲﾄﾞとｺｰﾋｰ２杯 | ガイド,コーヒー,2 | カイト,コート
            multilingual | ,'ascii_folding':true | 나는 학교에서 iPhone을 샀다 | 학교,iphone,나는 학교 | 학생,하
            multilingual | ,'ascii_folding':true | เด็กๆชอบดื่มน้ำและเรียนภาษาไทย | เด็ก,น้ำ,ภาษา,ภาษาไทย | นำ,ไทยภาษา
            multilingual | ,'stopwords':{'custom':['的']} | 我们的仓库 | 的 仓库,我们的 | 的
            multilingual | ,'stemmer':{'type':'snowball','language':'en'} | 他在running吗 | runs | ran
            word | ,'ascii_folding':true | हिन्दी किताब | हिन्दी,किताब | दी,हिन,कतब
            word | | İSTANBUL Diyarbakır | istanbul,Istanbul,DİYARBAKIR | stanbul
            word | ,'stemmer':{'type':'snowball','language':'tr'} | KİTAPLARI IŞIKLAR | kitap,ışık | kalem
            word | | Straße ΟΔΟΣ ﬁn Grape™ Bei\u00adspiel | STRASSE,STRAẞE,οδος,fin,grape,beispiel | spiel
            word | | cre\u0300me | crème,CRÈME | creme,me
            word | ,'lowercase':false | Cre\u0300me | Crème | crème
            word | ,'ascii_folding':true | cre\u0300me οδός Łódź Việt كَتَبَ | creme,ΟΔΟΣ,lodz,viet,كتب | me
            word | ,'ascii_folding':true,'stopwords':'german' | für daß Bücher | bucher,über Bücher | für,fur,daß
            word | ,'max_token_len':4 | cafe\u0301 crème | café | crème
            whitespace | | Cafe\u0301-Ｂar | café-bar | café
            prefix | ,'stopwords':'english' | the cre\u0300me theory | crè,the,the crème | me
            prefix | ,'stopwords':'english' | lord of the rings | lord of,lord of the | the,lord a
            word | ,'ascii_folding':true,'stemmer':{'type':'snowball','language':'ru'} | НОВЫЙ | новая | старая
            word | ,'ascii_folding':true | мой ёж за\u0301мок їх | мой,еж,замок,їх | мои,іх
            multilingual | ,'stopwords':{'languages':['chinese','ja','en']} | the 我们的仓库 | 仓库 | the
            """;

    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);
    private IndexFixture fixture;

    @BeforeEach
    void open(@TempDir Path directory) {
        fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void wordsAreFoundInAnySpellingAndScript() throws IOException {
        for (String line : CASES.lines().toList()) {
            String[] columns = line.split(" *\\| *");
            String json = "{'field_name':'t','field_schema':{'type':'text','tokenizer':'%s'%s}}"
                    .formatted(columns[0], columns[1]);
            fixture.define(SchemaCodec.decodeCreateIndex(Trees.fromJson(json.replace('\'', '"')))
                    .applyTo(IndexFixture.BASE_SCHEMA));
            store(List.of(columns[2]));
            for (String query : columns[3].split(",")) {
                for (Filter.TextMode mode : Filter.TextMode.values()) {
                    assertThat(finds(0, query, mode))
                            .as("%s %s in %s", mode, query, line)
                            .isTrue();
                }
            }
            for (String query : columns[4].split(",")) {
                assertThat(finds(0, query, Filter.TextMode.PHRASE))
                        .as("%s in %s", query, line)
                        .isFalse();
            }
        }
    }

    @Test
    void stopWordAtTheEndOfAPrefixQueryMayBeUnfinished() throws IOException {
        TextAnalysis options =
                TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.PREFIX).stopwords(List.of("the"));
        fixture.define(IndexFixture.BASE_SCHEMA.withIndex("t", PayloadIndex.text(options)));
        store(List.of("quantum mechanics", "quantum theory", "quantum the"));

        assertThat(finds(0, "quantum the", Filter.TextMode.ALL)).isFalse();
        assertThat(finds(0, "quantum the ", Filter.TextMode.ALL)).isTrue();
        assertThat(finds(1, "quantum the", Filter.TextMode.ALL)).isTrue();
        assertThat(finds(2, "quantum the", Filter.TextMode.ALL)).isTrue();
        assertThat(finds(1, "cat the", Filter.TextMode.ANY)).isTrue();
        assertThat(finds(2, "cat the", Filter.TextMode.ANY)).isFalse();
    }

    @Test
    void wordsOfAnUnspacedQueryNeedNotBeAdjacent() throws IOException {
        TextAnalysis options = TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.MULTILINGUAL);
        fixture.define(IndexFixture.BASE_SCHEMA.withIndex("t", PayloadIndex.text(options)));
        String sentence = "我们公司的退款政策";
        store(List.of(sentence, "東京の美味しいラーメン"));

        assertThat(finds(0, "公司退款政策", Filter.TextMode.ALL)).isTrue();
        assertThat(finds(1, "東京ラーメン", Filter.TextMode.ALL)).isTrue();
        assertThat(finds(0, "公司退款政策", Filter.TextMode.PHRASE)).isFalse();
        assertThat(finds(0, "公司退货政策", Filter.TextMode.ALL)).isFalse();
        assertThat(finds(0, "策款司", Filter.TextMode.ALL)).isFalse();
        assertThat(finds(0, "今天的天气", Filter.TextMode.ANY)).isFalse();
        for (int start = 0; start < sentence.length(); start++) {
            for (int end = start + 1; end <= sentence.length(); end++) {
                assertThat(finds(0, sentence.substring(start, end), Filter.TextMode.ALL))
                        .isTrue();
            }
        }
    }

    @Test
    void blankTextMatchesNothing() throws IOException {
        store(List.of("red kettle"));
        for (Filter.TextMode mode : Filter.TextMode.values()) {
            assertThat(finds(0, "", mode)).isFalse();
            assertThat(finds(0, " ", mode)).isFalse();
        }
    }

    @Test
    @Tag("extended")
    void textThatYieldsTokensIsFoundByItselfUnderAnyOptions() throws IOException {
        for (int round = 0; round < 60; round++) {
            TextAnalysis options = randomOptions();
            TextAnalyzer analyzer = new TextAnalyzer(options);
            List<String> texts = Stream.generate(this::randomText).limit(12).toList();
            fixture.define(IndexFixture.BASE_SCHEMA.withIndex("t", PayloadIndex.text(options)));
            store(texts);
            for (int id = 0; id < texts.size(); id++) {
                String text = texts.get(id);
                String context = "seed " + seed + ": " + text + " with " + options;
                List<String> tokens = analyzer.documentTokens(text);
                for (Normalizer.Form form : List.of(Normalizer.Form.NFC, Normalizer.Form.NFD)) {
                    assertThat(analyzer.documentTokens(Normalizer.normalize(text, form)))
                            .as(context)
                            .isEqualTo(tokens);
                }
                for (Filter.TextMode mode : Filter.TextMode.values()) {
                    assertThat(finds(id, text, mode)).as(context).isEqualTo(!tokens.isEmpty());
                }
                Vector.Text vector = new Vector.Text(text, Bm25.DEFAULT.analysis(options));
                int[] stored = Bm25Embedder.document(vector, Bm25Tokens.QDRANT).indices();
                if (stored.length > 0) {
                    assertThat(Bm25Embedder.query(vector, Bm25Tokens.QDRANT).indices())
                            .as(context)
                            .containsAnyOf(stored);
                }
            }
        }
    }

    private TextAnalysis randomOptions() {
        int minLength = random.nextInt(4);
        return TextAnalysis.DEFAULT
                .tokenizer(pick(List.of(TextAnalysis.Tokenizer.values())))
                .lowercase(random.nextBoolean())
                .asciiFolding(random.nextBoolean())
                .minTokenLength(minLength)
                .maxTokenLength(pick(List.of(Math.max(1, minLength), 5, 20, Integer.MAX_VALUE)))
                .stopwordLanguages(random.nextBoolean() ? List.of() : List.of("english", pick(TextAnalysis.LANGUAGES)))
                .stopwords(random.nextBoolean() ? List.of() : List.of("的", "仓库", "CRÈME"))
                .stemmer(random.nextBoolean() ? null : pick(TextAnalysis.LANGUAGES));
    }

    private String randomText() {
        List<String> words =
                List.of(CASES.replaceAll("(?m)^.*?\\|.*?\\|", "the").split("[\\s,|]+"));
        StringBuilder text = new StringBuilder();
        for (int parts = random.nextInt(1, 8); parts > 0; parts--) {
            text.append(random.nextInt(4) == 0 ? Character.toString(random.nextInt(0x3400)) : pick(words));
            text.append(pick(List.of("", " ", " ", "-", "\u0301", "\u200d")));
        }
        return text.toString();
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private void store(List<String> texts) throws IOException {
        for (int id = 0; id < texts.size(); id++) {
            fixture.store.put(IndexFixture.row(id, Trees.toJson(Trees.object().put("t", texts.get(id)))));
        }
        fixture.store.publish();
        fixture.task.indexBatch(1_000);
    }

    private boolean finds(int id, String query, Filter.TextMode mode) {
        Filter filter = new Filter.MatchText(PayloadPath.parse("t"), query, mode);
        try (StoreView view = fixture.store.newView().begin()) {
            int row = view.find(0, id);
            boolean isSelected =
                    fixture.search(searcher -> searcher.select(filter).test(row));
            assertThat(CompiledFilter.compile(filter, fixture.schema).test(view, row, WorkMeter.UNLIMITED))
                    .as("seed %d: %s", seed, filter)
                    .isEqualTo(isSelected);
            return isSelected;
        }
    }
}
