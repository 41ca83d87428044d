package io.grape.simulation.check;

import static io.grape.simulation.check.Violation.Invariant.LEADER_APPEND_ONLY;
import static io.grape.simulation.check.Violation.Invariant.REPLICA_INVARIANT;
import static io.grape.simulation.check.Violation.Invariant.SYNCED_IS_DURABLE;

import io.grape.codecs.sbe.EntryType;
import io.grape.raft.core.HardState;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.ReplicaView;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.simulation.move.LoggedMigrationCommand;
import io.grape.simulation.move.MigrationTracker;
import io.grape.simulation.move.ReplicaMoveTracker;
import io.grape.simulation.move.ReplicaMoveTracker.ReplicaEntry;
import io.grape.simulation.node.SimNode;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one replica's log and the synced state that must survive a crash, and checks truncations and recovery
 * against them.
 */
final class ReplicaChecker {
    private static final int MAX_PAYLOAD_BYTES = 8 << 10;
    private static final long PRIME = 0x100_0000_01B3L;

    private final SimNode node;
    private final int groupId;
    private final LogMatchingChecker contents;
    private final MigrationTracker migrations;
    private final ReplicaMoveTracker replicaMoves;
    private final ShadowLog log = new ShadowLog();
    private ShadowLog durableLog = new ShadowLog();

    /** The log on the previous disk, whose acknowledgements a leader may still count. */
    private ShadowLog wipedLog = new ShadowLog();

    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[MAX_PAYLOAD_BYTES]);
    private ReplicaView before = new ReplicaView(0, Role.FOLLOWER, 0, -1, -1, 0, 0, 0);
    private @Nullable RaftGroup raft;
    private @Nullable Membership membersBefore;
    private long firstChangedIndex = 1;
    private long checkedCommit;
    private boolean isOpen;
    private HardState durableState = HardState.NEW;

    ReplicaChecker(
            SimNode node,
            int groupId,
            LogMatchingChecker contents,
            MigrationTracker migrations,
            ReplicaMoveTracker replicaMoves) {
        this.migrations = migrations;
        this.replicaMoves = replicaMoves;
        this.node = node;
        this.groupId = groupId;
        this.contents = contents;
    }

    int nodeId() {
        return node.nodeId();
    }

    RaftGroup raft() {
        return Objects.requireNonNull(raft, "no duty cycle has run yet");
    }

    ShadowLog log() {
        return log;
    }

    ReplicaView before() {
        return before;
    }

    /** Returns the membership at the start of the last duty cycle. */
    Membership membersBefore() {
        return Objects.requireNonNull(membersBefore, "no duty cycle has run yet");
    }

    long checkedCommit() {
        return checkedCommit;
    }

    void checkedCommit(long index) {
        checkedCommit = index;
    }

    boolean isOnDisk(long index, long term) {
        return durableLog.contains(index, term) || wipedLog.contains(index, term) || index < durableLog.firstIndex();
    }

    void onWiped() {
        wipedLog = durableLog;
        durableLog = new ShadowLog();
        durableState = HardState.NEW;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** A deleted replica may lose its log, but its successor must still have the term and the vote. */
    void afterLifecycle() {
        if (isOpen && !node.hosts(groupId)) {
            isOpen = false;
            durableLog.setBounds(1, 0);
        } else if (!isOpen && node.hosts(groupId)) {
            onStarted();
        }
    }

    void beforeCycle() {
        if (!isOpen) {
            return;
        }
        raft = node.raft(groupId);
        before = ReplicaView.of(raft);
        membersBefore = raft.membership();
    }

    /** Checks the recovered log and hard state against the state at the last sync. */
    void onStarted() {
        isOpen = node.hosts(groupId);
        if (!isOpen && durableLog.lastIndex() == 0) {
            return;
        }
        GroupLog recovered = node.log(groupId);
        HardState state = recovered.hardState();
        for (long index = Math.max(durableLog.firstIndex(), recovered.firstIndex());
                index <= durableLog.lastIndex();
                index++) {
            // A conflicting entry may have been overwritten since the last sync, and that write may have survived.
            boolean isReplaced = !log.contains(index, durableLog.term(index));
            if (recovered.termAt(index) != durableLog.term(index) && !isReplaced) {
                throw new Violation(
                        SYNCED_IS_DURABLE,
                        "node " + nodeId() + " restarted without synced entry " + index + " of term "
                                + durableLog.term(index) + "; its last index is " + recovered.lastIndex());
            }
        }
        boolean isVotePreserved = state.term() > durableState.term()
                || durableState.votedFor() == RaftGroup.NO_NODE
                || state.votedFor() == durableState.votedFor();
        if (state.term() < durableState.term()
                || !isVotePreserved
                || recovered.firstIndex() < durableLog.firstIndex()) {
            throw new Violation(
                    SYNCED_IS_DURABLE,
                    "node " + nodeId() + " restarted with " + state + " after syncing " + durableState);
        }
        checkedCommit = 0;
        log.setBounds(recovered.firstIndex(), recovered.firstIndex() - 1);
        firstChangedIndex = recovered.firstIndex();
        beforeCycle();
        refreshShadow();
        onSynced();
    }

    /** Updates the shadow log with the changes since the last call, and checks them. */
    void refreshShadow() {
        GroupLog current = node.log(groupId);
        long first = current.firstIndex();
        long last = current.lastIndex();
        if (last == log.lastIndex()
                && first == log.firstIndex()
                && (last < first || current.termAt(last) == log.term(last))) {
            return;
        }
        long matchIndex = Math.min(last, log.lastIndex());
        while (matchIndex >= Math.max(first, log.firstIndex()) && current.termAt(matchIndex) != log.term(matchIndex)) {
            matchIndex--;
        }
        if (log.lastIndex() > matchIndex && first <= log.lastIndex()) {
            checkTruncation(matchIndex + 1);
        }
        for (long index = Math.max(matchIndex + 1, first); index <= last; index++) {
            long hash = hash(current, index);
            log.set(index, current.termAt(index), hash);
            contents.add(nodeId(), index, current.termAt(index), hash, current.termAt(index - 1));
        }
        firstChangedIndex = Math.min(firstChangedIndex, matchIndex + 1);
        log.setBounds(first, last);
    }

    private void checkTruncation(long fromIndex) {
        RaftGroup raft = node.raft(groupId);
        if (before.role() == Role.LEADER && raft.role() == Role.LEADER && before.term() == raft.term()) {
            throw new Violation(
                    LEADER_APPEND_ONLY, "node " + nodeId() + " truncated entry " + fromIndex + " while leader");
        }
        if (fromIndex <= before.commitIndex()) {
            throw new Violation(REPLICA_INVARIANT, "node " + nodeId() + " truncated committed entry " + fromIndex);
        }
    }

    private long hash(GroupLog source, long index) {
        int length = source.copyPayload(index, payload, 0);
        long hash = source.entryTypeAt(index) + PRIME;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ payload.getByte(i)) * PRIME;
        }
        boolean isCommand = source.entryTypeAt(index) == EntryType.COMMAND.value();
        if (isCommand && LoggedMigrationCommand.isMigrationTemplate(LoggedMigrationCommand.templateOf(payload, 0))) {
            migrations.onAppended(nodeId(), groupId, payload, 0, length);
        }
        if (ReplicaMoveTracker.isPlacementEntry(source.entryTypeAt(index), payload, 0)) {
            replicaMoves.onEntry(
                    new ReplicaEntry(nodeId(), groupId, index, source.entryTypeAt(index), payload, 0, length), false);
        }
        return hash;
    }

    /** Marks all written entries as durable. Entries that are only staged are excluded. */
    void onSynced() {
        if (!isOpen) {
            return;
        }
        refreshShadow();
        GroupLog current = node.log(groupId);
        boolean isStaged = node.hasStaged();
        long writtenIndex = current.writtenIndex();
        // The staged operations may include a compaction, in which case the disk still has the compacted entries.
        long first = isStaged ? Math.min(durableLog.firstIndex(), log.firstIndex()) : log.firstIndex();
        boolean isReplaced = isStaged && log.lastIndex() < log.firstIndex();
        if (!isReplaced) {
            durableLog.copy(
                    log, Math.max(Math.min(firstChangedIndex, durableLog.lastIndex() + 1), first), writtenIndex);
            durableLog.setBounds(first, writtenIndex);
            firstChangedIndex = writtenIndex + 1;
        }
        if (!isStaged) {
            durableState = current.hardState();
        }
    }
}
