package io.grape.transport;

import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The address of this machine as others see it: the one that its routes give to a datagram for them (RFC 1122, section 3.3.4.3). Nothing is sent to
 * find it. Any thread that may wait for a name to be looked up.
 */
public final class SourceAddress {
    private static final Logger LOG = LoggerFactory.getLogger(SourceAddress.class);

    private SourceAddress() {}

    /**
     * Returns the host on which to listen for answers, as it stands in an endpoint.
     *
     * @param endpoints host:port; the first that has a route, and not by loopback, decides. Without one it is {@code localhost}
     */
    public static String towards(List<String> endpoints) {
        for (String endpoint : endpoints) {
            try {
                InetSocketAddress remote = Channels.resolve(endpoint);
                if (!remote.getAddress().isLoopbackAddress()) {
                    return asHost(towards(remote));
                }
            } catch (GrapeException | IOException noWay) {
                Throwable cause = noWay.getCause() == null ? noWay : noWay.getCause();
                LOG.warn("no way to a node endpoint={} text=\"{}\"", endpoint, cause.getMessage());
            }
        }
        return "localhost";
    }

    private static InetAddress towards(InetSocketAddress remote) throws IOException {
        try (DatagramChannel socket = DatagramChannel.open()) {
            return ((InetSocketAddress) socket.connect(remote).getLocalAddress()).getAddress();
        }
    }

    static String asHost(InetAddress address) {
        return address instanceof Inet6Address ? "[" + address.getHostAddress() + "]" : address.getHostAddress();
    }
}
