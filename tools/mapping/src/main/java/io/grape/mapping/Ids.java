package io.grape.mapping;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Maps the ids of other systems to point ids, which are an unsigned {@link Long} or a {@link UUID}. */
public final class Ids {
    /** Excludes leading zeros, because "007" and "7" are different ids. */
    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,19}");

    private static final Pattern UUID_SYNTAX =
            Pattern.compile("(?i)(?:urn:uuid:)?([0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");
    private static final String URL_NAMESPACE = "6ba7b8119dad11d180b400c04fd430c8";

    private Ids() {}

    /**
     * Returns the point id for a value. Text that is not an unsigned integer or a UUID maps to its {@link #hash}.
     *
     * @throws MappingException if the value is neither an integer nor non-empty text
     */
    public static Object of(Object value) {
        if (value instanceof Long number && number >= 0) {
            return value;
        }
        String text = text(value);
        if (isNumber(text)) {
            return Long.parseUnsignedLong(text);
        }
        Matcher uuid = UUID_SYNTAX.matcher(text);
        if (!uuid.matches()) {
            return hash(text);
        }
        String digits = uuid.group(1).replace("-", "");
        return new UUID(HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, 32));
    }

    static boolean isNumber(String text) {
        return NUMBER.matcher(text).matches() && new BigInteger(text).bitLength() <= Long.SIZE;
    }

    private static String text(Object value) {
        if (value instanceof Double || value instanceof Float) {
            // pandas stores an integer column that has missing values as floats.
            double number = ((Number) value).doubleValue();
            if (number == Math.rint(number) && Math.abs(number) < 0x1p53) {
                return Long.toString((long) number);
            }
        } else if (value instanceof Number || (value instanceof String text && !text.isEmpty())) {
            return value.toString();
        }
        throw new MappingException("id " + Values.quote(value) + " must be an integer or a string that is not empty");
    }

    /** Returns the version 5 UUID of a text in the URL namespace (RFC 9562, section 5.5). */
    public static UUID hash(String text) {
        try {
            MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
            sha1.update(HexFormat.of().parseHex(URL_NAMESPACE));
            ByteBuffer hash = ByteBuffer.wrap(sha1.digest(text.getBytes(StandardCharsets.UTF_8)));
            return new UUID((hash.getLong() & ~0xF000L) | 0x5000L, (hash.getLong() & (-1L >>> 2)) | Long.MIN_VALUE);
        } catch (NoSuchAlgorithmException ex) {
            throw new IllegalStateException("SHA-1 is not available", ex);
        }
    }

    /** Returns the id of a row without one: the UUID of its source, with the row number in the last 48 bits. */
    public static UUID ofRow(UUID source, long row) {
        return new UUID(source.getMostSignificantBits(), (source.getLeastSignificantBits() & (-1L << 48)) | row);
    }
}
