package io.grape.cli.demo.cluster;

import io.grape.client.ClientConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import io.grape.node.EndpointGuard;
import io.grape.server.security.ServerKey;
import io.grape.transport.FreePorts;
import io.grape.transport.tls.DevelopmentCa;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Manages a cluster of local node processes. Nodes are numbered from 1, and each has its own configuration, data
 * directory and log.
 *
 * <p>Unless {@link #leaveRunning} is called, {@link #close} or a shutdown hook stops the nodes. Nodes of a
 * non-detachable cluster also watch the parent process, so they exit even if it receives SIGKILL.
 *
 * <p>Not thread-safe, except that a shutdown hook may call {@link #close}.
 */
public final class LocalCluster implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** Number of hosts that the shared certificate names. They must fit in a /24 subnet. */
    private static final int MAX_TLS_HOSTS = 128;

    private final ClusterSpec spec;
    private final Hosts hosts;
    private final List<Integer> ports;
    private final List<Integer> grpcPorts = new CopyOnWriteArrayList<>();
    private final boolean detachable;
    private final List<NodeProcess> processes = new CopyOnWriteArrayList<>();
    private final ShutdownHook shutdownHook = ShutdownHook.add("end-local-cluster", this::stopAll);
    private final Set<Integer> retired = ConcurrentHashMap.newKeySet();
    private boolean detached;
    private @Nullable Path tlsCa;

    private LocalCluster(ClusterSpec spec, Hosts hosts, List<Integer> ports, boolean detachable) {
        this.hosts = hosts;
        this.spec = spec;
        this.ports = new CopyOnWriteArrayList<>(ports);
        this.detachable = detachable;
    }

    /**
     * Allocates loopback ports and writes each node's configuration without starting any process.
     *
     * @param detachable whether {@link #leaveRunning} is allowed; if true, nodes do not watch the parent process
     * @throws IOException if the directory cannot be written or no port is free
     */
    public static LocalCluster create(ClusterSpec spec, boolean detachable) throws IOException {
        return create(spec, Hosts.LOOPBACK, detachable);
    }

    /**
     * Like {@link #create(ClusterSpec, boolean)}, but places the nodes on the given hosts.
     * Their network must be private, because the nodes run with {@code security.insecure}.
     */
    public static LocalCluster create(ClusterSpec spec, Hosts hosts, boolean detachable) throws IOException {
        LocalCluster cluster = new LocalCluster(spec, hosts, FreePorts.find(spec.nodes()), detachable);
        for (int nodeId = 1; nodeId <= spec.nodes(); nodeId++) {
            cluster.processes.add(cluster.prepare(nodeId));
        }
        return cluster;
    }

    private int freePort() throws IOException {
        // Ports of stopped nodes appear to be free.
        List<Integer> free = FreePorts.find(ports.size() + grpcPorts.size() + 1);
        free.removeAll(ports);
        free.removeAll(grpcPorts);
        return free.getFirst();
    }

    private String httpSection(int nodeId) {
        return "http: { " + (tlsCa == null ? "" : "plain-text: true, ") + "port: " + ports.get(nodeId - 1)
                + ", grpc-port: " + grpcPorts.get(nodeId - 1) + " }";
    }

    private NodeProcess prepare(int nodeId) throws IOException {
        grpcPorts.add(freePort());
        Path directory = PrivateFiles.createDirectories(spec.directory().resolve("node-" + nodeId));
        PrivateFiles.restrict(directory, LoggerFactory.getLogger(LocalCluster.class)::warn);
        List<String> command = new ArrayList<>(hosts.command(nodeId, spec.program()));
        command.addAll(List.of("serve", "--config", configFile(nodeId).toString()));
        if (!detachable) {
            command.addAll(List.of(
                    "--parent-pid", Long.toString(ProcessHandle.current().pid())));
        }
        NodeProcess process = new NodeProcess(nodeId, directory, command);
        // A restarted cluster has new ports, which every member finds in its configuration.
        EndpointGuard.release(process.dataDirectory());
        Files.writeString(configFile(nodeId), configuration(nodeId, process.dataDirectory()));
        return process;
    }

    /**
     * Allocates a port for a joining node and derives its configuration from that of the last initial member. The
     * caller must register the node with the metadata group and then start it.
     *
     * @return the new node's id
     * @throws IOException if the directory cannot be written or no port is free
     */
    public int addJoiningNode() throws IOException {

        int nodeId = processes.size() + 1;
        ports.add(freePort());
        NodeProcess process = prepare(nodeId);
        String memberEntry = "    - { id: " + nodeId + ", endpoint: \"" + endpoint(nodeId) + "\", joining: true }\n";
        String configText = Files.readString(configFile(spec.nodes()))
                .replace(httpSection(spec.nodes()), httpSection(nodeId))
                .replace("  id: " + spec.nodes() + "\n", "  id: " + nodeId + "\n")
                .replace(
                        dataDirectory(spec.nodes()).toString(),
                        process.dataDirectory().toString())
                .replace("data:\n", memberEntry + "data:\n");
        Files.writeString(configFile(nodeId), configText);
        processes.add(process);
        return nodeId;
    }

    private String configuration(int nodeId, Path dataDirectory) {
        String members = IntStream.rangeClosed(1, spec.nodes())
                .mapToObj(id -> "    - { id: " + id + ", endpoint: \"" + endpoint(id) + "\" }\n")
                .collect(Collectors.joining());
        String security = hosts.equals(Hosts.LOOPBACK) ? "" : "security: { insecure: true }\n";
        return security
                + """
                node:
                  id: %d
                %s
                cluster:
                  members:
                %sdata:
                  directory: '%s'
                sync:
                  policy: %s
                warm-up: { max-s: 0 }
                """.formatted(
                                nodeId,
                                httpSection(nodeId),
                                members,
                                dataDirectory.toString().replace("'", "''"),
                                spec.syncPolicy());
    }

    /** Adds YAML sections to the configuration of every node, with effect from its next start. */
    public void configure(String sections) throws IOException {
        editConfigurations(text -> text + sections);
    }

    /** Adds a key to the {@code cluster} section of every node's configuration. Call before any node starts. */
    public void setClusterKey(String key, Object value) throws IOException {
        editConfigurations(text -> text.replace("cluster:\n", "cluster:\n  " + key + ": " + value + "\n"));
    }

    private void editConfigurations(UnaryOperator<String> edit) throws IOException {
        for (int nodeId : nodeIds()) {
            Files.writeString(configFile(nodeId), edit.apply(Files.readString(configFile(nodeId))));
        }
    }

    private Path configFile(int nodeId) {
        return spec.directory().resolve("node-" + nodeId).resolve("node.yaml");
    }

    /** Makes the nodes use TLS on their Aeron connections, including nodes added later. Call before any node starts. */
    public void enableTls() throws IOException {
        List<String> addresses = IntStream.rangeClosed(1, MAX_TLS_HOSTS)
                .mapToObj(hosts::address)
                .distinct()
                .toList();
        tlsCa = DevelopmentCa.issue(spec.directory(), "node", addresses).ca();
        editConfigurations(text -> text.replace("http: { ", "http: { plain-text: true, "));
        configure("tls: { certificate: ../node.pem, key: ../node.key, ca: ../ca.pem }\n");
    }

    /** Returns the settings with which a client reaches the current nodes. */
    public ClientConfig.Builder clientConfig() {
        // The nodes inherit the environment, and with it any server key.
        return ClientConfig.builder()
                .endpoints(endpoints())
                .tlsCa(tlsCa)
                .credentials(ServerKey.credentials(System.getenv()));
    }

    /** Permanently stops a node that was removed from the cluster and excludes it from {@link #nodeIds}. */
    public void retire(int nodeId) {
        stop(nodeId, STOP_TIMEOUT);
        kill(nodeId);
        retired.add(nodeId);
    }

    /** Returns the ids of all nodes that are not retired, running or not, in ascending order. */
    public List<Integer> nodeIds() {
        return IntStream.rangeClosed(1, size())
                .filter(nodeId -> !retired.contains(nodeId))
                .boxed()
                .toList();
    }

    /** Returns the number of nodes ever created, including stopped and retired nodes. */
    public int size() {
        return processes.size();
    }

    /** Returns a node's endpoint as host:port. */
    public String endpoint(int nodeId) {
        return hosts.address(nodeId) + ":" + ports.get(nodeId - 1);
    }

    /** Returns the base URL of a node's REST API and console. Its port has the same number as the UDP port. */
    public String httpUrl(int nodeId) {
        return "http://127.0.0.1:" + ports.get(nodeId - 1);
    }

    /** Returns the URL of a node's gRPC API. */
    public String grpcUrl(int nodeId) {
        return "http://127.0.0.1:" + grpcPorts.get(nodeId - 1);
    }

    /** Waits until every node accepts HTTP and gRPC connections, which may be later than it accepts native ones. */
    public void awaitGateways(Duration timeout) {
        Await.until("the HTTP and gRPC servers", timeout, () -> {
            requireRunning();
            return nodeIds().stream().allMatch(id -> accepts(ports.get(id - 1)) && accepts(grpcPorts.get(id - 1)));
        });
    }

    /** Makes the nodes warm up, as those of {@code grape serve} do by default. Call before any node starts. */
    public void enableWarmUp() throws IOException {
        editConfigurations(text -> text.replace("warm-up: { max-s: 0 }\n", ""));
    }

    /** Returns whether the readiness probe of every node succeeds. */
    public boolean isReady() {
        requireRunning();
        return nodeIds().stream().allMatch(this::isReady);
    }

    private boolean isReady(int nodeId) {
        try {
            var probe = (HttpURLConnection)
                    URI.create(httpUrl(nodeId) + "/readyz").toURL().openConnection(Proxy.NO_PROXY);
            probe.setReadTimeout(Math.toIntExact(STOP_TIMEOUT.toMillis()));
            return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notListening) {
            return false;
        }
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException ex) {
            return false;
        }
    }

    /** Returns the endpoints of the current nodes in ascending id order. */
    public List<String> endpoints() {
        return nodeIds().stream().map(this::endpoint).toList();
    }

    /** Returns a node's data directory. */
    public Path dataDirectory(int nodeId) {
        return node(nodeId).dataDirectory();
    }

    /** Returns the file that captures a node's stdout and stderr. */
    public Path log(int nodeId) {
        return node(nodeId).log();
    }

    /** Returns the process id of a node, or -1 if it was never started. */
    public long pid(int nodeId) {
        return node(nodeId).pid();
    }

    /** Returns whether a node's process is alive. */
    public boolean isRunning(int nodeId) {
        return node(nodeId).isRunning();
    }

    /** Starts every node that is not running. */
    public void startAll() throws IOException {
        for (int nodeId : nodeIds()) {
            if (!isRunning(nodeId)) {
                start(nodeId);
            }
        }
    }

    /** Starts a stopped node with its existing data. */
    public void start(int nodeId) throws IOException {
        node(nodeId).start();
    }

    /** Sends SIGKILL to a node and waits for it to exit. */
    public void kill(int nodeId) {
        node(nodeId).kill();
    }

    /** Sends SIGTERM to a node and waits for it to exit. Returns the exit code, or -1 on timeout. */
    public int stop(int nodeId, Duration timeout) {
        return node(nodeId).stop(timeout);
    }

    /**
     * Checks that every node is running.
     *
     * @throws GrapeException with {@code IO_FAILURE} and the node's last log lines if a node has exited
     */
    public void requireRunning() {
        for (int nodeId : nodeIds()) {
            if (!isRunning(nodeId)) {
                throw new GrapeException(
                        ErrorCode.IO_FAILURE,
                        "node " + nodeId + " exited unexpectedly; last lines of " + log(nodeId) + ":\n"
                                + node(nodeId).logTail());
            }
        }
    }

    /** Detaches the nodes, so that they keep running after {@link #close} and after this process exits. */
    public void leaveRunning() {
        if (!detachable) {
            throw new IllegalStateException("the cluster was not created as detachable");
        }
        detached = true;
        shutdownHook.close();
    }

    /** Stops all nodes unless they are detached. Sends SIGTERM, then SIGKILL after a timeout. */
    @Override
    public void close() {
        if (!detached) {
            stopAll();
            shutdownHook.close();
        }
    }

    /** Tries SIGTERM first, because a clean shutdown deletes the media driver's files and frees limited tmpfs space. */
    private void stopAll() {
        processes.forEach(NodeProcess::terminate);
        processes.forEach(process -> process.stop(STOP_TIMEOUT));
        processes.forEach(NodeProcess::kill);
    }

    private NodeProcess node(int nodeId) {
        if (nodeId < 1 || nodeId > processes.size()) {
            throw new IllegalArgumentException("unknown node " + nodeId + "; valid ids are 1 to " + processes.size());
        }
        return processes.get(nodeId - 1);
    }
}
