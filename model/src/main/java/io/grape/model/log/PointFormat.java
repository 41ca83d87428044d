package io.grape.model.log;

import io.grape.model.Bm25;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.json.Input;
import io.grape.model.json.PackedArray;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads the ids, vectors and points in log entries. */
final class PointFormat {
    private static final String BM25_MODEL = "qdrant/bm25";

    private PointFormat() {}

    static Point point(Input in) {
        return new Point(
                id(in.get("id")),
                vectors(in.get("vector", "vectors")),
                in.get("payload").payloadOrEmpty());
    }

    static PointId id(Input in) {
        if (in.node().isIntegralNumber()) {
            BigInteger number = in.node().bigIntegerValue();
            if (number.signum() >= 0 && number.bitLength() <= Long.SIZE) {
                return PointId.of(number.longValue());
            }
        }
        UUID uuid = in.node().isString() ? PointId.tryParseUuid(in.string()) : null;
        if (uuid == null) {
            throw in.expected("a point id: a number from 0 to 2^64-1 or a UUID");
        }
        return PointId.of(uuid);
    }

    static Map<String, Vector> vectors(Input in) {
        // A vector may be named "model" or "text", but its value is never a string.
        boolean named = in.node().isObject() && !in.node().path("model").isString();
        return named ? in.members(PointFormat::vector) : Map.of(Vector.DEFAULT_NAME, vector(in));
    }

    static Vector vector(Input in) {
        if (in.has("model") || in.has("text")) {
            String model = in.get("model").string();
            if (!model.equalsIgnoreCase(BM25_MODEL) && !model.equalsIgnoreCase("bm25")) {
                throw ModelException.badRequest("model " + Checks.quote(model) + " is not supported; use " + BM25_MODEL
                        + " or compute the vector in the client");
            }
            return new Vector.Text(in.get("text").string(), in.get("options").or(Bm25.DEFAULT, TextFormat::bm25));
        }
        if (in.node().isObject()) {
            return Vector.sparse(indices(in.get("indices")), floats(in.get("values")));
        }
        JsonNode first = in.node().path(0);
        if (first.isArray() || first.isBinary()) {
            return Vector.multi(in.list(PointFormat::floats).toArray(float[][]::new));
        }
        return Vector.dense(floats(in));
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
            return in.list(PointFormat::index).stream()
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
