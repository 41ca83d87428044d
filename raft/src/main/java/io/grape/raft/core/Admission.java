package io.grape.raft.core;

import io.grape.codecs.sbe.VoteRequestDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.progress.Progress;

/**
 * Filters incoming messages by sender. A message is accepted only if it is addressed to this group, comes from
 * another node, and carries an identity that {@link Lives} accepts.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
final class Admission {
    private static final long NO_DISK_NAMED = VoteRequestDecoder.diskIdNullValue();

    private final RaftState state;

    Admission(RaftState state) {
        this.state = state;
    }

    /**
     * Checks a response. Responses count towards quorums, so they must carry the member's storage id and latest
     * incarnation.
     */
    @HotPath
    boolean admits(int groupId, int sourceNodeId, long rawDiskId, long incarnation) {
        long diskId = named(rawDiskId);
        if (!isOurs(groupId, sourceNodeId) || !state.lives.hears(sourceNodeId, diskId, incarnation)) {
            return false;
        }
        noteLife(sourceNodeId, diskId, incarnation);
        return true;
    }

    /** Checks a message of a type that only leaders send. */
    @HotPath
    boolean admitsLeader(int groupId, int sourceNodeId, long rawDiskId, long incarnation) {
        return isOurs(groupId, sourceNodeId) && state.lives.hearsLeader(sourceNodeId, named(rawDiskId), incarnation);
    }

    /** Checks a vote request. A candidate with a newer log is accepted even if its storage id is unknown. */
    boolean admitsCandidate(VoteRequestDecoder request, boolean logIsNewer) {
        int source = request.sourceNodeId();
        long diskId = named(request.diskId());
        if (!isOurs(request.groupId(), source)
                || !state.lives.hearsCandidate(source, diskId, request.incarnation(), logIsNewer)) {
            return false;
        }
        if (state.lives.diskOf(source) == diskId) {
            noteLife(source, diskId, request.incarnation());
        }
        return true;
    }

    @HotPath
    private boolean isOurs(int groupId, int sourceNodeId) {
        boolean ours = state.rules.isOurGroup(groupId, state.config.groupId());
        if (!ours || sourceNodeId < 0 || sourceNodeId == state.config.nodeId()) {
            state.counters.foreign++;
            return false;
        }
        return true;
    }

    @HotPath
    private void noteLife(int sourceNodeId, long diskId, long incarnation) {
        Progress peer = state.peers.find(sourceNodeId);
        if (peer != null) {
            peer.livesAs(diskId, incarnation);
        }
    }

    /** Maps the absent storage id of schema version 1 to 0. */
    @HotPath
    private static long named(long rawDiskId) {
        return rawDiskId == NO_DISK_NAMED ? 0 : rawDiskId;
    }
}
