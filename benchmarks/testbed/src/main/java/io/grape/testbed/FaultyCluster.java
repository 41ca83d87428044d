package io.grape.testbed;

import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.Hosts;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.platform.JavaCommand;
import io.grape.testbed.network.Network;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.NodeLaunchCommand;
import io.grape.testbed.process.NodeYaml;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** A local cluster of node processes that supports fault injection. Not thread-safe. */
public final class FaultyCluster implements AutoCloseable {
    /** In place of a number of groups, selects the default layout, which an operator can partition. */
    public static final int FULL_COPIES = -1;

    /** Few enough that a change of the layout can finish between faults. */
    private static final int FULL_COPIES_SHARDS = 16;

    /** JVM options for frequently restarted processes: a small heap and C1 compilation only. */
    public static final List<String> FAST_START_JVM_OPTIONS =
            List.of("-Xms32m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private static final long POLL_INTERVAL_NS = 10_000_000;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final LocalCluster cluster;
    private final int initialMemberCount;
    private final Path directory;
    private final List<NodeFaults> faults = new ArrayList<>();
    private final @Nullable Network network;
    private final DiskMode diskMode;
    private final List<Disk> disks = new ArrayList<>();
    private final Set<Integer> paused = new HashSet<>();

    /**
     * Configuration of the nodes.
     *
     * @param jvmOptions JVM options for each process
     * @param groups number of data groups, 0 for one per node, or {@link #FULL_COPIES}
     * @param configuration maps a node id to YAML sections to append to its configuration
     * @param disks how node storage is provided
     * @param hasNetwork whether to use a {@link Network} instead of loopback
     * @param hasTls whether Aeron connections use TLS
     * @param defect mutant to apply, or null
     */
    public record Options(
            List<String> jvmOptions,
            int groups,
            IntFunction<String> configuration,
            DiskMode disks,
            boolean hasNetwork,
            boolean hasTls,
            @Nullable Mutant defect) {
        /** Returns the production defaults, with limits adjusted for the number of groups. */
        public static Options defaults(List<String> jvmOptions, int groups) {
            return new Options(
                    jvmOptions, groups, _ -> NodeYaml.limitsFor(groups), DiskMode.SHARED, false, false, null);
        }

        /** Returns a copy whose nodes serve REST and gRPC, on loopback or within the private {@link Network}. */
        public Options withGateways() {
            List<String> options = new ArrayList<>(jvmOptions);
            options.add("-D" + FaultyNode.HTTP_HOST_PROPERTY + "=" + (hasNetwork ? "0.0.0.0" : "127.0.0.1"));
            return new Options(options, groups, configuration, disks, hasNetwork, hasTls, defect);
        }

        /** Mutants bypass the launcher, whose AOT cache would load classes before they could be transformed. */
        private List<String> launchCommand() {
            if (defect == null) {
                return NodeLaunchCommand.of(FaultyNode.class, jvmOptions);
            }
            List<String> options = new ArrayList<>(jvmOptions);
            options.add("-D" + FaultyNode.DEFECT_PROPERTY + "=" + defect.commandName());
            return JavaCommand.of(FaultyNode.class.getName(), options);
        }
    }

    private FaultyCluster(LocalCluster cluster, Path directory, DiskMode diskMode, @Nullable Network network) {
        this.network = network;
        this.cluster = cluster;
        this.initialMemberCount = cluster.size();
        this.directory = directory;
        this.diskMode = diskMode;
    }

    /**
     * Starts a cluster in an empty directory.
     *
     * @throws IOException if a node cannot be started
     */
    public static FaultyCluster start(Path directory, int nodes, Options options) throws IOException {
        Network network = options.hasNetwork() ? Network.create() : null;
        LocalCluster cluster = LocalCluster.create(
                new ClusterSpec(nodes, directory, options.launchCommand(), "force"),
                network == null ? Hosts.LOOPBACK : network,
                false);
        FaultyCluster chaos = new FaultyCluster(cluster, directory, options.disks(), network);
        try {
            if (options.groups() == FULL_COPIES) {
                cluster.setClusterKey("initial-groups", 1);
                cluster.setClusterKey("shards", FULL_COPIES_SHARDS);
            } else {
                cluster.setClusterKey("groups", options.groups() == 0 ? "per-node" : options.groups());
            }
            for (int node = 1; node <= nodes; node++) {
                Path file = chaos.nodeDirectory(node).resolve("node.yaml");
                Files.writeString(file, options.configuration().apply(node), StandardOpenOption.APPEND);
                chaos.provision(node);
            }
            if (options.hasTls()) {
                cluster.enableTls();
            }
            cluster.startAll();
            return chaos;
        } catch (IOException e) {
            chaos.close();
            throw e;
        }
    }

    private void provision(int node) throws IOException {
        faults.add(NodeFaults.open(nodeDirectory(node)));
        disks.add(diskMode.createDisk(cluster.dataDirectory(node), faults(node)));
        if (network != null) {
            network.addHost(node);
        }
    }

    private Disk disk(int node) {
        return disks.get(node - 1);
    }

    private Path nodeDirectory(int node) {
        return directory.resolve("node-" + node);
    }

    /**
     * Prepares an additional node without starting it, and returns its id. Ids are never reused.
     *
     * @throws IOException if the node's directory cannot be written
     */
    public int addJoiningNode() throws IOException {
        int node = cluster.addJoiningNode();
        provision(node);
        return node;
    }

    /** Returns the node processes. */
    public LocalCluster processes() {
        return cluster;
    }

    /** Returns the number of initial members, which have the lowest ids. Excludes nodes added later. */
    public int size() {
        return initialMemberCount;
    }

    /** Returns whether each node has its own network namespace. */
    public boolean hasNetwork() {
        return network != null;
    }

    /** Returns the virtual network. Requires {@link #hasNetwork}. */
    public Network network() {
        return Objects.requireNonNull(network, "no virtual network: the cluster runs on loopback");
    }

    /** Returns the URL at which this process reaches a node's REST API. */
    public URI httpUrl(int node) {
        return onHostOf(node, URI.create(cluster.httpUrl(node)));
    }

    /** Returns the URL at which this process reaches a node's gRPC API. */
    public URI grpcUrl(int node) {
        return onHostOf(node, URI.create(cluster.grpcUrl(node)));
    }

    private URI onHostOf(int node, URI url) {
        return network == null ? url : URI.create("http://" + network.address(node) + ":" + url.getPort());
    }

    /** Returns the fault controls of a node. */
    public NodeFaults faults(int node) {
        return faults.get(node - 1);
    }

    /**
     * Simulates a power cut by killing a node and discarding its unsynced writes.
     *
     * @param partialLoss whether to lose a random subset of the unsynced sectors instead of all of them
     * @return the number of journal sectors lost
     * @throws IOException if the node's files cannot be written
     */
    public int cutPower(int node, boolean partialLoss, RandomGenerator random) throws IOException {
        cluster.kill(node);
        int lostSectors = UnsyncedWrites.cutPower(
                nodeDirectory(node).resolve(FaultyNode.UNSYNCED_DIRECTORY), partialLoss, random);
        disk(node).cutPower();
        return lostSectors;
    }

    /** Exhausts the free space on a node's disk. */
    public void fillDisk(int node) throws IOException {
        disk(node).fill();
    }

    /** Waits until a node has unsynced writes for a power cut to lose, or until the timeout expires. */
    public void awaitUnsyncedWrites(int node, Duration timeout) throws IOException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!UnsyncedWrites.hasAny(nodeDirectory(node).resolve(FaultyNode.UNSYNCED_DIRECTORY))
                && System.nanoTime() < deadlineNs) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    /** Kills a node and restarts it on an empty disk. {@link #heal} restores the original disk. */
    public void swapDisk(int node) throws IOException {
        cluster.kill(node);
        disk(node).eject();
        Directories.deleteRecursively(nodeDirectory(node).resolve(FaultyNode.UNSYNCED_DIRECTORY));
        cluster.start(node);
    }

    /** Kills a node, replaces its disk permanently with an empty one, and restarts it. */
    public void wipeDisk(int node) throws IOException {
        cluster.kill(node);
        disk(node).close();
        Directories.deleteRecursively(cluster.dataDirectory(node));
        Directories.deleteRecursively(nodeDirectory(node).resolve(FaultyNode.UNSYNCED_DIRECTORY));
        disks.set(node - 1, diskMode.createDisk(cluster.dataDirectory(node), faults(node)));
        cluster.start(node);
    }

    private void healDisk(int node) throws IOException {
        if (disk(node).isEjected()) {
            cluster.kill(node);
            Directories.deleteRecursively(nodeDirectory(node).resolve(FaultyNode.UNSYNCED_DIRECTORY));
        }
        disk(node).heal();
    }

    /** Starts a node unless it is already running. */
    public void start(int node) throws IOException {
        if (!cluster.isRunning(node)) {
            cluster.start(node);
        }
    }

    /** Suspends a node with SIGSTOP until {@link #resume}. */
    public void pause(int node) throws IOException {
        signal(node, "STOP");
        paused.add(node);
    }

    /** Resumes a paused node. */
    public void resume(int node) throws IOException {
        if (paused.remove(node)) {
            signal(node, "CONT");
        }
    }

    private void signal(int node, String name) throws IOException {
        try {
            Subprocess.run("kill", "-" + name, Long.toString(cluster.pid(node)));
        } catch (IOException e) {
            // The node may have exited already. The log check reports unexpected exits.
            if (cluster.isRunning(node)) {
                throw e;
            }
        }
    }

    /** Blocks messages between a node and all its peers, in one or both directions. */
    public void isolate(int node, boolean outgoing, boolean incoming) {
        for (int peer : cluster.nodeIds()) {
            if (peer != node) {
                if (outgoing) {
                    setLinkBlocked(node, peer, true);
                }
                if (incoming) {
                    setLinkBlocked(peer, node, true);
                }
            }
        }
    }

    /** Blocks or unblocks messages from one node to another. */
    public void setLinkBlocked(int from, int to, boolean blocked) {
        faults(from).setBlocked(to, blocked);
    }

    /** Removes all faults and restarts any stopped nodes. */
    public void heal() throws IOException {
        for (int node : Set.copyOf(paused)) {
            resume(node);
        }
        faults.forEach(NodeFaults::heal);
        if (network != null) {
            network.heal();
        }
        for (int node : cluster.nodeIds()) {
            healDisk(node);
            start(node);
        }
    }

    /** Stops all nodes, including paused ones, and releases their disks and network. */
    @Override
    public void close() {
        for (int node : Set.copyOf(paused)) {
            try {
                resume(node);
            } catch (IOException e) {
                cluster.kill(node);
            }
        }
        for (int node : cluster.nodeIds()) {
            cluster.stop(node, STOP_TIMEOUT);
        }
        cluster.close();
        CloseHelper.closeAll(disks);
        CloseHelper.close(network);
    }
}
