package io.grape.model.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.grape.model.ModelException;
import io.grape.model.Parsers;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the primitive types of an update body from untrusted bytes. A length is checked against the remaining bytes, and
 * charged to the heap estimate, before anything is allocated for it. Not thread-safe.
 */
final class BodyReader {
    private static final Parsers JSON = Parsers.json();
    private static final int MAX_SHARED_PATHS = 16;

    private final DirectBuffer body;
    private final @Nullable BatchHeap heap;
    private final List<PayloadPath> paths = new ArrayList<>();
    private int position;

    BodyReader(DirectBuffer body, @Nullable BatchHeap heap) {
        this.body = body;
        this.heap = heap;
    }

    void charge(long heapBytes) {
        if (heap != null) {
            heap.add(heapBytes);
        }
    }

    ModelException expected(String what) {
        return ModelException.malformed(
                "the operations do not parse: expected " + what + " near byte " + position + " of " + body.capacity());
    }

    void require(boolean condition, String what) {
        if (!condition) {
            throw expected(what);
        }
    }

    void requireEnd() {
        require(position == body.capacity(), "the end");
    }

    /** Consumes bytes, and returns the offset of the first. */
    private int take(long length) {
        require(length <= body.capacity() - position, "more bytes");
        int start = position;
        position += (int) length;
        return start;
    }

    int u8() {
        return Byte.toUnsignedInt(body.getByte(take(1)));
    }

    boolean bool() {
        int value = u8();
        require(value <= 1, "0 or 1");
        return value == 1;
    }

    <T> T code(List<T> valuesByCode) {
        int code = u8();
        require(code < valuesByCode.size(), "a known code");
        return valuesByCode.get(code);
    }

    long varint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int next = u8();
            require(shift < 63 || next == 1, "an integer of at most 64 bits");
            require(shift == 0 || next != 0, "the shortest form of an integer");
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    int count() {
        long value = varint();
        require(value >= 0 && value <= Integer.MAX_VALUE, "an integer below 2^31");
        return (int) value;
    }

    long signed() {
        long zigzag = varint();
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    long u64() {
        return body.getLong(take(Long.BYTES), LITTLE_ENDIAN);
    }

    double f64() {
        return Double.longBitsToDouble(u64());
    }

    /** Counts an array twice: as it is read, and as the characters or the stored form that it becomes. */
    private int takeArray(long lengthBytes) {
        int start = take(lengthBytes);
        charge(BatchHeap.ARRAY_BYTES + 2 * lengthBytes);
        return start;
    }

    float[] floats() {
        int count = count();
        int start = takeArray((long) count * Float.BYTES);
        float[] values = new float[count];
        for (int i = 0; i < count; i++) {
            values[i] = body.getFloat(start + i * Float.BYTES, LITTLE_ENDIAN);
        }
        return values;
    }

    int[] ints(int count) {
        int start = takeArray((long) count * Integer.BYTES);
        int[] values = new int[count];
        Arrays.setAll(values, i -> body.getInt(start + i * Integer.BYTES, LITTLE_ENDIAN));
        return values;
    }

    byte[] bytes() {
        int length = count();
        int start = takeArray(length);
        byte[] value = new byte[length];
        body.getBytes(start, value);
        return value;
    }

    String string() {
        byte[] utf8 = bytes();
        String value = new String(utf8, StandardCharsets.UTF_8);
        // Invalid bytes become replacement characters.
        require(value.indexOf(0xFFFD) < 0 || Arrays.equals(value.getBytes(StandardCharsets.UTF_8), utf8), "UTF-8");
        return value;
    }

    /** Returns an equal path that was read earlier, if any. Copies of a few paths would be most of a large filter's heap. */
    PayloadPath share(PayloadPath path) {
        int known = paths.indexOf(path);
        if (known < 0 && paths.size() < MAX_SHARED_PATHS) {
            paths.add(path);
        }
        return known < 0 ? path : paths.get(known);
    }

    JsonNode json() {
        byte[] text = bytes();
        if (text.length == 0) {
            return Payloads.empty();
        }
        if (heap != null) {
            heap.addJson(text);
        }
        return JSON.parse(text);
    }

    ObjectNode payload() {
        JsonNode value = json();
        require(value.isObject(), "a JSON object");
        return (ObjectNode) value;
    }

    <T> @Nullable T optional(Function<BodyReader, T> format) {
        return bool() ? format.apply(this) : null;
    }

    <T> List<T> list(Function<BodyReader, T> format) {
        int count = count();
        require(count <= body.capacity() - position, "a byte or more for each element");
        charge((long) count * BatchHeap.ELEMENT_BYTES);
        List<T> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(format.apply(this));
        }
        return values;
    }
}
