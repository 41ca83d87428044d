package io.grape.ingest.format;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * The type of the elements of a binary array, in NumPy's terms.
 *
 * @param kind f (float), i (signed), u (unsigned), b (boolean), S (UTF-8) or U (UTF-32)
 * @param bytes size of an element
 * @param order byte order
 */
record ElementType(char kind, int bytes, ByteOrder order) {
    static final ElementType FLOAT32 = parse("<f4");
    static final ElementType INT32 = parse("<i4");
    static final ElementType INT8 = parse("|i1");
    static final ElementType UINT8 = parse("|u1");

    static boolean isSupported(String dtype) {
        return dtype.matches("[<>|](f[248]|[iu][1248]|b1|[SU][1-9]\\d{0,5})");
    }

    static ElementType parse(String dtype) {
        char kind = dtype.charAt(1);
        return new ElementType(
                kind,
                Integer.parseInt(dtype.substring(2)) * (kind == 'U' ? 4 : 1),
                dtype.charAt(0) == '>' ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
    }

    Object readList(byte[] elements) {
        return readList(ByteBuffer.wrap(elements).order(order));
    }

    /** Reads the rest of a buffer as a list, without losing precision. */
    Object readList(ByteBuffer buffer) {
        int count = buffer.remaining() / bytes;
        if (kind == 'f' && bytes == 8) {
            double[] doubles = new double[count];
            buffer.asDoubleBuffer().get(doubles);
            return doubles;
        }
        if (kind != 'f' && !(bytes == 1 && (kind == 'i' || kind == 'u'))) {
            return IntStream.range(0, count).mapToObj(_ -> read(buffer)).toList();
        }
        float[] floats = new float[count];
        readFloats(buffer, floats);
        return floats;
    }

    /** Returns whether {@link #readFloats} supports this type. */
    boolean isComponent() {
        return kind == 'f' || kind == 'i' || (kind == 'u' && bytes < Long.BYTES);
    }

    void readFloats(ByteBuffer buffer, float[] floats) {
        if (kind == 'f' && bytes == Float.BYTES) {
            int start = buffer.position();
            for (int i = 0; i < floats.length; i++) {
                floats[i] = buffer.getFloat(start + i * Float.BYTES);
            }
            return;
        }
        for (int i = 0; i < floats.length; i++) {
            floats[i] = kind != 'f'
                    ? (float) integer(buffer)
                    : bytes == 2 ? Float.float16ToFloat(buffer.getShort()) : (float) buffer.getDouble();
        }
    }

    Object read(ByteBuffer buffer) {
        return switch (kind) {
            case 'f' ->
                switch (bytes) {
                    case 2 -> Float.float16ToFloat(buffer.getShort());
                    case 4 -> buffer.getFloat();
                    default -> buffer.getDouble();
                };
            case 'b' -> buffer.get() != 0;
            case 'i' -> integer(buffer);
            case 'u' -> unsigned(integer(buffer));
            default -> text(buffer);
        };
    }

    static Number unsigned(long bits) {
        return bits >= 0 ? Long.valueOf(bits) : new BigInteger(Long.toUnsignedString(bits));
    }

    private long integer(ByteBuffer buffer) {
        long value = switch (bytes) {
            case 1 -> buffer.get();
            case 2 -> buffer.getShort();
            case 4 -> buffer.getInt();
            default -> buffer.getLong();
        };
        return kind == 'u' ? value & (-1L >>> (Long.SIZE - Byte.SIZE * bytes)) : value;
    }

    private String text(ByteBuffer buffer) {
        byte[] padded = new byte[bytes];
        buffer.get(padded);
        return new String(
                        padded,
                        kind == 'S'
                                ? StandardCharsets.UTF_8
                                : order.equals(ByteOrder.BIG_ENDIAN)
                                        ? StandardCharsets.UTF_32BE
                                        : StandardCharsets.UTF_32LE)
                .replaceFirst("\0+$", "");
    }
}
