package io.grape.mapping;

/** Maps values and text to shard keys, which are an unsigned {@link Long} or a {@link String}. Thread-safe. */
public final class KeyValues {
    private KeyValues() {}

    /**
     * Returns the key for a typed value. A string stays a string, even if it has only digits.
     *
     * @throws MappingException if the value is neither a string nor an unsigned 64-bit integer
     */
    public static Object of(Object value) {
        if (value instanceof String) {
            return value;
        }
        if (value instanceof Number number && number.doubleValue() % 1 == 0 && Ids.of(value) instanceof Long key) {
            return key;
        }
        throw new MappingException(
                "shard key " + Values.quote(value) + " must be a string or an integer from 0 to 2^64-1");
    }

    /**
     * Returns the key for text that has no type, such as an option. An unsigned integer without leading zeros is a number.
     * Anything else is a string, from which one pair of enclosing double quotes is removed.
     */
    public static Object parse(String text) {
        if (text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"")) {
            return text.substring(1, text.length() - 1);
        }
        return Ids.isNumber(text) ? (Object) Long.parseUnsignedLong(text) : text;
    }
}
