package io.grape.server.embedding;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The latest vectors of one model, so that a write that fails and is repeated pays for none of them again. It keeps no text. Thread-safe. */
final class RecentVectors {
    private static final long MAX_AGE_NS = TimeUnit.HOURS.toNanos(1);
    private static final long MAX_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);
    private static final int ENTRY_BYTES = 200;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(float[] vector, long addedNs) {
        long bytes() {
            return ENTRY_BYTES + (long) vector.length * Float.BYTES;
        }
    }

    private final SequencedMap<String, Entry> entries = new LinkedHashMap<>();
    private long bytes;

    /** @param scope separates callers, who could otherwise tell from the speed of an answer what another has written */
    static String key(String scope, String text) {
        try {
            byte[] content = (scope.length() + " " + scope + text).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("SHA-256 is not available", impossible);
        }
    }

    synchronized float @Nullable [] get(String key) {
        evict();
        Entry entry = entries.get(key);
        return entry == null ? null : entry.vector();
    }

    synchronized void put(String key, float[] vector) {
        Entry entry = new Entry(vector, System.nanoTime());
        Entry replaced = entries.putLast(key, entry);
        bytes += entry.bytes() - (replaced == null ? 0 : replaced.bytes());
        evict();
    }

    private void evict() {
        while (bytes > MAX_BYTES
                || (bytes > 0
                        && System.nanoTime() - entries.firstEntry().getValue().addedNs() > MAX_AGE_NS)) {
            bytes -= entries.pollFirstEntry().getValue().bytes();
        }
    }
}
