package io.grape.raft.core;

import io.grape.raft.core.progress.Progress;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to a voter once its log has caught up (Raft thesis, section 3.10).
 *
 * <p>Proposals are rejected during a transfer so that the target can catch up. After an election timeout the transfer
 * is aborted and proposals resume. The lease stays revoked, because the target may still campaign.
 *
 * <p>Confined to the group's pipeline thread.
 */
final class LeadershipTransfer {
    private final RaftState state;
    private final RaftPublisher publisher;
    private long lastTimeoutNowNs;
    private boolean timeoutNowSent;
    private boolean isForced;

    LeadershipTransfer(RaftState state, RaftPublisher publisher) {
        this.state = state;
        this.publisher = publisher;
    }

    /** Starts a transfer. Returns false if the target is this node or is not a voter. */
    boolean start(int target, long nowNs) {
        int transferee = target == RaftGroup.NO_NODE ? selectTransferee(nowNs) : target;
        if (transferee == state.config.nodeId() || !state.membership().isIncoming(transferee)) {
            return false;
        }
        state.transferTarget = transferee;
        state.transferDeadlineNs = nowNs + state.config.timing().electionTimeoutNs();
        state.leaseRevoked = true;
        timeoutNowSent = false;
        isForced = false;
        return true;
    }

    /** Lets the current transfer proceed halfway to its deadline, even if the target has not caught up. */
    void force() {
        isForced = true;
    }

    /**
     * Sends TimeoutNow once the target has the entire log, or aborts the transfer at its deadline. Called at the end
     * of each batch.
     */
    void advance(long nowNs, RaftOutput out) {
        Progress peer = state.transferTarget == RaftGroup.NO_NODE ? null : state.peers.find(state.transferTarget);
        if (peer == null || nowNs >= state.transferDeadlineNs) {
            state.transferTarget = RaftGroup.NO_NODE;
            return;
        }
        boolean sentRecently = timeoutNowSent
                && nowNs - lastTimeoutNowNs < state.config.timing().heartbeatIntervalNs();
        boolean isOverdue = isForced
                && state.transferDeadlineNs - nowNs < state.config.timing().electionTimeoutNs() / 2;
        if (!sentRecently && (isOverdue || peer.match() == state.log.lastIndex())) {
            sendTimeoutNow(peer, out);
            timeoutNowSent = true;
            lastTimeoutNowNs = nowNs;
        }
    }

    /**
     * Sends TimeoutNow to a successor when the leader is no longer a voter, so that the group need not wait for an
     * election timeout.
     */
    void transferBeforeStepDown(long nowNs, RaftOutput out) {
        Progress peer = state.peers.find(selectTransferee(nowNs));
        if (peer != null && peer.match() == state.log.lastIndex()) {
            sendTimeoutNow(peer, out);
        }
    }

    private void sendTimeoutNow(@Nullable Progress peer, RaftOutput out) {
        if (peer != null) {
            publisher.timeoutNow(out.sendNow(), peer.nodeId());
        }
    }

    /**
     * Selects the best voter to take over. Prefers recently active peers, then those without apply lag, then the
     * highest match index.
     */
    private int selectTransferee(long nowNs) {
        int best = RaftGroup.NO_NODE;
        long bestMatch = -1;
        int bestRank = 0;
        for (int i = 0; i < state.peers.count(); i++) {
            Progress peer = state.peers.peer(i);
            boolean alive =
                    nowNs - peer.lastContactNs() <= state.config.timing().electionTimeoutNs();
            int rank = alive ? (peer.isBehind() ? 1 : 2) : 0;
            boolean better = rank == bestRank ? peer.match() > bestMatch : rank > bestRank;
            if (state.membership().isIncoming(peer.nodeId()) && better) {
                best = peer.nodeId();
                bestMatch = peer.match();
                bestRank = rank;
            }
        }
        return best;
    }
}
