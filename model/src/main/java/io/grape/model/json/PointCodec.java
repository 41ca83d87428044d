package io.grape.model.json;

import io.grape.model.Bm25;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.rules.ValueRules;
import io.grape.model.schema.RecordedModel;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The syntax of ids, vectors and points. */
public final class PointCodec {

    private PointCodec() {}

    /** Encodes an id as an unsigned number or a UUID string. */
    public static JsonNode encodeId(PointId id) {
        if (id.isUuid()) {
            return Trees.scalar(id);
        }
        return id.low() >= 0 ? Trees.NODES.numberNode(id.low()) : Trees.NODES.numberNode(new BigInteger(id.toString()));
    }
    /** Decodes an id. */
    public static PointId decodeId(JsonNode tree) {
        return id(Input.of(tree));
    }
    /** Returns whether a name is that of the built-in model for {@link Vector.Text}. */
    public static boolean isBm25(String model) {
        return model.equalsIgnoreCase(RecordedModel.BM25) || model.equalsIgnoreCase("bm25");
    }

    /** Encodes one vector. */
    public static JsonNode encodeVector(Vector vector) {
        return switch (vector) {
            case Vector.Dense dense -> new PackedArray.Components(dense.values());
            case Vector.Sparse sparse ->
                Trees.object("indices", new PackedArray.Indices(sparse.indices()))
                        .set("values", new PackedArray.Components(sparse.values()));
            case Vector.Multi multi -> Trees.array(Arrays.asList(multi.rows()), PackedArray.Components::new);
            case Vector.Text text -> {
                ObjectNode tree = Trees.object().put("text", text.text()).put("model", RecordedModel.BM25);
                Bm25 options = text.options();
                yield options == null ? tree : tree.set("options", TextCodec.encodeBm25(options));
            }
            case Vector.Document document -> throw document.rejection();
        };
    }
    /** Decodes one vector, which must not be a document. */
    public static Vector decodeVector(JsonNode tree) {
        Vector vector = vector(Input.of(tree));
        ValueRules.checkIsEmbedded(vector);
        return vector;
    }
    /** Encodes a point's vectors: a lone default vector as a bare array, and others by name. */
    public static JsonNode encodeVectors(Map<String, Vector> vectors) {
        Vector lone = vectors.size() == 1 ? vectors.get(Vector.DEFAULT_NAME) : null;
        if (lone instanceof Vector.Dense || lone instanceof Vector.Multi) {
            return encodeVector(lone);
        }
        ObjectNode tree = Trees.object();
        vectors.forEach((name, vector) -> tree.set(name, encodeVector(vector)));
        return tree;
    }
    /** Decodes a point's vectors, which must not be documents. */
    public static Map<String, Vector> decodeVectors(JsonNode tree) {
        Map<String, Vector> vectors = vectors(Input.of(tree));
        vectors.values().forEach(ValueRules::checkIsEmbedded);
        return vectors;
    }
    /** Encodes {@code {id, vector, payload}}. */
    public static ObjectNode encodePoint(Point point) {
        ObjectNode tree = Trees.object("id", encodeId(point.id())).set("vector", encodeVectors(point.vectors()));
        return point.payload().isEmpty() ? tree : tree.set("payload", PackedPayload.of(point.payload()));
    }
    /** Decodes {@code {id, vector, payload}} without documents. */
    public static Point decodePoint(JsonNode tree) {
        Point point = point(Input.of(tree));
        point.vectors().values().forEach(ValueRules::checkIsEmbedded);
        return point;
    }

    static Point point(Input in) {
        return point(
                id(in.get("id")),
                vectors(in.get("vector", "vectors")),
                in.get("payload").payloadOrEmpty());
    }

    /** Completes a point whose vectors have been checked. */
    static Point point(PointId id, Map<String, Vector> vectors, ObjectNode payload) {
        Payloads.check(payload);
        return new Point(id, vectors, payload);
    }

    /** Ignores a payload, because applications pass whole points to a vector update. */
    static Point pointWithoutPayload(Input in) {
        return new Point(id(in.get("id")), vectors(in.get("vector", "vectors")), Payloads.empty());
    }

    static PointId id(Input in) {
        if (in.node().isIntegralNumber()) {
            BigInteger number = in.node().bigIntegerValue();
            if (number.signum() >= 0 && number.bitLength() <= Long.SIZE) {
                return PointId.of(number.longValue());
            }
        }
        UUID uuid = in.node().isString() ? PointId.tryParseUuidId(in.string()) : null;
        if (uuid == null) {
            throw in.expected("a point id: a number from 0 to 2^64-1 or a UUID");
        }
        return PointId.of(uuid);
    }

    static JsonNode encodeInput(VectorInput input) {
        return input instanceof PointId id ? encodeId(id) : encodeVector((Vector) input);
    }

    static VectorInput input(Input in) {
        return in.node().isNumber() || in.node().isString() ? id(in) : queryVector(in);
    }

    /** Like {@link #vector}, which also decodes the log and therefore cannot reject further members. */
    static Vector queryVector(Input in) {
        Vector vector = vector(in);
        if (in.node().isObject()) {
            in.takes(isText(in) ? List.of("text", "model", "options") : List.of("indices", "values"));
        }
        return vector;
    }

    static Map<String, Vector> vectors(Input in) {
        return areNamed(in) ? in.members(PointCodec::vector) : Map.of(Vector.DEFAULT_NAME, vector(in));
    }

    /** A vector may be named "model" or "text", but its value is never a string. */
    static boolean areNamed(Input vectors) {
        return vectors.node().isObject()
                && !vectors.node().path("model").isString()
                && !vectors.node().path("text").isString();
    }

    static Vector vector(Input in) {
        return ValueRules.check(uncheckedVector(in));
    }

    private static Vector uncheckedVector(Input in) {
        if (isText(in)) {
            return text(in);
        }
        if (in.node().isObject()) {
            int[] indices = indices(in.get("indices"));
            float[] values = floats(in.get("values"));
            ValueRules.checkSparse(indices, values);
            return Vector.sparse(indices, values);
        }
        JsonNode first = in.node().path(0);
        if (first.isArray() || first.isBinary()) {
            return Vector.multi(in.list(PointCodec::floats).toArray(float[][]::new));
        }
        return Vector.dense(floats(in));
    }

    static boolean isText(Input vector) {
        return vector.has("model") || vector.has("text");
    }

    private static Vector text(Input in) {
        String model = in.get("model").or("", Input::string);
        Input options = in.get("options");
        boolean hasOptions = options.isPresent() && !options.node().equals(Trees.object());
        // Only BM25 has options, so they imply that model.
        if (isBm25(model) || (model.isEmpty() && hasOptions)) {
            return new Vector.Text(in.get("text").string(), hasOptions ? TextCodec.bm25(options) : null);
        }
        if (in.has("image") || in.has("object")) {
            throw ModelException.badRequest("an image or object for the model " + Checks.quote(model)
                    + " is not supported; send a text, or compute the vector in the client");
        }
        if (!model.isEmpty()) {
            in.having("text", "model", "options");
        }
        // Qdrant Cloud takes URLs and keys here, so the values are not quoted.
        if (hasOptions) {
            throw ModelException.badRequest(options
                    + " applies only to qdrant/bm25; remove it, because the node's configuration defines other models");
        }
        return new Vector.Document(in.get("text").string(), model);
    }

    private static float[] floats(Input in) {
        if (in.node() instanceof PackedArray.Components components) {
            return components.array();
        }
        ByteBuffer packed = packed(in);
        float[] values = new float
                [packed != null ? packed.remaining() / Float.BYTES : in.node().size()];
        if (packed != null) {
            packed.asFloatBuffer().get(values);
            return values;
        }
        in.require(in.node().isArray(), "an array");
        for (int i = 0; i < values.length; i++) {
            values[i] = in.element(i).float32();
        }
        return values;
    }

    private static int[] indices(Input in) {
        if (in.node() instanceof PackedArray.Indices packedIndices) {
            return packedIndices.array();
        }
        ByteBuffer packed = packed(in);
        if (packed == null) {
            return in.list(PointCodec::index).stream()
                    .mapToInt(Integer::intValue)
                    .toArray();
        }
        int[] indices = new int[packed.remaining() / Integer.BYTES];
        packed.asIntBuffer().get(indices);
        return indices;
    }

    private static int index(Input in) {
        in.require(in.integer() >>> Integer.SIZE == 0, "from 0 to 2^32-1");
        return (int) in.integer();
    }

    private static @Nullable ByteBuffer packed(Input in) {
        byte[] bytes = in.node().isBinary() ? in.node().binaryValue() : null;
        in.require(bytes == null || bytes.length % Integer.BYTES == 0, "a whole number of 4-byte elements");
        return bytes == null ? null : ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
