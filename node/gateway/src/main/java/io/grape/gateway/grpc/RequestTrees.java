package io.grape.gateway.grpc;

import com.google.common.primitives.Floats;
import com.google.common.primitives.Ints;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.qdrant.client.grpc.Collections;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a request message to the equivalent REST body, so that both protocols share one decoder with its defaults
 * and validation. The conversion follows the descriptors, which means that no field can be overlooked.
 */
final class RequestTrees {
    /** The range of {@code google.protobuf.Timestamp}. */
    private static final Instant MIN_TIME = Instant.parse("0001-01-01T00:00:00Z");

    private static final Instant MAX_TIME = Instant.parse("9999-12-31T23:59:59Z");

    /** The types from Qdrant that occur in Grape's own requests, which have no generated classes. */
    private static final Map<Descriptor, Message> GENERATED = Map.of(
            Value.getDescriptor(), Value.getDefaultInstance(),
            Points.PointsSelector.getDescriptor(), Points.PointsSelector.getDefaultInstance(),
            Points.PointsUpdateOperation.getDescriptor(), Points.PointsUpdateOperation.getDefaultInstance());

    private RequestTrees() {}

    /** Returns the tree; throws {@link ModelException} if the message has no REST equivalent. */
    static JsonNode of(Message message) {
        return switch (message) {
            case DynamicMessage dynamic
            when GENERATED.containsKey(dynamic.getDescriptorForType()) -> of(generated(dynamic));
            case Value value -> Values.toJson(value);
            case Timestamp time -> timestamp(time);
            case Points.DenseVector dense -> PointCodec.encodeVector(Vector.dense(Floats.toArray(dense.getDataList())));
            case Points.SparseVector sparse -> sparse(sparse.getIndicesList(), sparse.getValuesList());
            case Points.Vector vector -> vector(vector);
            case Points.Image _, Points.InferenceObject _ ->
                throw ModelException.badRequest(
                        "images and objects cannot be embedded on the server; compute the vector in the client");
            case Points.SearchPoints search
            when search.hasSparseIndices() ->
                object(search).set("vector", sparse(search.getSparseIndices().getDataList(), search.getVectorList()));
            case Points.SearchPointGroups search
            when search.hasSparseIndices() ->
                object(search).set("vector", sparse(search.getSparseIndices().getDataList(), search.getVectorList()));
            // REST tells a datetime range from a numeric one by its bounds, so it needs at least one.
            case Common.DatetimeRange range
            when range.getSerializedSize() == 0 -> Trees.object("gte", Trees.scalar(MIN_TIME));
            case Collections.PayloadIndexParams params -> {
                FieldDescriptor variant = variant(params);
                yield ((ObjectNode) field(params, variant))
                        .put("type", variant.getName().replace("_index_params", ""));
            }
            case Collections.StemmingAlgorithm stemmer ->
                ((ObjectNode) field(stemmer, variant(stemmer)))
                        .put("type", stemmer.hasSnowball() ? "snowball" : "none");
            case Collections.KeywordPrefixParams _ -> Trees.scalar(true);
            case Collections.Disabled _ -> Trees.scalar("Disabled");
            default -> unionOrObject(message);
        };
    }

    private static Message generated(DynamicMessage dynamic) {
        try {
            return Objects.requireNonNull(GENERATED.get(dynamic.getDescriptorForType()))
                    .getParserForType()
                    .parseFrom(dynamic.toByteString());
        } catch (InvalidProtocolBufferException ex) {
            throw new IllegalStateException("a parsed message cannot be parsed again", ex);
        }
    }

    private static JsonNode unionOrObject(Message message) {
        Descriptor type = message.getDescriptorForType();
        boolean isUnion =
                !type.getFields().isEmpty() && type.getFields().getFirst().getRealContainingOneof() != null;
        if (isUnion || RestNames.isWrapper(type)) {
            FieldDescriptor variant = variant(message);
            if (RestNames.member(variant).untagged()) {
                return field(message, variant);
            }
        }
        return object(message);
    }

    /** Returns the field that is set in a union, or the only field of a wrapper. */
    private static FieldDescriptor variant(Message message) {
        Descriptor type = message.getDescriptorForType();
        if (type.getRealOneofs().isEmpty()) {
            return type.getFields().getFirst();
        }
        Descriptors.OneofDescriptor union = type.getRealOneofs().getFirst();
        if (!message.hasOneof(union)) {
            throw ModelException.malformed(type.getName() + " is incomplete; set one of "
                    + union.getFields().stream().map(FieldDescriptor::getName).toList());
        }
        return message.getOneofFieldDescriptor(union);
    }

    private static ObjectNode object(Message message) {
        ObjectNode tree = Trees.object();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.hasPresence() && !message.hasField(field)) {
                continue;
            }
            String name = RestNames.member(field).name();
            JsonNode value = field(message, field);
            if (isInlined(field)) {
                tree.setAll((ObjectNode) value);
            } else if (tree.get(name) instanceof ArrayNode ids) {
                ids.addAll((ArrayNode) value); // A legacy recommendation lists ids and vectors separately.
            } else if (tree.replace(name, value) != null && message instanceof Common.FieldCondition) {
                throw ModelException.badRequest("a condition has both range and datetime_range; use two conditions");
            }
        }
        return tree;
    }

    /** REST puts {@code points} or {@code filter} directly into the operation. */
    private static boolean isInlined(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.MESSAGE
                && field.getMessageType().equals(Points.PointsSelector.getDescriptor())
                && field.getRealContainingOneof() == null;
    }

    private static JsonNode field(Message message, FieldDescriptor field) {
        if (!field.isRepeated()) {
            return value(field, message.getField(field));
        }
        List<?> elements = (List<?>) message.getField(field);
        ObjectNode map = Trees.object();
        if (field.isMapField()) {
            List<FieldDescriptor> keyAndValue = field.getMessageType().getFields();
            for (Object element : elements) {
                Message entry = (Message) element;
                map.set((String) entry.getField(keyAndValue.getFirst()), field(entry, keyAndValue.getLast()));
            }
            return map;
        }
        ArrayNode array = map.arrayNode(elements.size());
        for (Object element : elements) {
            // Qdrant drops empty conditions, and clients send them for absent ones. Only reads get here with one.
            if (!(element instanceof Common.Condition condition && condition.getSerializedSize() == 0)) {
                array.add(value(field, element));
            }
        }
        return array;
    }

    private static JsonNode value(FieldDescriptor field, Object value) {
        return switch (value) {
            case Message message -> of(message);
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

    @SuppressWarnings("deprecation") // Older clients send only the deprecated fields.
    private static JsonNode vector(Points.Vector vector) {
        if (vector.getVectorCase() != Points.Vector.VectorCase.VECTOR_NOT_SET) {
            return field(vector, variant(vector));
        }
        if (vector.hasIndices()) {
            return sparse(vector.getIndices().getDataList(), vector.getDataList());
        }
        float[] data = Floats.toArray(vector.getDataList());
        if (!vector.hasVectorsCount()) {
            return PointCodec.encodeVector(Vector.dense(data));
        }
        int count = vector.getVectorsCount();
        if (count < 1 || count > data.length || data.length % count != 0) {
            throw ModelException.invalid("vectors_count is " + Integer.toUnsignedString(count)
                    + ", but must divide the " + data.length + " components into rows of equal length");
        }
        int dimension = data.length / count;
        float[][] rows = new float[count][];
        Arrays.setAll(rows, row -> Arrays.copyOfRange(data, row * dimension, (row + 1) * dimension));
        return PointCodec.encodeVector(Vector.multi(rows));
    }

    private static JsonNode sparse(List<Integer> indices, List<Float> values) {
        return PointCodec.encodeVector(Vector.sparse(Ints.toArray(indices), Floats.toArray(values)));
    }

    private static JsonNode timestamp(Timestamp time) {
        Checks.range("timestamp seconds", time.getSeconds(), MIN_TIME.getEpochSecond(), MAX_TIME.getEpochSecond());
        Checks.range("timestamp nanos", time.getNanos(), 0, 999_999_999);
        return Trees.scalar(Instant.ofEpochSecond(time.getSeconds(), time.getNanos()));
    }
}
