package io.grape.client;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RouteQueryDecoder;
import io.grape.codecs.sbe.SessionCancelDecoder;
import io.grape.codecs.sbe.SessionCloseDecoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionEventEncoder;
import io.grape.codecs.sbe.SessionKeepAliveDecoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.codecs.sbe.StatusDecoder;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.transport.ClientEgress;
import io.grape.transport.LinkFaults;
import io.grape.transport.NodeTransport;
import io.grape.transport.SendOutcome;
import io.grape.transport.SenderPolicy;
import io.grape.transport.TransportConfig;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A scripted node that communicates over Aeron. It handles session, status and routing messages itself, and passes
 * all other requests to a {@link Script}.
 */
final class FakeNode implements AutoCloseable {
    /** Handles a request on the node's thread. */
    @FunctionalInterface
    interface Script {
        void onRequest(FakeNode node, Request request);
    }

    /** State shared by all nodes of a scripted cluster. */
    static final class ClusterState {
        final Map<Integer, String> endpoints = new ConcurrentHashMap<>();
        volatile int leader = 1;
        volatile long term = 1;
        volatile int maxMessageLength = 64 * 1024;
        /** Number of data groups. Set it before the first client connects. */
        volatile int groups = 1;
        /** Overrides the initial shard table if not null. */
        volatile @Nullable ShardTable table;

        volatile Script script = (node, request) -> {};
        final List<Request> requests = new CopyOnWriteArrayList<>();

        /** Kept out of {@link #requests}, because a close has no reply and can arrive while a test examines them. */
        volatile boolean hasReceivedSessionClose;

        List<Request> writes() {
            return requests.stream().filter(Request::isWrite).toList();
        }
    }

    private record Outgoing(ClientEgress egress, byte[] frame) {}

    private static final long PING_CORRELATION_ID = -2;

    private final int nodeId;
    private final ClusterState cluster;
    private final NodeTransport transport;
    private final Map<Long, ClientEgress> sessions = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Outgoing> outgoing = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean isRunning = true;
    private volatile boolean isUnresponsive;
    private volatile ErrorCode sessionRejection = ErrorCode.OK;
    private long nextSession = 1;

    FakeNode(int nodeId, ClusterState cluster, DriverHandle driver) {
        this.nodeId = nodeId;
        this.cluster = cluster;
        String endpoint = cluster.endpoints.get(nodeId);
        transport = NodeTransport.open(
                new TransportConfig(
                        nodeId,
                        endpoint,
                        null,
                        DriverConfig.external(driver.directory()),
                        TransportConfig.Lengths.DEFAULT,
                        SenderPolicy.OPEN,
                        LinkFaults.NONE),
                System::nanoTime);
        thread = new Thread(this::run, "fake-node-" + nodeId);
        thread.start();
    }

    int nodeId() {
        return nodeId;
    }

    boolean isLeader() {
        return cluster.leader == nodeId;
    }

    /** Suspends or resumes all messaging, to simulate a paused or partitioned process. */
    void setUnresponsive(boolean value) {
        isUnresponsive = value;
    }

    /** Rejects all further connect requests with the given code. */
    void reject(ErrorCode code) {
        sessionRejection = code;
    }

    /** Drops all sessions to simulate a restart. */
    void dropSessions() {
        sessions.clear();
    }

    private void run() {
        while (isRunning) {
            int work = isUnresponsive ? 0 : transport.pollIngress(this::onMessage, 10);
            for (Outgoing next = outgoing.peek(); next != null && !isUnresponsive; next = outgoing.peek()) {
                SendOutcome outcome = next.egress().offer(new UnsafeBuffer(next.frame()), 0, next.frame().length);
                if (outcome != SendOutcome.SENT && outcome != SendOutcome.CLOSED) {
                    break;
                }
                outgoing.poll();
                work++;
            }
            if (work == 0) {
                LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(50));
            }
        }
    }

    private boolean onMessage(DirectBuffer buffer, int offset, int length, int aeronSessionId) {
        Request request = Request.of(nodeId, buffer, offset, length);
        switch (request.templateId()) {
            case SessionConnectDecoder.TEMPLATE_ID -> onConnect(request);
            case SessionKeepAliveDecoder.TEMPLATE_ID, SessionCancelDecoder.TEMPLATE_ID -> {}
            case SessionCloseDecoder.TEMPLATE_ID -> {
                cluster.hasReceivedSessionClose = true;
                ClientEgress closedEgress = sessions.remove(request.sessionId());
                // Undeliverable replies to the closed session must not block other sessions.
                outgoing.removeIf(next -> next.egress().equals(closedEgress));
            }
            default -> {
                if (sessions.containsKey(request.sessionId())) {
                    onRequest(request);
                }
            }
        }
        return true;
    }

    private void onConnect(Request request) {
        SessionConnectDecoder connect =
                new SessionConnectDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
        ClientEgress egress = transport.openEgress(true);
        // Keep session ids unique across nodes, because the client may receive late errors from any of them.
        long sessionId = nodeId * 1000L + nextSession++;
        boolean isRejected = sessionRejection != ErrorCode.OK;
        if (!isRejected) {
            sessions.put(sessionId, egress);
        }
        byte[] event = ReplyFrames.sessionEvent(
                new ReplyFrames.Event(connect.correlationId(), sessionId, nodeId, cluster.leader, cluster.term),
                isRejected ? SessionStatus.REJECTED : SessionStatus.OPEN,
                sessionRejection,
                cluster.endpoints,
                isRejected ? "session rejected" : "");
        new SessionEventEncoder()
                .wrap(new UnsafeBuffer(event), MessageHeaderEncoder.ENCODED_LENGTH)
                .maxMessageLength(cluster.maxMessageLength);
        send(egress, event);
    }

    private void onRequest(Request request) {
        if (request.templateId() == StatusDecoder.TEMPLATE_ID) {
            byte[] status = ReplyFrames.status(
                    request.sessionId(), request.correlationId(), nodeId, cluster.leader, cluster.term);
            reply(request, status);
            return;
        }
        if (request.templateId() == RouteQueryDecoder.TEMPLATE_ID) {
            long knownEpoch = new RouteQueryDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder())
                    .knownEpoch();
            sendRoutes(request, request.correlationId(), knownEpoch);
            return;
        }
        cluster.requests.add(request);
        cluster.script.onRequest(this, request);
    }

    /** Sends the shard table to the request's session, as if in response to a ping. */
    void sendTable(Request request) {
        sendRoutes(request, PING_CORRELATION_ID, -1);
    }

    private void sendRoutes(Request request, long correlationId, long knownEpoch) {
        ShardTable table = cluster.table;
        reply(
                request,
                ReplyFrames.routes(
                        request.sessionId(),
                        correlationId,
                        knownEpoch,
                        cluster.leader,
                        cluster.term,
                        table == null ? InitialShardTable.of(16, cluster.groups, List.of(1, 2, 3)) : table));
    }

    void reply(Request request, byte[] frame) {
        ClientEgress egress = sessions.get(request.sessionId());
        if (egress != null) {
            send(egress, frame);
        }
    }

    void acknowledge(Request request) {
        reply(request, ReplyFrames.write(request.sessionId(), request.correlationId(), request.sequence(), 1, false));
    }

    void reject(Request request, ErrorCode code, int retryAfterMs, int leaderNodeId) {
        reply(
                request,
                ReplyFrames.error(
                        request.sessionId(),
                        request.correlationId(),
                        code,
                        retryAfterMs,
                        leaderNodeId,
                        "rejected: " + code));
    }

    private void send(ClientEgress egress, byte[] frame) {
        outgoing.add(new Outgoing(egress, frame));
    }

    @Override
    public void close() {
        isRunning = false;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        transport.close();
    }
}
