package io.grape.model;

import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The equality and order of payload values, shared by filters, indexes, facets, ordering and grouping.
 *
 * <p>Numbers compare by their exact values. An integer is never rounded, and a number written with a fraction or an exponent
 * stands for the nearest double. Log entries depend on these rules, so a change needs a feature version. Thread-safe.
 */
public final class Scalars {
    /** Every integer of a smaller magnitude is a double, and no other integer rounds to that double. */
    public static final double EXACT_DOUBLE_LIMIT = 0x1p53;

    private Scalars() {}

    /**
     * Returns the one form that all equal numbers share, which is the first of these that is exact: a Long, a BigInteger below
     * 2^64, a Double, any other BigInteger. A decimal fraction becomes the nearest double first.
     */
    public static Number canonical(Number number) {
        if (number instanceof Long) {
            return number;
        }
        double rounded = number.doubleValue();
        if (!Double.isFinite(rounded) || rounded != Math.rint(rounded)) {
            return rounded;
        }
        if (Math.abs(rounded) < EXACT_DOUBLE_LIMIT) {
            return (long) rounded;
        }
        if (number instanceof BigInteger integer) {
            return canonicalInteger(integer);
        }
        if (number instanceof BigDecimal decimal && decimal.compareTo(new BigDecimal(decimal.toBigInteger())) == 0) {
            return canonicalInteger(decimal.toBigInteger());
        }
        if (rounded < -0x1p63 || rounded >= 0x1p64) {
            return rounded;
        }
        return rounded < 0x1p63
                ? Long.valueOf((long) rounded)
                : BigInteger.valueOf((long) (rounded / 2)).shiftLeft(1);
    }

    private static Number canonicalInteger(BigInteger integer) {
        if (integer.bitLength() < Long.SIZE) {
            return integer.longValue();
        }
        boolean isDouble = integer.abs().bitLength() - integer.getLowestSetBit() <= Double.PRECISION;
        return isDouble && !isUnsigned64(integer) ? Double.valueOf(integer.doubleValue()) : integer;
    }

    private static boolean isUnsigned64(BigInteger integer) {
        return integer.signum() >= 0 && integer.bitLength() <= Long.SIZE;
    }

    /** Returns the {@link #canonical} form of a whole number from -2^63 to 2^64-1, or null for any other number. */
    public static @Nullable Number integer(Number number) {
        Number value = canonical(number);
        return value instanceof Long || (value instanceof BigInteger large && isUnsigned64(large)) ? value : null;
    }

    /** Returns the String, Boolean or {@link #integer} by which a value is matched, counted and grouped, or null. */
    public static @Nullable Object key(JsonNode value) {
        if (value.isString()) {
            return value.stringValue();
        }
        if (value.isBoolean()) {
            return value.booleanValue();
        }
        return value.isNumber() ? integer(value.numberValue()) : null;
    }

    /** Compares Longs, BigIntegers and finite Doubles exactly. The two zeros are equal. */
    public static int compareNumbers(Number a, Number b) {
        if (a instanceof Long left && b instanceof Long right) {
            return Long.compare(left, right);
        }
        // Rounding keeps the order, so only a tie needs more precision.
        double left = a.doubleValue();
        double right = b.doubleValue();
        if (left != right) {
            return Double.compare(left, right);
        }
        boolean isExact = Math.abs(left) < EXACT_DOUBLE_LIMIT || a.equals(b);
        return isExact ? 0 : toBigInteger(a).compareTo(toBigInteger(b));
    }

    /** Converts a Long, a BigInteger or a whole Double without loss. */
    public static BigInteger toBigInteger(Number whole) {
        return switch (whole) {
            case BigInteger integer -> integer;
            case Double real -> new BigDecimal(real).toBigInteger();
            default -> BigInteger.valueOf(whole.longValue());
        };
    }

    /** Orders booleans, then numbers, then strings by their UTF-16 code units. */
    public static int compare(Object a, Object b) {
        if (a instanceof Number left && b instanceof Number right) {
            return compareNumbers(left, right);
        }
        int byType = Integer.compare(typeRank(a), typeRank(b));
        return byType != 0 ? byType : a.toString().compareTo(b.toString());
    }

    private static int typeRank(Object value) {
        return switch (value) {
            case Boolean bool -> 0;
            case Number number -> 1;
            default -> 2;
        };
    }
}
