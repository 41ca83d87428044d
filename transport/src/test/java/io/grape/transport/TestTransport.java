package io.grape.transport;

import io.grape.transport.TransportConfig.Lengths;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.tls.TlsFiles;
import java.util.List;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Opens a {@link NodeTransport}, with defaults for the settings that a test does not care about. */
final class TestTransport {
    private final int nodeId;
    private final String endpoint;
    private final List<Peer> peers;
    private @Nullable TlsFiles tls;
    private DriverConfig driver = DriverConfig.embedded();
    private Lengths lengths = Lengths.DEFAULT;
    private SenderPolicy senders = SenderPolicy.OPEN;
    private LinkFaults faults = LinkFaults.NONE;

    TestTransport(int nodeId, String endpoint, Peer... peers) {
        this.nodeId = nodeId;
        this.endpoint = endpoint;
        this.peers = List.of(peers);
    }

    TestTransport withTls(@Nullable TlsFiles value) {
        tls = value;
        return this;
    }

    TestTransport withDriver(DriverConfig value) {
        driver = value;
        return this;
    }

    TestTransport withLengths(int peerTerm, int clientTerm, int maxMessage) {
        lengths = new Lengths(peerTerm, clientTerm, maxMessage);
        return this;
    }

    TestTransport withSenders(SenderPolicy value) {
        senders = value;
        return this;
    }

    TestTransport withFaults(LinkFaults value) {
        faults = value;
        return this;
    }

    DriverConfig driver() {
        return driver;
    }

    TransportConfig config() {
        return new TransportConfig(nodeId, endpoint, tls, driver, lengths, senders, faults);
    }

    NodeTransport open() {
        return open(System::nanoTime);
    }

    NodeTransport open(NanoClock clock) {
        NodeTransport transport = NodeTransport.open(config(), clock);
        peers.forEach(transport::addPeer);
        return transport;
    }
}
