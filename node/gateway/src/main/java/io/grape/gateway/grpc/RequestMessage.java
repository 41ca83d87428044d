package io.grape.gateway.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A parsed protobuf message of any type. It differs from {@code DynamicMessage}, which boxes every component of a vector,
 * and from generated classes, which copy a vector several times and need Java reflection to be read by descriptor.
 *
 * <p>Follows <a href="https://protobuf.dev/programming-guides/encoding/">the encoding specification</a>: the last value
 * of a scalar or oneof wins, messages are merged, and repeated numbers may be packed or not. Immutable once parsed.
 */
final class RequestMessage {
    /** A descriptor creates a new list on every call. */
    private static final Map<Descriptor, List<FieldDescriptor>> FIELDS = new ConcurrentHashMap<>();

    private final Descriptor type;
    private final List<FieldDescriptor> fields;

    /** By field index. Repeated floats are a {@link FloatBuffer}, and repeated uint32 an {@link IntArrayList}. */
    private final @Nullable Object[] values;

    private RequestMessage(Descriptor type) {
        this.type = type;
        fields = FIELDS.computeIfAbsent(type, key -> List.copyOf(key.getFields()));
        values = new Object[fields.size()];
    }

    /** Parses a message whose fields, wire types and depth {@link RequestScanner} has accepted. */
    static RequestMessage parse(byte[] bytes, Descriptor type) throws IOException {
        RequestMessage message = new RequestMessage(type);
        message.merge(CodedInputStream.newInstance(bytes), bytes);
        return message;
    }

    private void merge(CodedInputStream in, byte[] bytes) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                in.skipField(tag);
                continue;
            }
            boolean isPacked =
                    field.isPackable() && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (!field.isRepeated()) {
                set(field, read(field, in, bytes));
            } else if (field.getType() == FieldDescriptor.Type.FLOAT) {
                int length = isPacked ? in.readRawVarint32() : Float.BYTES;
                in.skipRawBytes(length);
                addFloats(field, ByteBuffer.wrap(bytes, in.getTotalBytesRead() - length, length));
            } else if (isPacked) {
                int outer = in.pushLimit(in.readRawVarint32());
                while (!in.isAtEnd()) {
                    add(field, in, bytes);
                }
                in.popLimit(outer);
            } else {
                add(field, in, bytes);
            }
        }
    }

    private Object read(FieldDescriptor field, CodedInputStream in, byte[] bytes) throws IOException {
        return switch (field.getType()) {
            case MESSAGE -> {
                RequestMessage message = values[field.getIndex()] instanceof RequestMessage earlier
                        ? earlier
                        : new RequestMessage(field.getMessageType());
                int outer = in.pushLimit(in.readRawVarint32());
                message.merge(in, bytes);
                in.popLimit(outer);
                yield message;
            }
            case STRING -> in.readStringRequireUtf8();
            case BOOL -> in.readBool();
            case INT32, UINT32 -> in.readInt32();
            case INT64, UINT64 -> in.readInt64();
            case FLOAT -> in.readFloat();
            case DOUBLE -> in.readDouble();
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(in.readEnum());
            default -> throw new InvalidProtocolBufferException(field.getName() + " has an unsupported type");
        };
    }

    private void set(FieldDescriptor field, Object value) {
        OneofDescriptor union = field.getRealContainingOneof();
        for (int i = 0; union != null && i < union.getFieldCount(); i++) {
            values[union.getField(i).getIndex()] = null;
        }
        values[field.getIndex()] = value;
    }

    private void add(FieldDescriptor field, CodedInputStream in, byte[] bytes) throws IOException {
        if (!has(field)) {
            values[field.getIndex()] =
                    field.getType() == FieldDescriptor.Type.UINT32 ? new IntArrayList() : new ArrayList<>();
        }
        if (values[field.getIndex()] instanceof IntArrayList ints) {
            ints.addInt(in.readUInt32());
        } else {
            list(field).add(read(field, in, bytes));
        }
    }

    private void addFloats(FieldDescriptor field, ByteBuffer run) throws IOException {
        if (run.remaining() % Float.BYTES != 0) {
            throw new InvalidProtocolBufferException(field.getName() + " ends within a float");
        }
        FloatBuffer added = run.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
        FloatBuffer all = values[field.getIndex()] instanceof FloatBuffer earlier
                ? earlier
                : FloatBuffer.allocate(added.remaining());
        if (all.remaining() < added.remaining()) {
            all = FloatBuffer.allocate(2 * all.position() + added.remaining()).put(all.flip());
        }
        values[field.getIndex()] = all.put(added);
    }

    Descriptor type() {
        return type;
    }

    List<FieldDescriptor> fields() {
        return fields;
    }

    FieldDescriptor field(String name) {
        return type.findFieldByName(name);
    }

    /** Returns whether the field occurred, even if with its default value. */
    boolean has(FieldDescriptor field) {
        return values[field.getIndex()] != null;
    }

    /** Returns whether no field occurred. */
    boolean isEmpty() {
        return Arrays.stream(values).allMatch(Objects::isNull);
    }

    /** Returns the field that is set in a oneof, or null. */
    @Nullable
    FieldDescriptor variant(OneofDescriptor union) {
        for (int i = 0; i < union.getFieldCount(); i++) {
            if (has(union.getField(i))) {
                return union.getField(i);
            }
        }
        return null;
    }

    /** Returns the value of a singular field, or its default. */
    Object get(FieldDescriptor field) {
        Object value = values[field.getIndex()];
        if (value != null) {
            return value;
        }
        return field.getType() == FieldDescriptor.Type.MESSAGE
                ? new RequestMessage(field.getMessageType())
                : field.getDefaultValue();
    }

    Object get(String name) {
        return get(field(name));
    }

    /** Returns the elements of a repeated field other than floats, or the entries of a map. */
    @SuppressWarnings("unchecked")
    List<Object> list(FieldDescriptor field) {
        return values[field.getIndex()] instanceof List<?> elements ? (List<Object>) elements : List.of();
    }

    /** Returns the elements of a repeated float field, without a copy if they arrived as one packed run. */
    float[] floats(FieldDescriptor field) {
        if (values[field.getIndex()] instanceof FloatBuffer floats) {
            return floats.hasRemaining() ? Arrays.copyOf(floats.array(), floats.position()) : floats.array();
        }
        return new float[0];
    }

    /** Returns the elements of a repeated uint32 field. */
    int[] ints(FieldDescriptor field) {
        return values[field.getIndex()] instanceof IntArrayList ints ? ints.toIntArray() : new int[0];
    }
}
