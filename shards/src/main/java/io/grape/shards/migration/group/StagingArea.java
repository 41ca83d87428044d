package io.grape.shards.migration.group;

import io.grape.shards.migration.ContentDigest;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Stores the rows of incoming shards, invisible to searches, lookups and counts until published. Staged rows are
 * replicated state, so every replica has its own copy. Confined to the apply thread.
 */
public interface StagingArea {
    /** Prepares empty storage for a shard, discarding rows left by an earlier migration. */
    void begin(int shard, long migrationId);

    /** Precedes the first chunk of an attempt. Discards any row that an interrupted attempt left incomplete. */
    default void beginAttempt(int shard, long migrationId) {}

    /**
     * Applies a chunk's upserts and deletions. Must tolerate a replay of this or an earlier chunk of the same round.
     */
    void applyChunk(int shard, long migrationId, DirectBuffer rows, int offset, int length);

    /** Returns the digest of the staged rows. */
    ContentDigest digest(int shard, long migrationId);

    /** Atomically makes the staged rows visible to readers. */
    void publish(int shard, long migrationId);

    /** Returns the digest of each shard published since the previous call, computed from the group's live stores. */
    Map<Integer, ContentDigest> drainPublishedDigests();

    /** Discards the staged rows. */
    void discard(int shard, long migrationId);
}
