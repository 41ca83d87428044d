package io.grape.client.internal.session;

import io.grape.client.ReplyFrames;
import io.grape.client.Request;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.RouteQueryDecoder;
import io.grape.codecs.sbe.SessionCancelDecoder;
import io.grape.codecs.sbe.SessionCloseDecoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionKeepAliveDecoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.codecs.sbe.StatusDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.transport.MessageHandler;
import io.grape.transport.SendOutcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A deterministic, seeded simulation of three nodes in virtual time. It drops, duplicates, delays and reorders
 * messages, breaks links, loses sessions, and changes leaders before or after a write commits.
 */
public final class SimulatedCluster implements ClientNetwork {
    /** The node that received each cancellation. */
    final List<Integer> cancellations = new ArrayList<>();

    /** Fault probabilities in parts per thousand. */
    record FaultRates(int drop, int duplicate, int delay, int backPressure, int disconnect) {
        static final FaultRates NONE = new FaultRates(0, 0, 0, 0, 0);
    }

    private record Delivery(long dueNs, long ordinal, int nodeId, byte[] frame) implements Comparable<Delivery> {
        @Override
        public int compareTo(Delivery other) {
            return dueNs != other.dueNs ? Long.compare(dueNs, other.dueNs) : Long.compare(ordinal, other.ordinal);
        }
    }

    /** The destination id of frames sent to the client. */
    private static final int CLIENT = 0;

    private static final int NODES = 3;
    private static final long MS = 1_000_000;

    final Map<Long, Long> committed = new TreeMap<>();
    final Map<Long, String> contents = new HashMap<>();
    final List<Request> received = new ArrayList<>();
    final Set<Long> completedSequences = new HashSet<>();
    final Map<Integer, ErrorCode> rejections = new HashMap<>();
    final Map<Integer, Long> readDelaysNs = new HashMap<>();
    private final RandomGenerator random;
    private final PriorityQueue<Delivery> inTransit = new PriorityQueue<>();
    private final Map<Integer, Set<Long>> sessions = new HashMap<>();
    private final Set<Integer> stopped = new HashSet<>();
    private final Map<Integer, String> endpoints = new TreeMap<>();
    FaultRates faultRates = FaultRates.NONE;
    long nowNs;
    int leader = 1;
    long term = 1;
    boolean followersServeReads;
    boolean isFailed;
    boolean isClosed;
    private long nextOrdinal;
    private long nextSession;
    private long nextIndex = 1;

    public SimulatedCluster(long seed) {
        random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        for (int id = 1; id <= NODES; id++) {
            endpoints.put(id, "node" + id + ":9000");
            sessions.put(id, new HashSet<>());
        }
    }

    RandomGenerator random() {
        return random;
    }

    void stop(int nodeId) {
        stopped.add(nodeId);
        sessions.get(nodeId).clear();
    }

    void restart(int nodeId) {
        stopped.remove(nodeId);
    }

    void restartAll() {
        stopped.clear();
    }

    void elect(int nodeId) {
        leader = nodeId;
        term++;
    }

    private boolean chance(int perMille) {
        return random.nextInt(1000) < perMille;
    }

    private void transmit(int destination, byte[] frame) {
        transmit(destination, frame, nowNs);
    }

    private void transmit(int destination, byte[] frame, long sendNs) {
        int copies = chance(faultRates.drop()) ? 0 : chance(faultRates.duplicate()) ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            long delayNs = chance(faultRates.delay()) ? random.nextLong(800 * MS) : random.nextLong(MS / 10) + 1;
            inTransit.add(new Delivery(sendNs + delayNs, nextOrdinal++, destination, frame));
        }
    }

    @Override
    public NodeLink open(String endpoint) {
        int nodeId = endpoint.equals(IPC_ENDPOINT) ? 1 : endpoint.charAt(4) - '0';
        return new NodeLink() {
            @Override
            public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
                if (chance(faultRates.disconnect())) {
                    return SendOutcome.NOT_CONNECTED;
                }
                if (chance(faultRates.backPressure())) {
                    return random.nextBoolean() ? SendOutcome.BACK_PRESSURED : SendOutcome.ADMIN_ACTION;
                }
                checkInvariants(Request.of(nodeId, buffer, offset, length));
                byte[] frame = new byte[length];
                buffer.getBytes(offset, frame);
                transmit(nodeId, frame);
                return SendOutcome.SENT;
            }

            @Override
            public void close() {}
        };
    }

    /** Checks the sequencing invariants of a write as it is sent. */
    private void checkInvariants(Request request) {
        if (!request.isWrite()) {
            return;
        }
        if (request.sequence() - request.acknowledgedThrough() > WriteWindow.LENGTH
                || request.sequence() <= request.acknowledgedThrough()) {
            throw new AssertionError("sequence is outside the write window: " + request);
        }
        for (long sequence = 1; sequence <= request.acknowledgedThrough(); sequence++) {
            if (!completedSequences.contains(sequence)) {
                throw new AssertionError("sequence " + sequence + " was acknowledged before it completed");
            }
        }
        // All bytes after acknowledgedThrough must be identical in every attempt with the same sequence, except
        // for isBulk, which only the leader's admission reads.
        byte[] bytes = request.bytes().clone();
        if (request.templateId() == UpsertDecoder.TEMPLATE_ID) {
            bytes[MessageHeaderDecoder.ENCODED_LENGTH + UpsertDecoder.isBulkEncodingOffset()] = 0;
        }
        String content = new String(bytes, 48, bytes.length - 48, StandardCharsets.ISO_8859_1);
        String previous = contents.putIfAbsent(request.sequence(), content);
        if (previous != null && !previous.equals(content)) {
            throw new AssertionError("sequence " + request.sequence() + " was reused with different contents");
        }
    }

    @Override
    public int poll(MessageHandler handler, int limit) {
        int delivered = 0;
        for (Delivery next = inTransit.peek(); next != null && next.dueNs() <= nowNs; next = inTransit.peek()) {
            inTransit.poll();
            if (next.nodeId() == CLIENT) {
                UnsafeBuffer frame = new UnsafeBuffer(next.frame());
                handler.onMessage(frame, 0, frame.capacity(), 1);
                delivered++;
            } else if (!stopped.contains(next.nodeId())) {
                onDelivery(next.nodeId(), new UnsafeBuffer(next.frame()));
            }
        }
        return delivered;
    }

    private void onDelivery(int nodeId, UnsafeBuffer frame) {
        Request request = Request.of(nodeId, frame, 0, frame.capacity());
        if (request.templateId() == SessionConnectDecoder.TEMPLATE_ID) {
            onConnect(nodeId, request);
            return;
        }
        if (!sessions.get(nodeId).contains(request.sessionId())) {
            return;
        }
        switch (request.templateId()) {
            case SessionKeepAliveDecoder.TEMPLATE_ID -> {}
            case SessionCancelDecoder.TEMPLATE_ID -> cancellations.add(nodeId);
            case SessionCloseDecoder.TEMPLATE_ID -> sessions.get(nodeId).remove(request.sessionId());
            case RouteQueryDecoder.TEMPLATE_ID -> {}
            case StatusDecoder.TEMPLATE_ID ->
                transmit(
                        CLIENT, ReplyFrames.status(request.sessionId(), request.correlationId(), nodeId, leader, term));
            default -> {
                received.add(request);
                onRequest(nodeId, request);
            }
        }
    }

    private void onConnect(int nodeId, Request request) {
        long correlationId = new SessionConnectDecoder()
                .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder())
                .correlationId();
        long sessionId = nodeId * 1_000_000L + nextSession++;
        sessions.get(nodeId).add(sessionId);
        transmit(
                CLIENT,
                ReplyFrames.sessionEvent(
                        new ReplyFrames.Event(correlationId, sessionId, nodeId, leader, term),
                        SessionStatus.OPEN,
                        ErrorCode.OK,
                        endpoints,
                        ""));
    }

    private void onRequest(int nodeId, Request request) {
        if (rejections.containsKey(nodeId)) {
            reject(request, rejections.get(nodeId), 5, -1);
        } else if (nodeId != leader && (request.isWrite() || !followersServeReads)) {
            reject(request, ErrorCode.NOT_LEADER, 0, random.nextBoolean() ? leader : -1);
        } else if (!request.isWrite()) {
            transmit(
                    CLIENT,
                    ReplyFrames.search(request.sessionId(), request.correlationId(), new long[] {1}, new float[] {1}),
                    nowNs + readDelaysNs.getOrDefault(nodeId, 0L));
        } else if (chance(faultRates.backPressure())) {
            reject(request, ErrorCode.BACK_PRESSURE, 5, -1);
        } else {
            onWrite(request);
        }
    }

    private void onWrite(Request request) {
        Long commitIndex = committed.get(request.sequence());
        boolean losesLeadership = chance(faultRates.drop());
        boolean commits = commitIndex == null && (!losesLeadership || random.nextBoolean());
        if (commits) {
            commitIndex = nextIndex;
            committed.put(request.sequence(), nextIndex++);
        }
        if (losesLeadership) {
            reject(request, ErrorCode.LEADERSHIP_LOST, 0, -1);
            elect(random.nextInt(NODES) + 1);
        } else {
            transmit(CLIENT, ReplyFrames.write(request.sessionId(), request.correlationId(), commitIndex, 1, !commits));
        }
    }

    void reject(Request request, ErrorCode code, int retryAfterMs, int leaderNodeId) {
        transmit(
                CLIENT,
                ReplyFrames.error(
                        request.sessionId(),
                        request.correlationId(),
                        code,
                        retryAfterMs,
                        leaderNodeId,
                        "rejected: " + code));
    }

    /** Sends an arbitrary frame to the client. */
    void sendToClient(byte[] frame) {
        transmit(CLIENT, frame);
    }

    @Override
    public boolean isFailed() {
        return isFailed;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
