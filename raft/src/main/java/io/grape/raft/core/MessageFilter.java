package io.grape.raft.core;

import io.grape.codecs.sbe.VoteRequestDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.progress.Progress;

/**
 * Filters incoming messages by sender. A message is accepted only if it is addressed to this group, comes from
 * another node, and carries an identity that {@link IncarnationTracker} accepts.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
final class MessageFilter {
    private final RaftState state;

    MessageFilter(RaftState state) {
        this.state = state;
    }

    /**
     * Checks a response. Responses count towards quorums, so they must carry the member's storage id and latest
     * incarnation.
     */
    @HotPath
    boolean accept(int groupId, int sourceNodeId, long storageId, long incarnation) {
        if (!isValidSource(groupId, sourceNodeId)) {
            return false;
        }
        if (!state.incarnations.accept(sourceNodeId, storageId, incarnation)) {
            Progress peer = state.peers.find(sourceNodeId);
            if (peer != null && state.incarnations.isReplacement(sourceNodeId, storageId, incarnation)) {
                peer.onOtherStorage();
            }
            return false;
        }
        updatePeerIdentity(sourceNodeId, storageId, incarnation);
        return true;
    }

    /** Checks a message of a type that only leaders send. */
    @HotPath
    boolean acceptFromLeader(int groupId, int sourceNodeId, long storageId, long incarnation) {
        return isValidSource(groupId, sourceNodeId)
                && !isOnlyMember()
                && state.incarnations.acceptFromLeader(sourceNodeId, storageId, incarnation);
    }

    /**
     * Returns whether this replica has formed a group of its own. Another leader then belongs to a different history,
     * whose entries may have the same indexes and terms, and must not take this replica for an empty one.
     */
    @HotPath
    private boolean isOnlyMember() {
        Membership members = state.membership();
        return members.memberCount() == 1
                && members.storageId(state.config.nodeId()) != 0
                && !state.isChangePending()
                && !state.mayHaveLostEntries()
                && state.incarnations.isJoined();
    }

    /** Checks a vote request. A candidate with a newer log is accepted even if its storage id is unknown. */
    boolean acceptFromCandidate(VoteRequestDecoder request, boolean logIsNewer) {
        int source = request.sourceNodeId();
        long storageId = request.storageId();
        if (!isValidSource(request.groupId(), source)
                || !state.incarnations.acceptFromCandidate(source, storageId, request.incarnation(), logIsNewer)) {
            return false;
        }
        if (state.incarnations.storageIdOf(source) == storageId) {
            updatePeerIdentity(source, storageId, request.incarnation());
        }
        return true;
    }

    @HotPath
    private boolean isValidSource(int groupId, int sourceNodeId) {
        boolean isLocalGroup = state.rules.isLocalGroup(groupId, state.config.groupId());
        if (!isLocalGroup || sourceNodeId < 0 || sourceNodeId == state.config.nodeId()) {
            state.counters.foreign++;
            return false;
        }
        return true;
    }

    @HotPath
    private void updatePeerIdentity(int sourceNodeId, long storageId, long incarnation) {
        Progress peer = state.peers.find(sourceNodeId);
        if (peer != null) {
            peer.updateIdentity(storageId, incarnation);
        }
    }
}
