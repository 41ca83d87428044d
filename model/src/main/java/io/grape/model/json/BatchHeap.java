package io.grape.model.json;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;

/**
 * Estimates the heap needed to decode the body of an {@code Update} message, by reading its tokens. One byte of CBOR or of a
 * payload can become a hundred bytes of objects. The sizes assume compressed pointers.
 */
public final class BatchHeap {
    /** The heap that every leader allows one update: enough for an entry of vectors, or for the longest text condition. */
    public static final long MIN_SHARE_BYTES = 32L << 20;

    private static final int REFERENCE_BYTES = 6;
    private static final int NUMBER_BYTES = 24;
    private static final int STRING_BYTES = 64;
    private static final int CONTAINER_BYTES = 128;
    private static final int MEMBER_BYTES = 80;

    /** Outside a payload, a scalar or a step of a path also becomes an object of the model. */
    private static final int MODEL_BYTES = 40;

    /** Far above any finite double. Merely printing a number of megabytes takes minutes. */
    private static final int MAX_NUMBER_BITS = 8192;

    private final long limitBytes;
    private long bytes;

    /** The result of {@code readBinaryValue} is not the length of every chunked string. */
    private final OutputStream counter = new OutputStream() {
        @Override
        public void write(int b) {
            bytes += 2;
        }

        @Override
        public void write(byte[] chunk, int offset, int length) {
            bytes += 2L * length;
        }
    };

    private BatchHeap(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Returns the estimate in bytes, or stops at some value above {@code limitBytes}. Thread-safe.
     *
     * @throws ModelException if the body or a payload in it does not parse
     */
    public static long estimate(byte[] body, long limitBytes) {
        return estimate(body, 0, body.length, limitBytes);
    }

    /** Estimates a body within a larger array, like {@link #estimate(byte[], long)}. */
    public static long estimate(byte[] frame, int offset, int length, long limitBytes) {
        BatchHeap heap = new BatchHeap(limitBytes);
        try (JsonParser parser = Trees.CBOR_PARSERS.open(frame, offset, length)) {
            heap.addTokens(parser, false);
        } catch (RuntimeException cause) {
            throw ModelException.malformed("the operations do not parse: " + cause.getMessage());
        }
        return heap.bytes;
    }

    private void addTokens(JsonParser parser, boolean isPayload) {
        for (JsonToken token = parser.nextToken(); token != null && bytes <= limitBytes; token = parser.nextToken()) {
            bytes += token.isScalarValue() && !isPayload ? REFERENCE_BYTES + MODEL_BYTES : REFERENCE_BYTES;
            switch (token) {
                case START_OBJECT, START_ARRAY -> bytes += CONTAINER_BYTES;
                case PROPERTY_NAME ->
                    bytes += MEMBER_BYTES + parser.currentName().length();
                case VALUE_STRING -> addString(parser, isPayload);
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> addNumber(parser);
                case VALUE_EMBEDDED_OBJECT -> addBinary(parser);
                default -> {}
            }
        }
    }

    private void addString(JsonParser parser, boolean isPayload) {
        bytes += STRING_BYTES + (long) Character.BYTES * parser.getStringLength();
        if (!isPayload && isIn(parser, "key", "keys")) {
            long steps = 1
                    + parser.getString()
                            .chars()
                            .filter(c -> c == '.' || c == '[')
                            .count();
            bytes += steps * (STRING_BYTES + MODEL_BYTES);
        }
    }

    private void addNumber(JsonParser parser) {
        JsonParser.NumberType type = parser.getNumberType();
        if (type == JsonParser.NumberType.BIG_INTEGER || type == JsonParser.NumberType.BIG_DECIMAL) {
            Number number = parser.getNumberValue();
            BigInteger digits = number instanceof BigDecimal decimal ? decimal.unscaledValue() : (BigInteger) number;
            Checks.range("number of bits in a number", digits.bitLength(), 0, MAX_NUMBER_BITS);
            bytes += CONTAINER_BYTES + digits.bitLength() / Byte.SIZE;
        }
        // Jackson shares the nodes of single digits.
        boolean isShared = type == JsonParser.NumberType.INT && parser.getIntValue() >= 0 && parser.getIntValue() <= 9;
        bytes += isShared ? 0 : NUMBER_BYTES;
    }

    /** Counts a byte string twice: as it is read, and as the components of a vector or the stored form of a payload. */
    private void addBinary(JsonParser parser) {
        if (!isIn(parser, "payload", "payloads") || isNamedVector(parser)) {
            bytes += STRING_BYTES;
            parser.readBinaryValue(counter);
        } else if (parser.getEmbeddedObject() instanceof byte[] packed) {
            bytes += STRING_BYTES + 2L * packed.length;
            try (JsonParser payload = Trees.JSON_PARSERS.open(packed, 0, packed.length)) {
                addTokens(payload, true);
            }
        }
    }

    /** Returns whether the current value is the named member, or an element of the named array. */
    private static boolean isIn(JsonParser parser, String member, String array) {
        TokenStreamContext context = parser.streamReadContext();
        return context.inArray()
                ? array.equals(context.getParent().currentName())
                : member.equals(context.currentName());
    }

    /** A vector may be named "payload". */
    private static boolean isNamedVector(JsonParser parser) {
        TokenStreamContext context = parser.streamReadContext();
        String owner =
                (context.inArray() ? context.getParent() : context).getParent().currentName();
        return "vector".equals(owner) || "vectors".equals(owner);
    }
}
