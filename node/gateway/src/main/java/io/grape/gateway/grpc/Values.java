package io.grape.gateway.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grape.model.Parsers;
import io.grape.model.Payloads;
import io.qdrant.client.grpc.JsonWithInt.ListValue;
import io.qdrant.client.grpc.JsonWithInt.Struct;
import io.qdrant.client.grpc.JsonWithInt.Value;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.ExpandableArrayBuffer;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Encodes JSON as Qdrant's {@code Value}, which unlike protobuf's own keeps integers apart from floats. It writes the wire format
 * directly, because building, measuring and writing a message for each value takes several times as long as the search.
 */
final class Values {
    private static final Parsers PARSERS = Parsers.json();
    private static final int MAP_KEY = 1;
    private static final int MAP_VALUE = 2;
    private static final int TAG_TYPE_BITS = 3;
    private static final int VARINT_BITS = 7;
    private static final int VARINT_CONTINUES = 1 << VARINT_BITS;

    private final JsonParser parser;
    private final ExpandableArrayBuffer out;
    private int end;

    private Values(JsonParser parser, int expectedBytes) {
        this.parser = parser;
        this.out = new ExpandableArrayBuffer(expectedBytes);
        parser.nextToken();
    }

    static Value fromJson(JsonNode node) {
        try (JsonParser parser = node.traverse(ObjectReadContext.empty())) {
            Values encoder = new Values(parser, ExpandableArrayBuffer.INITIAL_CAPACITY);
            encoder.writeValue();
            return Value.parser().parseFrom(encoder.out.byteArray(), 0, encoder.end);
        } catch (InvalidProtocolBufferException ex) {
            throw new IllegalStateException(ex);
        }
    }

    /** Returns a payload as the entries of a map field. They are written like known ones, but the message's getters omit them. */
    static UnknownFieldSet entries(int fieldNumber, ObjectNode payload) {
        byte[] stored = Payloads.unparsed(payload);
        if (stored == null && payload.isEmpty()) {
            return UnknownFieldSet.getDefaultInstance();
        }
        UnknownFieldSet.Field.Builder entries = UnknownFieldSet.Field.newBuilder();
        try (JsonParser parser =
                stored == null ? payload.traverse(ObjectReadContext.empty()) : PARSERS.open(stored, 0, stored.length)) {
            Values encoder =
                    new Values(parser, stored == null ? ExpandableArrayBuffer.INITIAL_CAPACITY : stored.length * 3 / 2);
            while (parser.nextName() != null) {
                int start = encoder.end;
                encoder.writeEntry();
                // Later entries leave these bytes unchanged, also if they move to a larger array.
                entries.addLengthDelimited(
                        UnsafeByteOperations.unsafeWrap(encoder.out.byteArray(), start, encoder.end - start));
            }
        }
        return UnknownFieldSet.newBuilder()
                .addField(fieldNumber, entries.build())
                .build();
    }

    private void writeEntry() {
        writeString(MAP_KEY, parser.currentName());
        parser.nextToken();
        int start = beginMessage(MAP_VALUE);
        writeValue();
        endMessage(start);
    }

    private void writeValue() {
        switch (parser.currentToken()) {
            case VALUE_STRING -> writeString(Value.STRING_VALUE_FIELD_NUMBER, parser.getString());
            case VALUE_TRUE -> writeInteger(Value.BOOL_VALUE_FIELD_NUMBER, 1);
            case VALUE_FALSE -> writeInteger(Value.BOOL_VALUE_FIELD_NUMBER, 0);
            case VALUE_NUMBER_FLOAT -> writeDouble(parser.getDoubleValue());
            case VALUE_NUMBER_INT -> {
                if (parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
                    // The format has no integer outside the signed 64-bit range.
                    writeDouble(parser.getBigIntegerValue().doubleValue());
                } else {
                    writeInteger(Value.INTEGER_VALUE_FIELD_NUMBER, parser.getLongValue());
                }
            }
            case START_ARRAY -> writeList();
            case START_OBJECT -> writeStruct();
            default -> writeInteger(Value.NULL_VALUE_FIELD_NUMBER, 0);
        }
    }

    private void writeList() {
        int list = beginMessage(Value.LIST_VALUE_FIELD_NUMBER);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            int element = beginMessage(ListValue.VALUES_FIELD_NUMBER);
            writeValue();
            endMessage(element);
        }
        endMessage(list);
    }

    private void writeStruct() {
        int struct = beginMessage(Value.STRUCT_VALUE_FIELD_NUMBER);
        while (parser.nextName() != null) {
            int entry = beginMessage(Struct.FIELDS_FIELD_NUMBER);
            writeEntry();
            endMessage(entry);
        }
        endMessage(struct);
    }

    private void writeString(int fieldNumber, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        writeTag(fieldNumber, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        writeVarint(bytes.length);
        out.putBytes(end, bytes);
        end += bytes.length;
    }

    private void writeInteger(int fieldNumber, long value) {
        writeTag(fieldNumber, WireFormat.WIRETYPE_VARINT);
        writeVarint(value);
    }

    private void writeDouble(double value) {
        writeTag(Value.DOUBLE_VALUE_FIELD_NUMBER, WireFormat.WIRETYPE_FIXED64);
        out.putDouble(end, value, ByteOrder.LITTLE_ENDIAN);
        end += Double.BYTES;
    }

    /** Leaves one byte for the length, which suffices for most values, and returns where the content starts. */
    private int beginMessage(int fieldNumber) {
        writeTag(fieldNumber, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        writeVarint(0);
        return end;
    }

    private void endMessage(int start) {
        int length = end - start;
        int missingBytes = CodedOutputStream.computeUInt32SizeNoTag(length) - 1;
        if (missingBytes > 0) {
            out.checkLimit(end + missingBytes);
            System.arraycopy(out.byteArray(), start, out.byteArray(), start + missingBytes, length);
        }
        end = start - 1;
        writeVarint(length);
        end += length;
    }

    private void writeTag(int fieldNumber, int wireType) {
        writeVarint((fieldNumber << TAG_TYPE_BITS) | wireType);
    }

    private void writeVarint(long value) {
        long rest = value;
        for (; rest >>> VARINT_BITS != 0; rest >>>= VARINT_BITS) {
            out.putByte(end++, (byte) (rest | VARINT_CONTINUES));
        }
        out.putByte(end++, (byte) rest);
    }
}
