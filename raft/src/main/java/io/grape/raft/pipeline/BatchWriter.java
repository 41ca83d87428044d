package io.grape.raft.pipeline;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.Role;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the staged records of all groups to the journal in one write, and tracks which log indexes become durable
 * when each write is synced.
 *
 * <p>Confined to the pipeline thread. Does not allocate in steady state.
 */
final class BatchWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BatchWriter.class);
    private static final int MIN_PENDING_SYNCS = 4096;

    private final Journal journal;
    private final GroupTable groups;
    private final LongSupplier durablePosition;
    private final int flushBytes;
    private final Counters<PipelineCounter> counters;
    private final PendingSyncQueue pendingSyncs;
    private final SlotSet touched;
    private final int emptyBatchBytes;
    private final int reservedBatchBytes;
    private final int reservedStateBytes;

    private long flushedPosition;
    private long previousFlushedPosition;
    private boolean storageFull;

    BatchWriter(
            Journal journal,
            GroupTable groups,
            LongSupplier durablePosition,
            int flushBytes,
            Counters<PipelineCounter> counters) {
        this.journal = journal;
        this.groups = groups;
        this.durablePosition = durablePosition;
        this.flushBytes = flushBytes;
        this.counters = counters;
        this.pendingSyncs = new PendingSyncQueue(pendingCapacity(groups));
        this.touched = new SlotSet(groups.count());
        this.flushedPosition = journal.writtenPosition();
        this.previousFlushedPosition = flushedPosition;
        this.emptyBatchBytes = journal.remainingBatchBytes();
        // Reserve space for the most that one event can stage: a maximum-size append, its record headers and a
        // truncation.
        RaftLimits limits = groups.config().limits();
        this.reservedBatchBytes =
                Math.min(emptyBatchBytes / 2, 512 * 1024) + limits.maxEntryBytes() - limits.maxBytesPerAppend();
        this.reservedStateBytes = Math.min(emptyBatchBytes / 8, 128 * 1024);
    }

    /** Returns the writes that await a sync. */
    PendingSyncQueue pendingSyncs() {
        return pendingSyncs;
    }

    /** Returns whether the batch has space for the records of one more event. */
    @HotPath
    boolean hasCapacity() {
        return journal.remainingBatchBytes() > reservedBatchBytes;
    }

    /** Returns whether the batch has space for one more event that carries no entries. */
    @HotPath
    boolean hasCapacityForStates() {
        return journal.remainingBatchBytes() > reservedStateBytes;
    }

    /**
     * Returns whether the disk is full or nearly full. Remaining space is then reserved for hard states and in-flight
     * entries. The condition clears automatically when space is freed.
     */
    @HotPath
    boolean isStorageFull() {
        return storageFull || journal.checkAdmission() != ErrorCode.OK;
    }

    /** Returns whether records are staged and no sync is in progress, so that the next flush will not be deferred. */
    @HotPath
    boolean willWriteImmediately() {
        return journal.hasStaged() && durablePosition.getAsLong() >= flushedPosition;
    }

    /** Returns the mark that must be durable before a message that depends on the currently staged records is sent. */
    @HotPath
    long coveringMark() {
        return journal.hasStaged() ? pendingSyncs.addedCount() + 1 : pendingSyncs.addedCount();
    }

    /** Treats every group as touched, because the slots may have been renumbered. */
    void onGroupsChanged() {
        touched.fill(groups.count());
        pendingSyncs.ensureCapacity(pendingCapacity(groups));
    }

    /** Writes continue during a sync, so each group can have several writes pending. */
    private static int pendingCapacity(GroupTable groups) {
        return Math.max(MIN_PENDING_SYNCS, Integer.highestOneBit(groups.count()) * 16);
    }

    /** Records that a group may have staged records. */
    @HotPath
    void touch(int slot) {
        touched.add(slot);
    }

    /**
     * Writes the staged batch, or lets it grow if a sync is in progress and the pipeline is busy. An idle duty cycle
     * writes at most one batch behind the running sync, so that the next sync can start immediately. A large batch is
     * written regardless, to bound memory. A new segment is never started before the previous one is fully synced.
     *
     * @param busy whether this duty cycle had other work
     * @return the amount of work done
     */
    @HotPath
    int flush(boolean busy) {
        if (!journal.hasStaged() || !pendingSyncs.hasCapacityFor(touched.count() + 1)) {
            return 0;
        }
        long durable = durablePosition.getAsLong();
        boolean syncInProgress = durable < flushedPosition;
        boolean mayGrow = durable < previousFlushedPosition || (syncInProgress && busy);
        if ((mayGrow && emptyBatchBytes - journal.remainingBatchBytes() < flushBytes)
                || (syncInProgress && journal.willRollSegment())) {
            return 0;
        }
        if (!write()) {
            return 0;
        }
        addMarks();
        counters.increment(PipelineCounter.FLUSHES);
        return 1;
    }

    /**
     * Adds a mark for every group whose log grew, or that is a candidate and waits for its vote. Always adds at least
     * one, since messages may be waiting for this write.
     */
    @HotPath
    private void addMarks() {
        long before = pendingSyncs.addedCount();
        for (int i = 0; i < touched.count(); i++) {
            int slot = touched.get(i);
            GroupSlot group = groups.at(slot);
            GroupLog log = group.log;
            long index = log.lastIndex();
            if (group.group.durableIndex() < index || group.group.role() == Role.CANDIDATE) {
                pendingSyncs.add(flushedPosition, log.groupId(), group.group.term(), log.termAt(index), index);
            }
            groups.publish(slot);
        }
        if (pendingSyncs.addedCount() == before) {
            pendingSyncs.add(flushedPosition, PendingSyncQueue.NO_GROUP, 0, 0, 0);
        }
        touched.clear();
    }

    /**
     * Writes the batch. If the disk is full, the batch stays staged for the next duty cycle and new commands are
     * rejected.
     */
    @HotPath
    private boolean write() {
        try {
            long flushed = journal.flush();
            previousFlushedPosition = flushedPosition;
            flushedPosition = flushed;
            storageFull = false;
            return true;
        } catch (FaultException ex) {
            onWriteFailed(ex);
            return false;
        }
    }

    private void onWriteFailed(FaultException fault) {
        if (fault.severity() != FaultException.Severity.RETRY) {
            throw fault;
        }
        if (!storageFull) {
            LOG.error(
                    "Journal write failed, rejecting writes: node={} code={} reason={}",
                    groups.nodeId(),
                    fault.code(),
                    fault.getMessage());
        }
        storageFull = true;
    }
}
