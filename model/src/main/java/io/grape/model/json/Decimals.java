package io.grape.model.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * Converts between numbers and their decimal digits in ASCII, without allocating. Thread-safe.
 *
 * <p>A <i>word</i> is eight bytes of text in a long, the first in its lowest byte. Its digits are converted together; see
 * Lemire, "Number parsing at a gigabyte per second" (2021).
 */
final class Decimals {
    /** The space that writing a number needs. Bytes after the end of the number may be overwritten. */
    static final int MAX_BYTES = 24;

    static final int MAX_EXPONENT = 64;

    /** Multiplying a byte by this repeats it in a word. */
    static final long EACH_BYTE = 0x0101010101010101L;

    static final long HIGH_BITS = EACH_BYTE << 7;

    private static final long ZEROS = '0' * EACH_BYTE;
    private static final int NINE_DIGITS = 100_000_000;

    /** The bits after the binary point of a scaled float, and of a scaled gap. */
    private static final int FRACTION_BITS = 32;

    private static final int GAP_BITS = 59;
    private static final long ONE = 1L << FRACTION_BITS;

    /** Exceeds the error of a scaled float, plus that of a reader that rounds to a double first. */
    private static final long MARGIN = ONE >> 22;

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final double[] POWERS_OF_TEN = IntStream.rangeClosed(-MAX_EXPONENT, MAX_EXPONENT)
            .mapToDouble(exponent -> Double.parseDouble("1e" + exponent))
            .toArray();

    /** The gap between the floats with each biased exponent, scaled by a power of ten to between 1 and 10. */
    private static final long[] GAPS = IntStream.range(0, 255)
            .mapToLong(biased -> (long) Math.scalb(powerOfTen(-decimalExponent(biased)), biased - 150 + GAP_BITS))
            .toArray();

    private Decimals() {}

    /** Returns the floor of the gap's logarithm. The gap is 2^(biased - 150), and 1233 / 4096 is about log10(2). */
    private static int decimalExponent(int biased) {
        return ((biased - 150) * 1233) >> 12;
    }

    static double powerOfTen(int exponent) {
        return POWERS_OF_TEN[exponent + MAX_EXPONENT];
    }

    static long word(byte[] text, int at) {
        return (long) WORDS.get(text, at);
    }

    /** Returns how many digits a word starts with. */
    static int countDigits(long word) {
        long values = word ^ ZEROS;
        long aboveNine = ((values + 0x76 * EACH_BYTE) | values) & HIGH_BITS;
        return Long.numberOfTrailingZeros(aboveNine) >>> 3;
    }

    /** Returns the value of the first {@code count} digits of a word. */
    static int parseDigits(long word, int count) {
        // In two steps, because a shift by 64 does nothing.
        int halfShift = 4 * (Long.BYTES - count);
        long digits = (word ^ ZEROS) << halfShift << halfShift;
        long pairs = (digits * 10 + (digits >>> 8)) & 0x00FF00FF00FF00FFL;
        long quads = (pairs * 100 + (pairs >>> 16)) & 0x0000FFFF0000FFFFL;
        return (int) (quads * 10_000 + (quads >>> 32));
    }

    /** Returns a word with the values of the eight digits of a number. Multiplying and shifting divides each part. */
    private static long splitDigits(int number) {
        long upper = (number * 109_951_163L) >>> 40;
        long quads = upper | ((number - 10_000 * upper) << 32);
        long hundreds = ((quads * 10_486) >>> 20) & 0x0000007F0000007FL;
        long pairs = hundreds | ((quads - 100 * hundreds) << 16);
        long tens = ((pairs * 103) >>> 10) & 0x000F000F000F000FL;
        return tens | ((pairs - 10 * tens) << 8);
    }

    /** Writes a number from 0 to 10^16 - 1, and returns the position after it. */
    static int writeInteger(long number, byte[] out, int at) {
        long digits = splitDigits((int) (number % NINE_DIGITS));
        if (number >= NINE_DIGITS) {
            int end = writeInteger(number / NINE_DIGITS, out, at);
            WORDS.set(out, end, digits | ZEROS);
            return end + Long.BYTES;
        }
        int leadingZeros = Math.min(Long.numberOfTrailingZeros(digits) >>> 3, Long.BYTES - 1);
        WORDS.set(out, at, (digits >>> (8 * leadingZeros)) | ZEROS);
        return at + Long.BYTES - leadingZeros;
    }

    /**
     * Writes a float in the layout of {@link Float#toString}, and returns the position after it. Like Jackson, it writes
     * NaN and the infinities as strings.
     *
     * <p>Follows Giulietti, "The Schubfach way to render doubles" (2020): scaled so that floats are 1 to 10 apart, the
     * interval that rounds to the float contains the nearest integer and at most one multiple of ten, which is then the
     * shortest decimal. One multiplication is precise enough if the ends of the interval are avoided, which rarely costs a digit.
     */
    static int writeFloat(float value, byte[] out, int start) {
        if (!Float.isFinite(value)) {
            byte[] text = ("\"" + value + "\"").getBytes(StandardCharsets.US_ASCII);
            System.arraycopy(text, 0, out, start, text.length);
            return start + text.length;
        }
        int bits = Float.floatToRawIntBits(value);
        out[start] = '-';
        int at = start + (bits >>> 31);
        if (value == 0) {
            return layOut(0, 0, 0, out, at);
        }
        // At a power of two, the gap to the float below is the smaller one, so the value is counted in that gap.
        int below = (bits & Integer.MAX_VALUE) - 1;
        int biased = Math.max(1, below >>> 23);
        long gaps = below - ((biased - 1L) << 23) + 1;
        int exponent = decimalExponent(biased);
        long scaled = Math.multiplyHigh(gaps << (Long.SIZE - GAP_BITS + FRACTION_BITS), GAPS[biased]);
        long reach = (GAPS[biased] >>> (GAP_BITS - FRACTION_BITS + 1)) - MARGIN;
        int nearest = (int) ((scaled + ONE / 2) >>> FRACTION_BITS);
        int nearestTen = (int) ((scaled + 5 * ONE) >>> FRACTION_BITS) / 10 * 10;
        // All ones if the multiple of ten is inside. A branch would be mispredicted.
        int isInside = (int) ((Math.abs(nearestTen * ONE - scaled) - reach) >> 63);
        int significand = nearest + ((nearestTen - nearest) & isInside);

        if (Math.abs(value) >= 1e-3f && Math.abs(value) < 1) {
            return layOutFraction(significand, -exponent, out, at);
        }
        if (significand >= NINE_DIGITS) {
            return layOut(1, splitDigits(significand - NINE_DIGITS), exponent + 8, out, at);
        }
        long digits = splitDigits(significand);
        int leadingZeros = Long.numberOfTrailingZeros(digits) >>> 3;
        digits >>>= 8 * leadingZeros;
        return layOut((int) digits & 0xFF, digits >>> 8, exponent + 7 - leadingZeros, out, at);
    }

    /** Writes a fraction with 8 to 10 places, less its trailing zeros. Most components take this path, which has no branches. */
    private static int layOutFraction(int significand, int places, byte[] out, int at) {
        int ninthDigit = (NINE_DIGITS - 1 - significand) >>> 31;
        long digits = splitDigits(significand - ninthDigit * NINE_DIGITS);
        int end = at + 2 + places;
        WORDS.set(out, at, ZEROS);
        out[end - 9] = (byte) ('0' + ninthDigit);
        out[at + 1] = '.';
        WORDS.set(out, end - 8, digits | ZEROS);
        return end - (Long.numberOfLeadingZeros(digits) >>> 3);
    }

    /** Writes {@code first.rest} times ten to the {@code exponent}, where {@code rest} is a word of digit values. */
    private static int layOut(int first, long rest, int exponent, byte[] out, int at) {
        int restLength = Long.BYTES - (Long.numberOfLeadingZeros(rest) >>> 3);
        boolean isPlain = exponent >= 0 && exponent < 7;
        int beforePoint = isPlain ? exponent : 0;
        int point = at + 1 + beforePoint;
        out[at] = (byte) ('0' + first);
        WORDS.set(out, at + 1, rest | ZEROS);
        out[point] = '.';
        WORDS.set(out, point + 1, (rest >>> (8 * beforePoint)) | ZEROS);
        int end = point + 1 + Math.max(1, restLength - beforePoint);
        if (isPlain) {
            return end;
        }
        out[end] = 'E';
        out[end + 1] = '-';
        return writeInteger(Math.abs(exponent), out, exponent < 0 ? end + 2 : end + 1);
    }
}
