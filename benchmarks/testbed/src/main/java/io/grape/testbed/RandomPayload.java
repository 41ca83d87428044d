package io.grape.testbed;

import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;

/** Generates JSON payloads of a given size. */
public final class RandomPayload {
    private static final String PREFIX = "{\"v\":\"";
    private static final String SUFFIX = "\"}";

    private RandomPayload() {}

    /** Returns an object of {@code length} bytes, but at least 8, that holds random letters. Length 0 gives no payload. */
    public static byte[] ofLength(int length, RandomGenerator random) {
        if (length == 0) {
            return new byte[0];
        }
        StringBuilder json = new StringBuilder(length).append(PREFIX);
        while (json.length() < length - SUFFIX.length()) {
            json.append((char) ('a' + random.nextInt(26)));
        }
        return json.append(SUFFIX).toString().getBytes(StandardCharsets.US_ASCII);
    }
}
