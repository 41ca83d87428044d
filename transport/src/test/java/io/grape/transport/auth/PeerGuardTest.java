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
class PeerGuardTest {
    private static final int RAFT = 3;
    private static final int BULK = 4;
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    private final List<Sent> network = new ArrayList<>();
    private long nowNs = 1;

    private record Sent(int from, int to, int streamId, byte[] frame) {
        int sessionId() {
            return 100 * from + 10 * to + streamId;
        }

        int templateId() {
            return new UnsafeBuffer(frame).getShort(2, ByteOrder.LITTLE_ENDIAN);
        }
    }

    private final class Node implements PeerGuard.Links {
        private final int id;
        private final int[] peers;
        private final PeerGuard guard;
        private boolean hasBulk;

        Node(int id, String secret, int... peers) {
            this.id = id;
            this.peers = peers;
            this.guard = new PeerGuard(id, new ClusterSecret(secret), this, () -> nowNs, new Random(id), RAFT, BULK);
        }

        @Override
        public boolean isKnown(int node) {
            return Arrays.stream(peers).anyMatch(peer -> peer == node);
        }

        @Override
        public int[] nodes() {
            return peers;
        }

        @Override
        public int sessionId(int node, int streamId) {
            return streamId == RAFT || hasBulk ? 100 * id + 10 * node + streamId : PeerGuard.NO_SESSION;
        }

        @Override
        public void send(int node, int streamId, DirectBuffer message, int length) {
            byte[] frame = new byte[length];
            message.getBytes(0, frame);
            network.add(new Sent(id, node, streamId, frame));
        }

        boolean hears(Sent sent) {
            return hears(sent, sent.sessionId());
        }

        boolean hears(Sent sent, int sessionId) {
            return guard.admits(sent.streamId(), sessionId, new UnsafeBuffer(sent.frame()), 0, sent.frame().length);
        }
    }

    private final Node one = new Node(1, SECRET, 2);
    private final Node two = new Node(2, SECRET, 1);

    /** Delivers packets until the network is empty and returns them. */
    private List<Sent> deliver() {
        List<Sent> all = new ArrayList<>();
        while (!network.isEmpty()) {
            Sent next = network.removeFirst();
            all.add(next);
            (next.to() == 1 ? one : two).hears(next);
        }
        return all;
    }

    private List<Sent> handshake() {
        one.guard.doWork();
        two.guard.doWork();
        return deliver();
    }

    private static Sent raftMessage(int from, int to, int streamId) {
        byte[] frame = new byte[64];
        new UnsafeBuffer(frame).putShort(2, (short) 60, ByteOrder.LITTLE_ENDIAN);
        return new Sent(from, to, streamId, frame);
    }

    @Test
    void aPeerIsHeardOnceItHasProvedItselfAndNotBefore() {
        assertThat(two.hears(raftMessage(1, 2, RAFT))).isFalse();
        assertThat(two.guard.droppedFrames()).isOne();
        handshake();
        assertThat(two.hears(raftMessage(1, 2, RAFT))).isTrue();
        assertThat(one.hears(raftMessage(2, 1, RAFT))).isTrue();
        assertThat(two.hears(raftMessage(1, 2, BULK)))
                .as("each stream is authenticated separately")
                .isFalse();
        one.hasBulk = true;
        nowNs += PeerGuard.HELLO_INTERVAL_NS;
        handshake();
        assertThat(two.hears(raftMessage(1, 2, BULK))).isTrue();
        assertThat(one.guard.refusedProofs() + two.guard.refusedProofs()).isZero();
    }

    @Test
    void whoKnowsAnotherSecretOrNoneIsNotHeard() {
        Node stranger = new Node(1, "another secret, another secret, ...", 2);
        stranger.guard.doWork();
        two.hears(network.removeFirst());
        stranger.hears(network.removeFirst());
        two.hears(network.removeFirst());
        assertThat(two.guard.refusedProofs()).isOne();
        assertThat(two.hears(raftMessage(1, 2, RAFT))).isFalse();
        assertThatThrownBy(() -> new ClusterSecret("short")).hasMessageContaining("at least 32");
    }

    @Test
    void whatWasRecordedIsWorthNothingAgainNorElsewhereNorInAnotherOrder() {
        List<Sent> recorded = handshake();
        Sent proof = recorded.stream()
                .filter(sent -> sent.from() == 1 && sent.templateId() == PeerProofDecoder.TEMPLATE_ID)
                .findFirst()
                .orElseThrow();

        // Replay on the same session: the proof is rejected, but the session stays authenticated.
        assertThat(two.hears(proof)).isFalse();
        assertThat(two.guard.refusedProofs()).isOne();
        assertThat(two.hears(raftMessage(1, 2, RAFT))).isTrue();

        // Replay on the attacker's session, which is challenged with a different nonce.
        int strange = 9999;
        recorded.forEach(sent -> two.hears(sent, strange));
        assertThat(two.hears(raftMessage(1, 2, RAFT), strange)).isFalse();
        List<Sent> backwards = new ArrayList<>(recorded).reversed();
        backwards.forEach(sent -> two.hears(sent, strange + 1));
        assertThat(two.hears(raftMessage(1, 2, RAFT), strange + 1)).isFalse();

        // Replay after the session was removed and its id reused.
        two.guard.forget(RAFT, proof.sessionId());
        recorded.forEach(two::hears);
        assertThat(two.hears(raftMessage(1, 2, RAFT))).isFalse();

        // Replaying challenges to node 1 only makes it send to node 2 on its own stream.
        network.clear();
        recorded.stream().filter(sent -> sent.to() == 1).forEach(one::hears);
        assertThat(network).allSatisfy(sent -> {
            assertThat(sent.from()).isOne();
            assertThat(sent.to()).isEqualTo(2);
        });
    }

    @Test
    void aPeerProvesItselfAgainAndAgainAndIsForgottenWhenItStops() {
        handshake();
        for (int i = 0; i < 40; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            handshake();
            assertThat(two.hears(raftMessage(1, 2, RAFT))).isTrue();
        }
        nowNs += PeerGuard.BELIEVED_NS;
        two.guard.doWork();
        assertThat(two.hears(raftMessage(1, 2, RAFT))).isFalse();
    }

    /** On a slow link, a proof can be queued behind a snapshot for seconds. */
    @ParameterizedTest
    @ValueSource(ints = {3, 8, 16})
    void aPeerIsStillHeardWhenEachMessageTakesAsLongAsSoManyHellos(int hellos) {
        handshake();
        Deque<List<Sent>> underWay = new ArrayDeque<>();
        for (; nowNs < 4 * PeerGuard.BELIEVED_NS; nowNs += PeerGuard.HELLO_INTERVAL_NS) {
            one.guard.doWork();
            two.guard.doWork();
            if (underWay.size() == hellos) {
                underWay.remove().forEach(sent -> (sent.to() == 1 ? one : two).hears(sent));
            }
            underWay.add(List.copyOf(network));
            network.clear();

            assertThat(two.hears(raftMessage(1, 2, RAFT)))
                    .as("after %d ms", nowNs / 1_000_000)
                    .isTrue();
        }
    }

    @Test
    void aLateProofDoesNotUseUpTheNextChallenge() {
        Sent late =
                handshake().stream().filter(sent -> sent.from() == 1).toList().getLast();
        assertThat(late.templateId()).isEqualTo(PeerProofDecoder.TEMPLATE_ID);
        two.guard.forget(RAFT, late.sessionId());
        two.hears(new Sent(1, 2, RAFT, hello(1, 2)));

        two.hears(late);
        assertThat(two.hears(raftMessage(1, 2, RAFT))).isFalse();
        deliver();

        assertThat(two.hears(raftMessage(1, 2, RAFT))).isTrue();
    }

    @Test
    void strangersMakeItNeitherGrowNorSend() {
        byte[] frame = hello(1, 2);
        for (int session = 0; session < 10_000; session++) {
            two.hears(new Sent(1, 2, RAFT, frame), session);
            two.hears(raftMessage(1, 2, RAFT), session);
        }
        assertThat(two.guard.sessionCount()).isLessThanOrEqualTo(PeerGuard.MOST_SESSIONS);
        assertThat(network)
                .hasSizeLessThanOrEqualTo(PeerGuard.MOST_A_SECOND)
                .allSatisfy(sent -> assertThat(sent.to())
                        .as("challenges go to the registered address of node 1")
                        .isOne());
        assertThat(two.guard.droppedFrames()).isGreaterThanOrEqualTo(10_000);

        // The session table is full, but the real peer can evict an entry once its challenge times out.
        network.clear();
        nowNs += TimeUnit.SECONDS.toNanos(2);
        handshake();
        assertThat(two.hears(raftMessage(1, 2, RAFT))).isTrue();
    }

    @Test
    void aFloodOfStrangersDoesNotMakeThePeersForgetEachOther() {
        handshake();
        for (int second = 0; second < 40; second++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            one.guard.doWork();
            two.guard.doWork();
            List<Sent> between = new ArrayList<>(network);
            network.clear();
            for (int session = 10_000; session < 10_100; session++) {
                one.hears(new Sent(2, 1, RAFT, hello(2, 1)), session);
                two.hears(new Sent(1, 2, RAFT, hello(1, 2)), session);
            }
            network.addAll(between);
            deliver();
            assertThat(two.hears(raftMessage(1, 2, RAFT))).isTrue();
            assertThat(one.hears(raftMessage(2, 1, RAFT))).isTrue();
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
    void damagedFramesAreDropped() {
        one.guard.doWork();
        Sent hello = network.removeFirst();
        assertThat(hello.templateId()).isEqualTo(PeerHelloDecoder.TEMPLATE_ID);
        for (int length = 0; length < hello.frame().length; length++) {
            two.hears(new Sent(1, 2, RAFT, Arrays.copyOf(hello.frame(), length)));
        }
        new UnsafeBuffer(hello.frame()).putInt(8, 77, ByteOrder.LITTLE_ENDIAN);
        two.hears(hello);
        assertThat(network).isEmpty();
        assertThat(two.guard.sessionCount()).isZero();
        assertThat(two.guard.droppedFrames()).isEqualTo(hello.frame().length + 1);
    }
}
