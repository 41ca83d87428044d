package io.grape.raft.core.progress;

import io.grape.platform.HotPath;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.quorum.Quorum;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the current membership and the {@link Progress} of each peer, and computes quorum values over them. Not
 * thread-safe.
 */
public final class ProgressTracker {
    private final int localNodeId;
    private final int maxInflightAppends;
    private final long maxInflightBytes;
    private Progress[] peers = {};
    private Membership membership;
    private long[] scratch = {};

    /**
     * Creates a tracker.
     *
     * @param localNodeId local node id, for which no progress is kept
     * @param membership initial membership
     * @param maxInflightAppends maximum in-flight appends per peer
     * @param maxInflightBytes maximum in-flight payload bytes per peer
     */
    public ProgressTracker(int localNodeId, Membership membership, int maxInflightAppends, long maxInflightBytes) {
        this.localNodeId = localNodeId;
        this.maxInflightAppends = maxInflightAppends;
        this.maxInflightBytes = maxInflightBytes;
        this.membership = membership;
        rebuild();
    }

    private void rebuild() {
        int peerCount = membership.memberCount() - (membership.isMember(localNodeId) ? 1 : 0);
        Progress[] rebuilt = new Progress[peerCount];
        int n = 0;
        for (int i = 0; i < membership.memberCount(); i++) {
            int nodeId = membership.member(i);
            if (nodeId != localNodeId) {
                Progress existing = find(nodeId);
                rebuilt[n++] = existing != null ? existing : new Progress(nodeId, maxInflightAppends, maxInflightBytes);
            }
        }
        peers = rebuilt;
        scratch = new long[membership.memberCount()];
    }

    /** Switches to a new membership, keeping the progress of the remaining peers. */
    public void updateMembership(Membership newMembership) {
        membership = newMembership;
        rebuild();
    }

    /** Returns the number of peers. */
    public int count() {
        return peers.length;
    }

    /** Returns the progress of peer {@code i}, in ascending order of node id. */
    public Progress peer(int i) {
        return peers[i];
    }

    /**
     * Returns the index of the oldest snapshot being sent to a peer that responded after the given time, or
     * {@link Long#MAX_VALUE} if there is none.
     */
    public long oldestSnapshotIndex(long activeSinceNs) {
        long oldest = Long.MAX_VALUE;
        for (Progress peer : peers) {
            if (peer.state() == ProgressState.SNAPSHOT && peer.lastContactNs() > activeSinceNs) {
                oldest = Math.min(oldest, peer.snapshotIndex());
            }
        }
        return oldest;
    }

    /** Returns the current membership. */
    public Membership membership() {
        return membership;
    }

    /** Returns the node's progress, or null if it is not a peer. */
    @HotPath
    public @Nullable Progress find(int nodeId) {
        for (Progress peer : peers) {
            if (peer.nodeId() == nodeId) {
                return peer;
            }
        }
        return null;
    }

    /**
     * Returns the highest value that a majority of each voter set has reached.
     *
     * @param localValue the local node's value, counted only in sets where it is a voter
     */
    @HotPath
    public long quorumValue(ProgressField field, long localValue) {
        for (int i = 0; i < membership.incomingCount(); i++) {
            scratch[i] = value(membership.incoming(i), field, localValue);
        }
        long incoming = Quorum.majorityValue(scratch, membership.incomingCount());
        for (int i = 0; i < membership.outgoingCount(); i++) {
            scratch[i] = value(membership.outgoing(i), field, localValue);
        }
        return Math.min(incoming, Quorum.majorityValue(scratch, membership.outgoingCount()));
    }

    @HotPath
    private long value(int nodeId, ProgressField field, long localValue) {
        if (nodeId == localNodeId) {
            return localValue;
        }
        Progress peer = find(nodeId);
        if (peer == null) {
            return Long.MIN_VALUE;
        }
        if (field == ProgressField.MATCH) {
            return peer.match();
        }
        if (field == ProgressField.CONTACT) {
            return peer.lastContactNs();
        }
        return field == ProgressField.LEASE ? peer.leaseStartNs() : peer.readIdAcked();
    }
}
