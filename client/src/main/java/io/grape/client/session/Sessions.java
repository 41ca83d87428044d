package io.grape.client.session;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.SessionEventDecoder;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the sessions with the cluster's nodes and selects one for each request. Used only by the polling thread.
 *
 * <p>The client keeps a session with every member. After a leader fails, it can therefore discover and reach the new
 * leader without connecting first.
 */
final class Sessions {
    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Must exceed the cluster size, because any node may lead a group. */
    private static final int MAX_SESSIONS = 128;

    private static final long NO_TABLE = -1;

    /** Receives events that affect request routing. */
    interface Listener {
        /** Called when a session opens or reopens. Requests previously sent on it may have been lost. */
        void onSessionOpened(NodeSession session);

        /** Called when a group's leader changes or becomes unknown. */
        void onLeaderChanged(int groupId);
    }

    private final SessionConfig config;
    private final ClientNetwork network;
    private final SessionMessages messages;
    private final CorrelationIds correlationIds;
    private final ClientView view;
    private final Leaders leaders;
    private final List<NodeSession> sessions = new ArrayList<>();
    private final Int2ObjectHashMap<String> members = new Int2ObjectHashMap<>();
    private @Nullable Listener listener;
    private long nextProbeNs;
    private boolean isStarted;

    Sessions(
            SessionConfig config,
            ClientNetwork network,
            CorrelationIds correlationIds,
            ClientView view,
            Leaders leaders) {
        this.config = config;
        this.network = network;
        this.messages = new SessionMessages(config.clientId(), config.credentials());
        this.correlationIds = correlationIds;
        this.view = view;
        this.leaders = leaders;
    }

    void listener(Listener value) {
        listener = value;
    }

    private void start(long nowNs) {
        isStarted = true;
        nextProbeNs = nowNs;
        int count =
                config.pinned() ? 1 : Math.min(MAX_SESSIONS, config.endpoints().size());
        for (int i = 0; i < count; i++) {
            open(config.endpoints().get(i), nowNs);
        }
    }

    private void open(String endpoint, long nowNs) {
        sessions.add(new NodeSession(endpoint, network, messages, this::heldEpoch, config.attemptTimeoutNs(), nowNs));
    }

    private long heldEpoch() {
        ShardTable table = view.table();
        return table == null ? NO_TABLE : table.epoch();
    }

    int doWork(long nowNs) {
        if (!isStarted) {
            start(nowNs);
        }
        int work = 0;
        boolean isAnyLost = false;
        for (int i = 0; i < sessions.size(); i++) {
            NodeSession session = sessions.get(i);
            int done = session.doWork(nowNs, correlationIds.next(0));
            work += done;
            if (session.state() == NodeSession.State.BACKING_OFF) {
                forgetLeader(session);
                isAnyLost |= done > 0;
            }
        }
        if (isAnyLost) {
            openMissing(nowNs);
        }
        NodeSession current = config.pinned() ? any() : leader(Leaders.METADATA);
        view.connectedNodeId(current == null ? LeaderTracker.UNKNOWN : current.nodeId());
        return work;
    }

    private void forgetLeader(NodeSession session) {
        // The listener is not notified yet: pending requests are resent once a new leader is known.
        if (session.nodeId() != LeaderTracker.UNKNOWN && leaders.forget(session.nodeId())) {
            LOG.debug("Leader unreachable: nodeId={}", session.nodeId());
        }
    }

    /** Pings all nodes to discover the current leaders, at most once every 50 ms. */
    void probe(long nowNs) {
        if (nowNs - nextProbeNs >= 0) {
            nextProbeNs = nowNs + PROBE_INTERVAL_NS;
            for (int i = 0; i < sessions.size(); i++) {
                sessions.get(i).ping();
            }
        }
    }

    /** Reopens a session that the node no longer recognizes or whose link was lost. */
    void reconnect(NodeSession session, long nowNs, String reason) {
        if (session.isOpen()) {
            session.connect(nowNs, correlationIds.next(0), reason);
        }
    }

    /** Backs off from a temporarily unavailable node and clears it from the leader cache. */
    void leave(NodeSession session, long nowNs, String reason) {
        session.backOff(nowNs, reason);
        forgetLeader(session);
    }

    void onEvent(SessionEventDecoder event, long nowNs) {
        switch (event.status()) {
            case OPEN -> onOpen(event, nowNs);
            case REFUSED -> onRefused(event, nowNs);
            case CLOSED -> {
                NodeSession session = bySession(event.sessionId(), event.nodeId());
                if (session != null) {
                    leave(session, nowNs, "closed by the node");
                }
            }
            case LEADER_CHANGED -> {
                NodeSession session = bySession(event.sessionId(), event.nodeId());
                if (session != null) {
                    session.onHeard(nowNs);
                    int leaderNodeId = event.leaderNodeId();
                    long leaderTerm = event.leaderTerm();
                    int groupId = groupOf(event);
                    takeMembers(event, nowNs);
                    onLeaderWord(groupId, leaderNodeId, leaderTerm);
                }
            }
            default -> LOG.debug("Ignoring session event with unknown status");
        }
    }

    /** Older nodes have only one group and omit its id. */
    private static int groupOf(SessionEventDecoder event) {
        int groupId = event.groupId();
        return groupId == SessionEventDecoder.groupIdNullValue() ? Leaders.METADATA : groupId;
    }

    private void onOpen(SessionEventDecoder event, long nowNs) {
        NodeSession session = byCorrelation(event.correlationId());
        if (session == null || session.state() == NodeSession.State.CLOSED) {
            return;
        }
        int nodeId = event.nodeId();
        NodeSession same = byNode(nodeId);
        if (same != null && !same.equals(session)) {
            // Two endpoints refer to the same node. Keep the session that opened first.
            NodeSession second = same.isOpen() ? session : same;
            second.close();
            sessions.remove(second);
            if (second.equals(session)) {
                return;
            }
        }
        boolean isNew = !session.isOpen() || session.sessionId() != event.sessionId();
        int leaderNodeId = event.leaderNodeId();
        long leaderTerm = event.leaderTerm();
        session.onOpen(event.sessionId(), nodeId, event.maxMessageLength(), event.maxBatchPoints(), nowNs);
        view.limits(event.maxMessageLength(), event.maxBatchPoints());
        takeMembers(event, nowNs);
        boolean isOther = leaders.of(Leaders.METADATA).onWord(leaderNodeId, leaderTerm);
        if (isNew && listener != null) {
            listener.onSessionOpened(session);
        }
        if (isOther) {
            tellLeaderChanged(Leaders.METADATA);
        }
        session.askRoutes();
        view.firstSession.complete(nodeId);
    }

    private void onRefused(SessionEventDecoder event, long nowNs) {
        NodeSession session = byCorrelation(event.correlationId());
        if (session == null) {
            return;
        }
        ErrorCode code = event.code();
        takeMembers(event, nowNs);
        String text = event.text();
        LOG.warn("Session rejected: endpoint={} code={} reason={}", session.endpoint(), code, text);
        leave(session, nowNs, "rejected");
        if (code == ErrorCode.AUTHENTICATION_FAILED || code == ErrorCode.UNSUPPORTED_VERSION) {
            view.firstSession.completeExceptionally(new GrapeException(code, text));
        }
    }

    private void takeMembers(SessionEventDecoder event, long nowNs) {
        SessionEventDecoder.MembersDecoder told = event.members();
        boolean isAny = told.hasNext();
        if (isAny) {
            members.clear();
        }
        while (told.hasNext()) {
            told.next();
            members.put(told.nodeId(), told.ingressEndpoint());
        }
        if (isAny) {
            view.memberIds(members.keySet().stream().sorted().toList());
            openMissing(nowNs);
        }
    }

    /** Connects to members that have no session, and to unreachable members whose endpoint has changed. */
    private void openMissing(long nowNs) {
        if (config.pinned() || members.isEmpty()) {
            return;
        }
        closeGone();
        members.forEachInt((nodeId, endpoint) -> {
            NodeSession held = byNode(nodeId);
            // Wait for an IPC session to recover instead of falling back to UDP.
            boolean isReached =
                    held != null && (held.isOpen() || held.endpoint().equals(ClientNetwork.IPC_ENDPOINT));
            if (!isReached && byEndpoint(endpoint) == null && sessions.size() < MAX_SESSIONS) {
                open(endpoint, nowNs);
            }
        });
    }

    /** Closes disconnected sessions whose endpoint is neither a member nor a seed, to free capacity for new members. */
    private void closeGone() {
        for (int i = sessions.size() - 1; i >= 0; i--) {
            NodeSession session = sessions.get(i);
            String endpoint = session.endpoint();
            if (!session.isOpen()
                    && !members.containsValue(endpoint)
                    && !config.endpoints().contains(endpoint)) {
                session.close();
                sessions.remove(i);
            }
        }
    }

    void onStatus(long sessionId, int nodeId, int leaderNodeId, long term, long nowNs) {
        NodeSession session = bySession(sessionId, nodeId);
        if (session != null) {
            session.onHeard(nowNs);
            onLeaderWord(Leaders.METADATA, leaderNodeId, term);
        }
    }

    /** Records activity on every session with this id. Ids from different nodes can collide, which is harmless here. */
    void onHeard(long sessionId, long nowNs) {
        for (int i = 0; i < sessions.size(); i++) {
            NodeSession session = sessions.get(i);
            if (session.sessionId() == sessionId) {
                session.onHeard(nowNs);
            }
        }
    }

    /** Handles a node's report of a group's leader. */
    void onLeaderWord(int groupId, int leaderNodeId, long term) {
        if (leaders.of(groupId).onWord(leaderNodeId, term)) {
            tellLeaderChanged(groupId);
        }
    }

    /** Handles a not-leader rejection, which may include a leader hint. */
    void onNotLeader(NodeSession source, int groupId, int leaderNodeId) {
        if (leaders.of(groupId).onRefusal(source.nodeId(), leaderNodeId)) {
            tellLeaderChanged(groupId);
        }
    }

    private void tellLeaderChanged(int groupId) {
        LOG.debug(
                "Leader changed: group={} nodeId={}", groupId, leaders.of(groupId).nodeId());
        if (listener != null) {
            listener.onLeaderChanged(groupId);
        }
    }

    /** Installs a shard table if it is newer than the current one. */
    void onTable(ShardTable table) {
        view.install(table);
    }

    /** Returns the latest known shard table, or null. */
    @Nullable
    ShardTable table() {
        return view.table();
    }

    /** Requests a newer shard table from a node that rejected a request as misrouted. */
    void askRoutes(NodeSession session) {
        session.askRoutes();
    }

    /** Requests a newer shard table from all nodes, because any single node may be lagging. */
    void askAllRoutes() {
        sessions.forEach(NodeSession::askRoutes);
    }

    /** Returns the open session with the group's leader, or with the pinned node, or null if there is none. */
    @Nullable
    NodeSession leader(int groupId) {
        if (config.pinned()) {
            return any();
        }
        int nodeId = leaders.of(groupId).nodeId();
        return nodeId == LeaderTracker.UNKNOWN ? null : openSession(nodeId);
    }

    /**
     * Returns an open session for a read that any replica can serve, or null.
     *
     * <p>The client's preferred node is used if it hosts the group. Otherwise the leader is used, which balances the
     * load because leaders are spread across the nodes. Without a leader, any replica is used.
     */
    @Nullable
    NodeSession replica(int groupId) {
        ShardTable table = view.table();
        NodeSession first = any();
        if (first == null || table == null || groupId == Leaders.METADATA) {
            return first;
        }
        if (config.hasOwnNode() && table.isMember(groupId, first.nodeId())) {
            return first;
        }
        NodeSession chosen = leader(groupId);
        for (int i = 0; chosen == null && i < sessions.size(); i++) {
            NodeSession session = sessions.get(i);
            if (session.isOpen() && table.isMember(groupId, session.nodeId())) {
                chosen = session;
            }
        }
        return chosen == null ? first : chosen;
    }

    /** Returns the first open session in creation order, or null. */
    @Nullable
    NodeSession any() {
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).isOpen()) {
                return sessions.get(i);
            }
        }
        return null;
    }

    /** Returns the open session with a node, or null. */
    @Nullable
    NodeSession openSession(int nodeId) {
        NodeSession session = byNode(nodeId);
        return session != null && session.isOpen() ? session : null;
    }

    /** Returns whether requests may target the node, because it has had a session or may be a cluster member. */
    boolean isKnown(int nodeId) {
        return byNode(nodeId) != null || (!config.pinned() && (members.isEmpty() || members.containsKey(nodeId)));
    }

    private @Nullable NodeSession byNode(int nodeId) {
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).nodeId() == nodeId) {
                return sessions.get(i);
            }
        }
        return null;
    }

    private @Nullable NodeSession byEndpoint(String endpoint) {
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).endpoint().equals(endpoint)) {
                return sessions.get(i);
            }
        }
        return null;
    }

    private @Nullable NodeSession byCorrelation(long correlationId) {
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).connectCorrelationId() == correlationId) {
                return sessions.get(i);
            }
        }
        return null;
    }

    private @Nullable NodeSession bySession(long sessionId, int nodeId) {
        NodeSession session = byNode(nodeId);
        return session != null && session.sessionId() == sessionId ? session : null;
    }

    void close() {
        sessions.forEach(NodeSession::close);
        view.connectedNodeId(LeaderTracker.UNKNOWN);
    }
}
