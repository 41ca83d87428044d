package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.testing.Wait;
import io.grape.transport.SenderPolicy.PlainTextPeers;
import io.grape.transport.driver.BufferSpace;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.DriverThreadingMode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class NodeTransportTest {
    private static final int TERM_LENGTH = 64 * 1024;
    private final List<String> received = new ArrayList<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[32 * 1024]);

    private static TestTransport config(int nodeId, String endpoint, Peer... peers) {
        return new TestTransport(nodeId, endpoint, peers)
                .withDriver(DriverConfig.embedded().withRequiredSpace(0))
                .withLengths(TERM_LENGTH, TERM_LENGTH, 8192);
    }

    private MessageHandler collector(String name) {
        return (DirectBuffer message, int offset, int length, int sessionId) -> {
            received.add(name + " " + message.getStringWithoutLengthAscii(offset, length));
            return true;
        };
    }

    private int put(String text) {
        return buffer.putStringWithoutLengthAscii(0, text);
    }

    @Test
    void egressRecognizesOnlyItsOwnConnection() {
        String endpoint = TestEndpoints.freeEndpoint();
        try (NodeTransport node = config(1, endpoint).open();
                TestClient owner = new TestClient(node, endpoint, TERM_LENGTH, null);
                TestClient other = new TestClient(node, endpoint, TERM_LENGTH, null)) {
            owner.exchange("owner", "open");
            other.exchange("other", "open");
            List<Boolean> matches = new ArrayList<>();
            for (TestClient sender : List.of(other, owner)) {
                sender.send("request");
                Wait.until(
                        "request",
                        () -> node.pollIngress(
                                        (message, offset, length, session) ->
                                                matches.add(owner.egress.isRequestSource()),
                                        1)
                                > 0);
            }
            assertThat(matches).containsExactly(false, true);
            assertThat(owner.egress.isRequestSource())
                    .as("while another stream is polled")
                    .isFalse();
        }
    }

    @Test
    void batchedRepliesReachOnlyTheirClient() throws IOException {
        String endpoint = TestEndpoints.freeEndpoint();
        // This form of the address selects the MTU of a network.
        try (NodeTransport node = config(1, endpoint).open();
                InterceptingProxy proxy = new InterceptingProxy(endpoint);
                TestClient first =
                        new TestClient(node, proxy.endpoint().replace("localhost", "LOCALHOST"), TERM_LENGTH, null);
                TestClient second =
                        new TestClient(node, endpoint.replace("localhost", "LOCALHOST"), TERM_LENGTH, null)) {
            first.exchange("first", "open");
            second.exchange("second", "open");
            for (int i = 0; i < 500; i++) {
                UnsafeBuffer own = TestClient.text("public".repeat(800 + i));
                UnsafeBuffer other = TestClient.text("secret".repeat(800 - i));
                first.egress.offer(own, 0, own.capacity());
                second.egress.offer(other, 0, other.capacity());
                node.wakeSender();
                first.until("first reply", () -> first.replies.remove(own));
                second.until("second reply", () -> second.replies.remove(other));
            }
            assertThat(proxy.capture()).contains("public").doesNotContain("secret");
        }
    }

    @Test
    void peersExchangeRaftAndBulkMessagesOnOneEndpoint() {
        String endpoint1 = TestEndpoints.freeEndpoint();
        String endpoint2 = TestEndpoints.freeEndpoint();
        try (NodeTransport node1 = config(1, endpoint1, new Peer(2, endpoint2)).open();
                NodeTransport node2 =
                        config(2, endpoint2, new Peer(1, endpoint1)).open()) {
            TestEndpoints.untilSent(node1, () -> node1.sendToPeer(2, buffer, 0, put("vote")));
            TestEndpoints.untilSent(node2, () -> node2.sendToPeer(1, buffer, 0, put("granted")));
            TestEndpoints.untilSent(node1, () -> node1.sendBulkToPeer(2, buffer, 0, put("chunk")));
            Wait.until("all messages received", () -> {
                node2.pollRaft(collector("two raft"), 10);
                node2.pollBulk(collector("two bulk"), 10);
                node1.pollRaft(collector("one raft"), 10);
                return received.size() == 3;
            });
            assertThat(received).containsExactlyInAnyOrder("two raft vote", "one raft granted", "two bulk chunk");
            assertThat(node1.sendToPeer(9, buffer, 0, 1)).isEqualTo(SendOutcome.CLOSED);
            assertThat(node1.sendBulkToPeer(9, buffer, 0, 1)).isEqualTo(SendOutcome.CLOSED);
            assertThat(node1.isFailed()).isFalse();
            node1.removePeer(2);
            assertThat(node1.sendToPeer(2, buffer, 0, 1)).isEqualTo(SendOutcome.CLOSED);
        }
    }

    static Stream<SenderPolicy> policiesThatRefuseStrangers() {
        return Stream.of(
                new SenderPolicy(null, null, PlainTextPeers.NEVER),
                new SenderPolicy(null, null, PlainTextPeers.ONCE_JOINED),
                new SenderPolicy(source -> true, source -> false, PlainTextPeers.ALWAYS));
    }

    @ParameterizedTest
    @MethodSource("policiesThatRefuseStrangers")
    void nodeCanRefusePlainTextPeersAndStillServeClients(SenderPolicy policy) {
        String endpoint = TestEndpoints.freeEndpoint();
        try (NodeTransport node = config(1, endpoint).withSenders(policy).open();
                NodeTransport intruder = config(2, TestEndpoints.freeEndpoint(), new Peer(1, endpoint))
                        .open();
                TestClient client = new TestClient(node, endpoint, TERM_LENGTH, null)) {
            Wait.until("refusals", () -> {
                intruder.doSendWork();
                intruder.sendToPeer(1, buffer, 0, put("vote"));
                intruder.sendBulkToPeer(1, buffer, 0, put("chunk"));
                node.pollRaft(collector("raft"), 10);
                node.pollBulk(collector("bulk"), 10);
                return node.refusedStreams() >= 3 || !received.isEmpty();
            });
            client.exchange("request", "reply");
            assertThat(received).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(DriverThreadingMode.class)
    void countsPortUnreachableOnlyForClosedPort(DriverThreadingMode threads) {
        String openEndpoint = TestEndpoints.freeEndpoint();
        String closedEndpoint = TestEndpoints.freeEndpoint();
        TestTransport config =
                config(1, TestEndpoints.freeEndpoint(), new Peer(2, openEndpoint), new Peer(3, closedEndpoint));
        try (NodeTransport node2 = config(2, openEndpoint).open();
                NodeTransport node1 = config.withDriver(config.driver().withThreadingMode(threads))
                        .open()) {
            Wait.until("node 3 unreachable and message received by node 2", () -> {
                node1.doSendWork();
                node1.sendToPeer(2, buffer, 0, put("knock"));
                node1.sendToPeer(3, buffer, 0, put("knock"));
                node2.pollRaft(collector("two"), 10);
                return node1.portUnreachableCount(3) > 1 && !received.isEmpty();
            });
            assertThat(node1.portUnreachableCount(2)).isZero();
            assertThat(node1.portUnreachableCount(9)).isEqualTo(-1);
        }
    }

    @Test
    void reconnectsToRestartedPeer() {
        String endpoint1 = TestEndpoints.freeEndpoint();
        String endpoint2 = TestEndpoints.freeEndpoint();
        try (NodeTransport node1 = config(1, endpoint1, new Peer(2, endpoint2)).open()) {
            for (int incarnation = 0; incarnation < 2; incarnation++) {
                received.clear();
                try (NodeTransport node2 =
                        config(2, endpoint2, new Peer(1, endpoint1)).open()) {
                    Wait.until("message received", () -> {
                        node1.doSendWork();
                        node1.sendToPeer(2, buffer, 0, put("hello"));
                        node2.pollRaft(collector("two"), 10);
                        return !received.isEmpty();
                    });
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(DriverThreadingMode.class)
    void respondsToClientOnTheSamePort(DriverThreadingMode threads) {
        String endpoint = TestEndpoints.freeEndpoint();
        TestTransport config =
                config(1, endpoint).withDriver(DriverConfig.embedded().withThreadingMode(threads));
        try (NodeTransport node = config.open();
                TestClient client = new TestClient(node, endpoint, TERM_LENGTH, null)) {
            client.exchange("search", "found");
            assertThat(client.egress.offer(buffer, 0, MessageLimits.MAX_REPLY_BYTES + 1))
                    .isEqualTo(SendOutcome.TOO_LONG);

            client.egress.close();
            client.egress.close();
            assertThat(client.egress.offer(buffer, 0, 1)).isEqualTo(SendOutcome.CLOSED);
        }
    }

    @Test
    void clientFallsBackToShortTermsAndItsDisconnectClosesTheEgress() {
        String endpoint = TestEndpoints.freeEndpoint();
        try (NodeTransport node = config(1, endpoint)
                        .withLengths(TERM_LENGTH, 1 << 20, 8192)
                        .open();
                TestClient client = new TestClient(node, endpoint, 2 << 20, null)) {
            client.exchange("search", "found");
            assertThat(client.publisher.maxMessageLength()).isEqualTo(BufferSpace.SHORT_TERM_LENGTH / 8);

            client.publisher.close();
            client.until(
                    "client disconnected", () -> client.egress.offer(TestClient.text("x"), 0, 1) == SendOutcome.CLOSED);
            assertThat(client.egress.isConnected()).isFalse();
        }
    }

    @Test
    void closesOnlyUnauthenticatedConnectionsAfterTheirTimeOrBytes() {
        String endpoint = TestEndpoints.freeEndpoint();
        AtomicLong nowNs = new AtomicLong();
        try (NodeTransport node = config(1, endpoint).open(nowNs::get);
                TestClient member = new TestClient(node, endpoint, TERM_LENGTH, null);
                TestClient stranger = new TestClient(node, endpoint, TERM_LENGTH, null)) {
            member.exchange("valid key", "open");
            stranger.hasValidKey = false;
            stranger.exchange("invalid key", "rejected");

            nowNs.set(Connection.HANDSHAKE_TIMEOUT_NS);
            stranger.until("closed after the timeout", () -> !stranger.publisher.isConnected());

            stranger.exchange("another invalid key", "rejected");
            stranger.until(
                    "closed after too many bytes",
                    () -> stranger.publisher.offer(buffer, 0, 8000) == SendOutcome.NOT_CONNECTED);
            assertThat(member.egress.isConnected()).isTrue();
        }
    }

    @Test
    void exchangesMessagesOverIpc() {
        try (NodeTransport node = config(1, TestEndpoints.freeEndpoint()).open();
                TestClient client = new TestClient(node, Channels.IPC, TERM_LENGTH, null)) {
            client.exchange("ping", "pong");
        }
    }

    @Test
    void countsAndDropsOversizedRequest() {
        String endpoint = TestEndpoints.freeEndpoint();
        try (NodeTransport node = config(1, endpoint)
                        .withLengths(TERM_LENGTH, TERM_LENGTH, 1024)
                        .open();
                TestClient client = new TestClient(node, endpoint, TERM_LENGTH, null)) {
            client.send("x".repeat(1025));
            client.until("counted", () -> node.oversizedRequests() == 1);
            assertThat(client.requests).isEmpty();
        }
    }

    @Test
    void portInUseErrorIncludesEndpointAndHint() {
        String endpoint = TestEndpoints.freeEndpoint();
        try (NodeTransport portOwner = config(1, endpoint).open()) {
            assertThatThrownBy(() -> config(2, endpoint).open())
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PORT_IN_USE))
                    .hasMessageContaining(endpoint)
                    .hasMessageContaining("ss -lunp");
            assertThat(portOwner.isFailed()).isFalse();
            assertThat(portOwner.aeronDirectory()).exists();
        }
    }

    @Test
    void reportsPortInUseWithExternalDriver() throws Exception {
        String endpoint = TestEndpoints.freeEndpoint();
        try (DriverHandle driver =
                        DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 6);
                DatagramSocket other = new DatagramSocket(Channels.resolve(endpoint))) {
            assertThat(other.isBound()).isTrue();
            TestTransport config = config(1, endpoint).withDriver(DriverConfig.external(driver.directory()));
            assertThatThrownBy(() -> config.open())
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PORT_IN_USE))
                    .hasMessageContaining(endpoint);
        }
    }

    @Test
    void failsNodeWhenDriverIsLost() {
        DriverHandle driver = DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 7);
        TestTransport config =
                config(1, TestEndpoints.freeEndpoint()).withDriver(DriverConfig.external(driver.directory()));
        try (NodeTransport node = config.open()) {
            assertThat(node.doSendWork()).isZero();
            driver.close();
            Wait.until("driver loss detected", node::isFailed);
            assertThatThrownBy(node::doSendWork)
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            e -> assertThat(e.severity()).isEqualTo(FaultException.Severity.FAIL_NODE))
                    .hasMessageContaining(driver.directory().toString())
                    .hasMessageContaining("restart the node");
        }
    }

    /** Drops the message "dropped", and delays the message "delayed" by a nanosecond. */
    private final class FaultsByText implements LinkFaults {
        private long dueNs = Long.MAX_VALUE;

        @Override
        public SendOutcome send(Link link, int peerNodeId, DirectBuffer message, int offset, int length, long nowNs) {
            return switch (message.getStringWithoutLengthAscii(offset, length)) {
                case "dropped" -> SendOutcome.SENT;
                case "delayed" -> {
                    dueNs = nowNs + 1;
                    yield SendOutcome.SENT;
                }
                default -> link.offer(peerNodeId, message, offset, length);
            };
        }

        @Override
        public int sendDue(Link link, long nowNs) {
            return nowNs == dueNs && link.offer(2, buffer, 0, put("delayed")) == SendOutcome.SENT ? 1 : 0;
        }
    }

    @Test
    void linkFaultsDropAndDelayMessages() {
        String endpoint1 = TestEndpoints.freeEndpoint();
        String endpoint2 = TestEndpoints.freeEndpoint();
        LinkFaults faults = new FaultsByText();
        long[] nowNs = {0};
        try (NodeTransport node1 = config(1, endpoint1, new Peer(2, endpoint2))
                        .withFaults(faults)
                        .open(() -> nowNs[0]);
                NodeTransport node2 = config(2, endpoint2).open()) {
            TestEndpoints.untilSent(node1, () -> node1.sendToPeer(2, buffer, 0, put("before")));
            assertThat(node1.sendToPeer(2, buffer, 0, put("dropped"))).isEqualTo(SendOutcome.SENT);
            assertThat(node1.sendToPeer(2, buffer, 0, put("delayed"))).isEqualTo(SendOutcome.SENT);
            assertThat(node1.doSendWork()).isZero();
            nowNs[0] = 1;
            assertThat(node1.doSendWork()).isEqualTo(1);
            assertThat(node2.doSendWork()).isZero();
            Wait.until("both remaining messages received", () -> {
                node2.pollRaft(collector("two"), 10);
                return received.size() == 2;
            });
            assertThat(received).containsExactly("two before", "two delayed");
        }
    }

    @Test
    void rejectsUnusableHostBeforeStartingDriver() {
        assertThatThrownBy(() -> config(1, "no-such-host.invalid:4000").open())
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION));
        assertThatThrownBy(() -> config(1, "192.0.2.1:4000").open())
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PORT_IN_USE))
                .hasMessageContaining("address of this machine");
    }
}
