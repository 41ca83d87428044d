package io.grape.raft.core;

/**
 * Size and flow control limits of a Raft group.
 *
 * @param maxEntriesPerAppend maximum entries per AppendEntries request, 1..65534
 * @param maxBytesPerAppend maximum payload bytes per AppendEntries request, at most 256 KiB
 * @param maxInflightAppends maximum unacknowledged non-empty appends per peer
 * @param maxInflightBytes maximum unacknowledged payload bytes per peer
 * @param maxUncommittedBytes maximum bytes of uncommitted proposals on the leader
 * @param maxPendingReads maximum linearizable reads awaiting confirmation
 * @param maxEntryBytes maximum size of an entry; one above {@code maxBytesPerAppend} is sent in an append of its own
 */
public record RaftLimits(
        int maxEntriesPerAppend,
        int maxBytesPerAppend,
        int maxInflightAppends,
        long maxInflightBytes,
        long maxUncommittedBytes,
        int maxPendingReads,
        int maxEntryBytes) {
    /** The largest payload that a stream carries without fragmentation. */
    public static final int MAX_BYTES_PER_APPEND = 256 * 1024;

    /**
     * Default limits: 1024 entries or 256 KiB per append, 64 appends or 4 MiB in flight, 64 MiB uncommitted and 4096
     * pending reads.
     */
    public static final RaftLimits DEFAULT =
            new RaftLimits(1024, MAX_BYTES_PER_APPEND, 64, 4L << 20, 64L << 20, 4096, MAX_BYTES_PER_APPEND);

    /** Rejects limits that are out of range or would prevent progress. */
    public RaftLimits {
        require(maxEntriesPerAppend >= 1 && maxEntriesPerAppend <= 65_534, "maxEntriesPerAppend must be 1..65534");
        require(
                maxBytesPerAppend >= 1 && maxBytesPerAppend <= MAX_BYTES_PER_APPEND,
                "maxBytesPerAppend must be 1..262144");
        require(maxInflightAppends >= 1 && maxInflightAppends <= 65_536, "maxInflightAppends must be 1..65536");
        require(maxInflightBytes >= maxBytesPerAppend, "maxInflightBytes must be >= maxBytesPerAppend");
        require(maxUncommittedBytes >= maxBytesPerAppend, "maxUncommittedBytes must be >= maxBytesPerAppend");
        require(maxPendingReads >= 1, "maxPendingReads must be at least 1");
        require(maxEntryBytes >= maxBytesPerAppend, "maxEntryBytes must be >= maxBytesPerAppend");
    }

    /** Returns a copy with the given maximum entry size. */
    public RaftLimits withMaxEntryBytes(int bytes) {
        return new RaftLimits(
                maxEntriesPerAppend,
                maxBytesPerAppend,
                maxInflightAppends,
                maxInflightBytes,
                maxUncommittedBytes,
                maxPendingReads,
                bytes);
    }

    /** Returns a copy with the given limit on uncommitted bytes. */
    public RaftLimits withMaxUncommittedBytes(long bytes) {
        return new RaftLimits(
                maxEntriesPerAppend,
                maxBytesPerAppend,
                maxInflightAppends,
                maxInflightBytes,
                bytes,
                maxPendingReads,
                maxEntryBytes);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
