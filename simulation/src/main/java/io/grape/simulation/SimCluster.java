package io.grape.simulation;

import io.grape.codecs.FaultException;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.membership.Membership;
import io.grape.simulation.check.ClusterChecker;
import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.simulation.node.NodeSettings;
import io.grape.simulation.node.ReplicaTracer;
import io.grape.simulation.node.SimNode;
import io.grape.simulation.workload.SimClient;
import io.grape.simulation.workload.WorkloadListener;
import io.grape.simulation.world.VirtualClock;
import io.grape.simulation.world.VirtualNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster of nodes and clients on a virtual network.
 *
 * <p>Time advances in steps of random length. Each step injects the faults that are due, delivers packets, runs one
 * duty cycle of every node, starting at a random one, and then runs the clients. Invariants are checked after each
 * node's cycle. Not thread-safe.
 */
final class SimCluster {
    private static final long MS = 1_000_000;
    private static final long MIN_STEP_NS = 200_000;
    private static final long MAX_STEP_NS = 800_000;

    /** The step length is multiplied for every this many groups, because each group is checked after each cycle. */
    private static final int GROUPS_A_STEP = 256;

    private static final long SUPERVISOR_NS = 100 * MS;
    private static final long MEMBERS_NS = 50 * MS;
    private static final long MOVES_STREAM = 0x6D6F_7665_7321L;

    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network;
    private final SplittableRandom random;
    private final ClusterChecker checker;
    private final int groups;
    private final HistoryRecorder history = new HistoryRecorder(1024);
    private final List<SimNode> nodes = new ArrayList<>();
    private final List<SimClient> clients = new ArrayList<>();
    private final FaultActor actor;
    private final MoveActor moves;
    private final PlacementActor placement;
    private final SimulationConfig config;
    private final boolean[] isAbsent;
    private final FaultScript script;
    private final Trace trace;
    private final long[] supervisorAtNs;
    private int nextFault;
    private long membersAtNs;
    private long steps;
    private long starts;
    private long victims;

    /**
     * Creates a cluster with all nodes stopped.
     *
     * @param seed source of all randomness
     * @param script faults to inject
     * @param isTraced whether to record a text trace
     * @param tracer observer of all replicas
     */
    SimCluster(SimulationConfig config, long seed, FaultScript script, boolean isTraced, ReplicaTracer tracer) {
        SplittableRandom root = new SplittableRandom(seed);
        this.network = new VirtualNetwork(clock, root.split());
        network.refusing(VirtualNetwork.Refusing.ofSeed(seed));
        this.random = root.split();
        this.script = script;
        this.trace = new Trace(isTraced, clock);
        this.actor = new FaultActor(this, network);
        this.config = config;
        this.groups = config.groupCapacity() + 1;
        this.supervisorAtNs = new long[config.allNodes()];
        this.isAbsent = new boolean[config.allNodes()];
        NodeSettings settings = new NodeSettings(
                config.allNodes(),
                config.nodes(),
                config.groups(),
                config.groupCapacity(),
                config.placement().replicas(),
                config.shards(),
                hasLeases(seed),
                config.defect());
        this.moves = new MoveActor(this, new SplittableRandom(seed ^ MOVES_STREAM));
        this.placement = new PlacementActor(
                this, IntStream.range(0, config.nodes()).boxed().toList());
        this.checker = new ClusterChecker(groups, settings.firstTable(), moves.log(), placement.log());
        for (int i = 0; i < config.allNodes(); i++) {
            isAbsent[i] = i >= config.nodes();
            SimNode node = new SimNode(settings, i, clock, network, checker, tracer, root.split());
            nodes.add(node);
            checker.watch(node);
        }
        for (int i = 0; i < config.clients(); i++) {
            clients.add(new SimClient(
                    Fault.FIRST_CLIENT + i, config.allNodes(), clock, network, history, new Listener(), root.split()));
        }
    }

    /**
     * Enables lease reads for one seed in four. Leases are safe only without clock jumps, which the other seeds test.
     */
    static boolean hasLeases(long seed) {
        return seed % 4 == 0;
    }

    /** Forwards client acknowledgements to the checker. */
    private final class Listener implements WorkloadListener {
        @Override
        public LongUnaryOperator onAcknowledged(
                int collectionId, int groupId, long clientId, long sequence, long index) {
            tell(() -> "client " + clientId + ": write " + sequence + " is entry " + index + " of group " + groupId);
            return checker.acknowledged(collectionId, groupId, clientId, sequence, index);
        }

        @Override
        public long position(int groupId, int collectionId, long key, long index) {
            return checker.position(groupId, collectionId, key, index);
        }
    }

    /** Adds a line to the trace if tracing is enabled. */
    void tell(Supplier<String> line) {
        trace.add(line);
    }

    PlacementActor placement() {
        return placement;
    }

    /** Adds the node's machine to the simulation and starts its process. */
    void admit(int nodeId) {
        if (isAbsent[nodeId]) {
            isAbsent[nodeId] = false;
            start(nodeId);
        }
    }

    /** Returns whether the node's machine exists, whether or not its process is running. */
    boolean isThere(int nodeId) {
        return !isAbsent[nodeId];
    }

    /** Shuts the node's machine down permanently. */
    void dismiss(int nodeId) {
        crash(nodeId, false);
        isAbsent[nodeId] = true;
    }

    MoveActor moves() {
        return moves;
    }

    /** Returns the ids of all nodes. */
    List<Integer> allNodes() {
        return nodes.stream().map(SimNode::nodeId).toList();
    }

    /** Crashes a running node on behalf of a step-triggered fault and schedules its restart. */
    void strike(int nodeId, boolean power, long pauseNs) {
        if (nodes.get(nodeId).isUp()) {
            victims++;
            crash(nodeId, power);
            supervisorAtNs[nodeId] = clock.nanoTime() + pauseNs;
        }
    }

    /** Returns the number of crashes caused by step-triggered faults. */
    long victims() {
        return victims;
    }

    /** Returns whether every provisioned node is running. */
    boolean areAllUp() {
        return nodes.stream().allMatch(node -> node.isUp() || isAbsent[node.nodeId()]);
    }

    /** Injects a fault immediately. */
    void act(Fault fault) {
        trace.add(() -> "fault " + fault);
        actor.act(fault);
    }

    /** Starts every node. */
    void startAll() {
        for (SimNode node : nodes) {
            start(node.nodeId());
        }
    }

    int nodes() {
        return nodes.size();
    }

    SimNode node(int nodeId) {
        return nodes.get(nodeId);
    }

    List<SimClient> clients() {
        return clients;
    }

    ClusterChecker checker() {
        return checker;
    }

    HistoryRecorder history() {
        return history;
    }

    long nowNs() {
        return clock.nanoTime();
    }

    List<String> trace() {
        return trace.lines();
    }

    /** Starts a provisioned node, unless it is already running or has failed on a corrupt disk. */
    void start(int nodeId) {
        SimNode node = nodes.get(nodeId);
        if (node.state() != SimNode.State.DOWN || isAbsent[nodeId]) {
            return;
        }
        starts++;
        supervisorAtNs[nodeId] = 0;
        FaultException refused = node.start();
        if (refused == null) {
            trace.add(() -> "node " + nodeId + " started, incarnation " + node.incarnation());
            checker.started(nodeId);
            return;
        }
        trace.add(() -> "node " + nodeId + " failed to start: " + refused.code() + " " + refused.getMessage());
        if (node.state() == SimNode.State.DAMAGED && !node.disk().isDamaged()) {
            throw new Violation(
                    Violation.Rule.NODE_FAILURE,
                    "node " + nodeId + " reported corruption on an intact disk: " + refused.getMessage(),
                    refused);
        }
        supervisorAtNs[nodeId] = clock.nanoTime() + SUPERVISOR_NS;
    }

    void crash(int nodeId, boolean power) {
        trace.add(() -> "node " + nodeId + (power ? " lost power" : " killed"));
        nodes.get(nodeId).crash(power);
    }

    /** Returns the number of groups, including the metadata group. */
    int groups() {
        return groups;
    }

    /** Returns the group's leader with the highest term, or null if there is none. */
    @Nullable
    SimNode leader(int groupId) {
        SimNode leader = null;
        for (SimNode node : nodes) {
            if (FaultActor.leads(node, groupId)
                    && (leader == null
                            || node.raft(groupId).term() > leader.raft(groupId).term())) {
                leader = node;
            }
        }
        return leader;
    }

    /** Runs steps until virtual time reaches {@code endNs}. */
    void runUntil(long endNs) {
        while (clock.nanoTime() < endNs) {
            step();
        }
    }

    /** Advances the simulation by one step. */
    void step() {
        long stepNs = MIN_STEP_NS + random.nextLong(MAX_STEP_NS - MIN_STEP_NS);
        clock.advance(stepNs * Math.ceilDiv(config.groups(), GROUPS_A_STEP));
        while (nextFault < script.size() && script.faults().get(nextFault).atMs() * MS <= clock.nanoTime()) {
            act(script.faults().get(nextFault++).fault());
        }
        placement.turn(clock.nanoTime());
        network.deliver(this::deliver);
        int first = random.nextInt(nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            turn((first + i) % nodes.size());
        }
        for (SimClient client : clients) {
            client.turn();
        }
    }

    private void deliver(int from, int to, int channel, byte[] bytes) {
        checker.mix(clock.nanoTime(), from, to, channel, bytes.length);
        if (to >= Fault.FIRST_CLIENT) {
            clients.get(to - Fault.FIRST_CLIENT).arrived(bytes);
        } else if (nodes.get(to).isUp()) {
            nodes.get(to).arrived(channel, bytes);
        } else {
            network.onClosedPort(from, to);
        }
    }

    private void turn(int nodeId) {
        SimNode node = nodes.get(nodeId);
        if (!node.isUp()) {
            if (supervisorAtNs[nodeId] != 0 && clock.nanoTime() >= supervisorAtNs[nodeId]) {
                start(nodeId);
            }
            return;
        }
        if (node.isPaused()) {
            return;
        }
        steps++;
        checker.beforeTurn(nodeId);
        FaultException fault = turn(node);
        // Check even after a fault: work done earlier in the cycle may already be visible to other nodes.
        checker.afterTurn(nodeId);
        trace.addRoles(node, groups);
        if (fault != null) {
            trace.add(() -> "node " + nodeId + " stopped: " + fault.getMessage());
            node.crash(false);
            supervisorAtNs[nodeId] = clock.nanoTime() + SUPERVISOR_NS;
        }
        placement.look(node);
        moves.strikeWhatIsDue();
        placement.strikeWhatIsDue();
    }

    private static @Nullable FaultException turn(SimNode node) {
        try {
            return node.turn();
        } catch (IllegalStateException broken) {
            if (broken.getCause() instanceof Violation violation) {
                throw violation;
            }
            throw new Violation(Violation.Rule.NODE_FAILURE, String.valueOf(broken.getMessage()), broken);
        }
    }

    /** Clears all faults: restores links, frees disk space and restarts every node that needs no manual repair. */
    void heal() {
        trace.add(() -> "all faults healed");
        nextFault = script.size();
        moves.disarm();
        placement.disarm();
        network.heal();
        network.chunkLoss().end();
        for (SimNode node : nodes) {
            node.disk().full(false);
            node.disk().noFailure();
            node.resume();
            node.slowForces(0);
            node.clock().drift(0);
            start(node.nodeId());
        }
    }

    /** Describes unfinished placement work for a failure message; empty if there is none. */
    String unrest() {
        return config.placement().isOn() && !placement.isAtRest() ? "; " + placement.unrest() : "";
    }

    /** Returns whether every group has a leader and all running members have applied its entire log. */
    boolean isConverged() {
        for (int groupId = 0; groupId < groups; groupId++) {
            boolean isThere = !config.placement().isOn() || placement.knows(groupId);
            if (isThere && !isConverged(groupId)) {
                return false;
            }
        }
        return true;
    }

    private boolean isConverged(int groupId) {
        SimNode leader = leader(groupId);
        if (leader == null) {
            return false;
        }
        RaftGroup raft = leader.raft(groupId);
        long index = raft.commitIndex();
        Membership members = raft.membership();
        for (SimNode node : nodes) {
            if (node.isUp() && members.isMember(node.nodeId()) && node.appliedIndex(groupId) < index) {
                return false;
            }
        }
        return index == raft.lastIndex() && !members.isJoint();
    }

    /** Periodically requests that every node be a voter in every group, and returns whether that is the case. */
    boolean restoreMembers() {
        boolean isDue = clock.nanoTime() >= membersAtNs;
        membersAtNs = isDue ? clock.nanoTime() + MEMBERS_NS : membersAtNs;
        Membership all = Membership.ofVoters(allNodes());
        boolean isRestored = true;
        for (int groupId = 0; groupId < groups; groupId++) {
            SimNode leader = leader(groupId);
            boolean isWhole =
                    leader != null && leader.raft(groupId).membership().equals(all);
            isRestored &= isWhole;
            if (isDue && !isWhole) {
                actor.changeMembers(groupId, (1 << nodes.size()) - 1, 0);
            }
        }
        return isRestored;
    }

    /** Checks every replica's shard ownership and rows. Call after all migrations have finished. */
    void checkShards() {
        for (SimNode node : nodes) {
            for (int groupId = 1; node.isUp() && groupId < groups; groupId++) {
                // Skip removed replicas, which retain stale state.
                if (!config.placement().isOn() || placement.knows(groupId, node.nodeId())) {
                    checker.checkEnd(node.nodeId(), groupId, node.table(), node.state(groupId));
                }
            }
        }
    }

    /** Returns the statistics of the run so far. */
    RunCounts counts() {
        long operations = clients.stream().mapToLong(SimClient::completed).sum();
        return new RunCounts(
                steps,
                clock.nanoTime(),
                checker.committed(),
                checker.acknowledged(),
                operations,
                checker.elections(),
                starts,
                nodes.stream().mapToLong(SimNode::installedSnapshots).sum(),
                network.sent(),
                checker.moved(),
                checker.aborted(),
                moves.struck() + placement.struck(),
                placement.moved());
    }
}
