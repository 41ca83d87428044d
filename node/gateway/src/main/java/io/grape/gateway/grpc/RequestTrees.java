package io.grape.gateway.grpc;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import io.grape.model.json.PackedArray;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.grape.model.rules.ValueRules;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a request message to the equivalent REST body, so that both protocols share one decoder with its defaults
 * and validation. The conversion follows the descriptors, which means that no field can be overlooked. Thread-safe.
 */
public final class RequestTrees {
    /** The range of {@code google.protobuf.Timestamp}. */
    private static final Instant MIN_TIME = Instant.parse("0001-01-01T00:00:00Z");

    private static final Instant MAX_TIME = Instant.parse("9999-12-31T23:59:59Z");

    private static final Descriptors.OneofDescriptor VALUE_KIND =
            Value.getDescriptor().getRealOneofs().getFirst();
    private static final Descriptors.OneofDescriptor VECTOR_KIND =
            QdrantSchema.served(Points.Vector.getDescriptor()).getRealOneofs().getFirst();

    private RequestTrees() {}

    /**
     * Parses a serialized request to its tree.
     *
     * @param isWrite whether to reject the repeated and unset parts that a read may have
     * @param budget receives the estimated heap use in bytes before the memory is allocated; may block or throw
     * @throws ModelException if the bytes are not such a message, or it has no REST equivalent
     */
    public static JsonNode parse(
            byte[] bytes, Descriptor declared, boolean isWrite, UnknownFields unknown, LongConsumer budget) {
        Descriptor type = QdrantSchema.served(declared);
        try {
            budget.accept(RequestScanner.heapBytes(bytes, type, isWrite, unknown));
            RequestMessage request = RequestMessage.parse(bytes, type);
            if (isWrite) {
                WriteMessages.check(request);
            }
            return of(request);
        } catch (IOException ex) {
            throw ModelException.malformed("the request is not a " + type.getFullName() + ": " + ex.getMessage());
        }
    }

    private static JsonNode of(RequestMessage message) {
        return switch (message.type().getName()) {
            case "Value" -> {
                FieldDescriptor kind = message.variant(VALUE_KIND);
                yield kind == null || kind.getNumber() == Value.NULL_VALUE_FIELD_NUMBER
                        ? NullNode.getInstance()
                        : field(message, kind);
            }
            case "Timestamp" -> timestamp((Long) message.get("seconds"), (Integer) message.get("nanos"));
            case "Vector" -> {
                FieldDescriptor kind = message.variant(VECTOR_KIND);
                yield kind == null ? deprecatedVector(message) : field(message, kind);
            }
            case "Image", "InferenceObject" ->
                throw ModelException.badRequest(
                        "images and objects cannot be embedded on the server; compute the vector in the client");
            case "SearchPoints", "SearchPointGroups" -> {
                ObjectNode search = object(message);
                JsonNode indices = search.remove("sparse_indices");
                yield indices == null ? search : search.set("vector", sparse(indices, search.get("vector")));
            }
            // REST tells a datetime range from a numeric one by its bounds, so it needs at least one.
            case "DatetimeRange" -> message.isEmpty() ? Trees.object("gte", Trees.scalar(MIN_TIME)) : object(message);
            case "PayloadIndexParams" -> {
                FieldDescriptor variant = variant(message);
                yield ((ObjectNode) field(message, variant))
                        .put("type", variant.getName().replace("_index_params", ""));
            }
            case "StemmingAlgorithm" ->
                ((ObjectNode) field(message, variant(message)))
                        .put("type", message.has(message.field("snowball")) ? "snowball" : "none");
            case "TextQuery" -> {
                ObjectNode query = object(message);
                JsonNode bm25 = query.remove("bm25");
                yield bm25 == null ? query : query.set("scoring", Trees.object("bm25", bm25));
            }
            case "ShardKeySelector" -> shardKeySelector(object(message));
            // Protobuf cannot tell an empty placement, which is invalid, from none.
            case "CreateShardKey" -> object(message).removeIf(member -> member.isArray() && member.isEmpty());
            case "IdfParams" -> message.has(message.field("corpus")) ? object(message) : Trees.scalar("global");
            case "KeywordPrefixParams" -> Trees.scalar(true);
            case "Disabled" -> Trees.scalar("Disabled");
            default -> unionOrObject(message);
        };
    }

    private static JsonNode shardKeySelector(ObjectNode selector) {
        JsonNode keys = selector.get("shard_keys");
        if (!selector.has("fallback")) {
            return keys;
        }
        if (keys.size() != 1) {
            throw ModelException.badRequest(
                    "a shard key selector with a fallback has " + keys.size() + " shard_keys; give exactly one");
        }
        return Trees.object("target", keys.get(0)).set("fallback", selector.get("fallback"));
    }

    private static JsonNode unionOrObject(RequestMessage message) {
        List<FieldDescriptor> fields = message.fields();
        boolean isUnion = !fields.isEmpty() && fields.getFirst().getRealContainingOneof() != null;
        if (isUnion || RestNames.isWrapper(message.type())) {
            FieldDescriptor variant = variant(message);
            if (RestNames.member(variant).untagged()) {
                return field(message, variant);
            }
        }
        return object(message);
    }

    /** Returns the field that is set in a union, or the only field of a wrapper. */
    private static FieldDescriptor variant(RequestMessage message) {
        FieldDescriptor first = message.fields().getFirst();
        Descriptors.OneofDescriptor union = first.getRealContainingOneof();
        if (union == null) {
            return first;
        }
        FieldDescriptor variant = message.variant(union);
        if (variant == null) {
            throw ModelException.malformed(message.type().getName() + " is incomplete; set one of "
                    + union.getFields().stream().map(FieldDescriptor::getName).toList());
        }
        return variant;
    }

    private static ObjectNode object(RequestMessage message) {
        ObjectNode tree = Trees.object();
        for (FieldDescriptor field : message.fields()) {
            if (!message.has(field) && field.hasPresence()) {
                continue;
            }
            String name = RestNames.member(field).name();
            JsonNode value = field(message, field);
            if (isInlined(field)) {
                tree.setAll((ObjectNode) value);
            } else if (tree.get(name) instanceof ArrayNode ids) {
                ids.addAll((ArrayNode) value); // A legacy recommendation lists ids and vectors separately.
            } else if (tree.replace(name, value) != null
                    && message.type().getName().equals("FieldCondition")) {
                throw ModelException.badRequest("a condition has both range and datetime_range; use two conditions");
            }
        }
        return tree;
    }

    /** REST puts {@code points} or {@code filter} directly into the operation. */
    private static boolean isInlined(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.MESSAGE
                && field.getMessageType().getName().equals("PointsSelector")
                && field.getRealContainingOneof() == null;
    }

    private static JsonNode field(RequestMessage message, FieldDescriptor field) {
        if (!field.isRepeated()) {
            return value(field, message.get(field));
        }
        // Apart from the weights of a fusion, only vectors have repeated fields of these types.
        if (field.getType() == FieldDescriptor.Type.FLOAT) {
            return new PackedArray.Components(message.floats(field));
        }
        if (field.getType() == FieldDescriptor.Type.UINT32) {
            return new PackedArray.Indices(message.ints(field));
        }
        List<Object> elements = message.list(field);
        if (field.isMapField()) {
            ObjectNode map = Trees.object();
            for (Object element : elements) {
                RequestMessage entry = (RequestMessage) element;
                map.set(
                        (String) entry.get(entry.fields().getFirst()),
                        field(entry, entry.fields().getLast()));
            }
            return map;
        }
        ArrayNode array = JsonNodeFactory.instance.arrayNode(elements.size());
        for (Object element : elements) {
            // Qdrant drops empty conditions, and clients send them for absent ones. Only reads get here with one.
            if (!(element instanceof RequestMessage child
                    && child.type().getName().equals("Condition")
                    && child.isEmpty())) {
                array.add(value(field, element));
            }
        }
        return array;
    }

    private static JsonNode value(FieldDescriptor field, Object value) {
        return switch (value) {
            case RequestMessage message -> of(message);
            case EnumValueDescriptor constant
            when constant.getIndex() < 0 ->
                throw ModelException.malformed(field.getName() + " is " + constant.getNumber() + ", but must be one of "
                        + field.getEnumType().getValues());
            case EnumValueDescriptor constant -> RestNames.constant(constant);
            case Integer number
            when field.getType() == FieldDescriptor.Type.UINT32 -> Trees.scalar(Integer.toUnsignedLong(number));
            case Long number
            when number < 0 && field.getType() == FieldDescriptor.Type.UINT64 ->
                Trees.object().numberNode(new BigInteger(Long.toUnsignedString(number)));
            default -> Trees.scalar(value);
        };
    }

    /** Older clients send only these fields. */
    private static JsonNode deprecatedVector(RequestMessage vector) {
        float[] data = vector.floats(vector.type().findFieldByNumber(Points.Vector.DATA_FIELD_NUMBER));
        FieldDescriptor indices = vector.type().findFieldByNumber(Points.Vector.INDICES_FIELD_NUMBER);
        if (vector.has(indices)) {
            return sparse(field(vector, indices), new PackedArray.Components(data));
        }
        FieldDescriptor rowCount = vector.type().findFieldByNumber(Points.Vector.VECTORS_COUNT_FIELD_NUMBER);
        if (!vector.has(rowCount)) {
            return new PackedArray.Components(data);
        }
        int count = (Integer) vector.get(rowCount);
        if (count < 1 || count > data.length || data.length % count != 0) {
            throw ModelException.invalid("vectors_count is " + Integer.toUnsignedString(count)
                    + ", but must divide the " + data.length + " components into rows of equal length");
        }
        int dimension = data.length / count;
        float[][] rows = new float[count][];
        Arrays.setAll(rows, row -> Arrays.copyOfRange(data, row * dimension, (row + 1) * dimension));
        return PointCodec.encodeVector(ValueRules.check(Vector.multi(rows)));
    }

    private static JsonNode sparse(JsonNode indices, JsonNode values) {
        return Trees.object("indices", indices).set("values", values);
    }

    private static JsonNode timestamp(long seconds, int nanos) {
        Checks.range("timestamp seconds", seconds, MIN_TIME.getEpochSecond(), MAX_TIME.getEpochSecond());
        Checks.range("timestamp nanos", nanos, 0, 999_999_999);
        return Trees.scalar(Instant.ofEpochSecond(seconds, nanos));
    }
}
