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

/** Node processes that can be hurt. One thread. */
public final class ChaosCluster implements AutoCloseable {
    /** Of many short lives on a busy machine: a small heap, and no more compiling than pays. */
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
     * What the nodes are like.
     *
     * @param jvmOptions    of each process
     * @param groups        that hold points; 0 is one for each node
     * @param configuration sections of YAML that are added to that of each, by its id
     * @param disks         under their data
     * @param hasNetwork    whether each has a host in a {@link Network}; else they are on loopback
     * @param defect        that they have, or null
     */
    public record Build(
            List<String> jvmOptions,
            int groups,
            IntFunction<String> configuration,
            Disks disks,
            boolean hasNetwork,
            @Nullable BrokenBuild defect) {
        /** Returns nodes as they are shipped, but for the limits that many groups need. */
        public static Build shipped(List<String> jvmOptions, int groups) {
            return new Build(jvmOptions, groups, _ -> NodeYaml.limitsFor(groups), Disks.SHARED, false, null);
        }

        /** A defect changes a class before it is loaded, and the launcher's cache has them loaded from the start. */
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
     * Starts the nodes on an empty directory.
     *
     * @throws IOException if they cannot be started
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
     * Prepares one node more, which may join; it is numbered after all that there ever were.
     *
     * @throws IOException if its directory cannot be written
     */
    public int addGuest() throws IOException {
        int node = cluster.addJoining();
        equip(node);
        return node;
    }

    /** Returns the processes. */
    public LocalCluster processes() {
        return cluster;
    }

    /** Returns the number of nodes that formed the cluster, which are the first ones; guests come and go. */
    public int size() {
        return founders;
    }

    /** Returns whether the nodes have hosts of their own. */
    public boolean hasNetwork() {
        return network != null;
    }

    /** Returns what lies between the nodes, if they {@link #hasNetwork have that}. */
    public Network network() {
        return Objects.requireNonNull(network, "the nodes are on loopback");
    }

    /** Returns what goes wrong in a node. */
    public NodeFaults faults(int node) {
        return faults.get(node - 1);
    }

    /**
     * Kills a node and takes away what it had not forced.
     *
     * @param keepsSome whether each sector is lost or kept by chance, else all are lost
     * @return sectors of the journal lost
     * @throws IOException if the files cannot be written
     */
    public int cutPower(int node, boolean keepsSome, RandomGenerator random) throws IOException {
        cluster.kill(node);
        int lost = UnforcedWrites.cutPower(home(node).resolve(ChaosNode.UNFORCED), keepsSome, random);
        disk(node).cutPower();
        return lost;
    }

    /** Leaves no room on the disk of a node. */
    public void fillDisk(int node) throws IOException {
        disk(node).fill();
    }

    /** Waits for a moment in which a node has written what it has not forced, so that a power cut can take something. */
    public void awaitUnforced(int node, Duration timeout) throws IOException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!UnforcedWrites.hasAny(home(node).resolve(ChaosNode.UNFORCED)) && System.nanoTime() < deadlineNs) {
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    /** Kills a node and starts it on an empty disk; {@link #heal} puts the old one back. */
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

    /** Starts a node that does not run. */
    public void start(int node) throws IOException {
        if (!cluster.isRunning(node)) {
            cluster.start(node);
        }
    }

    /** Stops a node's process where it is, until {@link #resume}. */
    public void pause(int node) throws IOException {
        signal(node, "STOP");
        paused.add(node);
    }

    /** Lets a paused process go on. */
    public void resume(int node) throws IOException {
        if (paused.remove(node)) {
            signal(node, "CONT");
        }
    }

    private void signal(int node, String name) throws IOException {
        try {
            Program.run("kill", "-" + name, Long.toString(cluster.pid(node)));
        } catch (IOException refused) {
            // A node may have ended by itself, which its log is asked for.
            if (cluster.isRunning(node)) {
                throw refused;
            }
        }
    }

    /** Cuts a node off from its peers, in one direction or both. */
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

    /** Nothing gets from one node to another, in one direction. */
    public void cut(int from, int to, boolean isCut) {
        faults(from).cut(to, isCut);
    }

    /** Ends every fault and starts every node. */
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

    /** Ends the processes, also paused ones. */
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
