package io.grape.cli;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.cluster.MemberConfig;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.DataDirectory;
import io.grape.node.config.JoinedConfig;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.platform.file.DurableFile;
import io.grape.platform.file.IoErrors;
import io.grape.transport.SourceAddress;
import io.grape.transport.tls.TlsContext;
import io.grape.transport.tls.TlsFiles;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers a new node with a running cluster, and saves the configuration that it receives. */
final class ClusterJoiner {
    /** Long enough for a cluster that is started at the same time to elect a leader. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final int AUTOMATIC_PORTS = 1000;
    private static final int MAX_PORT = 65_535;
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);

    private ClusterJoiner() {}

    /**
     * Joins a cluster. Local problems are detected first, so that a node that cannot start is not registered.
     *
     * @param local the node's own configuration
     * @param addresses endpoints or URLs of any members
     * @param host the node's address, or null to use the one that routes to the seeds
     * @param port the node's port, or null to use the first free one from the default, or on loopback from the seed's
     * @param apiKey a key with the join or admin role, or empty if the cluster requires none
     */
    static void join(
            NodeConfig local, List<String> addresses, @Nullable String host, @Nullable Integer port, byte[] apiKey) {
        Path directory = local.dataDirectory();
        if (DataDirectory.isInitialized(directory)) {
            throw invalid(directory + " holds a node that was not started with --join; choose an empty directory"
                    + " with --data, or start that node without --join");
        }
        if (apiKey.length > 0 && !local.operation().security().requiresKeys()) {
            throw invalid("an API key was given, but this node would accept clients without one; set security.keys-file"
                    + " to a copy of the cluster's keys file, or GRAPE_SERVER_API_KEY to its key");
        }
        ClientConfig.Builder connection = ClientConfig.builder()
                .endpoints(addresses)
                .tlsCa(local.operation().security().tlsCa())
                .connectTimeout(TIMEOUT)
                .requestTimeout(TIMEOUT)
                .credentials(apiKey);
        List<String> seeds = addresses.getFirst().contains("://") ? udpEndpoints(connection.build()) : addresses;
        String address = host == null ? SourceAddress.selectFor(seeds) : host;
        String bind = local.aeron().bind();
        int firstPort = port == null ? NodeConfig.DEFAULT_PORT : port;
        ServedNode.checkExposure(local, bind == null ? address + ":" + firstPort : bind);
        TlsFiles tls = local.operation().security().tlsFor(address + ":" + firstPort);
        if (tls != null) {
            // The cluster must not gain a member that cannot start.
            TlsContext.load(tls, System::nanoTime);
        }
        try (GrapeClient client = GrapeClient.connect(connection.build());
                DatagramSocket reserved = bind == null
                        ? reservePort(address, port, seeds.getFirst(), client)
                        : reservePort(
                                bind.substring(0, bind.lastIndexOf(':')), local.port(), seeds.getFirst(), client)) {
            int advertisedPort = port == null ? reserved.getLocalPort() : port;
            DurableFile.createDirectories(directory);
            PlacementSettings placement = local.groups().placement();
            JoinedConfig.save(
                    directory,
                    client.admin()
                            .join(
                                    address + ":" + advertisedPort,
                                    placement.zone(),
                                    placement.weight(),
                                    FeatureVersion.LATEST));
        } catch (IOException ex) {
            throw new GrapeException(
                    ErrorCode.IO_FAILURE, "cannot write to " + directory + ": " + IoErrors.reason(ex), ex);
        }
    }

    /** A member uses UDP, so its address must route to the other members rather than to a proxy. */
    private static List<String> udpEndpoints(ClientConfig connection) {
        try (GrapeClient client = GrapeClient.connect(connection)) {
            return client.memberIds().stream()
                    .map(client.memberEndpoints()::get)
                    .toList();
        }
    }

    private static DatagramSocket reservePort(String host, @Nullable Integer port, String seed, GrapeClient client) {
        boolean isLoopback = host.equals("localhost");
        int first = port != null ? port : isLoopback ? MemberConfig.portOf(seed) : NodeConfig.DEFAULT_PORT;
        int last = port != null ? port : Math.min(first + AUTOMATIC_PORTS, MAX_PORT);
        String reason = "";
        for (int candidate = first; candidate <= last; candidate++) {
            // A node that joins at a member's endpoint takes over its id. On a shared host, that member may only be
            // stopped.
            boolean isGuess = port == null && (candidate != first || isLoopback);
            if (isGuess && client.memberEndpoints().containsValue(host + ":" + candidate)) {
                warnIfStopped(host, candidate);
                continue;
            }
            try {
                return new DatagramSocket(new InetSocketAddress(host, candidate));
            } catch (IOException ex) {
                reason = IoErrors.reason(ex);
            }
        }
        throw new GrapeException(
                ErrorCode.PORT_IN_USE,
                "cannot listen on " + host + ":" + first + ": " + reason + "; choose another --host or --port");
    }

    private static void warnIfStopped(String host, int port) {
        try (var _ = new DatagramSocket(new InetSocketAddress(host, port))) {
            LOG.warn(
                    "The member at {}:{} is not running, and this node joins as an additional member. A node that"
                            + " replaces its disk must be started with --port {}",
                    host,
                    port,
                    port);
        } catch (IOException _) {
            // The member is running.
        }
    }

    private static GrapeException invalid(String message) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, message);
    }
}
