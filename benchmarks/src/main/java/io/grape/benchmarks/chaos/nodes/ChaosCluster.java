package io.grape.benchmarks.chaos.nodes;

import io.grape.benchmarks.chaos.network.Network;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.NodeProgram;
import io.grape.benchmarks.cluster.NodeYaml;
import io.grape.benchmarks.process.Program;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.Hosts;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.platform.JavaCommand;
import java.io.IOException;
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
public final class ChaosCluster implements AutoCloseable {
    /** JVM options for frequently restarted processes: a small heap and C1 compilation only. */
    public static final List<String> SHORT_LIVED =
            List.of("-Xms32m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private static final long LOOK_NS = 10_000_000;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final LocalCluster cluster;
    private final int founders;
    private final Path directory;
    private final List<NodeFaults> faults = new ArrayList<>();
    private final @Nullable Network network;
    private final Disks kind;
    private final List<Disk> disks = new ArrayList<>();
    private final Set<Integer> paused = new HashSet<>();

    /**
     * Configuration of the nodes.
     *
     * @param jvmOptions JVM options for each process
     * @param groups number of data groups, or 0 for one per node
     * @param configuration maps a node id to YAML sections to append to its configuration
     * @param disks how node storage is provided
     * @param hasNetwork whether to use a {@link Network} instead of loopback
     * @param defect mutant to apply, or null
     */
    public record Build(
            List<String> jvmOptions,
            int groups,
            IntFunction<String> configuration,
            Disks disks,
            boolean hasNetwork,
            @Nullable BrokenBuild defect) {
        /** Returns the production defaults, with limits adjusted for the number of groups. */
        public static Build shipped(List<String> jvmOptions, int groups) {
            return new Build(jvmOptions, groups, _ -> NodeYaml.limitsFor(groups), Disks.SHARED, false, null);
        }

        /** Mutants bypass the launcher, whose AOT cache would load classes before they could be transformed. */
        private List<String> program() {
            if (defect == null) {
                return NodeProgram.of(ChaosNode.class, jvmOptions);
            }
            List<String> options = new ArrayList<>(jvmOptions);
            options.add("-D" + ChaosNode.DEFECT + "=" + defect.commandName());
            return JavaCommand.of(ChaosNode.class.getName(), options);
        }
    }

    private ChaosCluster(LocalCluster cluster, Path directory, Disks kind, @Nullable Network network) {
        this.network = network;
        this.cluster = cluster;
        this.founders = cluster.size();
        this.directory = directory;
        this.kind = kind;
    }

    /**
     * Starts a cluster in an empty directory.
     *
     * @throws IOException if a node cannot be started
     */
    public static ChaosCluster start(Path directory, int nodes, Build build) throws IOException {
        Network network = build.hasNetwork() ? Network.create() : null;
        LocalCluster cluster = LocalCluster.create(
                new ClusterSpec(nodes, directory, build.program(), "force"),
                network == null ? Hosts.LOOPBACK : network,
                false);
        ChaosCluster chaos = new ChaosCluster(cluster, directory, build.disks(), network);
        try {
            for (int node = 1; node <= nodes; node++) {
                Path file = chaos.home(node).resolve("node.yaml");
                NodeYaml.setOfCluster(file, "groups", build.groups());
                Files.writeString(file, build.configuration().apply(node), StandardOpenOption.APPEND);
                chaos.equip(node);
            }
            cluster.startAll();
            return chaos;
        } catch (IOException failed) {
            chaos.close();
            throw failed;
        }
    }

    private void equip(int node) throws IOException {
        faults.add(NodeFaults.open(home(node)));
        disks.add(kind.at(cluster.dataDirectory(node), faults(node)));
        if (network != null) {
            network.add(node);
        }
    }

    private Disk disk(int node) {
        return disks.get(node - 1);
    }

    private Path home(int node) {
        return directory.resolve("node-" + node);
    }

    /**
     * Prepares an additional node without starting it, and returns its id. Ids are never reused.
     *
     * @throws IOException if the node's directory cannot be written
     */
    public int addGuest() throws IOException {
        int node = cluster.addJoining();
        equip(node);
        return node;
    }

    /** Returns the node processes. */
    public LocalCluster processes() {
        return cluster;
    }

    /** Returns the number of initial members, which have the lowest ids. Excludes nodes added later. */
    public int size() {
        return founders;
    }

    /** Returns whether each node has its own network namespace. */
    public boolean hasNetwork() {
        return network != null;
    }

    /** Returns the virtual network. Requires {@link #hasNetwork}. */
    public Network network() {
        return Objects.requireNonNull(network, "no virtual network: the cluster runs on loopback");
    }

    /** Returns the fault controls of a node. */
    public NodeFaults faults(int node) {
        return faults.get(node - 1);
    }

    /**
     * Simulates a power cut by killing a node and discarding its unsynced writes.
     *
     * @param keepsSome whether to lose a random subset of the unsynced sectors instead of all of them
     * @return the number of journal sectors lost
     * @throws IOException if the node's files cannot be written
     */
    public int cutPower(int node, boolean keepsSome, RandomGenerator random) throws IOException {
        cluster.kill(node);
        int lost = UnforcedWrites.cutPower(home(node).resolve(ChaosNode.UNFORCED), keepsSome, random);
        disk(node).cutPower();
        return lost;
    }

    /** Exhausts the free space on a node's disk. */
    public void fillDisk(int node) throws IOException {
        disk(node).fill();
    }

    /** Waits until a node has unsynced writes for a power cut to lose, or until the timeout expires. */
    public void awaitUnforced(int node, Duration timeout) throws IOException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!UnforcedWrites.hasAny(home(node).resolve(ChaosNode.UNFORCED)) && System.nanoTime() < deadlineNs) {
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    /** Kills a node and restarts it on an empty disk. {@link #heal} restores the original disk. */
    public void swapDisk(int node) throws IOException {
        cluster.kill(node);
        disk(node).takeOut();
        Directories.remove(home(node).resolve(ChaosNode.UNFORCED));
        cluster.start(node);
    }

    private void healDisk(int node) throws IOException {
        if (disk(node).isOut()) {
            cluster.kill(node);
            Directories.remove(home(node).resolve(ChaosNode.UNFORCED));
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
            Program.run("kill", "-" + name, Long.toString(cluster.pid(node)));
        } catch (IOException refused) {
            // The node may have exited already. The log check reports unexpected exits.
            if (cluster.isRunning(node)) {
                throw refused;
            }
        }
    }

    /** Blocks messages between a node and all its peers, in one or both directions. */
    public void cutFrom(int node, boolean outgoing, boolean incoming) {
        for (int peer : cluster.nodeIds()) {
            if (peer != node) {
                if (outgoing) {
                    cut(node, peer, true);
                }
                if (incoming) {
                    cut(peer, node, true);
                }
            }
        }
    }

    /** Blocks or unblocks messages from one node to another. */
    public void cut(int from, int to, boolean isCut) {
        faults(from).cut(to, isCut);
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
            } catch (IOException gone) {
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
