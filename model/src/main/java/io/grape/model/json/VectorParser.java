package io.grape.model.json;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.UTF8StreamJsonParser;
import tools.jackson.core.sym.ByteQuadsCanonicalizer;

/**
 * Jackson's parser of UTF-8, which can also convert the elements of an array straight from its input buffer, without
 * tokens. Not thread-safe.
 *
 * <p>The shortcuts take only ordinary, valid numbers that end within the buffer. They stop before anything else, and
 * the caller asks for the next token. Jackson therefore still refills the buffer, enforces the limits and reports every error.
 */
final class VectorParser extends UTF8StreamJsonParser {
    private static final int MAX_INTEGER_DIGITS = 10;
    private static final int MAX_FRACTION_DIGITS = 40;
    private static final int MAX_EXPONENT_DIGITS = 3;

    /** Covers the 20 roundings, each of at most 2^-53, that the longest number takes. */
    private static final double RELATIVE_ERROR = 0x1p-48;

    private VectorParser(
            ObjectReadContext context,
            IOContext io,
            JsonFactory factory,
            InputStream in,
            ByteQuadsCanonicalizer names,
            byte[] buffer,
            int length) {
        super(
                context,
                io,
                factory.getStreamReadFeatures(),
                factory.getFormatReadFeatures(),
                in,
                names,
                buffer,
                0,
                length,
                0,
                true);
    }

    /**
     * Consumes elements of the current array, and stores the nearest floats from {@code count} on. Returns the new count.
     *
     * <p>A number is approximated as a double. If all values within the error round to the same float, that is the result;
     * see the rounding test of Ziv (1991).
     */
    int readComponents(float[] target, int count) {
        for (int at = firstElement(); at >= 0 && count < target.length; at = elementAfter(at)) {
            // The signs of an embedding are random, so a branch would be mispredicted.
            int sign = ((peek(at) ^ '-') - 1) >>> 31;
            at += sign;
            int start = at;
            double significand = 0;
            for (int limit = integerLimit(at); at < limit && isDigit(peek(at)); at++) {
                significand = 10 * significand + (peek(at) - '0');
            }
            int integerEnd = at;
            boolean isValid = at > start;
            int exponent = 0;
            if (peek(at) == '.') {
                start = ++at;
                for (int digits = Long.BYTES; digits == Long.BYTES && at - start < MAX_FRACTION_DIGITS; at += digits) {
                    long word = at + Long.BYTES <= _inputEnd ? Decimals.word(_inputBuffer, at) : 0;
                    digits = Decimals.countDigits(word);
                    significand = significand * Decimals.powerOfTen(digits) + Decimals.parseDigits(word, digits);
                }
                isValid &= at > start;
                exponent = start - at;
            }
            if (peek(at) == 'e' || peek(at) == 'E') {
                int mark = peek(++at);
                start = mark == '-' || mark == '+' ? ++at : at;
                int written = 0;
                for (; at - start < MAX_EXPONENT_DIGITS && isDigit(peek(at)); at++) {
                    written = 10 * written + (peek(at) - '0');
                }
                exponent += mark == '-' ? -written : written;
                isValid &= at > start && Math.abs(exponent) <= Decimals.MAX_EXPONENT;
            }
            double magnitude = isValid ? significand * Decimals.powerOfTen(exponent) : Double.NaN;
            float rounded = (float) (magnitude * (1 - RELATIVE_ERROR));
            if (rounded != (float) (magnitude * (1 + RELATIVE_ERROR)) || !accept(at, at == integerEnd)) {
                break;
            }
            target[count++] = Float.intBitsToFloat(Float.floatToRawIntBits(rounded) | (sign << 31));
        }
        return count;
    }

    /** Like {@link #readComponents}, for unsigned 32-bit integers. */
    int readIndices(int[] target, int count) {
        for (int at = firstElement(); at >= 0 && count < target.length; at = elementAfter(at)) {
            int start = at;
            long index = 0;
            for (int limit = integerLimit(at); at < limit && isDigit(peek(at)); at++) {
                index = 10 * index + (peek(at) - '0');
            }
            if (at == start || index >>> Integer.SIZE != 0 || !accept(at, true)) {
                break;
            }
            target[count++] = (int) index;
        }
        return count;
    }

    private int peek(int at) {
        return at < _inputEnd ? _inputBuffer[at] & 0xFF : 0;
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    /** No digit may follow a leading zero. */
    private int integerLimit(int start) {
        return start + (peek(start) == '0' ? 1 : MAX_INTEGER_DIGITS);
    }

    private int firstElement() {
        return _streamReadContext.hasCurrentIndex() ? elementAfter(_inputPtr) : skipSpace(_inputPtr);
    }

    /** Returns the start of the element after the one that ends at a position, or -1. */
    private int elementAfter(int end) {
        return peek(end) == ',' ? skipSpace(end + 1) : -1;
    }

    private int skipSpace(int at) {
        while (peek(at) == ' ' || peek(at) == '\n' || peek(at) == '\t') {
            at++;
        }
        return at;
    }

    /** Moves Jackson to the end of an element, unless the number may continue. */
    private boolean accept(int end, boolean isInteger) {
        if (peek(end) != ',' && peek(end) != ']') {
            return false;
        }
        for (int at = _inputPtr; peek(at) <= ','; at++) {
            if (peek(at) == '\n') {
                _currInputRow++;
                _currInputRowStart = at + 1;
            }
        }
        _inputPtr = end;
        _streamReadContext.expectComma();
        // Some error messages name the previous token.
        _currToken = isInteger ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_NUMBER_FLOAT;
        return true;
    }

    /** Creates a {@link VectorParser} for each stream, which must be UTF-8. Thread-safe. */
    @SuppressWarnings("serial") // It is never serialized.
    static final class Factory extends JsonFactory {
        private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

        Factory(JsonFactory settings) {
            super(settings);
        }

        @Override
        public JsonFactory copy() {
            return new Factory(this);
        }

        @Override
        protected JsonParser _createParser(ObjectReadContext context, IOContext io, InputStream in) {
            byte[] buffer = io.allocReadIOBuffer();
            try {
                int read = in.readNBytes(buffer, 0, BYTE_ORDER_MARK.length);
                boolean isMark = Arrays.equals(buffer, 0, read, BYTE_ORDER_MARK, 0, BYTE_ORDER_MARK.length);
                ByteQuadsCanonicalizer names = _byteSymbolCanonicalizer.makeChild(_factoryFeatures);
                return new VectorParser(context, io, this, in, names, buffer, isMark ? 0 : read);
            } catch (IOException ex) {
                throw _wrapIOFailure(ex);
            }
        }
    }
}
