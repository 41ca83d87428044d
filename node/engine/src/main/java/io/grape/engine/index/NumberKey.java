package io.grape.engine.index;

import io.grape.model.Scalars;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigInteger;
import java.nio.ByteOrder;
import org.apache.lucene.util.NumericUtils;

/**
 * A number in an index. Keys have the order of {@link Scalars#compareNumbers}, and represent all doubles and all signed and
 * unsigned 64-bit integers exactly. The packed form is both components in big-endian order with inverted sign bits, in 8 and
 * 2 bytes.
 *
 * @param rounded the nearest double, as a sortable long
 * @param remainder the number minus that double; at most 1,024 in magnitude for a 64-bit integer
 */
record NumberKey(long rounded, int remainder) implements Comparable<NumberKey> {
    static final NumberKey MIN = new NumberKey(Long.MIN_VALUE, 0);
    static final NumberKey MAX = new NumberKey(Long.MAX_VALUE, 0);

    private static final VarHandle SHORTS = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

    /** Stands for all larger remainders. Such a key still compares correctly with exact keys, so it can be a bound. */
    private static final int SATURATED = 1 << 14;

    /** Returns the key of a {@linkplain Scalars#canonical canonical} number. */
    static NumberKey of(Number number) {
        double nearest = number.doubleValue();
        long rounded = NumericUtils.doubleToSortableLong(nearest);
        if (number instanceof Double) {
            return new NumberKey(rounded, 0);
        }
        if (Math.abs(nearest) < 0x1p63) {
            return new NumberKey(rounded, (int) (number.longValue() - (long) nearest));
        }
        BigInteger remainder = Scalars.toBigInteger(number).subtract(Scalars.toBigInteger(nearest));
        return new NumberKey(rounded, (int) Math.clamp(remainder.doubleValue(), -SATURATED, SATURATED));
    }

    static NumberKey unpack(byte[] packed) {
        short remainder = (short) SHORTS.get(packed, Long.BYTES);
        return new NumberKey(NumericUtils.sortableBytesToLong(packed, 0), remainder ^ Short.MIN_VALUE);
    }

    byte[] pack() {
        byte[] packed = new byte[Long.BYTES + Short.BYTES];
        NumericUtils.longToSortableBytes(rounded, packed, 0);
        SHORTS.set(packed, Long.BYTES, (short) (remainder ^ Short.MIN_VALUE));
        return packed;
    }

    /** Returns false for the key of an integer that is too long to be indexed. */
    boolean isExact() {
        return Math.abs(remainder) < SATURATED;
    }

    /** Returns the canonical number of an exact key. */
    Number number() {
        double nearest = NumericUtils.sortableLongToDouble(rounded);
        if (remainder == 0) {
            return Scalars.canonical(nearest);
        }
        if (Math.abs(nearest) < 0x1p63) {
            return (long) nearest + remainder;
        }
        return Scalars.canonical(Scalars.toBigInteger(nearest).add(BigInteger.valueOf(remainder)));
    }

    /** Returns the adjacent key above (1) or below (-1), which makes an exclusive bound inclusive. */
    NumberKey adjacent(int direction) {
        return new NumberKey(rounded, remainder + direction);
    }

    boolean isAtMost(NumberKey other) {
        return compareTo(other) <= 0;
    }

    @Override
    public int compareTo(NumberKey other) {
        return rounded != other.rounded
                ? Long.compare(rounded, other.rounded)
                : Integer.compare(remainder, other.remainder);
    }
}
