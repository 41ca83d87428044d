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
    long start(Membership target, long nowNs) {
        boolean committedInTerm = state.commitIndex >= state.termStartIndex;
        if (!state.rules.mayChangeMembership(state.isChangePending(), committedInTerm)) {
            return RaftGroup.NOT_READY;
        }
        for (int i = 0; i < target.incomingCount(); i++) {
            if (!isPromotable(target.incoming(i))) {
                return RaftGroup.NOT_CAUGHT_UP;
            }
        }
        return append(state.rules.nextConfiguration(state.membership(), target), nowNs);
    }

    /**
     * Returns whether a majority of the target's voters is active. A configuration takes effect when it is appended,
     * so without that majority the change would stall a healthy group. A peer counts only after it has responded to
     * this leader, and no longer once another storage id responds in its name.
     */
    boolean isQuorumActive(Membership target, long nowNs) {
        int activeVoters = 0;
        for (int i = 0; i < target.incomingCount(); i++) {
            int nodeId = target.incoming(i);
            Progress peer = state.peers.find(nodeId);
            boolean isActive = peer != null
                    && !peer.hasOtherStorage()
                    && peer.state() == ProgressState.REPLICATE
                    && nowNs - peer.lastContactNs() <= state.config.timing().electionTimeoutNs();
            activeVoters += isActive || nodeId == state.config.nodeId() ? 1 : 0;
        }
        return activeVoters >= Quorum.majority(target.incomingCount());
    }

    /**
     * Creates a group with this replica as its only voter. The configuration and storage id are written as the first
     * log entry, so that later members receive them through normal replication. The entry precedes the first election
     * and uses term 1, the lowest valid entry term.
     */
    boolean bootstrap(long nowNs) {
        boolean isEmpty = state.log.lastIndex() == RaftLog.NULL_INDEX
                && state.snapshots.index() == RaftLog.NULL_INDEX
                && state.membership().memberCount() == 0;
        if (!isEmpty) {
            return false;
        }
        int localNodeId = state.config.nodeId();
        Membership singleVoter = Membership.ofVoters(List.of(localNodeId));
        Membership initial = state.incarnations.isTracked()
                ? singleVoter.withStorageId(localNodeId, state.config.storageId())
                : singleVoter;
        long index = RaftLog.NULL_INDEX + 1;
        DirectBuffer payload = ConfigurationCodec.encode(initial);
        state.term = Math.max(state.term, 1);
        state.stageHardState();
        state.append(index, state.term, EntryType.CONFIGURATION.value(), payload, 0, payload.capacity());
        state.configurationAppended(index, initial, nowNs);
        state.resetElectionTimer(nowNs);
        return true;
    }

    /** Appends the final configuration once the joint configuration is committed. */
    void leaveJoint(long nowNs) {
        Membership current = state.membership();
        if (current.isJoint() && state.history.currentIndex() <= state.commitIndex) {
            append(current.leaveJoint(), nowNs);
        }
    }

    /**
     * Appends a configuration that binds members to their reported storage ids, so that all current and future
     * replicas can validate them. Deferred while another change is in progress.
     */
    void bindStorageIds(long nowNs) {
        if (!state.incarnations.isTracked()
                || state.membership().isBound()
                || state.isChangePending()
                || state.transferTarget != RaftGroup.NO_NODE
                || state.commitIndex < state.termStartIndex) {
            return;
        }
        Membership current = state.membership();
        Membership bound = current;
        boolean changed = false;
        for (int i = 0; i < current.memberCount(); i++) {
            int nodeId = current.member(i);
            long storageId = current.storageId(nodeId) == 0 ? state.incarnations.storageIdToBind(nodeId) : 0;
            if (storageId != 0) {
                bound = bound.withStorageId(nodeId, storageId);
                changed = true;
            }
        }
        if (changed) {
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
     * block commits for a long time. One under repair cannot vote and needs a leader to finish, so promoting it could
     * leave the group unable to elect one.
     */
    boolean isPromotable(int nodeId) {
        if (state.membership().isVoter(nodeId)) {
            return true;
        }
        Progress peer = state.peers.find(nodeId);
        return peer != null
                && (!state.incarnations.isTracked() || hasReplicatedBinding(peer))
                && peer.state() == ProgressState.REPLICATE
                && !peer.slowStart().isActive()
                && !peer.isUnderRepair()
                && state.log.lastIndex() - peer.match() <= state.config.limits().maxEntriesPerAppend();
    }

    /**
     * Returns whether the peer has replicated its own storage id binding. Until then it would count as a voter but be
     * unable to vote.
     */
    private boolean hasReplicatedBinding(Progress peer) {
        return state.membership().storageId(peer.nodeId()) != 0 && peer.match() >= state.history.currentIndex();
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
