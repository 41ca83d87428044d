package io.grape.client.internal.session;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GrapeClient;
import io.grape.client.ReplyFrames;
import io.grape.client.TestClients;
import io.grape.client.internal.session.SimulatedClient.Outcome;
import io.grape.codecs.sbe.DropCollectionDecoder;
import io.grape.codecs.sbe.DropCollectionEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RouteQueryDecoder;
import io.grape.codecs.sbe.SessionCloseDecoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionCredentialsDecoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.codecs.sbe.StatusDecoder;
import io.grape.transport.MessageHandler;
import io.grape.transport.SendOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Runs a shared client in virtual time against a scripted node. Keys are numbers. */
class SharedSessionTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final int SLOTS = 1000;

    private final Node node = new Node();
    private final Map<Integer, Credential> credentials = new HashMap<>();
    private long nowNs;
    private final ClientCore core = new ClientCore(
            new SessionConfig(List.of("node1:9000"), 9, 1, SECOND_NS, SLOTS, false, bytes(0), true, false),
            node,
            () -> nowNs,
            NoOpIdleStrategy.INSTANCE,
            1);

    /** Answers each write with the key that authorized it, in place of the log index. */
    private static final class Node implements ClientNetwork, NodeLink {
        final Map<Long, Integer> keyBySession = new HashMap<>();
        final Set<Integer> revoked = new HashSet<>();
        final Set<Integer> throttled = new HashSet<>();
        final Queue<byte[]> replies = new ArrayDeque<>();
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        int peakSessions;
        int links;
        long lastSessionId;
        Integer nextKey;

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            int templateId = header.wrap(buffer, 0).templateId();
            long sessionId = buffer.getLong(MessageHeaderDecoder.ENCODED_LENGTH);
            long correlationId = buffer.getLong(MessageHeaderDecoder.ENCODED_LENGTH + Long.BYTES);
            UnsafeBuffer key = new UnsafeBuffer();
            if (templateId == SessionConnectDecoder.TEMPLATE_ID) {
                var connect = new SessionConnectDecoder().wrapAndApplyHeader(buffer, 0, header);
                connect.wrapCredentials(key);
                onConnect(connect.correlationId(), key.parseIntAscii(0, key.capacity()));
            } else if (keyBySession.containsKey(sessionId)) {
                switch (templateId) {
                    case SessionCredentialsDecoder.TEMPLATE_ID -> {
                        new SessionCredentialsDecoder()
                                .wrapAndApplyHeader(buffer, 0, header)
                                .wrapCredentials(key);
                        nextKey = key.parseIntAscii(0, key.capacity());
                    }
                    case SessionCloseDecoder.TEMPLATE_ID -> keyBySession.remove(sessionId);
                    case StatusDecoder.TEMPLATE_ID ->
                        replies.add(ReplyFrames.status(sessionId, correlationId, 1, 1, 1));
                    case RouteQueryDecoder.TEMPLATE_ID ->
                        replies.add(ReplyFrames.routes(sessionId, correlationId, -1, 1, 1));
                    case DropCollectionDecoder.TEMPLATE_ID -> replies.add(onWrite(sessionId, correlationId));
                    default -> {}
                }
            }
            return SendOutcome.SENT;
        }

        private void onConnect(long correlationId, int key) {
            if (revoked.contains(key)) {
                event(correlationId, ++lastSessionId, SessionStatus.REJECTED, ErrorCode.AUTHENTICATION_FAILED);
            } else {
                keyBySession.put(++lastSessionId, key);
                peakSessions = Math.max(peakSessions, keyBySession.size());
                event(correlationId, lastSessionId, SessionStatus.OPEN, ErrorCode.OK);
            }
        }

        private byte[] onWrite(long sessionId, long correlationId) {
            int key = nextKey;
            nextKey = null;
            if (revoked.contains(key)) {
                return ReplyFrames.error(sessionId, correlationId, ErrorCode.AUTHENTICATION_FAILED, -1, 1, "");
            }
            return throttled.contains(key)
                    ? ReplyFrames.error(sessionId, correlationId, ErrorCode.BACK_PRESSURE, 10, 1, "")
                    : ReplyFrames.write(sessionId, correlationId, key, 1, false);
        }

        private void event(long correlationId, long sessionId, SessionStatus status, ErrorCode code) {
            byte[] frame = ReplyFrames.sessionEvent(
                    new ReplyFrames.Event(correlationId, sessionId, 1, 1, 1), status, code, Map.of(), "");
            replies.add(frame);
        }

        void closeSessions() {
            keyBySession.keySet().forEach(id -> event(-1, id, SessionStatus.CLOSED, ErrorCode.OK));
            keyBySession.clear();
        }

        @Override
        public NodeLink open(String endpoint) {
            links++;
            return this;
        }

        @Override
        public int poll(MessageHandler handler, int limit) {
            for (int i = replies.size(); i > 0; i--) {
                byte[] frame = replies.remove();
                handler.onMessage(new UnsafeBuffer(frame), 0, frame.length, 0);
            }
            return 0;
        }

        @Override
        public boolean isFailed() {
            return false;
        }

        @Override
        public void close() {}
    }

    @Test
    void thousandKeysKeepTheirOwnRightsOnOneConnection() {
        assertServed(0, 1000, 200);
        assertThat(node.links).isOne();
        assertThat(node.peakSessions).isOne();
        run(6000);
        assertThat(node.keyBySession).hasSize(1);
    }

    @Test
    void requestsKeepTheirRightsAcrossRestartsOfTheNode() {
        for (int start = 0; start < 2; start++) {
            node.keyBySession.clear();
            assertServed(1, 50, 3000);
        }
    }

    @Test
    void revokedKeysDoNotLockOutOthers() {
        assertServed(0, 2, 10);
        node.revoked.addAll(List.of(0, 1));
        node.closeSessions();
        long sessionsBefore = node.lastSessionId;
        run(5000);
        assertThat(node.lastSessionId - sessionsBefore)
                .as("attempts with the revoked key")
                .isOne();

        List<Outcome> refused = new ArrayList<>(List.of(write(1)));
        Outcome accepted = write(2);
        for (int i = 0; i < 100; i++) {
            refused.add(write(1));
            run(10);
        }
        assertThat(accepted.index).isEqualTo(2);
        assertThat(refused).allMatch(outcome -> outcome.code == ErrorCode.AUTHENTICATION_FAILED);
    }

    @Test
    void requestWithoutAKeyNeverUsesTheKeyThatOpenedTheSession() {
        Outcome outcome = submit(null);
        run(10);
        assertThat(outcome.code).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
    }

    @Test
    void refusedWriteDoesNotStallOtherKeys() {
        node.throttled.add(0);
        Outcome throttled = write(0);
        for (int i = 0; i < 3; i++) {
            assertServed(1, 900, 20);
        }
        assertThat(throttled.isDone()).isFalse();
        node.throttled.clear();
        run(100);
        assertThat(throttled.isSuccess()).isTrue();
    }

    @Test
    void viewOffersNoSequencedWrites() {
        GrapeClient view = TestClients.over(core, 9, Duration.ofMillis(1)).withCredentials(bytes(1));
        assertThatThrownBy(view.bulk()::sequenced).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void oneKeyCannotTakeAllSlots() {
        run(10);
        GrapeClient client = TestClients.over(core, 9, Duration.ofMillis(1));
        GrapeClient greedy = client.withCredentials(bytes(1));
        for (int round = 0; round < 2; round++) {
            IntStream.range(0, 800).forEach(i -> greedy.node(1).statusAsync(0));
            assertThatThrownBy(() -> greedy.node(1).statusAsync(0)).hasMessageContaining("its 800 request slots");
            assertThat(client.withCredentials(bytes(2)).node(1).statusAsync(0)).isNotDone();
            run(10);
        }
    }

    private void assertServed(int fromKey, int toKey, int durationMs) {
        List<Integer> keys = IntStream.range(fromKey, toKey).boxed().toList();
        List<Outcome> outcomes = keys.stream().map(this::write).toList();
        run(durationMs);
        assertThat(outcomes).map(outcome -> (int) outcome.index).isEqualTo(keys);
    }

    private Outcome write(int key) {
        return submit(credentials.computeIfAbsent(key, absent -> new Credential(bytes(key), SLOTS)));
    }

    private Outcome submit(Credential credential) {
        RequestSlot slot = core.acquire(0);
        slot.credential(credential);
        int length = new DropCollectionEncoder()
                .wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder())
                .limit();
        Outcome outcome = new Outcome();
        core.submit(slot, length, true, RequestSlot.LEADER, LeaderCache.METADATA_GROUP, outcome, 60 * SECOND_NS);
        return outcome;
    }

    private void run(int durationMs) {
        for (int i = 0; i < durationMs; i++) {
            nowNs += SECOND_NS / 1000;
            core.doWork();
        }
    }

    private static byte[] bytes(int key) {
        return Integer.toString(key).getBytes(US_ASCII);
    }
}
