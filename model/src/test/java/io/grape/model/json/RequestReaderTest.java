package io.grape.model.json;

import static io.grape.platform.testing.TestScale.scaled;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.update.Update;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Compares the reader with Jackson's own trees. */
class RequestReaderTest {
    private static final Map<String, Function<JsonNode, Object>> DECODERS = Map.of(
            "upsert", tree -> UpdateRequests.decode("upsert", tree),
            "batch", UpdateRequests::decodeBatch,
            "query", QueryCodec::decode,
            "queries", tree -> QueryCodec.decode(tree.get("searches").get(0)),
            "search", QueryCodec::decodeSearch,
            "recommend", QueryCodec::decodeRecommend,
            "discover", QueryCodec::decodeDiscover);

    /** A float cannot hold 16777217. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            upsert    | 1 | {points: [{id: 1, vector: [0.1, 2], payload: {vector: [0.1], points: [{vector: [16777217]}]}}]}
            upsert    | 4 | {points: [{id: 1, vector: {indices: [0.5], values: [1], payload: [[1], [2]]}}]}
            upsert    | 2 | {points: [{id: 1, vectors: {s: {indices: [4294967295, 16777217], values: [1, 0.1]}}}]}
            upsert    | 2 | {batch: {ids: [16777217, 2], vectors: [[1], [2]], payloads: [{vectors: [[0.1]]}, null]}}
            upsert    | 4 | {batch: {ids: [1], vectors: {m: [[[1], [2]]], s: [{indices: [16777217], values: [1]}]}}}
            batch     | 2 | {operations: [{upsert: {points: [{id: 1, vector: [1]}]}}, {update_vectors: {points: [{id: 1, vector: [1]}]}}]}
            batch     | 0 | {operations: [{append: {points: [16777217], key: 'a', values: [0.1, {vector: [0.1]}]}}]}
            query     | 1 | {query: [0.1], filter: {must: [{has_id: [16777217]}, {key: 'vector', match: {any: [16777217]}}]}}
            query     | 4 | {query: {nearest: [1]}, prefetch: [{query: {indices: [1], values: [2]}, prefetch: {query: [[1]]}}]}
            query     | 2 | {query: {recommend: {positive: [16777217, [1]], negative: [[2], 16777219]}}}
            query     | 2 | {query: {discover: {target: [1], context: {positive: [2], negative: 16777217}}}}
            query     | 2 | {query: {context: [{positive: [1], negative: [2]}]}}
            query     | 1 | {query: {formula: {sum: [0.1, 'vector']}, defaults: {vector: [0.1]}}, prefetch: {query: [1]}}
            queries   | 1 | {searches: [{query: [1]}]}
            search    | 2 | {vector: {name: 's', vector: {indices: [16777217], values: [1]}}, limit: 1}
            recommend | 1 | {positive: [16777217, 3], negative: [[1]], limit: 1}
            discover  | 3 | {target: [1], context: [{positive: [2], negative: [3]}], limit: 1}
            """)
    void everyVectorAndNothingElseIsAPrimitiveArray(String syntax, int arrays, String request) {
        JsonNode ordinary = Syntax.json(request);
        Function<JsonNode, Object> decoder = DECODERS.get(syntax);

        assertThat(List.of(read(ordinary.toString()), Trees.fromCbor(Trees.toCbor(ordinary))))
                .allSatisfy(tree -> {
                    assertThat(countPacked(tree)).isEqualTo(arrays);
                    assertThat(decoder.apply(tree)).isEqualTo(decoder.apply(ordinary));
                });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1,null",
                "1,\"NaN\",2",
                "1,[2]",
                "[1],2",
                "[1],[[2]]",
                "[1],[2,3]",
                "1,{}",
                "1e39",
                "1,-1e999",
                "1e-999",
                "0,-0.0",
                "1,-1",
                "1,1.5",
                "1,4294967296",
                "1,99999999999999999999999",
                "1,"
            })
    void unusualElementsKeepTheirValuesAndErrors(String elements) {
        for (String template : List.of(
                "{'points':[{'id':1,'vector':[%s]}]}",
                "{'points':[{'id':1,'vector':{'s':{'indices':[%s],'values':[1,2]}}}]}",
                "{'batch':{'ids':[1,2],'vectors':[%s]}}")) {
            String json = template.replace('\'', '"').formatted(elements);
            assertThat(outcome(() -> UpdateRequests.decode("upsert", read(json)), Object::toString))
                    .isEqualTo(outcome(() -> UpdateRequests.decode("upsert", Trees.fromJson(json)), Object::toString));
        }
    }

    /** Simple values, chunks, string references, big numbers, half floats and truncated text. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "40",
                "5fff",
                "f7",
                "f0",
                "f8ff",
                "43000000",
                "5f42000042803fff",
                "d9010082440000803fd81900",
                "d901005f440000803fff",
                "82440000803ff7",
                "82440000803f40",
                "82f040",
                "d855440000803f",
                "c2440000803f",
                "82c24101c4822003",
                "81c4821903e801",
                "83f93c00fa3f8000001b7fffffffffffffff",
                "81f97e00",
                "61c3",
                "5a7fffffff",
                "9f01",
                "a16161f7"
            })
    void unusualEncodingsOfAVectorKeepTheirMeaning(String vector) {
        // [{upsert: {points: [{id: 1, vector:
        assertSameMeaning(
                HexFormat.of().parseHex("81a166757073657274a166706f696e747381a26269640166766563746f72" + vector));
    }

    @Test
    void corruptRequestsKeepTheirMeaning() {
        Update upsert = Update.upsert(
                Point.of(1, new float[] {1}, Map.of("a", 1)),
                Point.of(2)
                        .vector("s", Vector.sparse(new int[] {1}, new float[] {2}))
                        .vector("m", Vector.multi(new float[2][1])));
        List<byte[]> bodies = List.of(
                Trees.toCbor(Trees.array(List.of(upsert), UpdateCodec::encode)),
                Trees.toCbor(
                        Syntax.json(
                                "[{upsert: {batch: {ids: [1], vectors: {d: [[1, 0.5]], s: [{indices: [1], values: [2]}]}}}}]")));
        Random random = new Random(Long.getLong("grape.test.seed", 1));
        for (int i = 0; i < scaled(3000); i++) {
            byte[] body = bodies.get(i % 2).clone();
            random.ints(1 + random.nextInt(2), 0, body.length).forEach(at -> body[at] = (byte) random.nextInt());
            assertSameMeaning(i % 9 == 0 ? Arrays.copyOf(body, random.nextInt(body.length)) : body);
        }
    }

    private void assertSameMeaning(byte[] body) {
        assertThat(outcome(() -> updates(Trees.fromCbor(body)), ModelException::code))
                .as(() -> HexFormat.of().formatHex(body))
                .isEqualTo(outcome(() -> updates(Trees.CBOR_PARSERS.parse(body)), ModelException::code));
    }

    private static List<Update> updates(JsonNode tree) {
        return Input.of(tree).list(UpdateCodec::update);
    }

    private static Object outcome(Supplier<Object> decoder, Function<ModelException, Object> error) {
        try {
            return decoder.get();
        } catch (ModelException rejection) {
            return error.apply(rejection);
        }
    }

    private static JsonNode read(String json) {
        byte[] bytes = json.getBytes(UTF_8);
        return Trees.JSON_PARSERS.parse(bytes, 0, bytes.length, RequestReader::read);
    }

    private static int countPacked(JsonNode tree) {
        return tree instanceof PackedArray
                ? 1
                : tree.valueStream().mapToInt(RequestReaderTest::countPacked).sum();
    }
}
