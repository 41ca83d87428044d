package io.grape.transport.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PeerHelloDecoder;
import io.grape.codecs.sbe.PeerHelloEncoder;
import io.grape.codecs.sbe.PeerProofDecoder;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests authentication over an in-memory network. The stream from node A to node B has session id {@code 100 * A + 10
 * * B + streamId}.
 */
class PeerAuthenticatorTest {
    private static final int RAFT = 3;
    private static final int BULK = 4;
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    private final List<Packet> network = new ArrayList<>();
    private long nowNs = 1;

    private record Packet(int from, int to, int streamId, byte[] frame) {
        int sessionId() {
            return 100 * from + 10 * to + streamId;
        }

        int templateId() {
            return new UnsafeBuffer(frame).getShort(2, ByteOrder.LITTLE_ENDIAN);
        }
    }

    private final class Node implements PeerAuthenticator.PeerStreams {
        private final int id;
        private final int[] peers;
        private final PeerAuthenticator authenticator;
        private boolean hasBulk;

        Node(int id, String secret, int... peers) {
            this.id = id;
            this.peers = peers;
            this.authenticator =
                    new PeerAuthenticator(id, new ClusterSecret(secret), this, () -> nowNs, new Random(id), RAFT, BULK);
        }

        @Override
        public boolean isPeer(int node) {
            return Arrays.stream(peers).anyMatch(peer -> peer == node);
        }

        @Override
        public int[] peerNodeIds() {
            return peers;
        }

        @Override
        public int sessionId(int node, int streamId) {
            return streamId == RAFT || hasBulk ? 100 * id + 10 * node + streamId : PeerAuthenticator.NO_SESSION;
        }

        @Override
        public void send(int node, int streamId, DirectBuffer message, int length) {
            byte[] frame = new byte[length];
            message.getBytes(0, frame);
            network.add(new Packet(id, node, streamId, frame));
        }

        boolean receive(Packet packet) {
            return receive(packet, packet.sessionId());
        }

        boolean receive(Packet packet, int sessionId) {
            return authenticator.accept(
                    packet.streamId(), sessionId, new UnsafeBuffer(packet.frame()), 0, packet.frame().length);
        }
    }

    private final Node node1 = new Node(1, SECRET, 2);
    private final Node node2 = new Node(2, SECRET, 1);

    /** Delivers packets until the network is empty and returns them. */
    private List<Packet> deliver() {
        List<Packet> delivered = new ArrayList<>();
        while (!network.isEmpty()) {
            Packet next = network.removeFirst();
            delivered.add(next);
            (next.to() == 1 ? node1 : node2).receive(next);
        }
        return delivered;
    }

    private List<Packet> handshake() {
        node1.authenticator.doWork();
        node2.authenticator.doWork();
        return deliver();
    }

    private static Packet raftMessage(int from, int to, int streamId) {
        byte[] frame = new byte[64];
        new UnsafeBuffer(frame).putShort(2, (short) 60, ByteOrder.LITTLE_ENDIAN);
        return new Packet(from, to, streamId, frame);
    }

    @Test
    void acceptsMessagesOnlyAfterHandshake() {
        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isFalse();
        assertThat(node2.authenticator.droppedFrames()).isOne();
        handshake();
        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isTrue();
        assertThat(node1.receive(raftMessage(2, 1, RAFT))).isTrue();
        assertThat(node2.receive(raftMessage(1, 2, BULK)))
                .as("each stream is authenticated separately")
                .isFalse();
        node1.hasBulk = true;
        nowNs += PeerAuthenticator.HELLO_INTERVAL_NS;
        handshake();
        assertThat(node2.receive(raftMessage(1, 2, BULK))).isTrue();
        assertThat(node1.authenticator.rejectedProofs() + node2.authenticator.rejectedProofs())
                .isZero();
    }

    @Test
    void rejectsWrongOrShortSecret() {
        Node attacker = new Node(1, "another secret, another secret, ...", 2);
        attacker.authenticator.doWork();
        node2.receive(network.removeFirst());
        attacker.receive(network.removeFirst());
        node2.receive(network.removeFirst());
        assertThat(node2.authenticator.rejectedProofs()).isOne();
        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isFalse();
        assertThatThrownBy(() -> new ClusterSecret("short")).hasMessageContaining("at least 32");
    }

    @Test
    void rejectsReplayedHandshake() {
        List<Packet> recorded = handshake();
        Packet proof = recorded.stream()
                .filter(packet -> packet.from() == 1 && packet.templateId() == PeerProofDecoder.TEMPLATE_ID)
                .findFirst()
                .orElseThrow();

        // Replay on the same session: the proof is rejected, but the session stays authenticated.
        assertThat(node2.receive(proof)).isFalse();
        assertThat(node2.authenticator.rejectedProofs()).isOne();
        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isTrue();

        // Replay on the attacker's session, which is challenged with a different nonce.
        int attackerSessionId = 9999;
        recorded.forEach(packet -> node2.receive(packet, attackerSessionId));
        assertThat(node2.receive(raftMessage(1, 2, RAFT), attackerSessionId)).isFalse();
        List<Packet> reversed = new ArrayList<>(recorded).reversed();
        reversed.forEach(packet -> node2.receive(packet, attackerSessionId + 1));
        assertThat(node2.receive(raftMessage(1, 2, RAFT), attackerSessionId + 1))
                .isFalse();

        // Replay after the session was removed and its id reused.
        node2.authenticator.removeSession(RAFT, proof.sessionId());
        recorded.forEach(node2::receive);
        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isFalse();

        // Replaying challenges to node 1 only makes it send to node 2 on its own stream.
        network.clear();
        recorded.stream().filter(packet -> packet.to() == 1).forEach(node1::receive);
        assertThat(network).allSatisfy(packet -> {
            assertThat(packet.from()).isOne();
            assertThat(packet.to()).isEqualTo(2);
        });
    }

    @Test
    void authenticationExpiresUnlessRenewed() {
        handshake();
        for (int i = 0; i < 40; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            handshake();
            assertThat(node2.receive(raftMessage(1, 2, RAFT))).isTrue();
        }
        nowNs += PeerAuthenticator.AUTH_TTL_NS;
        node2.authenticator.doWork();
        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isFalse();
    }

    /** On a slow link, a proof can be queued behind a snapshot for seconds. */
    @ParameterizedTest
    @ValueSource(ints = {3, 8, 16})
    void peerStaysAuthenticatedUnderHighLatency(int delayIntervals) {
        handshake();
        Deque<List<Packet>> inFlight = new ArrayDeque<>();
        for (; nowNs < 4 * PeerAuthenticator.AUTH_TTL_NS; nowNs += PeerAuthenticator.HELLO_INTERVAL_NS) {
            node1.authenticator.doWork();
            node2.authenticator.doWork();
            if (inFlight.size() == delayIntervals) {
                inFlight.remove().forEach(packet -> (packet.to() == 1 ? node1 : node2).receive(packet));
            }
            inFlight.add(List.copyOf(network));
            network.clear();

            assertThat(node2.receive(raftMessage(1, 2, RAFT)))
                    .as("after %d ms", nowNs / 1_000_000)
                    .isTrue();
        }
    }

    @Test
    void staleProofDoesNotConsumeNextChallenge() {
        Packet staleProof = handshake().stream()
                .filter(packet -> packet.from() == 1)
                .toList()
                .getLast();
        assertThat(staleProof.templateId()).isEqualTo(PeerProofDecoder.TEMPLATE_ID);
        node2.authenticator.removeSession(RAFT, staleProof.sessionId());
        node2.receive(new Packet(1, 2, RAFT, hello(1, 2)));

        node2.receive(staleProof);
        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isFalse();
        deliver();

        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isTrue();
    }

    @Test
    void helloFloodCausesBoundedStateAndTraffic() {
        byte[] frame = hello(1, 2);
        for (int session = 0; session < 10_000; session++) {
            node2.receive(new Packet(1, 2, RAFT, frame), session);
            node2.receive(raftMessage(1, 2, RAFT), session);
        }
        assertThat(node2.authenticator.sessionCount()).isLessThanOrEqualTo(PeerAuthenticator.MAX_SESSIONS);
        assertThat(network)
                .hasSizeLessThanOrEqualTo(PeerAuthenticator.MAX_HANDSHAKES_PER_SECOND)
                .allSatisfy(packet -> assertThat(packet.to())
                        .as("challenges go to the registered address of node 1")
                        .isOne());
        assertThat(node2.authenticator.droppedFrames()).isGreaterThanOrEqualTo(10_000);

        // The session table is full, but the real peer can evict an entry once its challenge times out.
        network.clear();
        nowNs += TimeUnit.SECONDS.toNanos(2);
        handshake();
        assertThat(node2.receive(raftMessage(1, 2, RAFT))).isTrue();
    }

    @Test
    void helloFloodDoesNotPreventReauthentication() {
        handshake();
        for (int second = 0; second < 40; second++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            node1.authenticator.doWork();
            node2.authenticator.doWork();
            List<Packet> peerPackets = new ArrayList<>(network);
            network.clear();
            for (int session = 10_000; session < 10_100; session++) {
                node1.receive(new Packet(2, 1, RAFT, hello(2, 1)), session);
                node2.receive(new Packet(1, 2, RAFT, hello(1, 2)), session);
            }
            network.addAll(peerPackets);
            deliver();
            assertThat(node2.receive(raftMessage(1, 2, RAFT))).isTrue();
            assertThat(node1.receive(raftMessage(2, 1, RAFT))).isTrue();
        }
    }

    private static byte[] hello(int from, int to) {
        byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + PeerHelloEncoder.BLOCK_LENGTH];
        new PeerHelloEncoder()
                .wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
                .sourceNodeId(from)
                .destinationNodeId(to)
                .streamId(RAFT);
        return frame;
    }

    @Test
    void dropsMalformedFrames() {
        node1.authenticator.doWork();
        Packet hello = network.removeFirst();
        assertThat(hello.templateId()).isEqualTo(PeerHelloDecoder.TEMPLATE_ID);
        for (int length = 0; length < hello.frame().length; length++) {
            node2.receive(new Packet(1, 2, RAFT, Arrays.copyOf(hello.frame(), length)));
        }
        new UnsafeBuffer(hello.frame()).putInt(8, 77, ByteOrder.LITTLE_ENDIAN);
        node2.receive(hello);
        assertThat(network).isEmpty();
        assertThat(node2.authenticator.sessionCount()).isZero();
        assertThat(node2.authenticator.droppedFrames()).isEqualTo(hello.frame().length + 1);
    }
}
