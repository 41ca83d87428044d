package io.grape.raft.core;

import io.grape.platform.HotPath;
import io.grape.raft.core.liveness.HeartbeatBatch;
import java.util.function.IntToLongFunction;

/**
 * The messages, read results and events produced during one batch, similar to {@code Ready} in etcd/raft. Messages
 * are split by whether they must wait for the log to be synced.
 *
 * <p>Owned and cleared by the pipeline thread. Several groups can share an instance, because every message carries
 * its group id.
 */
public final class RaftOutput {
    private static final int SEND_NOW_BYTES = 1 << 20;
    private static final int MAX_SEND_NOW_BYTES = 8 << 20;
    private static final int SEND_ONCE_DURABLE_BYTES = 64 * 1024;

    private final MessageList sendNow = new MessageList(SEND_NOW_BYTES);
    private final MessageList sendOnceDurable = new MessageList(SEND_ONCE_DURABLE_BYTES);
    private final ReadResults reads = new ReadResults();
    private final HeartbeatBatch heartbeats = new HeartbeatBatch();
    private final HeartbeatBatch heartbeatResponses = new HeartbeatBatch();
    private final PeerFlowControl flowControl;
    private final boolean coalescesHeartbeats;
    private IdentityEvent identityEvent = IdentityEvent.NONE;
    private int identityEventGroupId;
    private int identityEventNodeId = RaftGroup.NO_NODE;

    /**
     * Creates an empty output.
     *
     * @param coalescesHeartbeats whether the caller coalesces {@link #heartbeats()}; if false, heartbeats are sent as
     *     empty appends
     * @param backlogBytes maps a node id to the number of unsent bytes queued for that node
     */
    public RaftOutput(boolean coalescesHeartbeats, IntToLongFunction backlogBytes) {
        this.flowControl = new PeerFlowControl(backlogBytes);
        this.coalescesHeartbeats = coalescesHeartbeats;
    }

    /** Returns the messages that can be sent without waiting for fsync. */
    public MessageList sendNow() {
        return sendNow;
    }

    /** Returns the messages that must not be sent until all log writes staged by the end of this batch are durable. */
    public MessageList sendOnceDurable() {
        return sendOnceDurable;
    }

    /** Returns the heartbeats to coalesce. They can be sent without waiting for fsync. */
    public HeartbeatBatch heartbeats() {
        return heartbeats;
    }

    /** Returns the responses to coalesced heartbeats. They can be sent without waiting for fsync. */
    public HeartbeatBatch heartbeatResponses() {
        return heartbeatResponses;
    }

    /** Returns reads that are confirmed or have failed. */
    public ReadResults reads() {
        return reads;
    }

    /** Returns the first identity event of the batch, for logging. */
    public IdentityEvent identityEvent() {
        return identityEvent;
    }

    /** Returns the group id of the {@link #identityEvent}. */
    public int identityEventGroupId() {
        return identityEventGroupId;
    }

    /** Returns the node id of the {@link #identityEvent}. */
    public int identityEventNodeId() {
        return identityEventNodeId;
    }

    /** Resets the output. Called after each batch has been processed. */
    public void clear() {
        sendNow.clear();
        sendOnceDurable.clear();
        reads.clear();
        heartbeats.clear();
        heartbeatResponses.clear();
        flowControl.clear();
        identityEvent = IdentityEvent.NONE;
    }

    /** Returns whether another append fits in the current batch. Its size is ignored, so that a large one cannot starve. */
    boolean hasCapacity() {
        return sendNow.bytes() < MAX_SEND_NOW_BYTES;
    }

    @HotPath
    PeerFlowControl flowControl() {
        return flowControl;
    }

    @HotPath
    boolean coalescesHeartbeats() {
        return coalescesHeartbeats;
    }

    /**
     * Records an identity event. Returns false if the batch already has one, in which case the caller must offer it
     * again later.
     */
    boolean offerIdentityEvent(IdentityEvent event, int groupId, int nodeId) {
        if (identityEvent != IdentityEvent.NONE) {
            return false;
        }
        identityEvent = event;
        identityEventGroupId = groupId;
        identityEventNodeId = nodeId;
        return true;
    }
}
