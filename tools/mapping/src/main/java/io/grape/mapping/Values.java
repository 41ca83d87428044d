package io.grape.mapping;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts cell values to vectors. A value that does not fit causes a {@link MappingException}. */
public final class Values {
    private static final Pattern DECIMAL = Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");
    private static final Set<String> SPARK_VECTOR_FIELDS = Set.of("type", "size", "indices", "values");
    private static final Pattern PYTHON_WRAPPER =
            Pattern.compile("np\\.float\\d+|^(tensor|array)(?=\\()|,\\s*(dtype|device|grad_fn)=[^\\]]*$");
    private static final int MAX_SPARK_VECTOR_SIZE = 65_536;

    /**
     * A sparse vector.
     *
     * @param indices unsigned indices
     * @param values the weight of each index
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Sparse(int[] indices, float[] values) {}

    private Values() {}

    /** Returns whether a value is a number or the decimal text of one. */
    public static boolean isNumeric(@Nullable Object value) {
        return value instanceof Number
                || (value instanceof String text
                        && DECIMAL.matcher(text.strip()).matches());
    }

    /** Returns the double that stands for a decimal in a payload, or throws if it would lose digits. */
    public static double exactDouble(BigDecimal decimal) {
        double real = decimal.doubleValue();
        // A double keeps any 15 digits. Before Java 19, its text is not always the shortest.
        boolean isShort = decimal.stripTrailingZeros().precision() <= 15;
        if (!Double.isFinite(real) || !(isShort || BigDecimal.valueOf(real).compareTo(decimal) == 0)) {
            throw new MappingException("a payload would round the decimal " + decimal + " to " + real
                    + "; cast its column to a string, or to a double to accept that");
        }
        return real;
    }

    /** Returns whether a text is NaN or an infinity, as NumPy prints them. */
    public static boolean isNonFinite(String text) {
        return text.matches("(?i)-?(nan|inf)");
    }

    /** Returns a {@code float[]}, a {@code float[][]} or a {@link Sparse}. */
    static Object vector(Object value) {
        if (value instanceof float[]) {
            return value;
        }
        if (value instanceof Map<?, ?> map) {
            return struct(map);
        }
        if (value instanceof List<?> rows && !rows.isEmpty() && isList(rows.get(0))) {
            return rows.stream().map(Values::floats).toArray(float[][]::new);
        }
        return floats(value);
    }

    private static boolean isList(@Nullable Object value) {
        return value instanceof List || value instanceof float[] || value instanceof double[];
    }

    /** Reads {@code {indices, values}}, or a vector of Spark ML, which is dense however it is encoded. */
    private static Object struct(Map<?, ?> map) {
        if (map.size() >= VectorFinder.MIN_EMBEDDING_DIMENSION && map.containsKey("0")) {
            // JSON.stringify writes a Float32Array as {"0": x, "1": y, ...}.
            return floats(IntStream.range(0, map.size())
                    .mapToObj(i -> map.get(Integer.toString(i)))
                    .toList());
        }
        if (!SPARK_VECTOR_FIELDS.containsAll(map.keySet())) {
            throw new MappingException("an object is not an array of numbers");
        }
        float[] values = floats(map.get("values"));
        if (map.get("indices") == null) {
            return values;
        }
        if (!(map.get("indices") instanceof List<?> list) || list.size() != values.length) {
            throw new MappingException("expected " + values.length + " integer indices, one for each value");
        }
        int[] indices = list.stream().mapToInt(Values::index).toArray();
        if (!(map.get("size") instanceof Number size)
                || size.longValue() < 0
                || size.longValue() > MAX_SPARK_VECTOR_SIZE) {
            return new Sparse(indices, values);
        }
        float[] dense = new float[size.intValue()];
        for (int i = 0; i < indices.length; i++) {
            if (indices[i] < 0 || indices[i] >= dense.length) {
                throw new MappingException("index " + list.get(i) + " is outside a vector of size " + size);
            }
            dense[indices[i]] = values[i];
        }
        return dense;
    }

    private static int index(@Nullable Object value) {
        if (value instanceof Number number
                && number.doubleValue() == (double) Integer.toUnsignedLong(number.intValue())) {
            return number.intValue();
        }
        throw new MappingException("index " + quote(value) + " is not an integer from 0 to 2^32-1");
    }

    private static float[] floats(@Nullable Object value) {
        if (value instanceof float[] floats) {
            return floats;
        }
        if (value instanceof String text) {
            return parse(text);
        }
        if (value instanceof double[] doubles) {
            float[] floats = new float[doubles.length];
            for (int i = 0; i < floats.length; i++) {
                floats[i] = (float) doubles[i];
            }
            return floats;
        }
        if (!(value instanceof List<?> list)) {
            throw new MappingException(quote(value) + " is not an array of numbers");
        }
        if (list.size() >= VectorFinder.MIN_EMBEDDING_DIMENSION && list.get(0) instanceof String) {
            return floats(list.stream().map(Values::component).toList());
        }
        float[] floats = new float[list.size()];
        for (int i = 0; i < floats.length; i++) {
            if (!(list.get(i) instanceof Number number)) {
                throw new MappingException("element " + i + " is " + quote(list.get(i)) + ", not a number");
            }
            floats[i] = number.floatValue();
        }
        return floats;
    }

    /** Parses a list as JSON, Python, NumPy, PyTorch or PostgreSQL print it. */
    private static float[] parse(String text) {
        if (text.indexOf(']') >= 0 && text.indexOf(']') < text.lastIndexOf('[')) {
            throw new MappingException(quote(text) + " holds several lists; store it as a nested list, not as text");
        }
        String plain = text.indexOf('(') >= 0 ? PYTHON_WRAPPER.matcher(text).replaceAll("") : text;
        StringTokenizer tokens = new StringTokenizer(plain, "[](){},;| \t\r\n");
        float[] floats = new float[tokens.countTokens()];
        for (int i = 0; i < floats.length; i++) {
            floats[i] = component(tokens.nextToken());
        }
        return floats;
    }

    static float component(@Nullable Object value) {
        if (value instanceof Number number) {
            return number.floatValue();
        }
        if (value instanceof String text && isNumeric(text)) {
            return Float.parseFloat(text);
        }
        throw new MappingException(quote(value) + " is not a number"
                + ("...".equals(value) ? "; NumPy abbreviated the array, so save it again with tolist()" : ""));
    }

    /** Returns the start of a value for a message. */
    public static String quote(@Nullable Object value) {
        String text = String.valueOf(value);
        return value == null ? text : "'" + (text.length() > 40 ? text.substring(0, 40) + "..." : text) + "'";
    }
}
