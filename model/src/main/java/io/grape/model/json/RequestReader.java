package io.grape.model.json;

import io.grape.model.Parsers;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.cbor.CBORParser;

/**
 * Reads a JSON or CBOR request into a tree whose vectors are {@link PackedArray}s.
 *
 * <p>A vector is recognized by its whole path from the root, so numbers in payloads, filters and id lists stay exact.
 * This class validates nothing: a value of an unexpected shape becomes ordinary nodes, which the decoders report.
 * The tree decodes as Jackson's own would, except that a component in JSON is rounded once, to the nearest float.
 */
public final class RequestReader {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int MIN_CAPACITY = 128;

    /** What the syntax expects at a position. */
    private enum Shape {
        /** A request or write operation, or an array of them. */
        REQUEST,
        POINTS,
        /** A point's default vector, or its vectors by name. */
        POINT_VECTORS,
        /** An upsert in column form. */
        COLUMNS,
        /** An array of vectors and ids, or such arrays by name. */
        VECTOR_LIST,
        /** One or more positive and negative examples. */
        PAIRS,
        /** A vector of any kind, or a query, for which a vector is shorthand. */
        VECTOR,
        INDICES,
        /** A value that contains no vector. */
        OTHER;

        Shape member(String name) {
            return switch (this) {
                case REQUEST ->
                    switch (name) {
                        case "operations", "upsert", "update_vectors", "searches", "prefetch", "request" -> REQUEST;
                        case "points" -> POINTS;
                        case "batch" -> COLUMNS;
                        case "query", "vector", "target" -> VECTOR;
                        case "positive", "negative" -> VECTOR_LIST;
                        case "context" -> PAIRS;
                        default -> OTHER;
                    };
                case VECTOR ->
                    switch (name) {
                        case "values", "vector", "nearest" -> VECTOR;
                        case "indices" -> INDICES;
                        case "recommend", "discover" -> REQUEST;
                        case "context" -> PAIRS;
                        default -> OTHER;
                    };
                case POINTS -> name.equals("vector") || name.equals("vectors") ? POINT_VECTORS : OTHER;
                case COLUMNS -> name.equals("vectors") ? VECTOR_LIST : OTHER;
                case POINT_VECTORS, PAIRS -> VECTOR;
                case VECTOR_LIST -> VECTOR_LIST;
                case INDICES, OTHER -> OTHER;
            };
        }

        Shape element() {
            return switch (this) {
                case REQUEST, POINTS, PAIRS -> this;
                case POINT_VECTORS, VECTOR_LIST, VECTOR -> VECTOR;
                case COLUMNS, INDICES, OTHER -> OTHER;
            };
        }

        boolean isPacked() {
            return this == VECTOR || this == POINT_VECTORS || this == INDICES;
        }
    }

    private static final class Bytes extends ByteArrayOutputStream {
        ByteBuffer view() {
            return ByteBuffer.wrap(buf, 0, count).order(ByteOrder.LITTLE_ENDIAN);
        }
    }

    private final JsonParser parser;

    // A vector's length is unknown until it has been read, so all the vectors of a request pass through these buffers.
    private final Bytes bytes = new Bytes();
    private float[] components = {};
    private int[] indices = {};

    private RequestReader(JsonParser parser) {
        this.parser = parser;
    }

    /** Returns a factory with the same settings, whose parsers of UTF-8 streams let {@link #read} take vectors in one pass. */
    public static JsonFactory withFastVectors(JsonFactory settings) {
        return new VectorParser.Factory(settings);
    }

    /**
     * Reads the value that starts at the parser's current token. Thread-safe.
     *
     * @throws tools.jackson.core.JacksonException if the input does not parse
     */
    public static JsonNode read(JsonParser parser) {
        return new RequestReader(parser).value(Shape.REQUEST);
    }

    private JsonNode value(Shape shape) {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT && shape != Shape.OTHER) {
            return object(shape);
        }
        if (token == JsonToken.START_ARRAY && shape != Shape.OTHER) {
            return array(shape);
        }
        if (token == JsonToken.VALUE_EMBEDDED_OBJECT && shape.isPacked()) {
            return byteString(shape);
        }
        // Setting up Jackson's tree reader would cost more than reading an id, a flag or a name.
        if (token == JsonToken.VALUE_STRING) {
            return NODES.stringNode(parser.getString());
        }
        if (token.isBoolean()) {
            return NODES.booleanNode(token == JsonToken.VALUE_TRUE);
        }
        if (token == JsonToken.VALUE_NUMBER_INT && parser.getNumberType() == JsonParser.NumberType.INT) {
            return NODES.numberNode(parser.getIntValue());
        }
        return Parsers.readValue(parser);
    }

    private JsonNode object(Shape shape) {
        ObjectNode object = NODES.objectNode();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            object.set(name, value(shape.member(name)));
        }
        return object;
    }

    private JsonNode array(Shape shape) {
        ArrayNode array = NODES.arrayNode();
        if (shape.isPacked()) {
            PackedArray numbers = shape == Shape.INDICES ? leadingIndices() : leadingComponents();
            if (parser.hasToken(JsonToken.END_ARRAY) && !numbers.isEmpty()) {
                return numbers;
            }
            array.addAll(numbers);
        } else {
            parser.nextToken();
        }
        for (; !parser.hasToken(JsonToken.END_ARRAY); parser.nextToken()) {
            array.add(value(shape.element()));
        }
        return array;
    }

    /** Reads up to the first token that is not a number. */
    private PackedArray leadingComponents() {
        for (int count = 0; ; count++) {
            if (parser instanceof VectorParser direct) {
                count = direct.readComponents(components, count);
            }
            if (!parser.nextToken().isNumeric()) {
                return new PackedArray.Components(Arrays.copyOf(components, count));
            }
            if (count == components.length) {
                components = Arrays.copyOf(components, Math.max(MIN_CAPACITY, 2 * count));
            }
            // A number that is too large becomes infinite, which a vector rejects.
            components[count] = parser instanceof CBORParser
                    ? (float) parser.getDoubleValue()
                    : Float.parseFloat(parser.getString());
        }
    }

    /** Reads up to the first token that is not an index. */
    private PackedArray leadingIndices() {
        for (int count = 0; ; count++) {
            if (parser instanceof VectorParser direct) {
                count = direct.readIndices(indices, count);
            }
            parser.nextToken();
            if (!isIndex()) {
                return new PackedArray.Indices(Arrays.copyOf(indices, count));
            }
            if (count == indices.length) {
                indices = Arrays.copyOf(indices, Math.max(MIN_CAPACITY, 2 * count));
            }
            indices[count] = (int) parser.getLongValue();
        }
    }

    private boolean isIndex() {
        return parser.hasToken(JsonToken.VALUE_NUMBER_INT)
                && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER
                && parser.getLongValue() >>> Integer.SIZE == 0;
    }

    private JsonNode byteString(Shape shape) {
        bytes.reset();
        parser.readBinaryValue(bytes);
        // CBOR's "undefined" and other simple values have the same token as a byte string.
        if (bytes.size() == 0 && (((CBORParser) parser).isUndefined() || parser.getEmbeddedObject() != null)) {
            return Parsers.readValue(parser);
        }
        if (bytes.size() % Integer.BYTES != 0) {
            return NODES.binaryNode(bytes.toByteArray());
        }
        if (shape == Shape.INDICES) {
            int[] array = new int[bytes.size() / Integer.BYTES];
            bytes.view().asIntBuffer().get(array);
            return new PackedArray.Indices(array);
        }
        float[] array = new float[bytes.size() / Float.BYTES];
        bytes.view().asFloatBuffer().get(array);
        return new PackedArray.Components(array);
    }
}
