package io.grape.ingest.format;

import io.grape.mapping.MappingException;
import io.grape.mapping.SchemaInference;
import io.grape.mapping.Values;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Converts between JSON and the values of a {@link Table}. Accepts the NaN and single quotes that Python writes. */
final class JsonValues {
    static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
            .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
            .build());

    private static final ObjectReader VALUE =
            JSON.readerFor(Object.class).without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private JsonValues() {}

    /** Returns the object or array that a text holds, or else the text. */
    static Object containerOrText(String text) {
        String stripped = text.stripLeading();
        return stripped.startsWith("{") || stripped.startsWith("[") ? Objects.requireNonNull(valueOrText(text)) : text;
    }

    /** Returns the value of a JSON text, or the text itself if it is not JSON. */
    static @Nullable Object valueOrText(String text) {
        try {
            return JSON.readValue(text, Object.class);
        } catch (JacksonException notJson) {
            return text;
        }
    }

    /** Reads the value that starts at the parser's current token. */
    static @Nullable Object read(JsonParser parser) {
        return VALUE.readValue(parser);
    }

    /** Returns an object as a row, a tuple as numbered columns, or another array as a row with only a vector. */
    @SuppressWarnings("unchecked")
    static Map<String, @Nullable Object> row(@Nullable Object value) {
        if (value instanceof List<?> cells
                && !cells.isEmpty()
                && (cells.getFirst() instanceof String
                        || (cells.stream().anyMatch(List.class::isInstance)
                                && !cells.stream().allMatch(List.class::isInstance)))) {
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            cells.forEach(cell -> row.put(SchemaInference.POSITIONAL_PREFIX + (row.size() + 1), cell));
            return row;
        }
        if (value instanceof List) {
            return Table.row(Table.VECTOR, value);
        }
        if (value instanceof Map<?, ?> map) {
            return (Map<String, @Nullable Object>) map;
        }
        throw new MappingException("expected a JSON object or array");
    }

    /** Converts a payload value. NaN, which marks a missing value in pandas, becomes null. */
    static JsonNode tree(@Nullable Object value) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (value) {
            case null -> nodes.nullNode();
            case Boolean flag -> nodes.booleanNode(flag);
            case Float number -> tree(Double.valueOf(number.toString()));
            case Double number ->
                Double.isFinite(number) ? nodes.numberNode(number) : tree(number.isNaN() ? null : number.toString());
            case BigInteger number -> nodes.numberNode(number);
            case BigDecimal number ->
                number.scale() > 0 ? nodes.numberNode(Values.exactDouble(number)) : nodes.numberNode(number);
            case Number number -> nodes.numberNode(number.longValue());
            case float[] floats ->
                tree(IntStream.range(0, floats.length).mapToObj(i -> floats[i]).toList());
            case double[] doubles -> tree(Arrays.stream(doubles).boxed().toList());
            case List<?> list ->
                nodes.arrayNode().addAll(list.stream().map(JsonValues::tree).toList());
            case Map<?, ?> map -> {
                ObjectNode object = nodes.objectNode();
                map.forEach((key, member) -> object.set(String.valueOf(key), tree(member)));
                yield object;
            }
            default -> nodes.stringNode(value.toString());
        };
    }
}
