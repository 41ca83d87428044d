package io.grape.gateway.relay;

import io.grape.client.ClientConfig;
import io.grape.common.security.Principal;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.GatewaySettings;
import io.grape.gateway.core.Host;
import io.grape.gateway.http.Call;
import io.grape.gateway.http.Route;
import io.grape.transport.Channels;
import io.grape.transport.PeerPublisher;
import io.grape.transport.RelayProtocol;
import io.grape.transport.StreamId;
import io.grape.transport.StreamSpec;
import io.grape.transport.TransportConfig;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.WakeableIdleStrategy;
import io.grape.transport.tls.TlsContext;
import io.grape.transport.tls.TlsFiles;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects WebSockets to the client stream of the cluster's members.
 *
 * <p>The relay does not interpret frames, and has neither a key nor a certificate. Each WebSocket gets a connection of its
 * own, on which the member authenticates and limits the client like any other. The key in the HTTP request only keeps
 * strangers from holding connections. The relay starts its thread on first use. Thread-safe.
 */
public final class Relay implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

    /** The heap that a tunnel takes if both of its directions are stalled. */
    private static final int TUNNEL_BYTES = 2 << 20;

    private static final int MIN_TUNNELS = 16;

    /** Stays within the descriptors that the limit on other connections leaves free. */
    private static final int MAX_TUNNELS = 256;

    private static final long IDLE_PARK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Host host;
    private final int maxTunnels;
    private final List<Tunnel> tunnels = new CopyOnWriteArrayList<>();
    private @Nullable Poller poller;
    private boolean isClosed;

    /** Creates a relay, which holds no resources yet. */
    public Relay(Host host, GatewaySettings.Limits limits) {
        this.host = host;
        this.maxTunnels = Math.clamp(limits.memoryBytes() / TUNNEL_BYTES, MIN_TUNNELS, MAX_TUNNELS);
    }

    /** Returns the route that opens a WebSocket. */
    public Route route() {
        return new Route("GET", RelayProtocol.PATH, Access.READ_COLLECTIONS, call -> call.upgrade(() -> open(call)));
    }

    private synchronized Tunnel open(Call call) {
        ClientConfig.Builder local = isClosed ? null : host.clientConfig();
        if (local == null) {
            throw new ApiException(503, "Service unavailable: the node is starting or stopping");
        }
        String member = call.query(RelayProtocol.MEMBER);
        Map<Integer, String> members = host.memberEndpoints();
        if (member != null && !members.containsValue(member)) {
            throw new ApiException(403, "Forbidden: the relay reaches only the members " + members.values());
        }
        Principal caller = call.caller();
        long held = tunnels.stream()
                .filter(tunnel -> tunnel.caller().shareHolder().equals(caller.shareHolder()))
                .count();
        if (tunnels.size() >= maxTunnels || caller.exceedsShare(held + 1, maxTunnels - tunnels.size() - 1L)) {
            throw new ApiException(
                    429,
                    "Rate limiting exceeded: the node relays " + tunnels.size() + " of at most " + maxTunnels
                            + " connections, and a scoped key may hold only as many as stay free; close other clients");
        }
        if (poller == null) {
            poller = new Poller(local.build());
            poller.start();
        }
        boolean isLocal = member == null || member.equals(members.get(host.nodeId()));
        Tunnel tunnel =
                new Tunnel(caller, poller.connectionTo(isLocal ? null : member), System::nanoTime, poller.idle::wake);
        tunnels.add(tunnel);
        return tunnel;
    }

    /** Disconnects from the members. Call it before closing the node. Idempotent. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (poller != null) {
            poller.idle.disableDeepIdle();
            CloseHelper.close(poller.runner);
        }
    }

    /** Polls all tunnels, as a client of the node's media driver. */
    private final class Poller implements Agent {
        private final @Nullable TlsContext tls;
        private final DriverHandle driver;
        private final WakeableIdleStrategy idle;
        private @Nullable AgentRunner runner;

        Poller(ClientConfig local) {
            tls = local.tlsCa() == null ? null : TlsContext.load(TlsFiles.trusting(local.tlsCa()), System::nanoTime);
            driver = DriverHandle.forClient(DriverConfig.external(Objects.requireNonNull(local.aeronDirectory())), 0);
            idle = driver.pollerIdle(IdleMode.BACKOFF);
            idle.enableDeepIdle(IDLE_PARK_NS, tunnels::isEmpty);
        }

        void start() {
            runner = new AgentRunner(idle, failure -> LOG.error("Error on the relay's thread", failure), null, this);
            AgentRunner.startOnThread(runner, Thread.ofPlatform().daemon().factory());
        }

        /** Returns a connection to another member, or for null to this node, which may not reach its own address. */
        PeerPublisher connectionTo(@Nullable String member) {
            int termLength = TransportConfig.DEFAULT_CLIENT_TERM_LENGTH;
            StreamSpec spec = member == null
                    ? new StreamSpec(Channels.IPC, StreamId.INGRESS, termLength, null)
                    : new StreamSpec(member, StreamId.INGRESS, termLength, tls);
            return new PeerPublisher(driver, spec, () -> 0, System::nanoTime);
        }

        @Override
        public int doWork() {
            int work = driver.doWork();
            for (Tunnel tunnel : tunnels) {
                work += tunnel.doWork();
            }
            tunnels.removeIf(Tunnel::isFinished);
            return work;
        }

        @Override
        public void onClose() {
            tunnels.forEach(Tunnel::close);
            driver.close();
        }

        @Override
        public String roleName() {
            return "grape-relay";
        }
    }
}
