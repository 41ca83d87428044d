package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.DriverThreadingMode;
import io.grape.transport.fault.SeededLinkFaults;
import java.net.DatagramSocket;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NodeTransportTest {
    private static final int TERM_LENGTH = 64 * 1024;
    private final List<String> received = new ArrayList<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[32 * 1024]);

    private static TransportConfig config(int nodeId, String endpoint, Peer... peers) {
        return TransportConfig.of(nodeId, endpoint, List.of(peers))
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
    void peersExchangeRaftAndBulkMessagesOnOneEndpoint() {
        String endpoint1 = Polling.freeEndpoint();
        String endpoint2 = Polling.freeEndpoint();
        try (NodeTransport node1 = NodeTransport.open(config(1, endpoint1, Peer.of(2, endpoint2)));
                NodeTransport node2 = NodeTransport.open(config(2, endpoint2, Peer.of(1, endpoint1)))) {
            Polling.until("raft to 2", () -> node1.sendToPeer(2, buffer, 0, put("vote")) == SendOutcome.SENT);
            Polling.until("raft to 1", () -> node2.sendToPeer(1, buffer, 0, put("granted")) == SendOutcome.SENT);
            Polling.until("bulk to 2", () -> node1.sendBulkToPeer(2, buffer, 0, put("chunk")) == SendOutcome.SENT);
            Polling.until("all messages received", () -> {
                node2.pollRaft(collector("two raft"), 10);
                node2.pollBulk(collector("two bulk"), 10);
                node1.pollRaft(collector("one raft"), 10);
                return received.size() == 3;
            });
            assertThat(received).containsExactlyInAnyOrder("two raft vote", "one raft granted", "two bulk chunk");
            assertThat(node1.sendToPeer(9, buffer, 0, 1)).isEqualTo(SendOutcome.CLOSED);
            assertThat(node1.sendBulkToPeer(9, buffer, 0, 1)).isEqualTo(SendOutcome.CLOSED);
            assertThat(node1.peerCounters(2)).isNotNull();
            assertThat(node1.peerCounters(9)).isNull();
            assertThat(node1.isFailed()).isFalse();
            node1.removePeer(2);
            assertThat(node1.sendToPeer(2, buffer, 0, 1)).isEqualTo(SendOutcome.CLOSED);
        }
    }

    @ParameterizedTest
    @EnumSource(DriverThreadingMode.class)
    void countsPortUnreachableOnlyForClosedPort(DriverThreadingMode threads) {
        String openEndpoint = Polling.freeEndpoint();
        String closedEndpoint = Polling.freeEndpoint();
        TransportConfig config =
                config(1, Polling.freeEndpoint(), Peer.of(2, openEndpoint), Peer.of(3, closedEndpoint));
        try (NodeTransport node2 = NodeTransport.open(config(2, openEndpoint));
                NodeTransport node1 =
                        NodeTransport.open(config.withDriver(config.driver().withThreadingMode(threads)))) {
            Polling.until("node 3 unreachable and message received by node 2", () -> {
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
        String endpoint1 = Polling.freeEndpoint();
        String endpoint2 = Polling.freeEndpoint();
        try (NodeTransport node1 = NodeTransport.open(config(1, endpoint1, Peer.of(2, endpoint2)))) {
            for (int incarnation = 0; incarnation < 2; incarnation++) {
                received.clear();
                try (NodeTransport node2 = NodeTransport.open(config(2, endpoint2, Peer.of(1, endpoint1)))) {
                    Polling.until("message received", () -> {
                        node1.sendToPeer(2, buffer, 0, put("hello"));
                        node2.pollRaft(collector("two"), 10);
                        return !received.isEmpty();
                    });
                }
            }
        }
    }

    @Test
    void respondsOnClientChannelAndReportsDisconnect() {
        String endpoint = Polling.freeEndpoint();
        List<Integer> closedSessionIds = new ArrayList<>();
        int[] sessionId = new int[1];
        try (NodeTransport node = NodeTransport.open(config(1, endpoint));
                DriverHandle driver =
                        DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 3)) {
            node.onClientDisconnect(closedSessionIds::add);
            Aeron aeron = driver.aeron();
            Subscription replies = aeron.addSubscription(Channels.subscriptionUri("localhost:0"), StreamId.EGRESS);
            PeerPublisher requests = new PeerPublisher(
                    driver,
                    attempt -> Channels.publicationUri(endpoint, TERM_LENGTH),
                    StreamId.INGRESS,
                    System::nanoTime);
            Polling.until("sent", () -> requests.offer(buffer, 0, put("search")) == SendOutcome.SENT);
            Polling.until("request", () -> {
                node.pollIngress(
                        (message, offset, length, session) -> {
                            sessionId[0] = session;
                            return collector("node").onMessage(message, offset, length, session);
                        },
                        10);
                return !received.isEmpty();
            });
            EgressPublisher egress = node.openEgress(replies.tryResolveChannelEndpointPort(), StreamId.EGRESS);
            Polling.until("response sent", () -> egress.offer(buffer, 0, put("found")) == SendOutcome.SENT);
            assertThat(egress.isConnected()).isTrue();
            assertThat(egress.offer(buffer, 0, MessageLimits.MAX_REPLY_BYTES + 1))
                    .isEqualTo(SendOutcome.TOO_LONG);
            Polling.until(
                    "reply",
                    () -> replies.poll(
                                    (message, offset, length, header) ->
                                            collector("client").onMessage(message, offset, length, header.sessionId()),
                                    10)
                            > 0);
            assertThat(received).containsExactly("node search", "client found");
            requests.close();
            Polling.until("client disconnected", () -> {
                node.pollIngress(collector("node"), 10);
                return !closedSessionIds.isEmpty();
            });
            assertThat(closedSessionIds).containsExactly(sessionId[0]);
            egress.close();
            egress.close();
            assertThat(egress.isClosed()).isTrue();
            assertThat(egress.offer(buffer, 0, 1)).isEqualTo(SendOutcome.CLOSED);
            assertThat(node.egressCounters().get(SendOutcome.SENT)).isEqualTo(1);
        }
    }

    @Test
    void unreachableResponseChannelDoesNotBlock() {
        try (NodeTransport node = NodeTransport.open(config(1, Polling.freeEndpoint()))) {
            EgressPublisher noSubscriber =
                    node.openEgress("aeron:udp?endpoint=" + Polling.freeEndpoint(), StreamId.EGRESS);
            EgressPublisher unknownHost =
                    node.openEgress("aeron:udp?endpoint=no-such-host.invalid:4000", StreamId.EGRESS);
            for (int i = 0; i < 100; i++) {
                assertThat(noSubscriber.offer(buffer, 0, 100)).isEqualTo(SendOutcome.NOT_CONNECTED);
            }
            assertThat(noSubscriber.isConnected()).isFalse();
            Polling.until("unknown host is closed or unconnected", () -> {
                SendOutcome outcome = unknownHost.offer(buffer, 0, 100);
                assertThat(outcome).isIn(SendOutcome.NOT_CONNECTED, SendOutcome.CLOSED);
                return node.egressCounters().get(SendOutcome.NOT_CONNECTED) > 200 || unknownHost.isClosed();
            });
            noSubscriber.close();
            unknownHost.close();
            assertThatThrownBy(() -> node.openEgress("aeron:ipc", StreamId.EGRESS))
                    .isInstanceOf(GrapeException.class);
            assertThatThrownBy(() -> node.openEgress("aeron:udp?endpoint=localhost:4000", 0))
                    .hasMessageContaining("response stream");
        }
    }

    @Test
    void receivesRequestsOverIpc() {
        try (NodeTransport node =
                        NodeTransport.open(config(1, Polling.freeEndpoint()).withIpcIngress(true));
                DriverHandle ipcClient = DriverHandle.forClient(DriverConfig.external(node.aeronDirectory()), 4)) {
            PeerPublisher requests =
                    new PeerPublisher(ipcClient, attempt -> Channels.IPC, StreamId.INGRESS, System::nanoTime);
            Polling.until("sent", () -> requests.offer(buffer, 0, put("ping")) == SendOutcome.SENT);
            Polling.until("request", () -> {
                node.pollIngress(collector("node"), 10);
                return received.contains("node ping");
            });
            requests.close();
        }
    }

    @Test
    void countsAndDropsOversizedRequest() {
        String endpoint = Polling.freeEndpoint();
        try (NodeTransport node = NodeTransport.open(config(1, endpoint).withLengths(TERM_LENGTH, TERM_LENGTH, 1024));
                DriverHandle driver =
                        DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 5)) {
            PeerPublisher requests = new PeerPublisher(
                    driver,
                    attempt -> Channels.publicationUri(endpoint, TERM_LENGTH),
                    StreamId.INGRESS,
                    System::nanoTime);
            Polling.until("sent", () -> requests.offer(buffer, 0, 1025) == SendOutcome.SENT);
            Polling.until("counted", () -> {
                node.pollIngress(collector("node"), 10);
                return node.oversizedRequests() == 1;
            });
            assertThat(received).isEmpty();
            requests.close();
        }
    }

    @Test
    void portInUseErrorIncludesEndpointAndHint() {
        String endpoint = Polling.freeEndpoint();
        try (NodeTransport portOwner = NodeTransport.open(config(1, endpoint))) {
            assertThatThrownBy(() -> NodeTransport.open(config(2, endpoint)))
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
        String endpoint = Polling.freeEndpoint();
        try (DriverHandle driver =
                        DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 6);
                DatagramSocket other = new DatagramSocket(Channels.resolve(endpoint))) {
            assertThat(other.isBound()).isTrue();
            TransportConfig config = config(1, endpoint).withDriver(DriverConfig.external(driver.directory()));
            assertThatThrownBy(() -> NodeTransport.open(config))
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PORT_IN_USE))
                    .hasMessageContaining(endpoint);
        }
    }

    @Test
    void failsNodeWhenDriverIsLost() {
        DriverHandle driver = DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 7);
        TransportConfig config =
                config(1, Polling.freeEndpoint()).withDriver(DriverConfig.external(driver.directory()));
        try (NodeTransport node = NodeTransport.open(config)) {
            assertThat(node.doSendWork()).isZero();
            driver.close();
            Polling.until("driver loss detected", node::isFailed);
            assertThatThrownBy(node::doSendWork)
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            e -> assertThat(e.severity()).isEqualTo(FaultException.Severity.FAIL_NODE))
                    .hasMessageContaining(driver.directory().toString())
                    .hasMessageContaining("restart the node");
        }
    }

    @Test
    void partitionSilentlyDropsMessagesUntilHealed() {
        String endpoint1 = Polling.freeEndpoint();
        String endpoint2 = Polling.freeEndpoint();
        SeededLinkFaults faults = new SeededLinkFaults(11, SeededLinkFaults.Rates.NONE);
        long[] nowNs = {0};
        try (NodeTransport node1 = NodeTransport.open(
                        config(1, endpoint1, Peer.of(2, endpoint2)).withFaults(faults), () -> nowNs[0]);
                NodeTransport node2 = NodeTransport.open(config(2, endpoint2))) {
            Polling.until("connected", () -> node1.sendToPeer(2, buffer, 0, put("before")) == SendOutcome.SENT);
            faults.partition(2);
            assertThat(node1.sendToPeer(2, buffer, 0, put("during"))).isEqualTo(SendOutcome.SENT);
            faults.heal(2);
            faults.rates(new SeededLinkFaults.Rates(0, 0, 1000, 1));
            assertThat(node1.sendToPeer(2, buffer, 0, put("delayed"))).isEqualTo(SendOutcome.SENT);
            assertThat(node1.doSendWork()).isZero();
            nowNs[0] = 1;
            assertThat(node1.doSendWork()).isEqualTo(1);
            assertThat(node2.doSendWork()).isZero();
            Polling.until("both remaining messages received", () -> {
                node2.pollRaft(collector("two"), 10);
                return received.size() == 2;
            });
            assertThat(received).containsExactly("two before", "two delayed");
        }
    }

    @Test
    void rejectsUnusableHostBeforeStartingDriver() {
        assertThatThrownBy(() -> NodeTransport.open(config(1, "no-such-host.invalid:4000")))
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION));
        assertThatThrownBy(() -> NodeTransport.open(config(1, "192.0.2.1:4000")))
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PORT_IN_USE))
                .hasMessageContaining("address of this machine");
    }
}
