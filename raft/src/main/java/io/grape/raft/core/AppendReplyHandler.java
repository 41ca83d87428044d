package io.grape.raft.core;

import io.grape.codecs.sbe.AppendOutcome;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.progress.Progress;

/**
 * Handles AppendEntries responses on the leader (Raft paper, section 5.3). {@link MessageDispatcher} has already
 * verified that this replica is the leader of the response's term.
 *
 * <p>A response lowers the match index only if the peer reports that it has discarded its log.
 * A rejection lowers the next index only if the rejected request is not
 * stale.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
final class AppendReplyHandler {
    private final RaftState state;

    AppendReplyHandler(RaftState state) {
        this.state = state;
    }

    /** Updates the peer's progress and returns whether the commit index advanced. */
    @HotPath
    boolean onReply(AppendReplyDecoder reply, Progress peer, long nowNs) {
        short outcome = reply.outcomeRaw();
        peer.isBehind(reply.isBehind() == 1);
        peer.isUnderRepair(reply.isUnderRepair() == 1);
        peer.supportsLease(state.rules.supportsLease(
                reply.promiseNs(), state.config.timing().electionTimeoutNs()));
        if (outcome == AppendOutcome.ACCEPTED.value()) {
            if (reply.matchIndex() > state.log.lastIndex()) {
                state.counters.malformed++;
                return false;
            }
            peer.onResponse(reply.requestId(), reply.readId(), nowNs);
            return peer.onAccepted(reply.requestId(), reply.matchIndex()) && state.advanceCommit();
        }
        if (outcome == AppendOutcome.CONFLICT.value()) {
            peer.onResponse(reply.requestId(), reply.readId(), nowNs);
            if (state.rules.acceptsConflict(peer.isConflictCurrent(reply.requestId()))) {
                if (reply.mayHaveLostEntries() == 1
                        && reply.hintTerm() == RaftLog.NULL_TERM
                        && reply.hintIndex() <= peer.match()) {
                    peer.onLogDiscarded();
                }
                peer.becomeProbe(nextIndexAfterConflict(reply, peer));
            } else {
                state.counters.stale++;
            }
        }
        return false;
    }

    /**
     * Computes the next index to probe, skipping one term per round trip (section 5.3). If the leader has entries of
     * the conflicting term, the logs may match at the last of them. Otherwise all of the follower's entries of that
     * term must be replaced.
     */
    @HotPath
    private long nextIndexAfterConflict(AppendReplyDecoder reply, Progress peer) {
        long hintTerm = reply.hintTerm();
        long hintIndex = reply.hintIndex();
        if (hintTerm > 0) {
            long low = Math.max(state.log.firstIndex(), peer.match() + 1);
            long high = Math.min(peer.next() - 1, state.log.lastIndex());
            if (low <= high) {
                long last = TermSearch.lastAtMost(state.log, hintTerm, low, high);
                if (last >= low && state.log.termAt(last) == hintTerm) {
                    // The next index must decrease, or the same probe would be rejected forever.
                    return Math.min(last + 1, Math.max(peer.next() - 1, hintIndex));
                }
            }
        }
        return Math.min(hintIndex, state.log.lastIndex() + 1);
    }
}
