package io.grape.raft.core;

import io.grape.codecs.sbe.EntryType;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.progress.Progress;
import io.grape.raft.core.progress.ProgressState;
import io.grape.raft.core.quorum.Quorum;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Changes the membership using joint consensus, and leaves the joint configuration automatically once it is committed
 * (Raft paper, section 6; thesis, sections 4.1 to 4.3).
 *
 * <p>A configuration takes effect as soon as it is appended. No change starts before the leader has committed an
 * entry in its term (Ongaro 2015, raft-dev).
 *
 * <p>Confined to the group's pipeline thread.
 */
final class MembershipChange {
    private final RaftState state;

    MembershipChange(RaftState state) {
        this.state = state;
    }

    /**
     * Starts a change, and returns the index of its first entry or an error code of
     * {@link RaftGroup#changeMembership}.
     */
    long begin(Membership target, long nowNs) {
        boolean committedInTerm = state.commitIndex >= state.termStartIndex;
        if (!state.rules.mayChangeMembership(state.isChangePending(), committedInTerm)) {
            return RaftGroup.NOT_READY;
        }
        for (int i = 0; i < target.incomingCount(); i++) {
            if (!mayVote(target.incoming(i))) {
                return RaftGroup.NOT_CAUGHT_UP;
            }
        }
        return append(state.rules.nextConfiguration(state.membership(), target), nowNs);
    }

    /**
     * Returns whether a majority of the target's voters is active. A configuration takes effect when it is appended,
     * so without that majority the change would stall a healthy group. A peer counts only after it has responded to
     * this leader.
     */
    boolean hearsMajority(Membership target, long nowNs) {
        int heard = 0;
        for (int i = 0; i < target.incomingCount(); i++) {
            int nodeId = target.incoming(i);
            Progress peer = state.peers.find(nodeId);
            boolean isHeard = peer != null
                    && peer.state() == ProgressState.REPLICATE
                    && nowNs - peer.lastContactNs() <= state.config.timing().electionTimeoutNs();
            heard += isHeard || nodeId == state.config.nodeId() ? 1 : 0;
        }
        return heard >= Quorum.majority(target.incomingCount());
    }

    /**
     * Creates a group with this replica as its only voter. The configuration and storage id are written as the first
     * log entry, so that later members receive them through normal replication. The entry precedes the first election
     * and uses term 1, the lowest valid entry term.
     */
    boolean found(long nowNs) {
        boolean isBlank = state.log.lastIndex() == RaftLog.NULL_INDEX
                && state.snapshots.index() == RaftLog.NULL_INDEX
                && state.membership().memberCount() == 0;
        if (!isBlank) {
            return false;
        }
        int self = state.config.nodeId();
        Membership alone = Membership.ofVoters(List.of(self));
        Membership first = state.lives.isTracked() ? alone.withDisk(self, state.config.diskId()) : alone;
        long index = RaftLog.NULL_INDEX + 1;
        DirectBuffer payload = ConfigurationCodec.encode(first);
        state.term = Math.max(state.term, 1);
        state.stageHardState();
        state.append(index, state.term, EntryType.CONFIGURATION.value(), payload, 0, payload.capacity());
        state.configurationAppended(index, first, nowNs);
        state.resetElectionTimer(nowNs);
        return true;
    }

    /** Appends the final configuration once the joint configuration is committed. */
    void leaveJoint(long nowNs) {
        Membership current = state.membership();
        if (current.isJoint() && state.history.currentIndex() <= state.commitIndex) {
            append(current.left(), nowNs);
        }
    }

    /**
     * Appends a configuration that binds members to their reported storage ids, so that all current and future
     * replicas can validate them. Deferred while another change is in progress.
     */
    void bindDisks(long nowNs) {
        if (!state.lives.isTracked()
                || state.membership().isBound()
                || state.isChangePending()
                || state.transferTarget != RaftGroup.NO_NODE
                || state.commitIndex < state.termStartIndex) {
            return;
        }
        Membership current = state.membership();
        Membership bound = current;
        boolean learnt = false;
        for (int i = 0; i < current.memberCount(); i++) {
            int nodeId = current.member(i);
            long diskId = current.diskId(nodeId) == 0 ? state.lives.diskToBind(nodeId) : 0;
            if (diskId != 0) {
                bound = bound.withDisk(nodeId, diskId);
                learnt = true;
            }
        }
        if (learnt) {
            append(bound, nowNs);
        }
    }

    /** Returns whether the latest configuration is committed and does not include this leader as a voter. */
    boolean isRemoved() {
        return state.history.currentIndex() <= state.commitIndex
                && state.rules.mustStepDown(state.membership().isVoter(state.config.nodeId()));
    }

    /**
     * Returns whether the node is already a voter, or a learner that has caught up. Promoting a lagging learner could
     * block commits for a long time.
     */
    boolean mayVote(int nodeId) {
        if (state.membership().isVoter(nodeId)) {
            return true;
        }
        Progress peer = state.peers.find(nodeId);
        return peer != null
                && (!state.lives.isTracked() || holdsItsBinding(peer))
                && peer.state() == ProgressState.REPLICATE
                && !peer.slowStart().isUnderWay()
                && state.log.lastIndex() - peer.match() <= state.config.limits().maxEntriesPerAppend();
    }

    /**
     * Returns whether the peer has replicated its own storage id binding. Until then it would count as a voter but be
     * unable to vote.
     */
    private boolean holdsItsBinding(Progress peer) {
        return state.membership().diskId(peer.nodeId()) != 0 && peer.match() >= state.history.currentIndex();
    }

    private long append(Membership membership, long nowNs) {
        long index = state.log.lastIndex() + 1;
        DirectBuffer payload = ConfigurationCodec.encode(membership);
        state.append(index, state.term, EntryType.CONFIGURATION.value(), payload, 0, payload.capacity());
        state.uncommittedBytes += RaftGroup.ENTRY_OVERHEAD_BYTES + payload.capacity();
        state.configurationAppended(index, membership, nowNs);
        return index;
    }
}
