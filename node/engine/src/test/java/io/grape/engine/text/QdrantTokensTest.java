package io.grape.engine.text;

import static io.grape.model.schema.Bm25Tokens.LEGACY;
import static io.grape.model.schema.Bm25Tokens.QDRANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Vector;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.stage.StageResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class QdrantTokensTest {
    /** See {@code record.py} beside the samples. Apply uses these tokens, so they must never change. */
    @Test
    void vectorsAreThoseThatQdrantComputed() throws IOException {
        var softly = new SoftAssertions();
        for (String line : Files.readAllLines(Path.of(
                System.getProperty("grape.test.bm25.samples", "src/test/resources/qdrant-bm25/samples.jsonl")))) {
            JsonNode sample = Trees.fromJson(line);
            Vector.Text text = text(sample.path("text").asString(), sample.path("options"));
            Vector.Sparse document = Bm25Embedder.document(text, QDRANT);
            String name = sample.path("options") + " " + text.text();
            softly.assertThat(document.indices()).as(name).containsExactlyInAnyOrder(indices(sample.path("indices")));
            softly.assertThat(Bm25Embedder.query(text, QDRANT).indices())
                    .as(name)
                    .containsExactlyInAnyOrder(indices(sample.path("query")));
            softly.assertThat(IntStream.range(0, document.values().length)
                            .mapToDouble(i -> document.values()[i])
                            .sum())
                    .as(name)
                    .isCloseTo(sample.path("sum").asDouble(), within(1e-3));
        }
        softly.assertAll();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'language':'en'}                                                    | sock      | sock
            {'language':'English'}                                               | the socks | sock
            {'language':'English','stopwords':'english'}                         | socks     | sock
            {'language':'English','stemmer':{'type':'snowball','language':'en'}} | the sock  | sock
            {'language':'none'}                                                  | the socks | the socks
            """)
    void languageWithACapitalKeepsItsMeaningForExistingVectors(String options, String qdrant, String legacy) {
        Vector.Text text = text("The socks", Trees.fromJson(options.replace('\'', '"')));
        assertThat(tokens(text, QDRANT)).isEqualTo(qdrant);
        assertThat(tokens(text, LEGACY)).isEqualTo(legacy);
    }

    @ParameterizedTest
    @CsvSource({"az", "bn", "he", "hi-en", "kk", "sl", "tg", "slovene", "bengali", "polish", "englsh"})
    void languageWhoseStopWordsAreMissingIsRejected(String language) {
        assertThatThrownBy(() -> text("a", Trees.object().put("language", language)))
                .hasMessageContaining("not supported");
    }

    /** A client would resend the same frequencies after a retryable error, but starts again after this one. */
    @Test
    void groupsThatDisagreeOnTheTokensRestartTheQuery() {
        var legacy = new StageResult.Statistics(1, List.of(1L));
        var both = new StageResult.Statistics(1, List.of(1L, 0L));
        assertThatThrownBy(() -> legacy.plus(both))
                .isInstanceOfSatisfying(
                        GrapeException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.STALE_CATALOG));
    }

    private static String tokens(Vector.Text text, Bm25Tokens kind) {
        return String.join(
                " ",
                TextAnalyzer.forBm25(text.optionsOrDefault().analysis(), kind).documentTokens(text.text()));
    }

    private static int[] indices(JsonNode list) {
        return list.valueStream().mapToInt(index -> (int) index.asLong()).toArray();
    }

    private static Vector.Text text(String text, JsonNode options) {
        JsonNode document = Trees.object("options", options).put("text", text).put("model", "qdrant/bm25");
        return (Vector.Text)
                PointCodec.decodeVectors(Trees.object("v", document)).get("v");
    }
}
