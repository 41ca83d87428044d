package io.grape.server.session;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionEventEncoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.security.Authenticator;
import io.grape.server.security.Principal;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.transport.ClientEgress;
import io.grape.transport.NodeStreams;
import io.grape.transport.SendOutcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, keeps and closes sessions, and tells them of a new leader.
 *
 * <p>A session is announced once the client's subscription is there to hear it. One that says nothing for
 * {@link #IDLE_TIMEOUT_NS}, or whose subscription goes away, is closed. Thread: the inbound agent's.
 */
public final class SessionManager implements AutoCloseable {
    /** A client that says nothing for so long is gone. */
    public static final long IDLE_TIMEOUT_NS = 10_000_000_000L;

    private static final long CONNECT_TIMEOUT_NS = 5_000_000_000L;
    private static final long SECOND_NS = 1_000_000_000L;

    /** Between two looks at who leads: a thousand groups have a leader each. */
    private static final long TELL_NS = 1_000_000L;

    /** Of more groups the leaders are looked at less often, in proportion. */
    private static final int GROUPS_A_TELL = 8;

    private static final int NO_LEADER = -1;
    private static final int UNTOLD = -2;
    private static final Logger LOG = LoggerFactory.getLogger(SessionManager.class);

    private final NodeStreams transport;
    private final SessionRegistry registry;
    private final HostedGroups groups;
    private final Supplier<List<MemberConfig>> members;
    private final NodeLimits limits;
    private final int nodeId;

    private final List<Session> sessions = new ArrayList<>();
    /** With room for as many nodes as there may be, whatever their names. */
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[32 * 1024]);

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SessionEventEncoder event = new SessionEventEncoder();
    private final SessionPolicy policy;
    private final int[] toldLeaders;
    private List<MemberConfig> toldMembers;
    private long toldNs;
    private long keysGeneration;
    private long failuresSinceNs;
    private int failures;
    private volatile long failedAuthentications;
    private volatile long refusedConnects;

    /**
     * @param transport      opens the way back to a client
     * @param registry       where other threads find the sessions
     * @param groups         that clients are told the leaders of
     * @param members        the cluster's nodes
     * @param limits         what is accepted
     * @param nodeId         this node
     * @param policy         who is let in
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
        this.toldMembers = members.get();
        this.toldLeaders = new int[groups.all().size()];
        Arrays.fill(toldLeaders, NO_LEADER);
        this.members = members;
        this.limits = limits;
        this.nodeId = nodeId;
        this.policy = policy;
        this.keysGeneration = policy.authenticator().generation();
    }

    /**
     * Opens a session, or finds the one that the same request opened before. When there are as many as there may be, the client's own oldest
     * makes room: whoever connects anew has given it up, and a client that lost its node a few times must not lock itself out.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void onConnect(SessionConnectDecoder connect, long nowNs) {
        long correlationId = connect.correlationId();
        long clientId = connect.clientId();
        for (Session session : sessions) {
            if (session.clientId() == clientId && session.connectCorrelationId() == correlationId) {
                // One that nobody listens to ends in time, whoever goes on asking for it.
                if (session.isAnnounced()) {
                    session.deadlineNs(nowNs + IDLE_TIMEOUT_NS);
                }
                return;
            }
        }
        boolean isFull = sessions.size() >= limits.maxSessions();
        if (isFull && oldestOf(clientId) == null) {
            refuseForWantOfRoom(clientId);
            return;
        }
        int streamId = connect.responseStreamId();
        String channel = connect.responseChannel();
        Principal principal = authenticate(connect);
        if (isFull && !makeRoom(clientId, principal)) {
            refuseForWantOfRoom(clientId);
            return;
        }
        if (principal == null && !mayAnswerFailure(nowNs)) {
            return;
        }
        try {
            ClientEgress egress = transport.openEgress(channel, streamId);
            long deadlineNs = nowNs + CONNECT_TIMEOUT_NS;
            sessions.add(new Session(newId(), clientId, correlationId, egress, principal, deadlineNs));
        } catch (GrapeException ex) {
            refusedConnects++;
            LOG.warn("session refused client={} reason={} text={}", clientId, ex.code(), ex.getMessage());
        }
    }

    private @Nullable Session oldestOf(long clientId) {
        for (Session session : sessions) {
            if (session.clientId() == clientId && session.principal() != null) {
                return session;
            }
        }
        return null;
    }

    /** Gives up the oldest session of a client, if it is the same one that asks; nobody listens there, so nothing is said. */
    private boolean makeRoom(long clientId, @Nullable Principal principal) {
        Session oldest = oldestOf(clientId);
        if (oldest == null || !Objects.equals(oldest.principal(), principal)) {
            return false;
        }
        giveUp(oldest);
        sessions.remove(oldest);
        return true;
    }

    /** There is no way back to a client without a session; it hears nothing and tries another node. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    private void refuseForWantOfRoom(long clientId) {
        refusedConnects++;
        LOG.warn("session refused client={} reason=SESSION_LIMIT open={}", clientId, sessions.size());
    }

    /** Whoever knows the number of a session speaks in it, so it must be new. */
    private long newId() {
        long id = policy.sessionIds().getAsLong();
        while (registry.find(id) != null) {
            id = policy.sessionIds().getAsLong();
        }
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

    /** Counts a connect without good credentials; says whether there is an answer to it. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    private boolean mayAnswerFailure(long nowNs) {
        failedAuthentications++;
        if (failures == 0 || nowNs - failuresSinceNs >= SECOND_NS) {
            failuresSinceNs = nowNs;
            failures = 0;
        }
        return failures++ < policy.failuresPerSecond();
    }

    /** Returns whether a session is open here and its owner may send a request of this kind. */
    @HotPath
    public boolean allows(long sessionId, int templateId) {
        Session session = registry.find(sessionId);
        return session != null && session.allows(templateId);
    }

    /**
     * Notes that a session's client lives.
     *
     * @return false when the session is not open here
     */
    public boolean onActivity(long sessionId, long nowNs) {
        Session session = registry.find(sessionId);
        if (session == null) {
            return false;
        }
        session.deadlineNs(nowNs + IDLE_TIMEOUT_NS);
        return true;
    }

    /** Closes a session at its client's wish. */
    public void onClose(long sessionId) {
        Session session = registry.find(sessionId);
        if (session != null) {
            close(session);
            sessions.remove(session);
        }
    }

    /** Announces sessions whose client listens now, closes dead ones, tells the rest of a new leader. */
    public int doWork(long nowNs) {
        int work = 0;
        if (nowNs - toldNs >= TELL_NS * Math.ceilDiv(toldLeaders.length, GROUPS_A_TELL)) {
            toldNs = nowNs;
            tellLeaders();
        }
        // Once: another thread counts it up, and what it did between two looks would never be seen.
        long generation = policy.authenticator().generation();
        boolean keysChanged = generation != keysGeneration;
        keysGeneration = generation;
        for (int i = sessions.size() - 1; i >= 0; i--) {
            Session session = sessions.get(i);
            boolean gone = session.isExpired(nowNs)
                    || (session.isAnnounced() && !session.egress().isConnected())
                    || (keysChanged && isDisowned(session));
            if (gone) {
                close(session);
                sessions.remove(i);
                work++;
            } else if (!session.isAnnounced() && session.egress().isConnected()) {
                announce(session, nowNs);
                work++;
            }
        }
        return work;
    }

    private void tellLeaders() {
        List<MemberConfig> nodes = members.get();
        if (!nodes.equals(toldMembers)) {
            toldMembers = nodes;
            Arrays.fill(toldLeaders, UNTOLD);
        }
        List<HostedGroup> all = groups.all();
        for (int i = 0; i < toldLeaders.length; i++) {
            HostedGroup group = all.get(i);
            int leader = group.status().leaderNodeId();
            if (leader != toldLeaders[i]) {
                toldLeaders[i] = leader;
                for (Session session : sessions) {
                    if (session.isAnnounced()) {
                        tell(session, group, SessionStatus.LEADER_CHANGED, -1);
                    }
                }
            }
        }
    }

    private boolean isDisowned(Session session) {
        Principal principal = session.principal();
        return principal != null && !policy.authenticator().isValid(principal);
    }

    private void announce(Session session, long nowNs) {
        Principal principal = session.principal();
        if (principal == null) {
            // It is over once the client has heard so, or does not listen in time.
            if (tell(session, groups.metadata(), SessionStatus.REFUSED, session.connectCorrelationId())) {
                session.deadlineNs(nowNs);
            }
        } else if (tell(session, groups.metadata(), SessionStatus.OPEN, session.connectCorrelationId())) {
            session.announced();
            session.deadlineNs(nowNs + IDLE_TIMEOUT_NS);
            registry.add(session);
            LOG.debug("session open client={} key={}", session.clientId(), principal.name());
        }
    }

    private void close(Session session) {
        if (session.isAnnounced() && session.egress().isConnected()) {
            tell(session, groups.metadata(), SessionStatus.CLOSED, -1);
        }
        giveUp(session);
    }

    private void giveUp(Session session) {
        registry.remove(session);
        session.egress().close();
        LOG.debug("session closed client={}", session.clientId());
    }

    private boolean tell(Session session, HostedGroup group, SessionStatus what, long correlationId) {
        boolean isRefused = what == SessionStatus.REFUSED;
        ErrorCode code = isRefused ? ErrorCode.AUTHENTICATION_FAILED : ErrorCode.OK;
        // Strangers learn nothing of the cluster.
        List<MemberConfig> told = isRefused ? List.of() : members.get();
        GroupStatus status = group.status();
        event.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(correlationId)
                .sessionId(session.id())
                .status(what)
                .code(code)
                .nodeId(nodeId)
                .leaderNodeId(status.leaderNodeId())
                .leaderTerm(status.term())
                .maxMessageLength(limits.maxMessageLength())
                .maxBatchPoints(limits.maxBatchPoints())
                .commitIndex(status.commitIndex())
                .groupId(group.groupId());
        SessionEventEncoder.MembersEncoder each = event.membersCount(told.size());
        for (MemberConfig member : told) {
            each.next().nodeId(member.nodeId()).ingressEndpoint(member.endpoint());
        }
        event.text(isRefused ? Refusals.text(code) : "");
        int length = MessageHeaderEncoder.ENCODED_LENGTH + event.encodedLength();
        return session.egress().offer(buffer, 0, length) == SendOutcome.SENT;
    }

    /** Returns what requests are counted in. */
    public RequestMetrics requests() {
        return registry.requests();
    }

    /** Returns connects without good credentials. Any thread. */
    public long failedAuthentications() {
        return failedAuthentications;
    }

    /** Returns connects that were not answered with a session. Any thread. */
    public long refusedConnects() {
        return refusedConnects;
    }

    @Override
    public void close() {
        for (Session session : sessions) {
            close(session);
        }
        sessions.clear();
    }
}
