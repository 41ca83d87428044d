package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.GrapeException;
import io.grape.platform.testing.Wait;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.tls.TlsContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A client with its own media driver, which runs a node's duty cycle while it waits. */
final class TestClient implements AutoCloseable {
    final List<UnsafeBuffer> requests = new ArrayList<>();
    final List<UnsafeBuffer> replies = new ArrayList<>();
    final PeerPublisher publisher;
    NodeTransport node;
    ClientEgress egress;
    boolean hasValidKey = true;

    private final DriverHandle driver;
    private final MessageHandler onReply =
            new PeerAssemblers().wrap((buffer, offset, length, session) -> replies.add(copy(buffer, offset, length)));

    TestClient(NodeTransport node, String endpoint, int termLength, TlsContext tls) {
        this.node = node;
        driver = DriverHandle.forClient(
                endpoint.equals(Channels.IPC) ? DriverConfig.external(node.aeronDirectory()) : DriverConfig.embedded(),
                System.nanoTime());
        publisher = new PeerPublisher(
                driver, new StreamSpec(endpoint, StreamId.INGRESS, termLength, tls), () -> 0, System::nanoTime);
    }

    static UnsafeBuffer text(String text) {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }

    static UnsafeBuffer copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return new UnsafeBuffer(bytes);
    }

    void until(String description, BooleanSupplier condition) {
        Wait.until(description, () -> {
            publisher.doSendWork();
            driver.doWork();
            publisher.poll(onReply, 64);
            if (egress != null) {
                egress.doSendWork();
            }
            node.doSendWork();
            node.pollIngress(this::onRequest, 64);
            return condition.getAsBoolean();
        });
    }

    private boolean onRequest(DirectBuffer buffer, int offset, int length, int sessionId) {
        egress = node.openEgress(hasValidKey);
        return requests.add(copy(buffer, offset, length));
    }

    void send(String request) {
        until("request sent", () -> publisher.offer(text(request), 0, request.length()) == SendOutcome.SENT);
    }

    void exchange(String request, String reply) {
        send(request);
        until("request received", () -> requests.contains(text(request)) && egress.isConnected());
        assertThat(egress.offer(text(reply), 0, reply.length())).isEqualTo(SendOutcome.SENT);
        until("reply received", () -> replies.remove(text(reply)));
    }

    GrapeException awaitFailure() {
        until("failure", () -> publisher.offer(text("key"), 0, 3) != SendOutcome.SENT && publisher.failure() != null);
        assertThat(requests).isEmpty();
        return publisher.failure();
    }

    @Override
    public void close() {
        publisher.close();
        driver.close();
    }
}
