package io.grape.node;

import io.grape.transport.NodeTransport;
import io.grape.transport.Peer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Tests whether the other members expect a node at the address where it listens. It opens streams, but sends no message.
 */
final class ReachabilityProbe {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration CONNECT_TIME = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Peers may have cached the previous address of a name, as when a container has been replaced. */
    private static final Duration DNS_TIMEOUT = Duration.ofMinutes(2);

    private static final Pattern FIXED_ADDRESS = Pattern.compile("(localhost|[0-9.]+|\\[.*]):\\d+");

    private ReachabilityProbe() {}

    /**
     * Returns whether members are running, but none of them connects to this node. Blocks, and polls the transport on the
     * calling thread.
     *
     * @param endpoint the endpoint that this node advertises
     */
    static boolean isIgnored(NodeTransport transport, List<Peer> peers, String endpoint) {
        for (Peer peer : peers) {
            transport.addPeer(peer);
            transport.connect(peer.nodeId());
        }
        Duration timeout = FIXED_ADDRESS.matcher(endpoint).matches() ? TIMEOUT : DNS_TIMEOUT;
        return await(transport, CONNECT_TIME, transport::reachesAnyPeer)
                && !await(transport, timeout, () -> transport.isReachedByPeer() || !transport.reachesAnyPeer());
    }

    private static boolean await(NodeTransport transport, Duration timeout, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                return false;
            }
            transport.doSendWork();
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
        return true;
    }
}
