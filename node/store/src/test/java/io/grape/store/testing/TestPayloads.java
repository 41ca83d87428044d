package io.grape.store.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grape.model.Payloads;
import tools.jackson.databind.node.ObjectNode;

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

    /** Returns {@link #of} as a read returns it. */
    public static ObjectNode tree(Object value) {
        return Payloads.parse(of(value));
    }

    /** Returns the number that was passed to {@link #of}. */
    public static int number(ObjectNode payload) {
        return Integer.parseInt(payload.get("v").stringValue());
    }
}
