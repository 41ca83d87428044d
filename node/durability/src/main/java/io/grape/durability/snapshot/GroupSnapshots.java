package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.Checkpointer;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLog;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.store.storage.Quarantine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exposes a group's checkpoints to the Raft core as snapshots, and compacts the log that they cover.
 *
 * <p>A newer checkpoint becomes visible only when no follower is receiving the current one, so checkpointing never
 * restarts a transfer. Data is sent once the indexes have been exported, which changes the length of the snapshot.
 * Confined to the pipeline thread.
 */
public final class GroupSnapshots implements SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSnapshots.class);
    /** Delays log compaction after a transfer, so that the follower can catch up without another snapshot. */
    private static final long GRACE_NS = 2_000_000_000;

    private final Checkpointer checkpointer;
    private final SnapshotReceiver receiver;
    private final int groupId;
    private final CheckpointDirectory directory;
    private final SnapshotWorker worker;
    private final IndexExporter exporter;
    private final SnapshotSendLimiter sendLimiter;
    private final SnapshotBlockCache blockCache;

    private final LogRetention retention;
    private final Quarantine quarantine;
    private @Nullable Checkpoint visible;
    private @Nullable SnapshotStream stream;
    private @Nullable CompletableFuture<IndexFiles> export;

    /** The result of the export, or null until it has finished. */
    private @Nullable IndexFiles indexFiles;

    private boolean streaming;
    /** Whether the visible checkpoint cannot be sent. Its transfer then holds back neither newer ones nor the log. */
    private boolean isDamaged;

    private long lastStreamedNs;
    private long lastSendCheckNs;
    private long lastCompactedCheckpoint;
    private long lastRestatedCheckpoint;

    /** Creates the snapshot store of one replica. */
    public GroupSnapshots(
            Checkpointer checkpointer,
            SnapshotReceiver receiver,
            int groupId,
            CheckpointDirectory directory,
            SnapshotWorker worker,
            IndexExporter exporter,
            SnapshotSendLimiter sendLimiter,
            SnapshotBlockCache blockCache,
            LogRetention retention,
            Quarantine quarantine) {
        this.checkpointer = checkpointer;
        this.receiver = receiver;
        this.groupId = groupId;
        this.directory = directory;
        this.worker = worker;
        this.exporter = exporter;
        this.sendLimiter = sendLimiter;
        this.blockCache = blockCache;

        this.retention = retention;
        this.quarantine = quarantine;
        this.visible = checkpointer.newest();
        this.lastRestatedCheckpoint = index();
        checkpointer.retainForStreaming(visible);
    }

    /**
     * Switches to the latest checkpoint and compacts the log, unless a snapshot transfer is in progress.
     *
     * @param log the group's log
     * @param hasCapacity whether the journal batch has space for a snapshot marker
     */
    @SuppressWarnings("ReferenceEquality") // detects a newer checkpoint
    public int poll(RaftGroup group, Journal journal, GroupLog log, boolean hasCapacity, long nowNs) {
        receiver.poll(nowNs);
        if (receiver.barrier().isLogReleased()) {
            // Entries that wait to be applied cannot be copied forward, so they would retain every later segment.
            log.appliedThrough(Long.MAX_VALUE);
        }
        checkpointer.counters().set(CheckpointCounter.UNDER_REPAIR, log.isUnderRepair() ? 1 : 0);
        checkpointer
                .counters()
                .set(CheckpointCounter.ACTIVE_STREAMS, stream == null ? 0 : sendLimiter.activeStreams(groupId, nowNs));
        if (!isDamaged && stream != null && stream.isDamaged()) {
            LOG.warn("Snapshot waits until the damaged points are overwritten or deleted: group={}", groupId);
            isDamaged = true;
            streaming = false;
        }
        if (hasCapacity && retention.isOutdated(group)) {
            // A transfer needs only the entries after the visible checkpoint.
            lastCompactedCheckpoint = RaftLog.NULL_INDEX;
            return compact(group, journal, log, nowNs);
        }
        if (!isDamaged && group.streamedSnapshotIndex(nowNs) != Long.MAX_VALUE) {
            lastStreamedNs = nowNs;
            streaming = true;
            pollExport();
            return 0;
        }
        if (streaming && nowNs - lastStreamedNs < GRACE_NS) {
            return 0;
        }
        streaming = false;
        if (export != null) {
            closeStream();
        }
        // Recheck, because a concurrent checkpoint may already be deleting the files of the one just exposed.
        while (checkpointer.newest() != visible) {
            expose(checkpointer.newest());
        }
        if (hasCapacity && index() != lastRestatedCheckpoint && !journal.isForRepair()) {
            // Without peers, only these records can show that damage to covered entries has lost nothing else.
            lastRestatedCheckpoint = index();
            journal.restateGroups();
        }
        if (hasCapacity && log.suspectThrough() >= log.firstIndex()) {
            return replaceSuspectEntries(group, log, nowNs);
        }
        return hasCapacity && index() != lastCompactedCheckpoint ? compact(group, journal, log, nowNs) : 0;
    }

    /** Compacts the entries that keep a corrupt or purged journal segment in use, even if followers then need a snapshot. */
    private int replaceSuspectEntries(RaftGroup group, GroupLog log, long nowNs) {
        if (index() < log.suspectThrough() && checkpointer.isIdle()) {
            checkpointer.request();
        }
        long compactTo = Math.min(index(), log.suspectThrough());
        return compactTo >= log.firstIndex() && group.compactTo(compactTo, nowNs) ? 1 : 0;
    }

    /** Runs only while a follower responds, so that an unreachable one does not cause an export per checkpoint. */
    private void pollExport() {
        Checkpoint checkpoint = visible;
        if (export == null) {
            if (checkpoint != null && exporter.hasIndexes(checkpoint.manifest())) {
                CompletableFuture<IndexFiles> started = new CompletableFuture<>();
                worker.execute(() -> started.complete(exporter.export(checkpoint.manifest())));
                export = started;
            }
        } else if (indexFiles == null && export.isDone()) {
            resetStream(export.resultNow());
        } else if (stream != null && stream.isIndexUnreadable()) {
            resetStream(IndexFiles.NONE);
        }
    }

    /** Compacts the log, as far as {@link LogRetention} allows. */
    private int compact(RaftGroup group, Journal journal, GroupLog log, long nowNs) {
        long compactTo = retention.decide(group, journal, log, index());
        if (compactTo < log.firstIndex()) {
            lastCompactedCheckpoint = index();
            return 0;
        }
        if (!group.compactTo(compactTo, nowNs)) {
            return 0;
        }
        lastCompactedCheckpoint = index();
        directory.reached(CheckpointStep.COMPACTED);
        return 1;
    }

    private void expose(@Nullable Checkpoint checkpoint) {
        visible = checkpoint;
        isDamaged = false;
        closeStream();
        checkpointer.retainForStreaming(checkpoint);
    }

    @Override
    public long index() {
        return visible == null ? RaftLog.NULL_INDEX : visible.index();
    }

    @Override
    public long term() {
        return visible == null ? 0 : visible.manifest().term();
    }

    @Override
    public long length() {
        return visible == null ? 0 : stream(visible).totalBytes();
    }

    @Override
    public Membership membership() {
        return visible == null ? Membership.ofVoters(List.of()) : visible.membership();
    }

    @Override
    public boolean maySend(int peerNodeId, long offset, long nowNs) {
        if (quarantine.isActive() || isDamaged) {
            return false;
        }
        if (visible == null) {
            return true;
        }
        if (indexFiles == null && exporter.hasIndexes(visible.manifest())) {
            return false;
        }
        SnapshotStream source = stream(visible);
        if (source.isTrailer(offset)) {
            sendLimiter.release(groupId, peerNodeId);
            return true;
        }
        if (!sendLimiter.admit(groupId, peerNodeId, offset, nowNs)) {
            return false;
        }
        lastSendCheckNs = nowNs;
        if (!sendLimiter.hasTokens(nowNs)) {
            checkpointer.counters().increment(CheckpointCounter.THROTTLED);
            return false;
        }
        return source.isAvailable(offset);
    }

    @Override
    public int read(long index, long offset, MutableDirectBuffer target, int targetOffset, int maxLength) {
        if (visible == null || visible.index() != index) {
            return 0;
        }
        int bytes = stream(visible).read(offset, target, targetOffset, maxLength);
        sendLimiter.consume(bytes, lastSendCheckNs);
        checkpointer.counters().add(CheckpointCounter.SENT_BYTES, bytes);
        return bytes;
    }

    private SnapshotStream stream(Checkpoint checkpoint) {
        SnapshotStream current = stream;
        if (current == null) {
            current = new SnapshotStream(
                    checkpoint, indexFiles == null ? IndexFiles.NONE : indexFiles, directory, blockCache, worker);
            stream = current;
        }
        return current;
    }

    @Override
    public long startReceive(long index, long term, long totalLength) {
        return quarantine.isActive() ? RETRY_LATER : receiver.begin(index, term, totalLength);
    }

    @Override
    public boolean write(long offset, DirectBuffer chunk, int chunkOffset, int length) {
        return receiver.write(offset, chunk, chunkOffset, length);
    }

    @Override
    public void install(long index, long term, Membership membership) {
        expose(receiver.install(index, term));
    }

    /** Releases the snapshot being sent, if any. */
    public void closeStream() {
        resetStream(null);
        if (export != null) {
            export = null;
            worker.execute(exporter::deleteCopies);
        }
    }

    private void resetStream(@Nullable IndexFiles next) {
        indexFiles = next;
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }
}
