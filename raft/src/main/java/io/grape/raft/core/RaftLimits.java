package io.grape.raft.core;

/**
 * Size and flow control limits of a Raft group.
 *
 * @param maxEntriesPerAppend maximum entries per AppendEntries request, 1..65534
 * @param maxBytesPerAppend maximum payload bytes per AppendEntries request and per entry, at most 256 KiB
 * @param maxInflightAppends maximum unacknowledged non-empty appends per peer
 * @param maxInflightBytes maximum unacknowledged payload bytes per peer
 * @param maxUncommittedBytes maximum bytes of uncommitted proposals on the leader
 * @param maxPendingReads maximum linearizable reads awaiting confirmation
 */
public record RaftLimits(
        int maxEntriesPerAppend,
        int maxBytesPerAppend,
        int maxInflightAppends,
        long maxInflightBytes,
        long maxUncommittedBytes,
        int maxPendingReads) {
    /** The largest payload supported by both the wire protocol and the journal. */
    public static final int MAX_BYTES_PER_APPEND = 256 * 1024;

    /**
     * Default limits: 1024 entries or 256 KiB per append, 64 appends or 4 MiB in flight, 64 MiB uncommitted and 4096
     * pending reads.
     */
    public static final RaftLimits DEFAULT = new RaftLimits(1024, MAX_BYTES_PER_APPEND, 64, 4L << 20, 64L << 20, 4096);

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
    }

    /** Returns a copy with the given limit on uncommitted bytes. */
    public RaftLimits withMaxUncommittedBytes(long bytes) {
        return new RaftLimits(
                maxEntriesPerAppend, maxBytesPerAppend, maxInflightAppends, maxInflightBytes, bytes, maxPendingReads);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
