package io.grape.client.internal.session;

import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ImportRowsDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import java.nio.ByteOrder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The encoded bytes and retry state of one in-flight request.
 *
 * <p>The caller owns the slot from {@link ClientCore#acquire} until {@link ClientCore#submit}. The polling thread
 * then owns it until the request completes. The buffer is reused, so a slot allocates only when it needs to grow.
 */
public final class RequestSlot {
    /** Targets the group's leader, as writes require. */
    public static final int LEADER = -1;

    /** Targets any replica of the group. */
    public static final int ANY_NODE = -2;

    /** Targets a replica that is likely to serve a linearizable read promptly, and otherwise the leader. */
    public static final int BEST_REPLICA = -3;

    /** Like {@link #ANY_NODE}, but spreads successive reads over the replicas unless the client prefers one node. */
    public static final int SPREAD = -4;

    /** The slot's lifecycle state. */
    enum State {
        /** In the pool, or acquired but not yet accepted by the polling thread. */
        FREE,
        /** Waiting to be sent or resent. */
        READY,
        /** Sent and awaiting a reply. */
        SENT
    }

    private static final int INITIAL_LENGTH = 1024;

    final int index;
    ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(INITIAL_LENGTH);
    State state = State.FREE;
    long correlationId;
    int length;
    boolean isWrite;
    int target;
    int groupId;

    @Nullable
    RequestResplitter resplitter;

    @Nullable
    ReplyHandler handler;

    /** The request's own API key, or null if it has the rights of its session. */
    @Nullable
    Credential credential;

    /** The write's sequence number, or 0 if unassigned. Assigned on the first send unless the caller supplied it. */
    long sequence;

    /** Whether this is a write that is still queued for its first attempt. */
    boolean isUnsentWrite;

    long startNs;
    long deadlineNs;
    long sentNs;
    /** The earliest send time while READY, or the resend time while SENT. */
    long nextSendNs;

    int attempts;
    /** Number of leader redirects followed. */
    int redirects;
    /** Number of consecutive {@code NOT_OWNER} rejections from the group that the shard table lists as the owner. */
    int ownerRejections;
    /** Number of delayed retries after transient errors such as {@code BACK_PRESSURE}. */
    int backoffs;

    /** Whether the polling thread owns the slot. */
    boolean inFlight;

    /** Remains set if the handler's cancellation check throws. */
    private boolean skipCancellationCheck;

    /** Whether the owning group must be looked up again before the next attempt, following {@code NOT_OWNER}. */
    boolean isMisrouted;

    /** Whether the outcome of an earlier attempt is unknown. */
    boolean isUncertain;
    /** Correlation id of the last write attempt that a node could reject with {@code NOT_OWNER} without logging it. */
    long precheckedCorrelationId;

    @Nullable
    NodeSession session;

    /** The choice of the selector. A slow read keeps it, so that the node recognizes the resends. */
    ReplicaSelector.@Nullable Replica replica;
    /** Session id of the latest attempt. Rejections from other sessions are ignored. */
    long attemptSessionId;

    ErrorCode lastCode = ErrorCode.OK;
    String lastMessage = "";

    RequestSlot(int index) {
        this.index = index;
    }

    /** Returns the buffer in which to encode the request, with its message header at offset 0. */
    public MutableDirectBuffer buffer() {
        return buffer;
    }

    /** Sets what divides this write if a migration spreads its points. Call this before submitting the slot. */
    public void resplitter(RequestResplitter value) {
        resplitter = value;
    }

    /** Sets the request's own API key, from whose quota the slot was reserved. Call this before submitting the slot. */
    public void credential(@Nullable Credential value) {
        credential = value;
    }

    /** Returns the handler of the request, which must be in flight. */
    ReplyHandler requireHandler() {
        ReplyHandler current = handler;
        if (current == null) {
            throw new IllegalStateException("slot " + index + " is not in flight");
        }
        return current;
    }

    /**
     * Returns whether the request is cancelled. A handler that throws is not checked again, because each exception
     * aborts the duty cycle for all requests.
     */
    boolean isCancelled() {
        if (skipCancellationCheck) {
            return false;
        }
        skipCancellationCheck = true;
        boolean isCancelled = requireHandler().isCancelled();
        skipCancellationCheck = false;
        return isCancelled;
    }

    /**
     * Retargets the request at the leader after a not-leader rejection, and returns false if it is addressed to a
     * specific node. For {@link #ANY_NODE}, the rejection means that the node has no replica of the group.
     */
    boolean tryRedirectToLeader() {
        if (target == ANY_NODE || target == BEST_REPLICA || target == SPREAD) {
            target = LEADER;
        }
        return target == LEADER;
    }

    /** Falls back from the selector's choice to the leader, or to any replica if the read needs no leader. */
    void stopSelecting() {
        target = target == SPREAD ? ANY_NODE : LEADER;
    }

    /** Lets the next attempt choose a replica again. */
    void releaseReplica() {
        if (replica != null) {
            replica.release();
            replica = null;
        }
    }

    /** Initializes the slot for a new request, resetting its retry state. */
    void init(
            int requestLength,
            boolean write,
            int targetNode,
            int group,
            ReplyHandler replyHandler,
            long requestDeadlineNs) {
        groupId = group;
        length = requestLength;
        isWrite = write;
        target = targetNode;
        handler = replyHandler;
        deadlineNs = requestDeadlineNs;
        sequence = 0;
        isUnsentWrite = write;
        attempts = 0;
        redirects = 0;
        ownerRejections = 0;
        backoffs = 0;
        isMisrouted = false;
        skipCancellationCheck = false;
        session = null;
        attemptSessionId = 0;
        lastCode = ErrorCode.OK;
        lastMessage = "";
    }

    /** Replaces a buffer that a large request has expanded, which every slot would otherwise retain eventually. */
    void trim() {
        // A restore passes a full part through every slot and, unlike a plain upsert, may allocate.
        boolean isImport = buffer.getShort(MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                == ImportRowsDecoder.TEMPLATE_ID;
        if (isImport || buffer.capacity() > 2 * MessageLimits.PART_BYTES) {
            buffer = new ExpandableArrayBuffer(INITIAL_LENGTH);
        }
    }
}
