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
    private long[] heardNs = new long[8];
    private long[] sentNs = new long[8];
    private long[] incarnations = new long[8];
    private long[] disks = new long[8];
    private boolean[] alive = new boolean[8];
    private boolean[] answerOwed = new boolean[8];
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
    public int nodeId(int i) {
        return nodeIds[i];
    }

    /** Returns the peer's slot, assigning one if necessary. */
    @HotPath
    public int learn(int nodeId) {
        for (int i = 0; i < count; i++) {
            if (nodeIds[i] == nodeId) {
                return i;
            }
        }
        return add(nodeId);
    }

    private int add(int nodeId) {
        if (count == nodeIds.length) {
            int capacity = count * 2;
            nodeIds = Arrays.copyOf(nodeIds, capacity);
            heardNs = Arrays.copyOf(heardNs, capacity);
            sentNs = Arrays.copyOf(sentNs, capacity);
            incarnations = Arrays.copyOf(incarnations, capacity);
            disks = Arrays.copyOf(disks, capacity);
            alive = Arrays.copyOf(alive, capacity);
            answerOwed = Arrays.copyOf(answerOwed, capacity);
        }
        nodeIds[count] = nodeId;
        incarnations[count] = Long.MIN_VALUE;
        sentNs[count] = Long.MIN_VALUE;
        return count++;
    }

    /** Calls {@link #heard(int, long, long, boolean, long)} with the fields of the wrapped frame. */
    @HotPath
    public boolean heard(BeatAdapter frame, long nowNs) {
        return heard(frame.sourceNodeId(), frame.incarnation(), frame.diskId(), frame.isAnswer(), nowNs);
    }

    /**
     * Records a received frame.
     *
     * @param isAnswer whether the frame is a response; any other frame requires a response
     * @return whether the peer has restarted or changed its storage id since its last frame
     */
    @HotPath
    public boolean heard(int nodeId, long incarnation, long diskId, boolean isAnswer, long nowNs) {
        int i = learn(nodeId);
        long known = incarnations[i];
        boolean isFirst = known == Long.MIN_VALUE;
        boolean sameDisk = diskId == disks[i];
        boolean reborn = !isFirst && (incarnation != known || !sameDisk);
        if (reborn && sameDisk && !Incarnation.isLater(incarnation, known)) {
            return false;
        }
        incarnations[i] = incarnation;
        disks[i] = diskId;
        heardNs[i] = nowNs;
        alive[i] = true;
        answerOwed[i] |= !isAnswer;
        return reborn;
    }

    /** Returns true once each time the peer times out. */
    @HotPath
    public boolean takeLost(int i, long nowNs) {
        if (!alive[i] || nowNs - heardNs[i] <= timeoutNs) {
            return false;
        }
        alive[i] = false;
        return true;
    }

    /** Returns whether a response to the peer is pending, and clears the flag. */
    @HotPath
    public boolean takeAnswerOwed(int i) {
        boolean owed = answerOwed[i];
        answerOwed[i] = false;
        return owed;
    }

    /** Returns whether a full interval has elapsed since the last frame was sent to the peer. */
    @HotPath
    public boolean isFrameDue(int i, long nowNs) {
        return sentNs[i] == Long.MIN_VALUE || nowNs - sentNs[i] >= intervalNs;
    }

    /** Returns whether a frame will be due to a peer within half an interval. */
    @HotPath
    public boolean isFrameDueSoon(int i, long nowNs) {
        return isFrameDue(i, nowNs + intervalNs / 2);
    }

    /** Records that a heartbeat frame, possibly empty, was sent to the peer. */
    @HotPath
    public void frameSent(int i, long nowNs) {
        sentNs[i] = nowNs;
    }
}
