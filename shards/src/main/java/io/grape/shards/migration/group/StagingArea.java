package io.grape.shards.migration.group;

import io.grape.shards.migration.ContentDigest;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Stores the data of migrations in progress: the rows of incoming shards, which are invisible until published, and the
 * changes of outgoing shards. Both are replicated state, so every replica has its own copy. Confined to the apply thread.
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

    /**
     * Stores changes of an outgoing shard outside the heap, and makes them visible to other threads.
     *
     * @param spillId result of the export's previous call, or {@link ShardChanges#NO_SPILL}
     * @param changes changes in log order
     * @return an id for all changes that the export has spilled
     */
    int spill(int spillId, List<ShardChanges.Change> changes);

    /** Discards spilled changes. */
    void discardSpill(int spillId);
}
