package io.grape.model.json;

/**
 * Estimates the heap that UTF-8 JSON text takes once it is parsed and decoded, without parsing it. The tree of a text
 * such as {@code [{},{}]} is dozens of times larger than the text, so a limit on bytes is not enough. Not thread-safe.
 */
public final class TreeSize {
    /** The bits of a word that only characters from {@code @} upwards have. Vectors have few, and are taken a word at a time. */
    private static final long LETTERS_AND_BRACKETS = 0xC0C0C0C0C0C0C0C0L;

    private static final int STRING_BYTE_COST = 4;

    /** By character outside a string. */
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
        int at = 0;
        for (; at + Long.BYTES <= length; at += Long.BYTES) {
            long word = Decimals.word(text, at);
            if (inString && !escaped && ((word & Decimals.HIGH_BITS) | find(word, '"') | find(word, '\\')) == 0) {
                bytes += STRING_BYTE_COST * Long.BYTES;
            } else if (inString || ((word & LETTERS_AND_BRACKETS) | find(word, '"') | find(word, ':')) != 0) {
                addBytes(text, at, at + Long.BYTES);
            } else {
                bytes += (long) TOKEN_BYTES[','] * Long.bitCount(find(word, ','));
            }
        }
        addBytes(text, at, length);
    }

    /** Returns one bit for each occurrence of a character in a word of ASCII. */
    private static long find(long word, char wanted) {
        long differences = word ^ (wanted * Decimals.EACH_BYTE);
        return ~(differences + 0x7F * Decimals.EACH_BYTE) & Decimals.HIGH_BITS;
    }

    private void addBytes(byte[] text, int from, int to) {
        for (int i = from; i < to; i++) {
            byte b = text[i];
            if (inString) {
                inString = escaped || b != '"';
                escaped = !escaped && b == '\\';
                bytes += STRING_BYTE_COST;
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
