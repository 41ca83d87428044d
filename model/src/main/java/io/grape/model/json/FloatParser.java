package io.grape.model.json;

import java.util.stream.IntStream;

/**
 * Converts JSON numbers to float32, almost always without allocating. Jackson creates a string for each number, and its
 * parser of characters allocates even more unless the compiler removes that. Thread-safe.
 *
 * <p>The number is approximated as a double. If all values within the error round to the same float, that is the result;
 * see the rounding test of Ziv (1991). The JDK converts the rest.
 */
final class FloatParser {
    private static final int MAX_EXPONENT = 64;
    private static final double[] POWERS_OF_TEN = IntStream.rangeClosed(-MAX_EXPONENT, MAX_EXPONENT)
            .mapToDouble(exponent -> Double.parseDouble("1e" + exponent))
            .toArray();

    /** Further digits change a number by less than the precision of a double. */
    private static final long FULL_SIGNIFICAND = 100_000_000_000_000_000L;

    /** Covers the dropped digits and several roundings, each of at most 2^-53. */
    private static final double RELATIVE_ERROR = 0x1p-48;

    private FloatParser() {}

    /** Returns {@code (float) Double.parseDouble(text)} for a valid JSON number. */
    static float parse(char[] text, int offset, int length) {
        boolean isNegative = text[offset] == '-';
        double magnitude = approximate(text, isNegative ? offset + 1 : offset, offset + length);
        float rounded = (float) (magnitude * (1 - RELATIVE_ERROR));
        if (rounded == (float) (magnitude * (1 + RELATIVE_ERROR))) {
            return isNegative ? -rounded : rounded;
        }
        return (float) Double.parseDouble(new String(text, offset, length));
    }

    /** Returns NaN if the exponent is out of range. */
    private static double approximate(char[] text, int start, int end) {
        long significand = 0;
        long exponent = 0;
        boolean isFraction = false;
        for (int i = start; i < end; i++) {
            char c = text[i];
            if (c == '.') {
                isFraction = true;
            } else if (c == 'e' || c == 'E') {
                exponent += exponent(text, i + 1, end);
                break;
            } else if (significand < FULL_SIGNIFICAND) {
                significand = 10 * significand + (c - '0');
                exponent -= isFraction ? 1 : 0;
            } else if (!isFraction) {
                exponent++;
            }
        }
        return Math.abs(exponent) <= MAX_EXPONENT
                ? significand * POWERS_OF_TEN[(int) exponent + MAX_EXPONENT]
                : Double.NaN;
    }

    private static long exponent(char[] text, int start, int end) {
        boolean isNegative = text[start] == '-';
        long magnitude = 0;
        for (int i = isNegative || text[start] == '+' ? start + 1 : start; i < end; i++) {
            magnitude = Math.min(10 * magnitude + (text[i] - '0'), Integer.MAX_VALUE);
        }
        return isNegative ? -magnitude : magnitude;
    }
}
