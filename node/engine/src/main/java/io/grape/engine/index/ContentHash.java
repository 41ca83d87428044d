package io.grape.engine.index;

import io.grape.vectors.model.Row;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import org.apache.lucene.util.BytesRef;
import tools.jackson.databind.JsonNode;

/**
 * Hashes the values from which a document is built. The hash is cryptographic, because users choose those values, and a collision
 * would leave a row with the wrong document. Not thread-safe.
 */
final class ContentHash {
    private static final int HASH_BYTES = 16;

    private final MessageDigest digest;
    private final ByteBuffer buffer = ByteBuffer.allocate(1024);

    ContentHash() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException ex) {
            throw new IllegalStateException("every Java platform must provide SHA-256", ex);
        }
    }

    void reset() {
        digest.reset();
        buffer.clear();
    }

    void add(long value) {
        reserve(Long.BYTES).putLong(value);
    }

    /** Adds the stored bytes of a column, which may be absent. */
    void add(Row row, int columnId) {
        int length = row.length(columnId);
        add(length);
        if (length > 0) {
            flush();
            digest.update(row.array(), row.offset(columnId), length);
        }
    }

    /** Adds a value with its types and sizes, so that no two values give the same bytes. */
    void add(JsonNode value) {
        reserve(1 + Integer.BYTES).put((byte) value.asToken().id()).putInt(value.size());
        if (value.isObject()) {
            for (Map.Entry<String, JsonNode> member : value.properties()) {
                add(member.getKey());
                add(member.getValue());
            }
        } else if (value.isArray()) {
            value.forEach(this::add);
        } else {
            add(value.asString());
        }
    }

    /** UTF-8 would replace unpaired surrogates. */
    private void add(String text) {
        reserve(Integer.BYTES).putInt(text.length());
        for (int i = 0; i < text.length(); i++) {
            reserve(Character.BYTES).putChar(text.charAt(i));
        }
    }

    BytesRef finish() {
        flush();
        return new BytesRef(digest.digest(), 0, HASH_BYTES);
    }

    private ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            flush();
        }
        return buffer;
    }

    private void flush() {
        digest.update(buffer.flip());
        buffer.clear();
    }
}
