package io.grape.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.gateway.Gateway;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.DecodedSize;
import io.grape.gateway.core.QueryBatch;
import io.grape.gateway.core.SchemaRequests;
import io.grape.gateway.core.TuningOptions;
import io.grape.model.Checks;
import io.grape.model.Datetimes;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.embedding.Documents;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.ReadCodec;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateRequests;
import io.grape.model.where.WhereParser;
import io.grape.platform.testing.Mutator;
import io.grape.platform.testing.SeededTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import tools.jackson.databind.JsonNode;

/** Every input is decoded or rejected as the caller's fault. Any other exception, such as a stack overflow, is a bug. */
@Tag("fuzz")
class RequestParsersProperty {
    private static final int MUTANTS = 1000;

    private static final List<Function<JsonNode, ?>> DECODERS = List.of(
            DecodedSize::of,
            QueryCodec::decode,
            QueryCodec::decodeSearch,
            QueryCodec::decodeRecommend,
            QueryCodec::decodeDiscover,
            body -> new QueryBatch(body, QueryCodec::decode),
            groups -> ReadCodec.decodeGroups(groups, QueryCodec::decode),
            ReadCodec::decodeRetrieve,
            ReadCodec::decodeScroll,
            ReadCodec::decodeCount,
            ReadCodec::decodeFacet,
            ReadCodec::decodeMatrix,
            UpdateRequests::decodeBatch,
            body -> UpdateRequests.decode("upsert", body),
            body -> UpdateRequests.decode("set_payload", body),
            body -> UpdateRequests.decode("increment", body),
            body -> UpdateRequests.decode("delete", body),
            SchemaRequests::collection,
            SchemaRequests::createIndex,
            SchemaCodec::decodeAliasActions,
            body -> SchemaCodec.decodeUpdate(TuningOptions.check(body)),
            body -> Documents.replace(QueryCodec.decode(body), (_, _) -> Vector.dense(1)),
            body -> Documents.replace(UpdateRequests.decodeBatch(body), (_, _) -> Vector.dense(1)));

    @SeededTest(cases = 2)
    void json(long seed) throws IOException {
        fuzz(seed, bodies(), bytes -> decode(parseJson(bytes)));
    }

    @SeededTest(cases = 2)
    void cbor(long seed) throws IOException {
        List<byte[]> bodies =
                bodies().stream().map(body -> Trees.toCbor(parseJson(body))).toList();
        fuzz(seed, bodies, bytes -> decode(Trees.fromCbor(bytes)));
    }

    @SeededTest(cases = 2)
    void expressionsPathsDatesAndIds(long seed) {
        fuzzText(seed, WhereParser::parse, "not (a.b[] >= 1.5 or c in ('x', 2)) and d != 'y'", "t < '2024-01-01'");
        fuzzText(seed, PayloadPath::parse, "a.b[].c[0]", "\"a.b\".c[12]");
        fuzzText(seed, Datetimes::parse, "2024-02-29T23:59:59.123456789+01:30", "2024-01-01 10:00", "2024-01-01");
        fuzzText(seed, PointId::parse, "18446744073709551615", "550e8400-e29b-41d4-a716-446655440000");
    }

    @SeededTest(cases = 2)
    void multipart(long seed) {
        String form = "--b\r\nContent-Disposition: form-data; name=\"f\"; filename=\"1\"\r\n\r\n12\r\n--b--\r\n";
        fuzz(seed, List.of(form.getBytes(UTF_8)), bytes -> {
            try {
                new FormFile("f")
                        .copy(
                                "multipart/form-data; boundary=b",
                                new ByteArrayInputStream(bytes),
                                OutputStream.nullOutputStream(),
                                _ -> {});
            } catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        });
    }

    private static void fuzzText(long seed, Function<String, ?> parser, String... valid) {
        fuzz(
                seed,
                Stream.of(valid).map(text -> text.getBytes(UTF_8)).toList(),
                bytes -> assertThat(parser.apply(new String(bytes, UTF_8))).isNotNull());
    }

    private static void fuzz(long seed, List<byte[]> valid, Consumer<byte[]> parser) {
        Mutator mutator = new Mutator(seed);
        int accepted = 0;
        for (int i = 0; i < MUTANTS; i++) {
            byte[] input = mutator.mutate(valid);
            try {
                parser.accept(input);
                accepted++;
            } catch (ModelException | ApiException rejection) {
                assertThat(ApiException.of(rejection).status()).isBetween(400, 499);
            } catch (RuntimeException | StackOverflowError bug) {
                throw new AssertionError(Checks.quote(new String(input, UTF_8)), bug);
            }
        }
        assertThat(accepted).as("accepted mutants").isLessThan(MUTANTS);
    }

    private static void decode(JsonNode body) {
        for (Function<JsonNode, ?> decoder : DECODERS) {
            try {
                assertThat(decoder.apply(body)).isNotNull();
            } catch (ModelException rejection) {
                assertThat(ApiException.of(rejection).status()).isBetween(400, 499);
            }
        }
    }

    private static JsonNode parseJson(byte[] bytes) {
        try (JsonBody body = new JsonBody(new Semaphore(Integer.MAX_VALUE))) {
            InputStream in = new ByteArrayInputStream(bytes);
            while (body.readChunk(in, Integer.MAX_VALUE)) {}
            return body.parse();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Returns the bodies that succeed in the session of {@code RestApiTest}. */
    private static List<byte[]> bodies() throws IOException {
        try (InputStream in = Gateway.class.getResourceAsStream("rest-session.txt")) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.matches("[A-Z]+ \\S+ \\{.* => 200 .*"))
                    .map(line -> line.substring(line.indexOf('{'), line.indexOf(" => "))
                            .getBytes(UTF_8))
                    .toList();
        }
    }
}
