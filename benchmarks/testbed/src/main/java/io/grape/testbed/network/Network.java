package io.grape.testbed.network;

import io.grape.cli.demo.cluster.Hosts;
import io.grape.testbed.process.Subprocess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A virtual network with one Linux namespace per node. Each node has its own address and a link with a 1,500-byte MTU
 * to a bridge. The bridge and the clients are in this process's namespace. Faults are injected below Aeron, so they
 * exercise flow control and timeouts on all streams.
 *
 * <p>The process must be started through {@code bin/own-network}, so the machine's network is never modified and
 * nothing remains after exit. Only one instance may be open at a time. Not thread-safe.
 */
public final class Network implements Hosts, Closeable {
    /** Host id of this process, which runs the clients. Other hosts are identified by node id. */
    public static final int CLIENT_HOST = 0;

    /** Reserved for benchmarks by RFC 2544, appendix C.2.2. */
    private static final String SUBNET = "198.18.0.";

    private static final int CLIENT_HOST_OCTET = 254;
    private static final String CREATE_FILTER_CHAIN =
            "nft add table ip chaos ; add chain ip chaos in { type filter hook input priority 0 ; }";

    /** Prefix for the names of namespaces and their bridge ports. */
    private static final String NAME_PREFIX = "node";

    /** Column index in {@code /proc/net/dev}; see {@code proc_net(5)}. */
    private static final int TX_BYTES_FIELD = 9;

    private final Deque<Command> healCommands = new ArrayDeque<>();
    private final Deque<Command> teardownCommands = new ArrayDeque<>();

    private record Command(int host, String line) {}

    private Network() {}

    /** Returns whether this process runs in a namespace created by {@code bin/own-network}. */
    public static boolean hasPrivateNamespace() throws IOException {
        String namespace = System.getenv("GRAPE_OWN_NETWORK");
        return namespace != null
                && namespace.equals(
                        Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString());
    }

    /**
     * Creates a network with a bridge and no nodes.
     *
     * @throws IOException if this process has no private network namespace, or a command fails
     */
    public static Network create() throws IOException {
        if (!hasPrivateNamespace()) {
            throw new IOException("not in a private network namespace; start the process with bin/own-network");
        }
        Network network = new Network();
        // Without a fixed MAC address, a bridge uses that of a port and may change it when nodes are added.
        network.setUp("ip link add switch address 02:00:00:00:00:01 type bridge", "ip link delete switch");
        network.run(CLIENT_HOST, "ip address add " + network.address(CLIENT_HOST) + "/24 dev switch");
        network.run(CLIENT_HOST, "ip link set switch up");
        network.setUp(CREATE_FILTER_CHAIN, "nft delete table ip chaos");
        return network;
    }

    /** Creates a namespace for a node and connects it to the bridge. */
    public void addHost(int node) throws IOException {
        String name = name(node);
        setUp("ip netns add " + name, "ip netns delete " + name);
        setUp("ip link add " + name + " type veth peer name eth0 netns " + name, "ip link delete " + name);
        run(CLIENT_HOST, "ip link set " + name + " master switch up");
        run(node, "ip address add " + address(node) + "/24 dev eth0");
        run(node, "ip link set eth0 up");
        run(node, "ip link set lo up");
        run(node, CREATE_FILTER_CHAIN);
    }

    private static String name(int node) {
        return NAME_PREFIX + node;
    }

    @Override
    public String address(int host) {
        return SUBNET + (host == CLIENT_HOST ? CLIENT_HOST_OCTET : host);
    }

    /**
     * Uses {@code nsenter}, because {@code ip netns exec} would keep a copy of every mount, including the other
     * nodes' disks.
     */
    @Override
    public List<String> command(int host, List<String> program) {
        return host == CLIENT_HOST
                ? program
                : Stream.concat(Stream.of("nsenter", "--net=/run/netns/" + name(host)), program.stream())
                        .toList();
    }

    /** Applies a rule to datagrams between the given hosts until {@link #heal}. */
    public void filter(Collection<Integer> from, Collection<Integer> to, FilterRule rule) throws IOException {
        String senders = from.stream().map(this::address).collect(Collectors.joining(","));
        for (int host : to) {
            injectFault(
                    host,
                    "nft add rule ip chaos in ip protocol udp ip saddr { " + senders + " } " + rule.statement(),
                    "nft flush chain ip chaos in");
        }
    }

    /** Disables a node's interface until {@link #heal}, so all of its send calls fail. */
    public void disableInterface(int node) throws IOException {
        injectFault(node, "ip link set eth0 down", "ip link set eth0 up");
    }

    /** Removes the route from the given hosts to a node until {@link #heal}, so their sends to that node fail. */
    public void withdrawRoute(Collection<Integer> from, int node) throws IOException {
        for (int host : from) {
            injectFault(
                    host, "ip route add unreachable " + address(node), "ip route delete unreachable " + address(node));
        }
    }

    /**
     * Limits a node's bandwidth in both directions until {@link #heal}. Datagrams that would be queued for more than
     * 200 ms are dropped.
     */
    public void throttle(int node, int rateMbps) throws IOException {
        String tokenBucket = " root tbf rate " + rateMbps + "mbit burst 16kb latency 200ms";
        injectFault(node, "tc qdisc add dev eth0" + tokenBucket, "tc qdisc delete dev eth0 root");
        injectFault(
                CLIENT_HOST,
                "tc qdisc add dev " + name(node) + tokenBucket,
                "tc qdisc delete dev " + name(node) + " root");
    }

    /** Lowers a node's MTU until {@link #heal}, and drops the fragments that it receives, as many tunnels do. */
    public void limitMtu(int node, int mtuBytes) throws IOException {
        injectFault(node, "ip link set eth0 mtu " + mtuBytes, "ip link set eth0 mtu 1500");
        // The input hook would see only reassembled datagrams.
        injectFault(
                node,
                "nft add table ip mtu ; add chain ip mtu early { type filter hook prerouting priority 0 ; } ;"
                        + " add rule ip mtu early ip frag-off & 0x3fff != 0 drop",
                "nft delete table ip mtu");
    }

    /** Returns the total number of bytes sent to all nodes. */
    public long bytesSentToNodes() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/net/dev")).stream()
                .map(line -> line.strip().split("[:\\s]+"))
                .filter(fields -> fields[0].startsWith(NAME_PREFIX))
                .mapToLong(fields -> Long.parseLong(fields[TX_BYTES_FIELD]))
                .sum();
    }

    /** Removes all injected faults. */
    public void heal() throws IOException {
        runAll(healCommands);
    }

    /** Removes the bridge and all hosts. */
    @Override
    public void close() throws IOException {
        heal();
        runAll(teardownCommands);
    }

    private void setUp(String line, String undo) throws IOException {
        run(CLIENT_HOST, line);
        teardownCommands.push(new Command(CLIENT_HOST, undo));
    }

    private void injectFault(int host, String line, String undo) throws IOException {
        run(host, line);
        healCommands.push(new Command(host, undo));
    }

    private void runAll(Deque<Command> commands) throws IOException {
        while (!commands.isEmpty()) {
            Command next = commands.pop();
            run(next.host(), next.line());
        }
    }

    private void run(int host, String line) throws IOException {
        Subprocess.run(command(host, List.of(line.split(" "))).toArray(String[]::new));
    }
}
