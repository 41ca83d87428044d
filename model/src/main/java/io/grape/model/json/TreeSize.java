package io.grape.model.json;

/**
 * Estimates the heap that UTF-8 JSON text takes once it is parsed and decoded, without parsing it. The tree of a text
 * such as {@code [{},{}]} is dozens of times larger than the text, so a limit on bytes is not enough. Not thread-safe.
 */
public final class TreeSize {
    private long bytes;
    private boolean inString;
    private boolean escaped;

    /** Adds the next part of the text, which may end within a token. */
    public void add(byte[] text) {
        for (byte b : text) {
            if (inString) {
                inString = escaped || b != '"';
                escaped = !escaped && b == '\\';
                bytes += 4;
            } else {
                inString = b == '"';
                bytes += switch (b) {
                    case '{' -> 192;
                    case '[' -> 96;
                    case '"', ':' -> 48;
                    case ',' -> 40;
                    default -> 0;
                };
            }
        }
    }

    /** Returns the estimate for all text so far. */
    public long bytes() {
        return bytes;
    }
}
