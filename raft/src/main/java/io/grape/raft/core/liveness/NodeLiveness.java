package io.grape.raft.core.liveness;

import io.grape.platform.HotPath;
import io.grape.raft.core.identity.Incarnation;
import java.util.Arrays;

/**
 * Detects node failures and restarts from heartbeat frames. Tracks each peer's last contact time, incarnation and
 * pending response. All groups share one instance, so the cost is independent of the number of groups.
 *
 * <p>The caller supplies the time. Confined to the pipeline thread. Allocates only when a new peer is added.
 */
public final class NodeLiveness {
    private final long timeoutNs;
    private final long intervalNs;
    private int[] nodeIds = new int[8];
    private long[] lastReceivedNs = new long[8];
    private long[] lastSentNs = new long[8];
    private long[] incarnations = new long[8];
    private long[] storageIds = new long[8];
    private boolean[] alive = new boolean[8];
    private boolean[] responsePending = new boolean[8];
    private int count;

    /**
     * Creates a tracker with no peers.
     *
     * @param timeoutNs time without a frame after which a peer is considered lost
     * @param intervalNs interval between node-level heartbeats to a peer
     */
    public NodeLiveness(long timeoutNs, long intervalNs) {
        this.timeoutNs = timeoutNs;
        this.intervalNs = intervalNs;
    }

    /** Returns the number of peers seen so far. */
    public int count() {
        return count;
    }

    /** Returns the node id in a slot. */
    public int nodeId(int slot) {
        return nodeIds[slot];
    }

    /** Returns the peer's slot, assigning one if necessary. */
    @HotPath
    public int getOrAddSlot(int nodeId) {
        for (int slot = 0; slot < count; slot++) {
            if (nodeIds[slot] == nodeId) {
                return slot;
            }
        }
        return add(nodeId);
    }

    private int add(int nodeId) {
        if (count == nodeIds.length) {
            int capacity = count * 2;
            nodeIds = Arrays.copyOf(nodeIds, capacity);
            lastReceivedNs = Arrays.copyOf(lastReceivedNs, capacity);
            lastSentNs = Arrays.copyOf(lastSentNs, capacity);
            incarnations = Arrays.copyOf(incarnations, capacity);
            storageIds = Arrays.copyOf(storageIds, capacity);
            alive = Arrays.copyOf(alive, capacity);
            responsePending = Arrays.copyOf(responsePending, capacity);
        }
        nodeIds[count] = nodeId;
        incarnations[count] = Long.MIN_VALUE;
        lastSentNs[count] = Long.MIN_VALUE;
        return count++;
    }

    /** Calls {@link #onFrameReceived(int, long, long, boolean, long)} with the fields of the wrapped frame. */
    @HotPath
    public boolean onFrameReceived(HeartbeatAdapter frame, long nowNs) {
        return onFrameReceived(frame.sourceNodeId(), frame.incarnation(), frame.storageId(), frame.isResponse(), nowNs);
    }

    /**
     * Records a received frame.
     *
     * @param isResponse whether the frame is a response; any other frame requires a response
     * @return whether the peer has restarted or changed its storage id since its last frame
     */
    @HotPath
    public boolean onFrameReceived(int nodeId, long incarnation, long storageId, boolean isResponse, long nowNs) {
        int slot = getOrAddSlot(nodeId);
        long knownIncarnation = incarnations[slot];
        boolean isFirst = knownIncarnation == Long.MIN_VALUE;
        boolean sameStorage = storageId == storageIds[slot];
        boolean restarted = !isFirst && (incarnation != knownIncarnation || !sameStorage);
        if (restarted && sameStorage && !Incarnation.isLater(incarnation, knownIncarnation)) {
            return false;
        }
        incarnations[slot] = incarnation;
        storageIds[slot] = storageId;
        lastReceivedNs[slot] = nowNs;
        alive[slot] = true;
        responsePending[slot] |= !isResponse;
        return restarted;
    }

    /** Returns true once each time the peer times out. */
    @HotPath
    public boolean pollLost(int slot, long nowNs) {
        if (!alive[slot] || nowNs - lastReceivedNs[slot] <= timeoutNs) {
            return false;
        }
        alive[slot] = false;
        return true;
    }

    /** Returns whether a response to the peer is pending, and clears the flag. */
    @HotPath
    public boolean pollResponsePending(int slot) {
        boolean pending = responsePending[slot];
        responsePending[slot] = false;
        return pending;
    }

    /** Returns whether a full interval has elapsed since the last frame was sent to the peer. */
    @HotPath
    public boolean isFrameDue(int slot, long nowNs) {
        return lastSentNs[slot] == Long.MIN_VALUE || nowNs - lastSentNs[slot] >= intervalNs;
    }

    /** Returns whether a frame will be due to a peer within half an interval. */
    @HotPath
    public boolean isFrameDueSoon(int slot, long nowNs) {
        return isFrameDue(slot, nowNs + intervalNs / 2);
    }

    /** Records that a heartbeat frame, possibly empty, was sent to the peer. */
    @HotPath
    public void onFrameSent(int slot, long nowNs) {
        lastSentNs[slot] = nowNs;
    }
}
