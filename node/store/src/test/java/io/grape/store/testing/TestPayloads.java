package io.grape.store.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Builds the JSON payloads of plain upserts. */
public final class TestPayloads {
    private static final String PREFIX = "{\"v\":\"";
    private static final String SUFFIX = "\"}";

    private TestPayloads() {}

    /** Returns a payload that holds a value as a string. The value must not need escaping. */
    public static byte[] of(Object value) {
        return (PREFIX + value + SUFFIX).getBytes(UTF_8);
    }

    /** Returns a payload of exactly this many bytes. */
    public static byte[] ofLength(int length) {
        return of("x".repeat(length - PREFIX.length() - SUFFIX.length()));
    }

    /** Returns the number that was passed to {@link #of}. */
    public static int number(byte[] payload) {
        String json = new String(payload, UTF_8);
        return Integer.parseInt(json, PREFIX.length(), json.length() - SUFFIX.length(), 10);
    }
}
