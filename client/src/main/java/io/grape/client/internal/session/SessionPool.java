package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.FragmentDecoder;
import io.grape.codecs.sbe.SessionEventDecoder;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the sessions with the cluster's nodes and selects one for each request. Used only by the polling thread.
 *
 * <p>The client keeps a session with every member. After a leader fails, it can therefore discover and reach the new
 * leader without connecting first.
 *
 * <p>The client binds to the first cluster id that a node reports, because an address can pass to a node of another
 * cluster. See docs/design/consensus.md#member-identity.
 */
final class SessionPool {
    private static final Logger LOG = LoggerFactory.getLogger(SessionPool.class);
    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Must exceed the cluster size, because any node may lead a group. */
    private static final int MAX_SESSIONS = 128;

    private static final long NO_TABLE = -1;

    private final SessionConfig config;
    private final ClientNetwork network;
    private final SessionMessages messages;
    private final CorrelationIds correlationIds;
    private final ClientView view;
    private final LeaderCache leaders;
    private final List<NodeSession> sessions = new ArrayList<>();
    private final ReplicaSelector selector = new ReplicaSelector(sessions);
    private final Int2ObjectHashMap<String> members = new Int2ObjectHashMap<>();
    private @Nullable RequestTracker requests;
    private long nextProbeNs;
    private boolean isStarted;

    /** The cluster to which the client is bound, or 0 until a node has reported one. */
    private long clusterId;

    SessionPool(
            SessionConfig config,
            ClientNetwork network,
            CorrelationIds correlationIds,
            ClientView view,
            LeaderCache leaders) {
        this.config = config;
        this.network = network;
        this.messages = new SessionMessages(config.clientId(), config.unorderedWrites());
        this.correlationIds = correlationIds;
        this.view = view;
        this.leaders = leaders;
    }

    /** Sets the receiver of the events that affect the routing of requests. */
    void reportTo(RequestTracker tracker) {
        requests = tracker;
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
        sessions.add(new NodeSession(endpoint, network, messages, this::knownEpoch, config, nowNs));
    }

    private long knownEpoch() {
        ShardTable table = view.table;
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
            if (config.isShared() && session.state() == NodeSession.State.BACKING_OFF) {
                chooseCredential(session);
            }
            int sessionWork = session.doWork(nowNs, correlationIds.next(0));
            work += sessionWork + session.doSendWork(nowNs);
            if (session.state() == NodeSession.State.BACKING_OFF) {
                invalidateLeader(session);
                isAnyLost |= sessionWork > 0;
            }
        }
        if (isAnyLost) {
            openMissingSessions(nowNs);
        }
        if (!view.firstSession.isDone()) {
            failIfAllSeedsRefuse();
        }
        NodeSession current = config.pinned() ? firstOpen() : leader(LeaderCache.METADATA_GROUP);
        view.connectedNodeId = current == null ? LeaderTracker.UNKNOWN : current.nodeId();
        return work;
    }

    /** A shared client has no key of its own, and the one that opened its previous session may have been revoked. */
    private void chooseCredential(NodeSession session) {
        Credential credential = requests == null ? null : requests.bestCredential();
        if (credential != null) {
            session.connectWith(credential);
        }
    }

    private void failIfAllSeedsRefuse() {
        GrapeException failure = null;
        for (NodeSession session : sessions) {
            failure = session.failure();
            if (failure == null) {
                return;
            }
        }
        if (failure != null) {
            view.firstSession.completeExceptionally(failure);
        }
    }

    private void invalidateLeader(NodeSession session) {
        // The tracker is not notified yet: pending requests are resent once a new leader is known.
        if (session.nodeId() != LeaderTracker.UNKNOWN && leaders.invalidate(session.nodeId())) {
            LOG.debug("Leader unreachable: nodeId={}", session.nodeId());
        }
    }

    /** Pings all nodes to discover the current leaders, at most once every 50 ms. */
    void probeLeaders(long nowNs) {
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
    void suspend(NodeSession session, long nowNs, String reason) {
        session.backOff(nowNs, reason);
        invalidateLeader(session);
    }

    void onEvent(SessionEventDecoder event, long nowNs) {
        switch (event.status()) {
            case OPEN -> onOpen(event, nowNs);
            case REJECTED -> onRejected(event, nowNs);
            case CLOSED -> {
                NodeSession session = bySession(event.sessionId(), event.nodeId());
                if (session != null) {
                    suspend(session, nowNs, "closed by the node");
                }
            }
            case LEADER_CHANGED -> {
                NodeSession session = bySession(event.sessionId(), event.nodeId());
                if (session != null && checkCluster(session, event, nowNs) && session.isConfirmed()) {
                    session.recordActivity(nowNs);
                    int leaderNodeId = event.leaderNodeId();
                    long leaderTerm = event.leaderTerm();
                    int groupId = event.groupId();
                    updateMembers(event, nowNs);
                    onLeaderHint(groupId, leaderNodeId, leaderTerm);
                }
            }
            default -> LOG.debug("Ignoring session event with unknown status");
        }
    }

    private void onOpen(SessionEventDecoder event, long nowNs) {
        NodeSession session = byCorrelation(event.correlationId());
        if (session == null || session.state() == NodeSession.State.CLOSED || !checkCluster(session, event, nowNs)) {
            return;
        }
        int nodeId = event.nodeId();
        NodeSession existing = byNode(nodeId);
        if (existing != null && !existing.equals(session)) {
            // Two endpoints refer to the same node. Keep the session that opened first.
            NodeSession duplicate = existing.isOpen() ? session : existing;
            duplicate.close();
            sessions.remove(duplicate);
            if (duplicate.equals(session)) {
                // Behind a load balancer, this seed may have been the session with another node until now.
                openMissingSessions(nowNs);
                return;
            }
        }
        boolean isNew = !session.isOpen() || session.sessionId() != event.sessionId();
        int leaderNodeId = event.leaderNodeId();
        long leaderTerm = event.leaderTerm();
        session.onOpen(event, nowNs);
        boolean leaderChanged = false;
        if (session.isConfirmed()) {
            view.maxMessageLength = event.maxMessageLength();
            view.maxBatchPoints = event.maxBatchPoints();
            updateMembers(event, nowNs);
            leaderChanged = leaders.tracker(LeaderCache.METADATA_GROUP).onLeaderHint(leaderNodeId, leaderTerm);
        }
        if (isNew && requests != null) {
            requests.onSessionOpened(session);
        }
        if (leaderChanged) {
            notifyLeaderChanged(LeaderCache.METADATA_GROUP);
        }
        session.requestRoutes();
        view.firstSession.complete(nodeId);
    }

    /** Binds the client if it is unbound. Ends the session and returns false if the node is in another cluster. */
    private boolean checkCluster(NodeSession session, SessionEventDecoder event, long nowNs) {
        long reported = event.clusterId();
        boolean hasChanged = reported != session.clusterId();
        if (clusterId == 0 && reported != 0 && config.mayBindThrough(session.endpoint())) {
            clusterId = reported;
            sessions.forEach(other -> other.onClusterIds(other.clusterId(), reported));
        }
        session.onClusterIds(reported, clusterId);
        if (session.isForeign()) {
            if (hasChanged && clusterId != 0) {
                LOG.warn("Ignoring a node of another cluster: endpoint={}", session.endpoint());
            }
            session.decline(event.sessionId());
            session.backOff(nowNs, "another cluster");
            openMissingSessions(nowNs);
            return false;
        }
        if (hasChanged) {
            session.requestRoutes();
        }
        return true;
    }

    long clusterId() {
        return clusterId;
    }

    /** Returns whether the leaders, log indexes and shard tables that arrive on a session describe the client's cluster. */
    boolean isConfirmed(long sessionId) {
        for (int i = 0; i < sessions.size(); i++) {
            NodeSession session = sessions.get(i);
            if (session.sessionId() == sessionId && !session.isConfirmed()) {
                return false;
            }
        }
        return true;
    }

    /** Returns a clause for error messages that says why a link is down, or an empty string. */
    String describeNetwork() {
        String problem = network.problem();
        return problem == null ? "" : "; " + problem;
    }

    /** Returns a clause for error messages that names the nodes of other clusters, or an empty string. */
    String describeForeignNodes() {
        List<String> endpoints = sessions.stream()
                .filter(NodeSession::isForeign)
                .map(NodeSession::endpoint)
                .toList();
        return endpoints.isEmpty() || clusterId == 0
                ? ""
                : "; the nodes at " + endpoints + " belong to another cluster, which only a new client can use";
    }

    private void onRejected(SessionEventDecoder event, long nowNs) {
        NodeSession session = byCorrelation(event.correlationId());
        if (session == null) {
            return;
        }
        ErrorCode code = event.code();
        updateMembers(event, nowNs);
        reject(session, code, event.text(), nowNs);
    }

    private void reject(NodeSession session, ErrorCode code, String message, long nowNs) {
        suspend(session, nowNs, "rejected");
        if (code == ErrorCode.AUTHENTICATION_FAILED && requests != null) {
            requests.onCredentialRejected(session, session.onCredentialRejected());
        }
        boolean isPermanent = code == ErrorCode.AUTHENTICATION_FAILED
                || code == ErrorCode.FORBIDDEN
                || code == ErrorCode.UNSUPPORTED_VERSION;
        if (isPermanent) {
            view.firstSession.completeExceptionally(new GrapeException(code, message));
        }
        // Otherwise the caller receives the error.
        if (!view.firstSession.isCompletedExceptionally()) {
            LOG.warn("Session rejected: endpoint={} code={} reason={}", session.endpoint(), code, message);
        }
    }

    private void updateMembers(SessionEventDecoder event, long nowNs) {
        SessionEventDecoder.MembersDecoder entries = event.members();
        boolean hasMembers = entries.hasNext();
        if (hasMembers) {
            members.clear();
        }
        while (entries.hasNext()) {
            entries.next();
            members.put(entries.nodeId(), entries.ingressEndpoint());
        }
        if (hasMembers) {
            view.members(members);
            openMissingSessions(nowNs);
        }
    }

    /** Connects to members that have no session, and to unreachable members whose endpoint has changed. */
    private void openMissingSessions(long nowNs) {
        if (config.pinned() || members.isEmpty()) {
            return;
        }
        closeStaleSessions();
        members.forEachInt((nodeId, endpoint) -> {
            NodeSession existing = byNode(nodeId);
            // Wait for an IPC session to recover instead of falling back to UDP.
            boolean hasUsableSession = existing != null
                    && (existing.isOpen() || existing.endpoint().equals(ClientNetwork.IPC_ENDPOINT));
            if (!hasUsableSession
                    && sessions.size() < MAX_SESSIONS
                    && sessions.stream().noneMatch(session -> session.endpoint().equals(endpoint))) {
                open(endpoint, nowNs);
            }
        });
    }

    /** Closes disconnected sessions whose endpoint is neither a member nor a seed, to free capacity for new members. */
    private void closeStaleSessions() {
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
        recordActivity(sessionId, nowNs);
        if (bySession(sessionId, nodeId) != null && isConfirmed(sessionId)) {
            onLeaderHint(LeaderCache.METADATA_GROUP, leaderNodeId, term);
        }
    }

    /** Records activity on every session with this id. Ids from different nodes can collide, which is harmless here. */
    void recordActivity(long sessionId, long nowNs) {
        for (int i = 0; i < sessions.size(); i++) {
            NodeSession session = sessions.get(i);
            if (session.sessionId() == sessionId) {
                session.recordActivity(nowNs);
            }
        }
    }

    /** Passes a fragment to its session, and the reply to the consumer once it is complete. */
    void onFragment(FragmentDecoder fragment, long nowNs, Consumer<DirectBuffer> consumer) {
        for (NodeSession session : sessions) {
            if (session.onFragment(fragment, nowNs, consumer)) {
                return;
            }
        }
    }

    /** Handles a node's report of a group's leader. */
    void onLeaderHint(int groupId, int leaderNodeId, long term) {
        if (leaders.tracker(groupId).onLeaderHint(leaderNodeId, term)) {
            notifyLeaderChanged(groupId);
        }
    }

    /** Handles a not-leader rejection, which may include a leader hint. */
    void onNotLeader(NodeSession source, int groupId, int leaderNodeId) {
        if (leaders.tracker(groupId).onRejection(source.nodeId(), leaderNodeId)) {
            notifyLeaderChanged(groupId);
        }
    }

    /** Installs a shard table if it is newer than the current one. */
    void onTable(ShardTable candidate) {
        if (candidate.epoch() > knownEpoch()) {
            view.table = candidate;
            view.firstTable.complete(candidate);
        }
    }

    private void notifyLeaderChanged(int groupId) {
        LOG.debug(
                "Leader changed: group={} nodeId={}",
                groupId,
                leaders.tracker(groupId).nodeId());
        if (requests != null) {
            requests.onLeaderChanged(groupId);
        }
    }

    /** Returns the latest known shard table, or null. */
    @Nullable
    ShardTable table() {
        return view.table;
    }

    /** Requests a newer shard table from all nodes, because any single node may be lagging. */
    void requestRoutesFromAll() {
        sessions.forEach(NodeSession::requestRoutes);
    }

    /** Returns the open session with the group's leader, or with the pinned node, or null if there is none. */
    @Nullable
    NodeSession leader(int groupId) {
        if (config.pinned()) {
            return firstOpen();
        }
        int nodeId = leaders.tracker(groupId).nodeId();
        NodeSession session = nodeId == LeaderTracker.UNKNOWN ? null : byNode(nodeId);
        return session != null && session.isRoutable() ? session : null;
    }

    /**
     * Returns an open session for a read that any replica can serve, or null.
     *
     * <p>The client's preferred node is used if it hosts the group, and otherwise the leader. Without a leader, any
     * replica is used.
     */
    @Nullable
    NodeSession replica(int groupId) {
        ShardTable table = view.table;
        NodeSession first = firstOpen();
        if (first == null || table == null || groupId == LeaderCache.METADATA_GROUP) {
            return first;
        }
        if (config.prefersFirstEndpoint() && table.isMember(groupId, first.nodeId())) {
            return first;
        }
        NodeSession selected = leader(groupId);
        for (int i = 0; selected == null && i < sessions.size(); i++) {
            NodeSession session = sessions.get(i);
            if (session.isRoutable() && table.isMember(groupId, session.nodeId())) {
                selected = session;
            }
        }
        return selected == null ? first : selected;
    }

    /** See {@link ReplicaSelector#acquire}. Also returns null if the client has no choice of replica. */
    ReplicaSelector.@Nullable Replica acquireReplica(int groupId, @Nullable NodeSession overloaded, long nowNs) {
        ShardTable table = view.table;
        return table == null || config.pinned() ? null : selector.acquire(table, groupId, overloaded, nowNs);
    }

    /** Returns the first open session in creation order, or null. */
    @Nullable
    NodeSession firstOpen() {
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).isRoutable()) {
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
        view.connectedNodeId = LeaderTracker.UNKNOWN;
    }

    /** Returns whether a replica of the node that shares memory with this client has recently failed to serve a read. Thread-safe. */
    boolean avoidsLocalNode(long nowNs) {
        return selector.avoidsLocalNode(nowNs);
    }
}
