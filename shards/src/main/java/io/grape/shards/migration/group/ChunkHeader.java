package io.grape.shards.migration.group;

/**
 * Identifies a chunk of rows within a shard migration.
 *
 * <p>A round copies all changes in a range of the source's log. Restarting a round, for example after a leader
 * change, starts a new attempt. Chunks from different attempts are never interleaved.
 *
 * @param migrationId id of the migration
 * @param shard the migrating shard
 * @param fromIndex source index that the destination must have staged before the round
 * @param toIndex source index that the destination will have staged after the round
 * @param attempt incremented each time a round is started or restarted
 * @param sequence zero-based position of the chunk in the attempt
 * @param rows number of rows and deletions; an empty chunk is valid and does not end the round
 * @param isLast end marker, set on the round's last chunk
 * @param crc CRC32C of the encoded rows
 */
public record ChunkHeader(
        long migrationId,
        int shard,
        long fromIndex,
        long toIndex,
        long attempt,
        int sequence,
        int rows,
        boolean isLast,
        int crc) {}
