package io.grape.model.json;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.ModelException;
import io.grape.model.embedding.Documents;
import io.grape.model.filter.Filter;
import io.grape.model.log.LogDecoder;
import io.grape.model.log.UpdateBatches;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A pair of a decoder and an encoder. */
record Syntax<T>(Function<JsonNode, T> decoder, Function<T, JsonNode> encoder) {
    static final Syntax<Filter> FILTER = new Syntax<>(FilterCodec::decode, FilterCodec::encode);
    static final Syntax<Update> UPDATE = new Syntax<>(UpdateCodec::decode, UpdateCodec::encode);
    static final Syntax<QueryRequest> QUERY = new Syntax<>(QueryCodec::decode, QueryCodec::encode);
    static final Syntax<ScrollRequest> SCROLL = new Syntax<>(ReadCodec::decodeScroll, ClientSyntax::encodeScroll);
    static final Syntax<CollectionSchema> SCHEMA = new Syntax<>(SchemaCodec::decode, SchemaCodec::encode);

    private static final JsonMapper RELAXED = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
            .build();

    /** Parses JSON with single quotes and bare member names. */
    static JsonNode json(String text) {
        return RELAXED.readTree(text);
    }

    /** Checks the meaning of an example, that it survives every form, and that its mutations are handled. */
    void check(String example, T expected) {
        assertThat(decoder.apply(json(example))).isEqualTo(expected).hasSameHashCodeAs(expected);
        checkRoundTrips(expected);
        Random random = new Random(example.hashCode());
        for (int i = 0; i < scaled(60); i++) {
            JsonNode mutated = mutate(json(example), random);
            checkAcceptedOrRejected(mutated.toString(), () -> mutated);
            byte[] cbor = Trees.toCbor(encoder.apply(expected));
            cbor[random.nextInt(cbor.length)] = (byte) random.nextInt();
            checkAcceptedOrRejected(HexFormat.of().formatHex(cbor), () -> Trees.fromCbor(cbor));
        }
    }

    private void checkRoundTrips(T value) {
        JsonNode tree = encoder.apply(value);
        assertThat(Stream.of(tree, Trees.fromCbor(Trees.toCbor(tree)), Trees.fromJson(Trees.toJson(tree)))
                        .map(decoder))
                .containsOnly(value);
        checkLogRoundTrip(value);
    }

    /** What the encoders write goes into the log, whose decoder would ignore a member that it does not know. */
    private static void checkLogRoundTrip(Object value) {
        switch (value) {
            case Filter filter -> checkLogRoundTrip(Update.delete(Selector.where(filter)));
            case Update update -> {
                byte[] body = new byte[(int) UpdateBatches.maxSize(update)];
                int length = UpdateBatches.write(List.of(update), new UnsafeBuffer(body), 0);
                assertThat(length).isLessThanOrEqualTo(body.length);
                assertThat(LogDecoder.updates(Arrays.copyOf(body, length))).containsExactly(update);
            }
            case CollectionSchema schema ->
                assertThat(LogDecoder.schema(LogDecoder.catalogBody(CatalogCodec.encodeSchema(schema))))
                        .isEqualTo(schema);
            default -> {}
        }
    }

    private void checkAcceptedOrRejected(String input, Supplier<JsonNode> tree) {
        T value;
        try {
            value = decoder.apply(tree.get());
        } catch (ModelException rejected) {
            return;
        } catch (RuntimeException bug) {
            throw new AssertionError(input, bug);
        }
        if (hasDocument(value)) {
            assertThatThrownBy(() -> encoder.apply(value)).as(input).hasMessageContaining("cannot be embedded here");
        } else {
            assertThat(decoder.apply(encoder.apply(value))).as(input).isEqualTo(value);
        }
    }

    private static boolean hasDocument(Object value) {
        return switch (value) {
            case QueryRequest request -> !Documents.inQueries(List.of(request)).isEmpty();
            case Update update -> !Documents.inUpdates(List.of(update)).isEmpty();
            default -> false;
        };
    }

    private static JsonNode mutate(JsonNode node, Random random) {
        if (node.isEmpty() || random.nextInt(5) == 0) {
            JsonNode odd = json(
                    "[null, true, -1, 0, 1.5, 1e999, 2147483647, 4294967296, 18446744073709551616, '', 'a[', [], [[]], [null], {}, {a: 1}]");
            return odd.get(random.nextInt(odd.size()));
        }
        int child = random.nextInt(node.size());
        if (node instanceof ArrayNode array) {
            return array.set(child, mutate(array.get(child), random));
        }
        String name = List.copyOf(node.propertyNames()).get(child);
        return ((ObjectNode) node).set(name, mutate(node.get(name), random));
    }
}
