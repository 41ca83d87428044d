package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import io.grape.transport.tls.DevelopmentCa;
import io.grape.transport.tls.TlsContext;
import io.grape.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class TlsTransportTest {
    private static final int TERM_LENGTH = 256 << 10;
    private static final List<String> LOCALHOST = List.of("localhost");

    @TempDir
    private Path directory;

    private final String endpoint = TestEndpoints.freeEndpoint();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<UnsafeBuffer> received = new ArrayList<>();
    private final AtomicLong skippedNs = new AtomicLong();
    private MessageHandler handler =
            (buffer, offset, length, session) -> received.add(TestClient.copy(buffer, offset, length));
    private TlsFiles files;

    @BeforeEach
    void issueCertificate() {
        files = DevelopmentCa.issue(directory, "node", LOCALHOST);
    }

    @AfterEach
    void closeAll() {
        CloseHelper.closeAll(resources);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void captureShowsMessagesOnlyWithoutTls(boolean isEncrypted) throws IOException {
        TlsFiles tls = isEncrypted ? files : null;
        NodeTransport node = node(endpoint, tls);
        InterceptingProxy proxy = register(new InterceptingProxy(endpoint));
        NodeTransport peer = peerOf(proxy.endpoint(), tls);

        client(node, proxy.endpoint(), tls).exchange("the API key", "the payload");
        run(peer, node, () -> peer.sendToPeer(2, TestClient.text("the log entry"), 0, 13) == SendOutcome.SENT);
        run(peer, node, () -> peer.sendBulkToPeer(2, TestClient.text("the snapshot"), 0, 12) == SendOutcome.SENT);
        run(peer, node, () -> received.size() == 2);

        assertThat(List.of("the API key", "the payload", "the log entry", "the snapshot"))
                .allMatch(text -> proxy.capture().contains(text) != isEncrypted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void probeFindsARunningNodeWithoutCredentials(boolean isEncrypted) {
        assertThat(PeerProbe.isAnswering(endpoint)).isFalse();
        NodeTransport node = node(endpoint, isEncrypted ? files : null);

        run(node, node, () -> PeerProbe.isAnswering(endpoint));
    }

    @Test
    void alteredOrReplayedRecordEndsTheConnection() throws IOException {
        NodeTransport node = node(endpoint, files);
        InterceptingProxy proxy = register(new InterceptingProxy(endpoint));
        TestClient client = client(node, proxy.endpoint(), files);
        client.exchange("write 1", "ok");
        AtomicReference<UnsafeBuffer> recorded = new AtomicReference<>();
        proxy.onPayload = recorded::set;
        client.exchange("write 2", "ok");

        // Aeron discards a repeated datagram, so the record is replayed at the next stream position.
        Consumer<UnsafeBuffer> replay = payload -> payload.putBytes(0, recorded.get(), 0, payload.capacity());
        Consumer<UnsafeBuffer> flipBit = payload -> payload.putByte(20, (byte) (payload.getByte(20) ^ 1));
        for (Consumer<UnsafeBuffer> attack : List.of(replay, flipBit)) {
            long failures = node.tlsFailures();
            client.requests.clear();
            proxy.onPayload = attack;
            client.send("write 3");
            client.until("rejection", () -> node.tlsFailures() > failures);
            proxy.onPayload = payload -> {};
            client.until("disconnection", () -> !client.publisher.isConnected());
            client.exchange("write 4", "ok");
            assertThat(client.requests).containsExactly(TestClient.text("write 4"));
        }
    }

    @Test
    void clientReportsWhyItCannotConnect() {
        NodeTransport node = node(endpoint, files);
        assertThat(client(node, endpoint, null).awaitFailure()).hasMessageContaining("requires TLS");
        assertThat(client(node, endpoint, otherCa()).awaitFailure()).hasMessageContaining("certification path");
        assertThat(client(node, endpoint.replace("localhost", "127.0.0.1"), files)
                        .awaitFailure())
                .hasMessageContaining("No subject alternative names matching IP address 127.0.0.1");
        String plain = TestEndpoints.freeEndpoint();
        assertThat(client(node(plain, null), plain, files).awaitFailure()).hasMessageContaining("does not use TLS");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void peerNeedsCertificateFromTheCa(boolean hasCertificate) {
        TlsFiles other = otherCa();
        NodeTransport node = node(endpoint, files);
        NodeTransport peer = peerOf(
                endpoint,
                hasCertificate
                        ? new TlsFiles(files.ca(), other.certificate(), other.key())
                        : TlsFiles.trusting(files.ca()));
        run(peer, node, () -> {
            peer.sendToPeer(2, TestClient.text("vote"), 0, 4);
            peer.sendBulkToPeer(2, TestClient.text("chunk"), 0, 5);
            return node.tlsFailures() >= 2;
        });
        assertThat(received).isEmpty();
    }

    @Test
    void clusterIdTravelsInsideTls() throws IOException {
        long clusterId = TestClient.text("identity").getLong(0);
        ClusterFilter filter = new ClusterFilter() {
            @Override
            public long clusterId() {
                return clusterId;
            }

            @Override
            public boolean accept(long senderClusterId, DirectBuffer message, int offset, int length) {
                return senderClusterId == clusterId;
            }
        };
        NodeTransport node = node(endpoint, files);
        InterceptingProxy proxy = register(new InterceptingProxy(endpoint));
        NodeTransport peer = peerOf(proxy.endpoint(), files);
        node.setClusterFilter(filter);
        peer.setClusterFilter(filter);

        deliver(peer, node, "vote");
        assertThat(proxy.capture()).doesNotContain("identity");
    }

    @Test
    void reconnectsToRestartedNode() {
        NodeTransport node = node(endpoint, files);
        NodeTransport peer = peerOf(endpoint, files);
        TestClient client = client(node, endpoint, files);
        client.exchange("before", "ok");
        deliver(peer, node, "before");

        node.close();
        client.node = node(endpoint, files);
        client.until("disconnection", () -> !client.publisher.isConnected());
        client.exchange("after", "ok");
        deliver(peer, client.node, "after");
    }

    @Test
    void replacingTheCaDisconnectsPeerUntilItHasANewCertificate() throws IOException {
        TlsFiles next = otherCa();
        TlsFiles ofPeer = DevelopmentCa.issue(directory, "peer", LOCALHOST);
        Path both = Files.writeString(
                directory.resolve("both.pem"), Files.readString(files.ca()) + Files.readString(next.ca()));
        NodeTransport node = node(endpoint, files);
        NodeTransport peer = peerOf(endpoint, new TlsFiles(both, ofPeer.certificate(), ofPeer.key()));
        deliver(peer, node, "before");

        Files.write(files.ca(), Files.readAllBytes(next.ca()));
        skippedNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
        run(peer, node, () -> node.tlsFailures() > 0);

        Files.write(ofPeer.certificate(), Files.readAllBytes(next.certificate()));
        Files.write(ofPeer.key(), Files.readAllBytes(next.key()));
        skippedNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
        deliver(peer, node, "after");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesOfConcurrentSendersArriveOnceAndInOrder(boolean isEncrypted) {
        NodeTransport node = node(endpoint, isEncrypted ? files : null);
        NodeTransport peer = peerOf(endpoint, isEncrypted ? files : null);
        Random random = new Random(1);
        MessageHandler collector = handler;
        handler = (buffer, offset, length, session) ->
                random.nextBoolean() && collector.onMessage(buffer, offset, length, session);
        List<List<UnsafeBuffer>> sent = new ArrayList<>();
        for (int sender = 0; sender < 3; sender++) {
            List<UnsafeBuffer> messages = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                var message = new UnsafeBuffer(new byte[32 + random.nextInt(1 << random.nextInt(18))]);
                random.nextBytes(message.byteArray());
                message.putLong(0, sender);
                messages.add(message);
            }
            sent.add(messages);
            Thread.ofPlatform()
                    .start(() -> messages.forEach(message -> Wait.until(
                            "sent", () -> peer.sendToPeer(2, message, 0, message.capacity()) == SendOutcome.SENT)));
        }
        run(peer, node, () -> received.size() == 300);

        for (List<UnsafeBuffer> messages : sent) {
            assertThat(received)
                    .filteredOn(
                            message -> message.getLong(0) == messages.getFirst().getLong(0))
                    .isEqualTo(messages);
        }
    }

    private TlsFiles otherCa() {
        return DevelopmentCa.issue(directory.resolve("other"), "node", LOCALHOST);
    }

    private <T extends AutoCloseable> T register(T resource) {
        resources.push(resource);
        return resource;
    }

    private NodeTransport node(String address, TlsFiles tls) {
        TestTransport config = new TestTransport(1, address)
                .withLengths(TERM_LENGTH, TERM_LENGTH, 8192)
                .withTls(tls);
        return register(config.open(() -> System.nanoTime() + skippedNs.get()));
    }

    private NodeTransport peerOf(String address, TlsFiles tls) {
        NodeTransport peer = node(TestEndpoints.freeEndpoint(), tls);
        peer.addPeer(new Peer(2, address));
        return peer;
    }

    private TestClient client(NodeTransport node, String address, TlsFiles tls) {
        return register(new TestClient(
                node,
                address,
                TERM_LENGTH,
                tls == null ? null : TlsContext.load(TlsFiles.trusting(tls.ca()), System::nanoTime)));
    }

    private void deliver(NodeTransport peer, NodeTransport node, String text) {
        run(peer, node, () -> {
            peer.sendToPeer(2, TestClient.text(text), 0, text.length());
            return received.contains(TestClient.text(text));
        });
    }

    private void run(NodeTransport peer, NodeTransport node, BooleanSupplier isDone) {
        Wait.until("the peers", () -> {
            peer.doSendWork();
            node.doSendWork();
            node.pollRaft(handler, 64);
            node.pollBulk(handler, 64);
            return isDone.getAsBoolean();
        });
    }
}
