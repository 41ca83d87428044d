package io.grape.simulation.check;

import static io.grape.simulation.check.Violation.Rule.FORCED_IS_KEPT;
import static io.grape.simulation.check.Violation.Rule.LEADER_APPEND_ONLY;
import static io.grape.simulation.check.Violation.Rule.REPLICA_INVARIANT;

import io.grape.codecs.sbe.EntryType;
import io.grape.raft.core.HardState;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.ReplicaView;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.simulation.move.MoveCommand;
import io.grape.simulation.move.MoveLog;
import io.grape.simulation.move.ReplicaLog;
import io.grape.simulation.move.ReplicaLog.ReplicaEntry;
import io.grape.simulation.node.SimNode;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one replica's log and the synced state that must survive a crash, and checks truncations and recovery
 * against them.
 */
final class ReplicaTrack {
    private static final int MAX_PAYLOAD_BYTES = 8 << 10;
    private static final long PRIME = 0x100_0000_01B3L;

    private final SimNode node;
    private final int groupId;
    private final LogContents contents;
    private final MoveLog moves;
    private final ReplicaLog replicas;
    private final LogShadow log = new LogShadow();
    private final LogShadow disk = new LogShadow();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[MAX_PAYLOAD_BYTES]);
    private ReplicaView before = new ReplicaView(0, Role.FOLLOWER, 0, -1, -1, 0, 0, 0);
    private @Nullable Membership membersBefore;
    private long changedFrom = 1;
    private long checkedCommit;
    private HardState diskState = HardState.NEW;

    ReplicaTrack(SimNode node, int groupId, LogContents contents, MoveLog moves, ReplicaLog replicas) {
        this.moves = moves;
        this.replicas = replicas;
        this.node = node;
        this.groupId = groupId;
        this.contents = contents;
    }

    int nodeId() {
        return node.nodeId();
    }

    RaftGroup raft() {
        return node.raft(groupId);
    }

    LogShadow log() {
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
        return disk.holds(index, term) || index < disk.first();
    }

    void beforeTurn() {
        before = ReplicaView.of(node.raft(groupId));
        membersBefore = node.raft(groupId).membership();
    }

    /** Checks the recovered log and hard state against the state at the last sync. */
    void started() {
        GroupLog recovered = node.log(groupId);
        HardState state = recovered.hardState();
        for (long index = Math.max(disk.first(), recovered.firstIndex()); index <= disk.last(); index++) {
            // A conflicting entry may have been overwritten since the last sync, and that write may have survived.
            boolean isReplaced = !log.holds(index, disk.term(index));
            if (recovered.termAt(index) != disk.term(index) && !isReplaced) {
                throw new Violation(
                        FORCED_IS_KEPT,
                        "node " + nodeId() + " restarted without synced entry " + index + " of term " + disk.term(index) + "; its last index is " + recovered.lastIndex());
            }
        }
        boolean isVoteKept = state.term() > diskState.term()
                || diskState.votedFor() == RaftGroup.NO_NODE
                || state.votedFor() == diskState.votedFor();
        if (state.term() < diskState.term() || !isVoteKept || recovered.firstIndex() < disk.first()) {
            throw new Violation(
                    FORCED_IS_KEPT,
                    "node " + nodeId() + " restarted with " + state + " after syncing " + diskState);
        }
        checkedCommit = 0;
        log.bounds(recovered.firstIndex(), recovered.firstIndex() - 1);
        changedFrom = recovered.firstIndex();
        beforeTurn();
        follow();
        forced();
    }

    /** Updates the shadow log with the changes since the last call, and checks them. */
    void follow() {
        GroupLog now = node.log(groupId);
        long first = now.firstIndex();
        long last = now.lastIndex();
        if (last == log.last() && first == log.first() && (last < first || now.termAt(last) == log.term(last))) {
            return;
        }
        long same = Math.min(last, log.last());
        while (same >= Math.max(first, log.first()) && now.termAt(same) != log.term(same)) {
            same--;
        }
        if (log.last() > same && first <= log.last()) {
            removed(same + 1);
        }
        for (long index = Math.max(same + 1, first); index <= last; index++) {
            long hash = hash(now, index);
            log.set(index, now.termAt(index), hash);
            contents.add(nodeId(), index, now.termAt(index), hash, now.termAt(index - 1));
        }
        changedFrom = Math.min(changedFrom, same + 1);
        log.bounds(first, last);
    }

    private void removed(long from) {
        RaftGroup raft = node.raft(groupId);
        if (before.role() == Role.LEADER && raft.role() == Role.LEADER && before.term() == raft.term()) {
            throw new Violation(LEADER_APPEND_ONLY, "node " + nodeId() + " truncated entry " + from + " while leader");
        }
        if (from <= before.commitIndex()) {
            throw new Violation(
                    REPLICA_INVARIANT, "node " + nodeId() + " truncated committed entry " + from);
        }
    }

    private long hash(GroupLog from, long index) {
        int length = from.copyPayload(index, payload, 0);
        long hash = from.entryTypeAt(index) + PRIME;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ payload.getByte(i)) * PRIME;
        }
        boolean isCommand = from.entryTypeAt(index) == EntryType.COMMAND.value();
        if (isCommand && MoveCommand.isOne(MoveCommand.templateOf(payload, 0))) {
            moves.written(nodeId(), groupId, payload, 0, length);
        }
        if (ReplicaLog.isOne(from.entryTypeAt(index), payload, 0)) {
            replicas.saw(
                    new ReplicaEntry(nodeId(), groupId, index, from.entryTypeAt(index), payload, 0, length), false);
        }
        return hash;
    }

    /** Marks all written entries as durable. Entries that are only staged are excluded. */
    void forced() {
        follow();
        GroupLog now = node.log(groupId);
        boolean isStaged = node.hasStaged();
        long written = now.writtenIndex();
        // The staged operations may include a compaction, in which case the disk still has the compacted entries.
        long first = isStaged ? Math.min(disk.first(), log.first()) : log.first();
        boolean isReplaced = isStaged && log.last() < log.first();
        if (!isReplaced) {
            disk.copy(log, Math.max(Math.min(changedFrom, disk.last() + 1), first), written);
            disk.bounds(first, written);
            changedFrom = written + 1;
        }
        if (!isStaged) {
            diskState = now.hardState();
        }
    }
}
