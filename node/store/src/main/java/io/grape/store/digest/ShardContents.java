package io.grape.store.digest;

import io.grape.shards.migration.ContentDigest;
import java.util.Map;

/**
 * What a replica held of each shard at one entry of its log. Immutable; any thread.
 *
 * @param index   of the entry
 * @param digests of the shards that the group owned
 * @param bytes   of vectors and payloads of those shards
 */
public record ShardContents(long index, Map<Integer, ContentDigest> digests, Map<Integer, Long> bytes) {
    /** Nothing was looked at yet. */
    public static final ShardContents NONE = new ShardContents(0, Map.of(), Map.of());

    /** Copies the maps. */
    public ShardContents {
        digests = Map.copyOf(digests);
        bytes = Map.copyOf(bytes);
    }

    /** Returns the digest of a shard. */
    public ContentDigest digest(int shard) {
        return digests.getOrDefault(shard, ContentDigest.EMPTY);
    }

    /** Returns the bytes of a shard. */
    public long bytes(int shard) {
        return bytes.getOrDefault(shard, 0L);
    }
}
