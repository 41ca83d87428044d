package io.grape.model.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.json.Trees;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Writes the primitive types of an update body, or only counts their bytes. Not thread-safe. */
final class BodyWriter {
    private final @Nullable MutableDirectBuffer target;
    private long position;

    /** Creates a writer. Without a target, it neither reads vectors nor serializes payloads. */
    BodyWriter(@Nullable MutableDirectBuffer target, int offset) {
        this.target = target;
        position = offset;
    }

    long position() {
        return position;
    }

    BodyWriter u8(int value) {
        if (target != null) {
            target.putByte((int) position, (byte) value);
        }
        position++;
        return this;
    }

    BodyWriter bool(boolean value) {
        return u8(value ? 1 : 0);
    }

    <T> BodyWriter code(T value, List<T> valuesByCode) {
        return u8(valuesByCode.indexOf(value));
    }

    BodyWriter varint(long value) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            u8((int) rest | 0x80);
        }
        return u8((int) rest);
    }

    BodyWriter signed(long value) {
        return varint((value << 1) ^ (value >> 63));
    }

    BodyWriter u64(long value) {
        if (target != null) {
            target.putLong((int) position, value, LITTLE_ENDIAN);
        }
        position += Long.BYTES;
        return this;
    }

    BodyWriter f64(double value) {
        return u64(Double.doubleToRawLongBits(value));
    }

    BodyWriter floats(float[] values) {
        varint(values.length);
        for (int i = 0; target != null && i < values.length; i++) {
            target.putFloat((int) position + i * Float.BYTES, values[i], LITTLE_ENDIAN);
        }
        position += (long) values.length * Float.BYTES;
        return this;
    }

    BodyWriter ints(int[] values) {
        for (int i = 0; target != null && i < values.length; i++) {
            target.putInt((int) position + i * Integer.BYTES, values[i], LITTLE_ENDIAN);
        }
        position += (long) values.length * Integer.BYTES;
        return this;
    }

    BodyWriter bytes(byte[] value) {
        varint(value.length);
        if (target != null) {
            target.putBytes((int) position, value);
        }
        position += value.length;
        return this;
    }

    BodyWriter string(String value) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        // The conversion replaces an unpaired surrogate, after which a filter would select other points.
        if (!new String(utf8, StandardCharsets.UTF_8).equals(value)) {
            throw ModelException.malformed(
                    "the value cannot be encoded: a string has an unpaired surrogate; use valid Unicode");
        }
        return bytes(utf8);
    }

    BodyWriter json(JsonNode value) {
        if (value.isObject() && value.isEmpty()) {
            return varint(0);
        }
        if (target != null) {
            return bytes(Trees.toJsonBytes(value));
        }
        long length = Payloads.size(value);
        position += length;
        return varint(length);
    }

    <T> BodyWriter put(T value, BiConsumer<BodyWriter, T> format) {
        format.accept(this, value);
        return this;
    }

    <T> BodyWriter optional(@Nullable T value, BiConsumer<BodyWriter, T> format) {
        return value == null ? bool(false) : bool(true).put(value, format);
    }

    <T> BodyWriter list(Collection<T> values, BiConsumer<BodyWriter, T> format) {
        varint(values.size());
        values.forEach(value -> format.accept(this, value));
        return this;
    }
}
