package io.grape.store.migration;

import io.grape.shards.migration.group.ChunkHeader;
import org.agrona.DirectBuffer;

/** Receives the chunks of a shard migration. */
@FunctionalInterface
public interface ChunkTarget {
    /**
     * Offers a chunk.
     *
     * @return false if back-pressured, in which case nothing was consumed
     */
    boolean offer(ChunkHeader header, DirectBuffer rows, int length);
}
