package io.grape.cluster.migration;

import io.grape.shards.migration.HandoffLimits;
import org.agrona.collections.Long2LongHashMap;

/**
 * What the copies of all shards on their way take together. A plan keeps within the room for one copy by itself; moves that people ask for
 * know nothing of each other. Any node may hold every destination, so there is one sum, of the largest round that was seen of each.
 *
 * <p>A new leader of group 0 counts from the rounds that it sees. Thread: the inbound agent's.
 */
final class CopyRoom {
    /** Of the largest size: a plan's, and as much again. */
    static final int COPIES = 2;

    private final HandoffLimits limits;
    private final Long2LongHashMap bytesByShard = new Long2LongHashMap(0);
    private long bytes;

    CopyRoom(HandoffLimits limits) {
        this.limits = limits;
    }

    /** Notes that so many chunks of a round have arrived, and returns whether there is room. If not, the copy is to go and counts no more. */
    boolean take(int shard, int chunks) {
        long more = limits.leastBytesOf(chunks) - bytesByShard.get(shard);
        if (more <= 0) {
            return true;
        }
        if ((bytes + more) / COPIES > limits.maxCopyBytes()) {
            giveBack(shard);
            return false;
        }
        bytesByShard.put(shard, limits.leastBytesOf(chunks));
        bytes += more;
        return true;
    }

    /** A shard has no copy any more. */
    void giveBack(int shard) {
        bytes -= bytesByShard.remove(shard);
    }
}
