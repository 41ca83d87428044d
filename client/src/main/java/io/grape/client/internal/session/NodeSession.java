package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.FragmentDecoder;
import io.grape.codecs.sbe.SessionEventDecoder;
import io.grape.common.MemoryBudget;
import io.grape.platform.HotPath;
import io.grape.transport.MessageAssembler;
import io.grape.transport.SendOutcome;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client's session with one node. Used only by the polling thread.
 *
 * <pre>{@code
 * CONNECTING  -> OPEN         the node accepted the session
 * CONNECTING  -> BACKING_OFF  the attempt timed out or was rejected
 * OPEN        -> CONNECTING   ping timeout, lost link or unknown session
 * OPEN        -> BACKING_OFF  port unreachable, or the node is stopping or closed the session
 * BACKING_OFF -> CONNECTING   the backoff elapsed
 * any         -> CLOSED       close() was called
 * }</pre>
 *
 * <p>A node does not answer requests for an unknown session. An open
 * session therefore pings the node and reconnects if the replies stop.
 */
final class NodeSession {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSession.class);
    static final long CONNECT_RESEND_NS = TimeUnit.MILLISECONDS.toNanos(250);
    static final long PING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIN_BACK_OFF_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_BACK_OFF_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ATTEMPT_DOUBLINGS = 3;
    static final long NULL_SESSION_ID = -1;

    /** The session's lifecycle state. */
    enum State {
        /** Waiting for the node to accept a connect request. */
        CONNECTING,
        /** Requests may be sent. */
        OPEN,
        /** Waiting to reconnect after a failure or rejection. */
        BACKING_OFF,
        /** Permanently closed. */
        CLOSED
    }

    private final String endpoint;

    private final NodeLink link;
    private final SessionMessages messages;
    private final LongSupplier knownEpoch;
    private final long attemptTimeoutNs;
    private final MessageAssembler assembler =
            new MessageAssembler(MessageLimits.MAX_REPLY_BYTES, new MemoryBudget(MessageLimits.MAX_REPLY_BYTES));
    /** Whether the node verifies the key of each request. */
    private final boolean isShared;
    /** The key of the latest connection attempt. */
    private Credential credential;

    /** The key of the next attempt, or null if a shared session waits for a request to bring one. */
    private @Nullable Credential nextCredential;

    /** The cluster that the node last reported, or 0 if it did not know. */
    private long clusterId;

    /** Whether that is the client's cluster. Otherwise the session carries only requests that name the node. */
    private boolean isConfirmed = true;

    private State state = State.BACKING_OFF;
    private int nodeId = LeaderTracker.UNKNOWN;
    private long sessionId = NULL_SESSION_ID;
    private long connectCorrelationId;
    private int maxMessageLength;
    /** The connect deadline while CONNECTING, or the time of the next attempt while BACKING_OFF. */
    private long stateDeadlineNs;

    private long nextOfferNs;
    private long nextPingNs;
    private long lastReceivedNs;
    private long lastFragmentNs;
    private long portUnreachableCountAtOpen;
    private long backOffNs = MIN_BACK_OFF_NS;
    /** Consecutive connect timeouts, capped at {@link #MAX_ATTEMPT_DOUBLINGS}. */
    private int connectTimeouts;

    /**
     * Creates a session that connects on its first duty cycle.
     *
     * @param knownEpoch supplies the epoch of the client's shard table, or -1 if it has none
     */
    NodeSession(
            String endpoint,
            ClientNetwork network,
            SessionMessages messages,
            LongSupplier knownEpoch,
            SessionConfig config,
            long nowNs) {
        this.knownEpoch = knownEpoch;
        this.endpoint = endpoint;

        this.link = network.open(endpoint);
        this.messages = messages;
        this.attemptTimeoutNs = config.attemptTimeoutNs();
        this.isShared = config.isShared();
        this.credential = new Credential(config.credentials(), 0);
        this.nextCredential = credential;
        this.stateDeadlineNs = nowNs;
        this.lastFragmentNs = nowNs - attemptTimeoutNs;
    }

    /**
     * Drives connection attempts, pings and backoff.
     *
     * @param nowNs current monotonic time
     * @param nextCorrelationId the id to use if a connection attempt starts
     * @return 1 if a message was sent or the state changed, otherwise 0
     */
    int doWork(long nowNs, long nextCorrelationId) {
        return switch (state) {
            case CONNECTING -> doConnecting(nowNs);
            case OPEN -> doOpen(nowNs, nextCorrelationId);
            case BACKING_OFF -> {
                if (nowNs - stateDeadlineNs < 0 || nextCredential == null) {
                    yield 0;
                }
                connect(nowNs, nextCorrelationId, "backoff elapsed");
                yield 1;
            }
            case CLOSED -> 0;
        };
    }

    private int doConnecting(long nowNs) {
        if (nowNs - stateDeadlineNs >= 0) {
            // A new attempt ignores late replies to this one, so lengthen the timeout in case the node is just slow.
            connectTimeouts = Math.min(MAX_ATTEMPT_DOUBLINGS, connectTimeouts + 1);
            credential.failedConnects++; // Beyond its rate limit, a node ignores invalid keys.
            backOff(nowNs, "connect timed out");
            return 1;
        }
        if (nowNs - nextOfferNs < 0) {
            return 0;
        }
        int length = messages.connect(connectCorrelationId, credential, isShared);
        if (link.offer(messages.buffer, 0, length) != SendOutcome.SENT) {
            return 0;
        }
        nextOfferNs = nowNs + CONNECT_RESEND_NS;
        return 1;
    }

    private int doOpen(long nowNs, long nextCorrelationId) {
        if (link.portUnreachableCount() > portUnreachableCountAtOpen) {
            backOff(nowNs, "port unreachable");
            return 1;
        }
        if (!link.isConnected()) {
            connect(nowNs, nextCorrelationId, "connection lost");
            return 1;
        }
        if (nowNs - lastReceivedNs > PING_INTERVAL_NS + attemptTimeoutNs) {
            connect(nowNs, nextCorrelationId, "ping timed out");
            return 1;
        }
        if (nowNs - nextPingNs < 0) {
            return 0;
        }
        nextPingNs = nowNs + PING_INTERVAL_NS;
        link.offer(messages.buffer, 0, messages.keepAlive(sessionId));
        ping();
        return 1;
    }

    /** Requests the node's status and routes, to discover leaders and confirm that the session is alive. */
    void ping() {
        if (state == State.OPEN) {
            link.offer(messages.buffer, 0, messages.ping(sessionId));
            requestRoutes();
        }
    }

    /** Asks the node to stop a read. If the message is lost, the read stops at its deadline. */
    void cancel(RequestSlot read) {
        // Its key would replace that of a fragmented request that is still being sent.
        if (isShared && link.isSending()) {
            return;
        }
        if (state == State.OPEN && offerCredentials(read) == SendOutcome.SENT) {
            link.offer(messages.buffer, 0, messages.cancel(read.attemptSessionId, read.correlationId));
        }
    }

    /** Requests the leader of each group, and the shard table if the node has a newer one. */
    void requestRoutes() {
        if (state == State.OPEN) {
            link.offer(messages.buffer, 0, messages.routes(sessionId, knownEpoch.getAsLong()));
        }
    }

    /**
     * Starts connecting or reconnecting.
     *
     * @param nowNs current monotonic time
     * @param correlationId unique id for this attempt
     * @param reason the reason to log
     */
    void connect(long nowNs, long correlationId, String reason) {
        transitionTo(State.CONNECTING, reason);
        credential = Objects.requireNonNullElse(nextCredential, credential);
        connectCorrelationId = correlationId;
        stateDeadlineNs = nowNs + (attemptTimeoutNs << connectTimeouts);
        nextOfferNs = nowNs;
    }

    /** Handles the node's acceptance of a connect request. */
    void onOpen(SessionEventDecoder event, long nowNs) {
        sessionId = event.sessionId();
        nodeId = event.nodeId();
        maxMessageLength = event.maxMessageLength();
        lastReceivedNs = nowNs;
        nextPingNs = nowNs + PING_INTERVAL_NS;
        portUnreachableCountAtOpen = link.portUnreachableCount();
        backOffNs = MIN_BACK_OFF_NS;
        connectTimeouts = 0;
        transitionTo(State.OPEN, "accepted");
    }

    /** Records and returns the key that the node has rejected. A shared session then waits for {@link #connectWith}. */
    Credential onCredentialRejected() {
        nextCredential = isShared ? null : credential;
        credential.failedConnects++;
        return credential;
    }

    /** Sets the key of the next connection attempt. */
    void connectWith(Credential next) {
        nextCredential = next;
    }

    /** Delays the next connection attempt with exponential backoff. */
    void backOff(long nowNs, String reason) {
        transitionTo(State.BACKING_OFF, reason);
        stateDeadlineNs = nowNs + backOffNs;
        backOffNs = Math.min(MAX_BACK_OFF_NS, backOffNs * 2);
    }

    /** Continues to send a fragmented request, and returns the work count. */
    int doSendWork(long nowNs) {
        int work = link.doSendWork();
        if (work > 0) {
            lastFragmentNs = nowNs;
        }
        return work;
    }

    /** Adds a fragment, and passes a complete reply to the consumer. Returns false if it is from another node. */
    boolean onFragment(FragmentDecoder fragment, long nowNs, Consumer<DirectBuffer> consumer) {
        if (fragment.sessionId() != sessionId) {
            return false;
        }
        lastReceivedNs = nowNs;
        lastFragmentNs = nowNs;
        if (assembler.add(fragment) == MessageAssembler.Result.COMPLETE) {
            try {
                consumer.accept(assembler.message());
            } finally {
                assembler.reset();
            }
        }
        return true;
    }

    /** Returns whether a fragment was sent or received within the attempt timeout. */
    boolean isTransferring(long nowNs) {
        return nowNs - lastFragmentNs < attemptTimeoutNs;
    }

    /** Records that a message was received on this session. */
    @HotPath
    void recordActivity(long nowNs) {
        lastReceivedNs = nowNs;
    }

    /** Returns the time since the last message was received. */
    long silenceNs(long nowNs) {
        return nowNs - lastReceivedNs;
    }

    /** Returns whether no message has been received for longer than the attempt timeout. */
    boolean isUnresponsive(long nowNs) {
        return nowNs - lastReceivedNs > attemptTimeoutNs;
    }

    @HotPath
    SendOutcome offer(RequestSlot slot) {
        // Requests must not overtake a fragmented one.
        SendOutcome outcome = link.isSending() ? SendOutcome.BACK_PRESSURED : offerCredentials(slot);
        return outcome == SendOutcome.SENT ? link.offer(slot.buffer, 0, slot.length) : outcome;
    }

    /** The key is a message of its own, because the node appends the frame of a write to its log. */
    @HotPath
    private SendOutcome offerCredentials(RequestSlot slot) {
        if (slot.credential == null || !isShared) {
            return SendOutcome.SENT;
        }
        return link.offer(messages.buffer, 0, messages.credentials(sessionId, slot.correlationId, slot.credential));
    }

    private void transitionTo(State next, String reason) {
        if (next != state) {
            LOG.debug(
                    "Session state changed: endpoint={} nodeId={} from={} to={} reason={}",
                    endpoint,
                    nodeId,
                    state,
                    next,
                    reason);
            state = next;
        }
    }

    /** Notifies the node and closes the link. Idempotent. */
    void close() {
        if (state == State.OPEN) {
            link.offer(messages.buffer, 0, messages.close(sessionId));
        }
        transitionTo(State.CLOSED, "close");
        link.close();
    }

    /** See {@link NodeLink#failure}. */
    @Nullable
    GrapeException failure() {
        return link.failure();
    }

    /** Records the ids of the node's and the client's cluster. */
    void onClusterIds(long ofNode, long ofClient) {
        clusterId = ofNode;
        isConfirmed = ofNode == ofClient;
    }

    /** Closes a session that the node has accepted. */
    void decline(long offeredSessionId) {
        link.offer(messages.buffer, 0, messages.close(offeredSessionId));
    }

    long clusterId() {
        return clusterId;
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    /** Returns whether the node is known to belong to another cluster than the client. */
    boolean isForeign() {
        return clusterId != 0 && !isConfirmed;
    }

    /** Returns whether the node may be chosen as a leader or replica. */
    boolean isRoutable() {
        return isOpen() && isConfirmed;
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    State state() {
        return state;
    }

    String endpoint() {
        return endpoint;
    }

    int nodeId() {
        return nodeId;
    }

    long sessionId() {
        return sessionId;
    }

    long connectCorrelationId() {
        return connectCorrelationId;
    }

    int maxMessageLength() {
        return maxMessageLength;
    }
}
