package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.state.ReplicaStores;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how far a replica compacts the log that its checkpoint covers. It always keeps the {@linkplain
 * CheckpointPolicy.Trailing trailing} entries. It also keeps the earlier entries that another member lacks, while they are much
 * cheaper than a snapshot and the node has the disk space and heap. A part of them would be useless, so it keeps all or none.
 *
 * <p>Followers do the same, because they may lead when that member returns. Confined to the pipeline thread.
 */
public final class LogRetention {
    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

    /** Maximum size of the extra entries, relative to the group's points. */
    private static final int MAX_PERCENT_OF_STORES = 5;

    private final CheckpointPolicy.Trailing trailing;
    private final ReplicaStores stores;
    private final Budget budget;
    private long trailingIndex;
    private int extraEntries;
    private long extraBytes;

    /**
     * The limits that all groups of a node share.
     *
     * @param entries one permit for each extra entry
     * @param disk the volume of the journals
     */
    public record Budget(Semaphore entries, DiskSpaceMonitor disk) {
        private static final int HEAP_BYTES_PER_ENTRY = 24;
        private static final int HEAP_DIVISOR = 32;

        /** Bounds the time for which a pass over the log's index stalls the pipeline. */
        private static final int MAX_ENTRIES = 1 << 22;

        /** Creates the budget for this process's heap. */
        public static Budget of(DiskSpaceMonitor disk) {
            long fitting = Runtime.getRuntime().maxMemory() / HEAP_DIVISOR / HEAP_BYTES_PER_ENTRY;
            return new Budget(new Semaphore((int) Math.min(MAX_ENTRIES, fitting)), disk);
        }

        /** Leaves enough space that the entries are gone well before writes would be rejected. */
        boolean hasSpaceToKeep(long bytes) {
            return disk.freeBytes() >= 2 * disk.reservedBytes() + bytes;
        }
    }

    /** Creates the retention of the replica with the given stores. */
    public LogRetention(CheckpointPolicy.Trailing trailing, ReplicaStores stores, Budget budget) {
        this.trailing = trailing;
        this.stores = stores;
        this.budget = budget;
    }

    /** Returns the last entry to discard. */
    long decide(RaftGroup group, Journal journal, GroupLog log, long checkpointIndex) {
        boolean hadExtraEntries = extraEntries > 0;
        release();
        trailingIndex = Math.max(
                checkpointIndex - trailing.entries(),
                journal.firstWithin(log, trailing.journalBytes(), checkpointIndex) - 1);
        long replicated = group.replicatedIndex();
        long firstNeeded = replicated == 0 ? log.firstIndex() : replicated + 1;
        if (firstNeeded < log.firstIndex() || firstNeeded > trailingIndex) {
            return trailingIndex;
        }
        if (tryKeep(log, firstNeeded)) {
            return firstNeeded - 1;
        }
        if (hadExtraEntries) {
            LOG.info(
                    "Log is no longer retained for a lagging replica, which will need a snapshot: group={} firstNeeded={} freeBytes={}",
                    log.groupId(),
                    firstNeeded,
                    budget.disk().freeBytes());
            journal.releaseFreeSegments();
        }
        return trailingIndex;
    }

    /** Counts only this group's records, because the journal reclaims those of other groups between them. */
    private boolean tryKeep(GroupLog log, long firstNeeded) {
        long storeBytes = stores.collections().allIncludingDropped().stream()
                .mapToLong(collection -> collection.store().liveBytes())
                .sum();
        long maxBytes = storeBytes * MAX_PERCENT_OF_STORES / 100;
        long bytes = 0;
        int entries = 0;
        for (; firstNeeded + entries <= trailingIndex && bytes <= maxBytes; entries++) {
            bytes += RecordDescriptor.HEADER_LENGTH + (long) log.payloadLengthAt(firstNeeded + entries);
        }
        if (bytes > maxBytes
                || !budget.hasSpaceToKeep(bytes)
                || !budget.entries().tryAcquire(entries)) {
            return false;
        }
        extraEntries = entries;
        extraBytes = bytes;
        return true;
    }

    /** Returns whether the extra entries should be discarded without waiting for the next checkpoint. */
    boolean isOutdated(RaftGroup group) {
        return extraEntries > 0 && (group.replicatedIndex() >= trailingIndex || !budget.hasSpaceToKeep(extraBytes));
    }

    /** Returns the extra entries to the budget. Call when the replica has stopped. */
    public void release() {
        budget.entries().release(extraEntries);
        extraEntries = 0;
    }
}
