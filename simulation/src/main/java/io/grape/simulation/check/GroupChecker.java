package io.grape.simulation.check;

import static io.grape.simulation.check.Violation.Rule.ACKNOWLEDGED_IS_COMMITTED;
import static io.grape.simulation.check.Violation.Rule.COMMITTED_IS_DURABLE;
import static io.grape.simulation.check.Violation.Rule.ELECTION_SAFETY;
import static io.grape.simulation.check.Violation.Rule.LEADER_COMPLETENESS;
import static io.grape.simulation.check.Violation.Rule.REPLICA_INVARIANT;
import static io.grape.simulation.check.Violation.Rule.STATE_MACHINE_SAFETY;

import io.grape.raft.core.RaftInvariants;
import io.grape.raft.core.ReplicaView;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.quorum.Quorum;
import io.grape.simulation.move.MoveLog;
import io.grape.simulation.move.ReplicaLog;
import io.grape.simulation.node.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.agrona.collections.Long2LongHashMap;

/**
 * Checks the Raft safety properties of one group across all nodes and the whole run. Called before and after each
 * duty cycle of a node.
 */
final class GroupChecker {
    private static final long NONE = Long.MIN_VALUE;

    private record Applied(int nodeId, long index, long entryHash) {}

    private final List<ReplicaTrack> tracks = new ArrayList<>();
    private final LogContents contents = new LogContents();
    private final Long2LongHashMap leaders = new Long2LongHashMap(NONE);
    private final LogShadow committed = new LogShadow();
    private final NavigableMap<Long, Long> committedThrough = new TreeMap<>();
    private final Long2LongHashMap stateHashes = new Long2LongHashMap(NONE);
    private final Executions executed;
    private final List<Applied> appliedInTurn = new ArrayList<>();
    private long acknowledged;
    private long elections;
    private final int groupId;
    private final EventHash events;
    private final MoveLog moves;
    private final ReplicaLog replicas;

    /**
     * Creates a checker.
     *
     * @param executed executed writes, shared by all groups
     * @param moves receives the commands of shard migrations
     * @param replicas receives membership and placement entries
     */
    GroupChecker(int groupId, EventHash events, Executions executed, MoveLog moves, ReplicaLog replicas) {
        this.replicas = replicas;
        this.groupId = groupId;
        this.events = events;
        this.executed = executed;
        this.moves = moves;
    }

    /** Registers a stopped node. Nodes must be registered in id order. */
    void watch(SimNode node) {
        tracks.add(new ReplicaTrack(node, groupId, contents, moves, replicas));
    }

    /** Checks that a newly started process recovered everything that was synced. */
    void started(int nodeId) {
        tracks.get(nodeId).started();
    }

    /** Captures the node's state before a duty cycle. */
    void beforeTurn(int nodeId) {
        tracks.get(nodeId).beforeTurn();
    }

    /** Checks all invariants after a duty cycle. The node must still be running. */
    void afterTurn(int nodeId) {
        ReplicaTrack track = tracks.get(nodeId);
        ReplicaView before = track.before();
        ReplicaView after = ReplicaView.of(track.raft());
        boolean isUnchanged = after.equals(before);
        if (!isUnchanged) {
            try {
                RaftInvariants.check(before, after);
            } catch (IllegalStateException broken) {
                throw new Violation(REPLICA_INVARIANT, String.valueOf(broken.getMessage()), broken);
            }
            events.mix(nodeId, after.term(), after.role().name().hashCode(), after.commitIndex(), after.durableIndex());
        }
        track.follow();
        if (after.role() == Role.LEADER) {
            checkLeader(track, after.term());
        }
        for (long index = track.checkedCommit() + 1; index <= after.commitIndex(); index++) {
            // Compacted entries were checked earlier, unless they also committed in this cycle. In that case the shadow
            // log still has them.
            if (index >= track.log().first() || index > committed.last()) {
                checkCommit(track, index, after.term());
            }
        }
        track.checkedCommit(after.commitIndex());
        if (track.raft().counters().commitConflicts() != 0) {
            throw new Violation(STATE_MACHINE_SAFETY, "node " + nodeId + " received an append that conflicts with a committed entry");
        }
        checkApplied();
    }

    /**
     * Checks election safety and leader completeness (Raft paper, figure 3). Only entries committed in lower terms
     * are required, because delayed votes can elect a leader for a term that has already been superseded.
     */
    private void checkLeader(ReplicaTrack track, long term) {
        long other = leaders.get(term);
        if (other == track.nodeId()) {
            return;
        }
        if (other != NONE) {
            throw new Violation(ELECTION_SAFETY, "nodes " + other + " and " + track.nodeId() + " are both leaders in term " + term);
        }
        leaders.put(term, track.nodeId());
        elections++;
        long through = committedThrough.headMap(term).values().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
        for (long index = track.log().first(); index <= through; index++) {
            if (!track.log().holds(index, committed.term(index))) {
                throw new Violation(
                        LEADER_COMPLETENESS,
                        "node " + track.nodeId() + " is leader in term " + term + " but lacks committed entry " + index + " of term " + committed.term(index));
            }
        }
    }

    private void checkCommit(ReplicaTrack track, long index, long nodeTerm) {
        long term = track.log().term(index);
        long hash = track.log().hash(index);
        if (index <= committed.last()) {
            if (committed.term(index) != term || committed.hash(index) != hash) {
                throw new Violation(
                        STATE_MACHINE_SAFETY,
                        "node " + track.nodeId() + " committed entry " + index + " of term " + term + ", but a different entry of term " + committed.term(index) + " is already committed there");
            }
            return;
        }
        committed.set(index, term, hash);
        committed.bounds(1, index);
        committedThrough.put(nodeTerm, index);
        Membership members = track.raft().membership();
        if (!isOnMajority(index, term, members) && !isOnMajorityBefore(track, index, term)) {
            throw new Violation(
                    COMMITTED_IS_DURABLE,
                    "node " + track.nodeId() + " committed entry " + index + " of term " + term + ", which is durable only on nodes " + holders(index, term) + "; membership: " + members);
        }
    }

    /**
     * Checks the quorum against the membership at the start of the cycle, because a leader can commit an entry and
     * then append a configuration change in one cycle. This does not apply to entries appended during the cycle.
     */
    private boolean isOnMajorityBefore(ReplicaTrack track, long index, long term) {
        return index <= track.before().lastIndex() && isOnMajority(index, term, track.membersBefore());
    }

    private boolean isOnMajority(long index, long term, Membership members) {
        return isOnMajority(index, term, members.incomingCount(), members::incoming)
                && isOnMajority(index, term, members.outgoingCount(), members::outgoing);
    }

    private boolean isOnMajority(long index, long term, int voters, IntUnaryOperator voter) {
        int count = 0;
        for (int i = 0; i < voters; i++) {
            count += tracks.get(voter.applyAsInt(i)).isOnDisk(index, term) ? 1 : 0;
        }
        return voters == 0 || count >= Quorum.majority(voters);
    }

    private List<Integer> holders(long index, long term) {
        return tracks.stream()
                .filter(track -> track.isOnDisk(index, term))
                .map(ReplicaTrack::nodeId)
                .toList();
    }

    private void checkApplied() {
        for (Applied applied : appliedInTurn) {
            if (applied.index > committed.last() || committed.hash(applied.index) != applied.entryHash) {
                throw new Violation(
                        STATE_MACHINE_SAFETY,
                        "node " + applied.nodeId + " applied entry " + applied.index + ", " + (applied.index > committed.last() ? "but the commit index is " + committed.last() : "which differs from the entry committed in term " + committed.term(applied.index)));
            }
        }
        appliedInTurn.clear();
    }

    void onApplied(int nodeId, long index, long entryHash, long stateHash) {
        appliedInTurn.add(new Applied(nodeId, index, entryHash));
        long known = stateHashes.get(index);
        long hash = stateHash == NONE ? 0 : stateHash;
        if (known == NONE) {
            stateHashes.put(index, hash);
            events.mix(nodeId, index, entryHash, stateHash, 0);
        } else if (known != hash) {
            throw new Violation(
                    STATE_MACHINE_SAFETY, "state of node " + nodeId + " diverged from another replica after entry " + index);
        }
    }

    void onForced(int nodeId) {
        tracks.get(nodeId).forced();
    }

    /** Checks that a write acknowledged by this group is committed and was executed at the reported index. */
    void acknowledged(long clientId, long sequence, long index) {
        acknowledged++;
        events.mix(clientId, sequence, index, 0, 0);
        Executions.Execution known = executed.of(clientId, sequence);
        // After a migration, the new owner responds to a retry from the migrated deduplication state, with its own log
        // index.
        boolean isIt = known != null && (known.groupId() != groupId || known.index() == index);
        if (index > committed.last() || !isIt) {
            throw new Violation(
                    ACKNOWLEDGED_IS_COMMITTED,
                    "client " + clientId + " received an acknowledgement of write " + sequence + " at entry " + index + " of group " + groupId + ", but the commit index is " + committed.last() + " and the write is " + (known == null ? "not applied anywhere" : "entry " + known.index() + " of group " + known.groupId()));
        }
    }

    /** Returns the number of committed entries. */
    long committed() {
        return committed.last();
    }

    /** Returns the number of acknowledged writes. */
    long acknowledged() {
        return acknowledged;
    }

    /** Returns the number of leaders elected. */
    long elections() {
        return elections;
    }
}
