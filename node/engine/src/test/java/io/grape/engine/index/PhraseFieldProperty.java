package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.json.Trees;
import io.grape.model.schema.PayloadIndex;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares phrases that are found by their positions with those that are found in the payloads. */
class PhraseFieldProperty {
    private static final int POINTS = 100;
    private static final List<String> WORDS = List.of(
            "the",
            "cat",
            "cats",
            "devolución",
            "devoluciones",
            "devolucion",
            "HttpServer",
            "http",
            "server",
            "東京都",
            "京都",
            "a");

    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);

    static Stream<PayloadIndex> indexes() {
        TextAnalysis plain = TextAnalysis.DEFAULT;
        return Stream.of(
                        PayloadIndex.text(plain),
                        PayloadIndex.text(plain.stopwords(List.of("the")).minTokenLength(2))
                                .scoring(true),
                        PayloadIndex.text(plain.tokenizer(TextAnalysis.Tokenizer.CODE)),
                        PayloadIndex.text(plain.tokenizer(TextAnalysis.Tokenizer.MULTILINGUAL)),
                        PayloadIndex.text(plain.asciiFolding(true).stemmer("spanish"))
                                .extendedFolding(true))
                .map(index -> index.phraseMatching(true));
    }

    @ParameterizedTest
    @MethodSource("indexes")
    void positionsDecideEveryPhrase(PayloadIndex index, @TempDir Path directory) throws IOException {
        try (IndexFixture fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA.withIndex("t", index))) {
            String tooLongForATerm = "x".repeat(5_000);
            store(
                    fixture,
                    IntStream.range(0, POINTS)
                            .mapToObj(id ->
                                    List.of(text(6), text(1) + (id < 3 ? " " + tooLongForATerm + " " : " ") + text(2)))
                            .toList());
            int matches = 0;
            for (int i = 0; i < 60; i++) {
                Filter phrase = Filter.field("t").phrase(text(random.nextInt(2, 5)));
                try (StoreView view = fixture.store.newView().begin();
                        PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, WorkMeter.UNLIMITED)) {
                    int[] found = searcher.select(phrase).rows().toArray();
                    assertThat(view.rowsRead())
                            .as("seed %d: rows read for %s", seed, phrase)
                            .isZero();
                    var evaluator = searcher.compiler().apply(phrase);
                    assertThat(found)
                            .as("seed %d: %s", seed, phrase)
                            .containsExactly(IntStream.range(0, POINTS)
                                    .filter(row -> evaluator.test(view, row, WorkMeter.UNLIMITED))
                                    .toArray());
                    matches += found.length;
                }
            }
            assertThat(matches).isPositive();
        }
    }

    @Test
    void textAndPhraseWithTooManyTokensAreRead(@TempDir Path directory) throws IOException {
        PayloadIndex index = PayloadIndex.text(TextAnalysis.DEFAULT).phraseMatching(true);
        try (IndexFixture fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA.withIndex("t", index))) {
            String filler = "a ".repeat(70_000);
            store(
                    fixture,
                    List.of(
                            List.of(filler + "red wine"),
                            List.of(filler + "wine red"),
                            List.of("a ".repeat(40) + "red wine")));

            assertThat(find(fixture, "red wine")).containsExactly(0, 2);
            assertThat(find(fixture, "a ".repeat(40) + "red")).containsExactly(0, 2);
            assertThat(find(fixture, "a ".repeat(41) + "red")).containsExactly(0);
        }
    }

    private static int[] find(IndexFixture fixture, String phrase) {
        return fixture.search(searcher ->
                searcher.select(Filter.field("t").phrase(phrase)).rows().toArray());
    }

    private static void store(IndexFixture fixture, List<List<String>> texts) throws IOException {
        for (int id = 0; id < texts.size(); id++) {
            fixture.store.put(IndexFixture.row(
                    id, Trees.toJson(Trees.object("t", Trees.array(texts.get(id), Trees::scalar)))));
        }
        fixture.store.publish();
        fixture.task.indexBatch(texts.size() / 2);
        fixture.task.indexBatch(texts.size());
    }

    private String text(int words) {
        return random.ints(words, 0, WORDS.size()).mapToObj(WORDS::get).collect(Collectors.joining(" "));
    }
}
