package io.grape.model.json;

/**
 * Estimates the heap that UTF-8 JSON text takes once it is parsed and decoded, without parsing it. The tree of a text
 * such as {@code [{},{}]} is dozens of times larger than the text, so a limit on bytes is not enough. Not thread-safe.
 */
public final class TreeSize {
    /** By character outside a string. A switch would mispredict a branch for every component of a vector. */
    private static final int[] TOKEN_BYTES = new int[256];

    static {
        TOKEN_BYTES['{'] = 192;
        TOKEN_BYTES['['] = 96;
        TOKEN_BYTES['"'] = 48;
        TOKEN_BYTES[':'] = 48;
        TOKEN_BYTES[','] = 40;
    }

    private long bytes;
    private boolean inString;
    private boolean escaped;

    /** Adds the next part of the text, which may end within a token. */
    public void add(byte[] text) {
        add(text, text.length);
    }

    /** Adds the first {@code length} bytes of an array as the next part of the text. */
    public void add(byte[] text, int length) {
        for (int i = 0; i < length; i++) {
            byte b = text[i];
            if (inString) {
                inString = escaped || b != '"';
                escaped = !escaped && b == '\\';
                bytes += 4;
            } else {
                inString = b == '"';
                bytes += TOKEN_BYTES[b & 0xFF];
            }
        }
    }

    /** Returns the estimate for all text so far. */
    public long bytes() {
        return bytes;
    }
}
