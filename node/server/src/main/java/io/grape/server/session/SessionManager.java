package io.grape.server.session;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionCredentialsDecoder;
import io.grape.codecs.sbe.SessionEventEncoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.common.security.Principal;
import io.grape.platform.HotPath;
import io.grape.platform.RateLimiter;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.server.metrics.IngressCounter;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.security.Authenticator;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.transport.ClientEgress;
import io.grape.transport.NodeStreams;
import io.grape.transport.SendOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the lifecycle of client sessions and notifies clients of leader changes.
 *
 * <p>A session is established once the client's response subscription connects. It is closed when that subscription
 * disconnects, its key is revoked, its token expires, or it is idle for {@link #IDLE_TIMEOUT_NS}. A shared session stays open while any
 * key that was used on it is valid. Confined to the ingress thread.
 */
public final class SessionManager implements AutoCloseable {
    /** Time without a message after which a session is closed. */
    public static final long IDLE_TIMEOUT_NS = 10_000_000_000L;

    /** The result of {@link #authenticateRequest} if the key is missing or invalid. */
    public static final long UNAUTHENTICATED = -1;

    /** Further failed authentications get no response, so that an attacker cannot make the node open unlimited streams. */
    static final int FAILURES_PER_SECOND = 10;

    private static final long CONNECT_TIMEOUT_NS = 5_000_000_000L;
    private static final long SECOND_NS = 1_000_000_000L;

    /** Base interval between scans of all groups for leader changes. */
    private static final long LEADER_POLL_INTERVAL_NS = 1_000_000L;

    /** The scan interval grows by one base interval per this many groups, which bounds its CPU cost. */
    private static final int GROUPS_PER_POLL_INTERVAL = 8;

    private static final int NO_LEADER = -1;
    private static final int NOT_NOTIFIED = -2;
    private static final Logger LOG = LoggerFactory.getLogger(SessionManager.class);

    private final NodeStreams transport;
    private final SessionRegistry registry;
    private final HostedGroups groups;
    private final Supplier<List<MemberConfig>> members;
    private final NodeLimits limits;
    private final int nodeId;

    private final List<Session> sessions = new ArrayList<>();
    /** Large enough for the maximum number of nodes with maximum-length endpoints. */
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SessionEventEncoder event = new SessionEventEncoder();
    private final SessionPolicy policy;
    private final RateLimiter rejections = new RateLimiter(FAILURES_PER_SECOND, SECOND_NS);
    private final Int2IntHashMap notifiedLeaders = new Int2IntHashMap(Integer.MIN_VALUE);
    private List<MemberConfig> notifiedMembers;
    private long clusterId;
    private long lastLeaderPollNs;
    private long keysGeneration;

    /**
     * @param transport opens response streams
     * @param registry publishes sessions to other threads
     * @param groups the groups whose leaders are reported to clients
     * @param members supplies the cluster's nodes
     * @param limits session and request limits
     * @param nodeId local node id
     * @param policy authentication and session id policy
     */
    public SessionManager(
            NodeStreams transport,
            SessionRegistry registry,
            HostedGroups groups,
            Supplier<List<MemberConfig>> members,
            NodeLimits limits,
            int nodeId,
            SessionPolicy policy) {
        this.transport = transport;
        this.registry = registry;
        this.groups = groups;
        this.notifiedMembers = members.get();
        this.members = members;
        this.limits = limits;
        this.nodeId = nodeId;
        this.policy = policy;
        this.keysGeneration = policy.authenticator().generation();
    }

    /**
     * Opens a session, unless the request is a retransmission. At the session limit, the same client's oldest session
     * is evicted, so that a client cannot lock itself out by reconnecting repeatedly.
     */
    public void onConnect(SessionConnectDecoder connect, long nowNs) {
        long correlationId = connect.correlationId();
        long clientId = connect.clientId();
        if (onRetransmission(clientId, correlationId, nowNs)) {
            return;
        }
        boolean isFull = sessions.size() >= limits.maxSessions();
        if (isFull && oldestSessionOf(clientId) == null) {
            rejectAtSessionLimit(clientId);
            return;
        }

        Principal principal = authenticate(connect);
        if (isFull && !evictOldestSession(clientId, principal)) {
            rejectAtSessionLimit(clientId);
            return;
        }
        if (principal == null) {
            auditAuthFailure("CONNECT", "");
            reject(clientId, correlationId, ErrorCode.AUTHENTICATION_FAILED, nowNs);
            return;
        }
        if (principal.role() == Role.METRICS) {
            registry.auditLog().record(principal, "CONNECT", "", ErrorCode.FORBIDDEN);
            reject(clientId, correlationId, ErrorCode.FORBIDDEN, nowNs);
            return;
        }
        long held = sessions.stream()
                .map(open -> open.openedBy)
                .filter(other -> other != null && other.shareHolder().equals(principal.shareHolder()))
                .count();
        if (principal.exceedsShare(held + 1, limits.maxSessions() - sessions.size() - 1L)
                && !evictOldestSession(clientId, principal)) {
            rejectAtSessionLimit(clientId);
            return;
        }
        boolean isShared = connect.isShared() == BooleanType.TRUE;
        Session session = newSession(clientId, correlationId, principal, isShared, nowNs);
        session.unorderedWrites = connect.unorderedWrites() == BooleanType.TRUE;
        if (isShared) {
            session.share(policy.authenticator());
        }
        sessions.add(session);
    }

    /** Returns whether a session is open and lets its writes overtake each other. */
    public boolean hasUnorderedWrites(long sessionId) {
        Session session = registry.find(sessionId);
        return session != null && session.unorderedWrites;
    }

    /** Handles a connection attempt that already has a session. Returns false if the attempt is new. */
    private boolean onRetransmission(long clientId, long correlationId, long nowNs) {
        for (Session session : sessions) {
            if (session.clientId == clientId
                    && session.connectCorrelationId == correlationId
                    && session.egress.isRequestSource()) {
                // Retransmissions must not extend the deadline of a session that never connected.
                if (session.isEstablished) {
                    session.deadlineNs = nowNs + IDLE_TIMEOUT_NS;
                }
                return true;
            }
        }
        return false;
    }

    private @Nullable Session oldestSessionOf(long clientId) {
        for (Session session : sessions) {
            if (session.clientId == clientId && session.principal() != null) {
                return session;
            }
        }
        return null;
    }

    /**
     * Evicts the client's oldest session if the principal matches. The client has abandoned it, so no event is sent.
     */
    private boolean evictOldestSession(long clientId, @Nullable Principal principal) {
        Session oldest = oldestSessionOf(clientId);
        // A shared session may be reopened with any valid key.
        if (oldest == null || principal == null || (oldest.callers == null && !principal.equals(oldest.principal()))) {
            return false;
        }
        release(oldest);
        sessions.remove(oldest);
        return true;
    }

    /** No response can be sent without a session. The client times out and tries another node. */
    private void rejectAtSessionLimit(long clientId) {
        requestMetrics().ingress().incrementRelease(IngressCounter.REJECTED_SESSIONS);
        LOG.warn("Session rejected: client={} reason=SESSION_LIMIT open={}", clientId, sessions.size());
    }

    private Session newSession(
            long clientId, long correlationId, @Nullable Principal principal, boolean isShared, long nowNs) {
        ClientEgress egress = transport.openEgress(principal != null);
        long deadlineNs = nowNs + CONNECT_TIMEOUT_NS;
        return new Session(
                newId(isShared), clientId, correlationId, egress, principal, registry.auditLog(), deadlineNs);
    }

    private long newId(boolean isShared) {
        long id;
        do {
            id = policy.sessionIds().getAsLong() << (isShared ? Callers.NUMBER_BITS : 0);
        } while (id == UNAUTHENTICATED || registry.find(id) != null);
        return id;
    }

    private @Nullable Principal authenticate(SessionConnectDecoder connect) {
        int length = connect.credentialsLength();
        if (length > Authenticator.MAX_CREDENTIALS_LENGTH) {
            return null;
        }
        byte[] credentials = new byte[length];
        connect.getCredentials(credentials, 0, length);
        return policy.authenticator().authenticate(credentials);
    }

    /** Keeps the key of an open session's next request. Closes a session that is not shared, which would ignore it. */
    @HotPath
    public void onCredentials(SessionCredentialsDecoder message) {
        Callers callers = Objects.requireNonNull(registry.find(message.sessionId())).callers;
        if (callers == null) {
            onClose(message.sessionId());
        } else {
            callers.onCredentials(message);
        }
    }

    /**
     * Returns the session id under which a request of an open session executes, or {@link #UNAUTHENTICATED}. On a
     * shared session, the id stands for the request's own key.
     */
    @HotPath
    public long authenticateRequest(long sessionId, long correlationId, int templateId) {
        Session session = Objects.requireNonNull(registry.find(sessionId));
        Callers callers = session.callers;
        if (callers == null) {
            return sessionId;
        }
        if (callers.hasCredentials(correlationId)) {
            Session caller = callers.authenticate();
            if (caller != null) {
                return caller.id;
            }
        } else if (session.allows(templateId)) {
            return sessionId;
        }
        auditAuthFailure("REQUEST", Objects.toString(Operation.of(templateId), ""));
        return UNAUTHENTICATED;
    }

    private void auditAuthFailure(String action, String target) {
        requestMetrics().ingress().increment(IngressCounter.AUTHENTICATION_FAILURES);
        registry.auditLog().record(Principal.UNKNOWN, action, target, ErrorCode.AUTHENTICATION_FAILED);
    }

    /** Adds a session that only delivers a rejection, if the rate limit allows a response. */
    private void reject(long clientId, long correlationId, ErrorCode code, long nowNs) {
        if (rejections.tryAcquire(1, nowNs)) {
            Session session = newSession(clientId, correlationId, null, false, nowNs);
            session.rejection = code;
            sessions.add(session);
        }
    }

    /** Returns whether a session is open and authorized to send the given request type. */
    @HotPath
    public boolean allows(long sessionId, int templateId) {
        Session session = registry.find(sessionId);
        return session != null && session.allows(templateId);
    }

    /**
     * Resets a session's idle timeout.
     *
     * @return false if the session is not open, or belongs to another connection than the current request
     */
    public boolean onActivity(long sessionId, long nowNs) {
        Session session = registry.find(sessionId);
        // The id of a caller is no substitute for its key.
        if (session == null || session.wireId != sessionId || !session.egress.isRequestSource()) {
            return false;
        }
        session.deadlineNs = nowNs + IDLE_TIMEOUT_NS;
        return true;
    }

    /** Closes a session at the client's request. */
    public void onClose(long sessionId) {
        Session session = registry.find(sessionId);
        if (session != null) {
            close(session);
            sessions.remove(session);
        }
    }

    /** Sends queued replies, completes handshakes, closes expired or revoked sessions, and reports leader changes. */
    public int doWork(long nowNs) {
        int work = 0;
        if (clusterId == 0) {
            learnClusterId();
        }
        if (nowNs - lastLeaderPollNs
                >= LEADER_POLL_INTERVAL_NS * Math.ceilDiv(groups.all().size(), GROUPS_PER_POLL_INTERVAL)) {
            lastLeaderPollNs = nowNs;
            notifyLeaderChanges();
        }
        // Read only once: a concurrent increment between two reads would be missed.
        long generation = policy.authenticator().generation();
        boolean keysChanged = generation != keysGeneration;
        keysGeneration = generation;
        for (int i = sessions.size() - 1; i >= 0; i--) {
            Session session = sessions.get(i);
            work += session.egress.doSendWork();
            boolean shouldClose = session.isExpired(nowNs)
                    || (session.isEstablished && !session.egress.isConnected())
                    || ((keysChanged || session.endsWithToken()) && isRevoked(session));
            if (shouldClose) {
                close(session);
                sessions.remove(i);
                work++;
            } else if (!session.isEstablished && session.egress.isConnected()) {
                completeHandshake(session, nowNs);
                work++;
            }
        }
        return work;
    }

    /** Repeats the leader events, which clients have ignored while they lacked the id. */
    private void learnClusterId() {
        clusterId = policy.clusterId().getAsLong();
        if (clusterId != 0) {
            groups.all().forEach(group -> notifiedLeaders.put(group.groupId(), NOT_NOTIFIED));
            notifyLeaderChanges();
        }
    }

    private void notifyLeaderChanges() {
        List<MemberConfig> nodes = members.get();
        if (!nodes.equals(notifiedMembers)) {
            notifiedMembers = nodes;
            groups.all().forEach(group -> notifiedLeaders.put(group.groupId(), NOT_NOTIFIED));
        }
        List<HostedGroup> localGroups = groups.all();
        for (int i = 0; i < localGroups.size(); i++) {
            HostedGroup group = localGroups.get(i);
            int leader = group.status().leaderNodeId();
            if (leader != notifiedLeaders.getOrDefault(group.groupId(), NO_LEADER)) {
                notifiedLeaders.put(group.groupId(), leader);
                for (Session session : sessions) {
                    if (session.isEstablished) {
                        sendEvent(session, group, SessionStatus.LEADER_CHANGED, -1);
                    }
                }
            }
        }
    }

    private boolean isRevoked(Session session) {
        Callers callers = session.callers;
        if (callers != null && callers.retainValid()) {
            return false;
        }
        Principal principal = session.openedBy;
        return principal != null && !policy.authenticator().isValid(principal);
    }

    private void completeHandshake(Session session, long nowNs) {
        Principal principal = session.principal();
        if (principal == null) {
            // Expire the session once the rejection is sent; otherwise the connect timeout applies.
            if (sendEvent(session, groups.metadata(), SessionStatus.REJECTED, session.connectCorrelationId)) {
                session.deadlineNs = nowNs;
            }
        } else if (sendEvent(session, groups.metadata(), SessionStatus.OPEN, session.connectCorrelationId)) {
            session.isEstablished = true;
            session.deadlineNs = nowNs + IDLE_TIMEOUT_NS;
            registry.add(session);
            LOG.debug("Session opened: client={} key={}", session.clientId, principal.name());
        }
    }

    private void close(Session session) {
        if (session.isEstablished && session.egress.isConnected()) {
            sendEvent(session, groups.metadata(), SessionStatus.CLOSED, -1);
        }
        release(session);
    }

    private void release(Session session) {
        registry.remove(session);
        session.egress.close();
        LOG.debug("Session closed: client={}", session.clientId);
    }

    private boolean sendEvent(Session session, HostedGroup group, SessionStatus sessionStatus, long correlationId) {
        boolean isRejected = sessionStatus == SessionStatus.REJECTED;
        ErrorCode code = session.rejection;
        // Do not reveal the member list or Raft state to unauthenticated clients.
        List<MemberConfig> visibleMembers = isRejected ? List.of() : members.get();
        GroupStatus status = group.status();
        event.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(correlationId)
                .sessionId(session.id)
                .status(sessionStatus)
                .code(code)
                .nodeId(nodeId)
                .leaderNodeId(isRejected ? NO_LEADER : status.leaderNodeId())
                .leaderTerm(isRejected ? 0 : status.term())
                .maxMessageLength(limits.maxMessageLength())
                .maxBatchPoints(limits.maxBatchPoints())
                .commitIndex(isRejected ? 0 : status.commitIndex())
                .groupId(group.groupId())
                .clusterId(isRejected ? 0 : clusterId);
        SessionEventEncoder.MembersEncoder membersEncoder = event.membersCount(visibleMembers.size());
        for (MemberConfig member : visibleMembers) {
            membersEncoder.next().nodeId(member.nodeId()).ingressEndpoint(member.endpoint());
        }
        event.text(isRejected ? ErrorMessages.text(code) : "");
        int length = MessageHeaderEncoder.ENCODED_LENGTH + event.encodedLength();
        return session.egress.offer(buffer, 0, length) == SendOutcome.SENT;
    }

    /** Returns the audit state of a session, or throws if it has closed, so that no action goes unrecorded. Thread-safe. */
    public SessionAudit audit(long sessionId) {
        Session session = registry.find(sessionId);
        if (session == null) {
            throw new GrapeException(ErrorCode.SESSION_UNKNOWN, "the session closed before its request was accepted");
        }
        return session.audit;
    }

    /** Returns the request metrics. */
    public RequestMetrics requestMetrics() {
        return registry.requestMetrics();
    }

    @Override
    public void close() {
        for (Session session : sessions) {
            close(session);
        }
        sessions.clear();
    }
}
