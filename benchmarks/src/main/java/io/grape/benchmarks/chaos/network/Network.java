package io.grape.benchmarks.chaos.network;

import io.grape.benchmarks.process.Program;
import io.grape.cli.demo.cluster.Hosts;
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
 * A network namespace for each node, with an address of its own and a link of 1,500 bytes to a bridge. The clients are where the bridge is, in the
 * namespace of this process. Its faults lie below Aeron, so they reach all streams, their flow control and their time-outs.
 *
 * <p>This process must have been started by {@code bin/own-network}: the network of the machine is never touched, and nothing outlives the
 * processes. One at a time; one thread.
 */
public final class Network implements Hosts, Closeable {
    /** In place of a node: the host of this process. */
    public static final int CLIENTS = 0;

    /** Set aside for benchmarks by RFC 2544, appendix C.2.2. */
    private static final String SUBNET = "198.18.0.";

    private static final int CLIENTS_IN_SUBNET = 254;
    private static final String FILTER =
            "nft add table ip chaos ; add chain ip chaos in { type filter hook input priority 0 ; }";

    /** How the names of namespaces begin, and those of their ports at the bridge. */
    private static final String NODE = "node";

    /** Field of an interface's line in {@code proc_net(5)}. */
    private static final int TRANSMITTED_BYTES = 9;

    private final Deque<Command> healing = new ArrayDeque<>();
    private final Deque<Command> removing = new ArrayDeque<>();

    private record Command(int host, String line) {}

    private Network() {}

    /** Returns whether this process has a network namespace to itself. */
    public static boolean isOurs() throws IOException {
        String named = System.getenv("GRAPE_OWN_NETWORK");
        return named != null
                && named.equals(
                        Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString());
    }

    /**
     * Makes the bridge.
     *
     * @throws IOException if the network is the machine's, or with what the system said
     */
    public static Network create() throws IOException {
        if (!isOurs()) {
            throw new IOException("this is the network of the machine; start the process by bin/own-network");
        }
        Network network = new Network();
        // Without an address of its own a bridge takes that of a port, and changes it when nodes come.
        network.make("ip link add switch address 02:00:00:00:00:01 type bridge", "ip link delete switch");
        network.run(CLIENTS, "ip address add " + network.address(CLIENTS) + "/24 dev switch");
        network.run(CLIENTS, "ip link set switch up");
        network.make(FILTER, "nft delete table ip chaos");
        return network;
    }

    /** Makes the host of a node. */
    public void add(int node) throws IOException {
        String name = name(node);
        make("ip netns add " + name, "ip netns delete " + name);
        make("ip link add " + name + " type veth peer name eth0 netns " + name, "ip link delete " + name);
        run(CLIENTS, "ip link set " + name + " master switch up");
        run(node, "ip address add " + address(node) + "/24 dev eth0");
        run(node, "ip link set eth0 up");
        run(node, "ip link set lo up");
        run(node, FILTER);
    }

    private static String name(int node) {
        return NODE + node;
    }

    @Override
    public String address(int host) {
        return SUBNET + (host == CLIENTS ? CLIENTS_IN_SUBNET : host);
    }

    /** Not by {@code ip netns exec}, whose process would hold on to a copy of every mount, the disks of the other nodes among them. */
    @Override
    public List<String> command(int host, List<String> program) {
        return host == CLIENTS
                ? program
                : Stream.concat(Stream.of("nsenter", "--net=/run/netns/" + name(host)), program.stream())
                        .toList();
    }

    /** Decides what becomes of datagrams from some hosts to others, until {@link #heal}. */
    public void filter(Collection<Integer> from, Collection<Integer> to, Fate fate) throws IOException {
        String senders = from.stream().map(this::address).collect(Collectors.joining(","));
        for (int host : to) {
            hurt(
                    host,
                    "nft add rule ip chaos in ip protocol udp ip saddr { " + senders + " } " + fate.rule(),
                    "nft flush chain ip chaos in");
        }
    }

    /** Takes the interface of a node down, until {@link #heal}: each of its calls to send fails. */
    public void takeDown(int node) throws IOException {
        hurt(node, "ip link set eth0 down", "ip link set eth0 up");
    }

    /** Leaves some hosts without a route to a node, until {@link #heal}: their calls to send fail, but only those for that node. */
    public void withdrawRoute(Collection<Integer> from, int node) throws IOException {
        for (int host : from) {
            hurt(host, "ip route add unreachable " + address(node), "ip route delete unreachable " + address(node));
        }
    }

    /** Narrows the link of a node both ways, until {@link #heal}: datagrams wait for up to 0.2 s, and what would wait longer is lost. */
    public void narrow(int node, int megabits) throws IOException {
        String bucket = " root tbf rate " + megabits + "mbit burst 16kb latency 200ms";
        hurt(node, "tc qdisc add dev eth0" + bucket, "tc qdisc delete dev eth0 root");
        hurt(CLIENTS, "tc qdisc add dev " + name(node) + bucket, "tc qdisc delete dev " + name(node) + " root");
    }

    /** Returns the bytes that the links have carried to all nodes so far. */
    public long carriedBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/net/dev")).stream()
                .map(line -> line.strip().split("[:\\s]+"))
                .filter(fields -> fields[0].startsWith(NODE))
                .mapToLong(fields -> Long.parseLong(fields[TRANSMITTED_BYTES]))
                .sum();
    }

    /** Ends every fault. */
    public void heal() throws IOException {
        runAll(healing);
    }

    /** Removes the bridge and all hosts. */
    @Override
    public void close() throws IOException {
        heal();
        runAll(removing);
    }

    private void make(String line, String undo) throws IOException {
        run(CLIENTS, line);
        removing.push(new Command(CLIENTS, undo));
    }

    private void hurt(int host, String line, String undo) throws IOException {
        run(host, line);
        healing.push(new Command(host, undo));
    }

    private void runAll(Deque<Command> commands) throws IOException {
        while (!commands.isEmpty()) {
            Command next = commands.pop();
            run(next.host(), next.line());
        }
    }

    private void run(int host, String line) throws IOException {
        Program.run(command(host, List.of(line.split(" "))).toArray(String[]::new));
    }
}
