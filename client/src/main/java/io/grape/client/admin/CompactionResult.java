package io.grape.client.admin;

import java.util.List;

/**
 * The outcome of {@link io.grape.client.CollectionClient#compact}. Sizes cover points and indexes, but not the journal. Immutable.
 *
 * @param replicas the result of each replica, by group and node
 */
public record CompactionResult(List<Replica> replicas) {
    /**
     * The disk space of the collection in one replica.
     *
     * @param groupId the data group
     * @param nodeId the node that holds the replica
     * @param bytesBefore size before the compaction
     * @param bytesAfter size afterwards, including concurrent writes
     */
    public record Replica(int groupId, int nodeId, long bytesBefore, long bytesAfter) {}

    /** Copies the list. */
    public CompactionResult {
        replicas = List.copyOf(replicas);
    }

    /** Returns the total size of all replicas before the compaction. */
    public long bytesBefore() {
        return replicas.stream().mapToLong(Replica::bytesBefore).sum();
    }

    /** Returns the total size of all replicas after the compaction. */
    public long bytesAfter() {
        return replicas.stream().mapToLong(Replica::bytesAfter).sum();
    }
}
