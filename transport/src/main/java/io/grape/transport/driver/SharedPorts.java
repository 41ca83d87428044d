package io.grape.transport.driver;

import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.media.PortManager;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.ResponseSetupFlyweight;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets the response streams of a node use the UDP port on which it receives.
 *
 * <p>Aeron's response channels reach a client behind NAT because the client first contacts their control port. Aeron
 * gives that port a socket of its own, so a node would need a second port that every client and firewall knows. With
 * the endpoints installed here, the control address may be that of a subscription. The wire protocol is unchanged, so
 * clients can use any media driver. Thread-safe.
 */
public final class SharedPorts {
    /** The two endpoints at one address. */
    static final class Port {
        volatile @Nullable ListeningEndpoint listener;
        volatile @Nullable ResponseEndpoint responses;
    }

    private final Map<InetSocketAddress, Port> ports = new ConcurrentHashMap<>();
    private final StreamGate gate;

    SharedPorts(StreamGate gate) {
        this.gate = gate;
    }

    /** Returns the gate that all receive sockets apply. */
    public StreamGate gate() {
        return gate;
    }

    Port at(InetSocketAddress address) {
        return address.getPort() == 0 ? new Port() : ports.computeIfAbsent(address, key -> new Port());
    }

    /** Adds response endpoints to a driver whose other send endpoints are configured. */
    static void install(MediaDriver.Context context, SendChannelEndpointSupplier responses) {
        var others = context.sendChannelEndpointSupplier();
        context.sendChannelEndpointSupplier((channel, status, driver) -> channel.isResponseControlMode()
                ? responses.newInstance(channel, status, driver)
                : others.newInstance(channel, status, driver));
        context.senderPortManager(new PortManager() {
            @Override
            public InetSocketAddress getManagedPort(UdpChannel channel, InetSocketAddress address) {
                if (!channel.isResponseControlMode()) {
                    return address;
                }
                return new InetSocketAddress(address.getAddress() instanceof Inet6Address ? "::1" : "127.0.0.1", 0);
            }

            @Override
            public void freeManagedPort(InetSocketAddress address) {}
        });
    }

    /**
     * Tells the sender of {@code requests} about its response stream at once. Otherwise, as with an external driver,
     * Aeron's timers do so within 300 ms.
     *
     * @param local the address on which the requests arrive
     * @param source the address from which they come
     */
    public void announce(InetSocketAddress local, InetSocketAddress source, Image requests, Publication responses) {
        ListeningEndpoint listener = at(local).listener;
        ResponseEndpoint endpoint = at(local).responses;
        if (listener == null || endpoint == null) {
            return;
        }
        endpoint.prepareSetup(responses);
        ByteBuffer frame = ByteBuffer.allocate(ResponseSetupFlyweight.HEADER_LENGTH);
        new ResponseSetupFlyweight(frame)
                .sessionId(requests.sessionId())
                .streamId(requests.subscription().streamId())
                .responseSessionId(responses.sessionId())
                .headerType(HeaderFlyweight.HDR_TYPE_RSP_SETUP)
                .frameLength(frame.capacity());
        listener.sendTo(frame, source);
    }
}
