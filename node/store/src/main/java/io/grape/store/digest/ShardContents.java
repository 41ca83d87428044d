package io.grape.store.digest;

import io.grape.shards.migration.ContentDigest;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The digest and size of each shard of a replica at one log index. Immutable.
 *
 * @param index log index of the digest mark
 * @param digests digest of each shard that the group owned
 * @param bytes approximate size of each shard's vectors and payloads
 */
public record ShardContents(long index, Map<Integer, ContentDigest> digests, Map<Integer, Long> bytes) {
    /** The value before the first scan completes. */
    public static final ShardContents NONE = new ShardContents(0, Map.of(), Map.of());

    /** Copies the maps. */
    public ShardContents {
        // Sorted, so that the log entries that carry the digests are reproducible.
        digests = Collections.unmodifiableMap(new TreeMap<>(digests));
        bytes = Map.copyOf(bytes);
    }

    /** Returns the digest of a shard. */
    public ContentDigest digest(int shard) {
        return digests.getOrDefault(shard, ContentDigest.EMPTY);
    }

    /** Returns the size of a shard's vectors and payloads in bytes. */
    public long bytes(int shard) {
        return bytes.getOrDefault(shard, 0L);
    }

    /** Returns a 64-bit digest of all shards. */
    public long combinedDigest() {
        return digests.values().stream()
                .mapToLong(digest -> digest.rows() + digest.high() + 31 * digest.low())
                .sum();
    }
}
