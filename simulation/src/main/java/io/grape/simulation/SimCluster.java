package io.grape.simulation;

import io.grape.common.FaultException;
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
import io.grape.simulation.workload.AtomicHistory;
import io.grape.simulation.workload.AtomicWorkload;
import io.grape.simulation.workload.Documents;
import io.grape.simulation.workload.RetainedPoints;
import io.grape.simulation.workload.SimClient;
import io.grape.simulation.workload.WorkloadListener;
import io.grape.simulation.world.VirtualClock;
import io.grape.simulation.world.VirtualNetwork;
import io.grape.simulation.world.WallClocks;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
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
final class SimCluster implements AutoCloseable {
    private static final long MS = 1_000_000;
    private static final long MIN_STEP_NS = 200_000;
    private static final long MAX_STEP_NS = 800_000;

    /** The step length is multiplied for every this many groups, because each group is checked after each cycle. */
    private static final int GROUPS_PER_STEP = 256;

    /** More groups would need too many files. */
    private static final int MAX_MAPPED_GROUPS = 16;

    private static final double MAX_DEVIATION = 0.1;
    private static final long RESTART_DELAY_NS = 100 * MS;
    private static final long MEMBERSHIP_RETRY_NS = 50 * MS;
    private static final long MIGRATION_SEED_SALT = 0x6D6F_7665_7321L;

    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network;
    private final SplittableRandom random;
    private final ClusterChecker checker;
    private final int groups;
    private final HistoryRecorder history = new HistoryRecorder(1024);
    private final List<SimNode> nodes = new ArrayList<>();
    private final List<SimClient> clients = new ArrayList<>();
    private final Documents documents;
    private final List<AtomicHistory> atomicHistories;
    private final WallClocks wallClocks;
    private final RetainedPoints retainedPoints;
    private final FaultInjector injector;
    private final DamageInjector damage;
    private final MigrationOperator migrations;
    private final PlacementOperator placement;
    private final SimulationConfig config;
    private final boolean[] isAbsent;
    private final FaultScript script;
    private final Trace trace;
    private final long[] restartAtNs;
    private int nextFault;
    private long nextMembershipRetryNs;
    private long steps;
    private long starts;
    private long stepCrashes;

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
        network.icmpMode(VirtualNetwork.IcmpMode.ofSeed(seed));
        this.random = root.split();
        this.script = script;
        this.trace = new Trace(isTraced, clock);
        this.injector = new FaultInjector(this, network);
        this.config = config;
        this.damage = new DamageInjector(this, config.placement().replicas());
        this.documents = new Documents(config.shards());
        this.atomicHistories = AtomicWorkload.histories(config.groupCapacity(), config.shards());
        this.wallClocks = new WallClocks(clock, config.totalNodes(), root.split());
        this.retainedPoints = new RetainedPoints(wallClocks, config.shards());
        this.groups = config.groupCapacity() + 1;
        this.restartAtNs = new long[config.totalNodes()];
        this.isAbsent = new boolean[config.totalNodes()];
        NodeSettings settings = new NodeSettings(
                config.totalNodes(),
                config.nodes(),
                config.groups(),
                config.groupCapacity(),
                config.placement().replicas(),
                config.placement().layouts() > 0,
                config.placement().rebalances(),
                config.shards(),
                hasLeases(seed),
                hasMappedStores(seed) && config.groups() <= MAX_MAPPED_GROUPS,
                config.defect());
        this.migrations = new MigrationOperator(this, new SplittableRandom(seed ^ MIGRATION_SEED_SALT));
        this.placement = new PlacementOperator(
                this, IntStream.range(0, config.nodes()).boxed().toList());
        this.checker = new ClusterChecker(
                groups, settings.initialTable(), migrations.tracker(), placement.tracker(), wallClocks);
        for (int i = 0; i < config.totalNodes(); i++) {
            isAbsent[i] = i >= config.nodes();
            SimNode node = new SimNode(settings, i, clock, wallClocks.of(i), network, checker, tracer, root.split());
            nodes.add(node);
            checker.register(node);
        }
        for (int i = 0; i < config.clients(); i++) {
            clients.add(new SimClient(
                    Fault.FIRST_CLIENT + i,
                    config.totalNodes(),
                    clock,
                    network,
                    history,
                    documents,
                    atomicHistories,
                    retainedPoints,
                    new Listener(),
                    root.split()));
        }
        clients.getFirst().load(config.placement().points());
    }

    /**
     * Enables lease reads for one seed in four. Leases are safe only without clock jumps, which the other seeds test.
     */
    static boolean hasLeases(long seed) {
        return seed % 4 == 0;
    }

    /** Uses the production stores for one seed in seven. The others keep points in memory, which is faster. */
    static boolean hasMappedStores(long seed) {
        return seed % 7 == 0;
    }

    /** Stops all nodes, which deletes their temporary files. */
    @Override
    public void close() {
        nodes.forEach(node -> node.crash(false));
    }

    /** Forwards client acknowledgements to the checker. */
    private final class Listener implements WorkloadListener {
        @Override
        public LongUnaryOperator onAcknowledged(
                int collectionId, int groupId, long clientId, long sequence, long index) {
            addTrace(
                    () -> "client " + clientId + ": write " + sequence + " is entry " + index + " of group " + groupId);
            return checker.acknowledged(collectionId, groupId, clientId, sequence, index);
        }

        @Override
        public boolean serves(int groupId, int collectionId, long key, long index) {
            return checker.serves(groupId, collectionId, key, index);
        }

        @Override
        public long position(int groupId, int collectionId, long key, long index) {
            return checker.position(groupId, collectionId, key, index);
        }
    }

    /** Adds a line to the trace if tracing is enabled. */
    void addTrace(Supplier<String> line) {
        trace.add(line);
    }

    WallClocks wallClocks() {
        return wallClocks;
    }

    DamageInjector damage() {
        return damage;
    }

    PlacementOperator placement() {
        return placement;
    }

    /** Adds the node's machine to the simulation and starts its process. */
    void provision(int nodeId) {
        if (isAbsent[nodeId]) {
            isAbsent[nodeId] = false;
            start(nodeId);
        }
    }

    /** Returns whether the node's machine exists, whether or not its process is running. */
    boolean isProvisioned(int nodeId) {
        return !isAbsent[nodeId];
    }

    /** Shuts the node's machine down permanently. */
    void decommission(int nodeId) {
        crash(nodeId, false);
        isAbsent[nodeId] = true;
    }

    MigrationOperator migrations() {
        return migrations;
    }

    /** Returns the ids of all nodes. */
    List<Integer> allNodes() {
        return nodes.stream().map(SimNode::nodeId).toList();
    }

    /** Crashes a running node on behalf of a step-triggered fault and schedules its restart. */
    void crashAndScheduleRestart(int nodeId, boolean powerLoss, long downtimeNs) {
        if (nodes.get(nodeId).isUp()) {
            stepCrashes++;
            crash(nodeId, powerLoss);
            restartAtNs[nodeId] = clock.nanoTime() + downtimeNs;
        }
    }

    /** Returns the number of crashes caused by step-triggered faults. */
    long stepCrashes() {
        return stepCrashes;
    }

    /** Returns whether every provisioned node is running. */
    boolean areAllUp() {
        return nodes.stream().allMatch(node -> node.isUp() || isAbsent[node.nodeId()]);
    }

    /** Injects a fault immediately. */
    void inject(Fault fault) {
        trace.add(() -> "fault " + fault);
        injector.inject(fault);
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
        restartAtNs[nodeId] = 0;
        FaultException startFailure = node.start();
        if (startFailure == null) {
            trace.add(() -> "node " + nodeId + " started, incarnation " + node.incarnation());
            checker.onStarted(nodeId);
            return;
        }
        trace.add(
                () -> "node " + nodeId + " failed to start: " + startFailure.code() + " " + startFailure.getMessage());
        if (node.state() == SimNode.State.CORRUPT && !node.disk().isCorrupt()) {
            throw new Violation(
                    Violation.Invariant.NODE_FAILURE,
                    "node " + nodeId + " reported corruption on an intact disk: " + startFailure.getMessage(),
                    startFailure);
        }
        restartAtNs[nodeId] = clock.nanoTime() + RESTART_DELAY_NS;
    }

    void crash(int nodeId, boolean powerLoss) {
        trace.add(() -> "node " + nodeId + (powerLoss ? " lost power" : " killed"));
        nodes.get(nodeId).crash(powerLoss);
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
            if (FaultInjector.isLeader(node, groupId)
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

    /** Runs steps until a condition holds, and reports a liveness violation if that takes too long. */
    void await(String description, long timeoutNs, BooleanSupplier condition) {
        long deadlineNs = nowNs() + timeoutNs;
        while (!condition.getAsBoolean()) {
            if (nowNs() > deadlineNs) {
                throw new Violation(
                        Violation.Invariant.LIVENESS,
                        "timed out after " + timeoutNs / MS + " ms waiting for " + description + describeUnsettled());
            }
            step();
        }
    }

    /** Advances the simulation by one step. */
    void step() {
        long stepNs = MIN_STEP_NS + random.nextLong(MAX_STEP_NS - MIN_STEP_NS);
        clock.advance(stepNs * Math.ceilDiv(config.groups(), GROUPS_PER_STEP));
        while (nextFault < script.size() && script.faults().get(nextFault).atMs() * MS <= clock.nanoTime()) {
            inject(script.faults().get(nextFault++).fault());
        }
        placement.doWork(clock.nanoTime());
        damage.doWork();
        network.deliver(this::deliver);
        int first = random.nextInt(nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            runCycle((first + i) % nodes.size());
        }
        for (SimClient client : clients) {
            client.doWork();
        }
    }

    private void deliver(int from, int to, int channel, byte[] bytes) {
        checker.mix(clock.nanoTime(), from, to, channel, bytes.length);
        if (to >= Fault.FIRST_CLIENT) {
            clients.get(to - Fault.FIRST_CLIENT).onPacket(bytes);
        } else if (nodes.get(to).isUp()) {
            nodes.get(to).onPacket(from, channel, bytes);
        } else {
            network.onClosedPort(from, to);
        }
    }

    private void runCycle(int nodeId) {
        SimNode node = nodes.get(nodeId);
        if (!node.isUp()) {
            if (restartAtNs[nodeId] != 0 && clock.nanoTime() >= restartAtNs[nodeId]) {
                start(nodeId);
            }
            return;
        }
        if (node.isPaused()) {
            return;
        }
        steps++;
        checker.beforeCycle(nodeId);
        FaultException fault = runCycle(node);
        // Check even after a fault: work done earlier in the cycle may already be visible to other nodes.
        checker.afterCycle(nodeId);
        trace.addRoleChanges(node, groups);
        if (fault != null) {
            trace.add(() -> "node " + nodeId + " stopped: " + fault.getMessage());
            node.crash(false);
            restartAtNs[nodeId] = clock.nanoTime() + RESTART_DELAY_NS;
        } else {
            node.runLifecycle();
            checker.afterLifecycle(nodeId);
        }
        placement.pollUnloggedStages(node);
        migrations.injectPendingFaults();
        placement.injectPendingFaults();
    }

    private static @Nullable FaultException runCycle(SimNode node) {
        try {
            return node.runCycle();
        } catch (IllegalStateException failure) {
            if (failure.getCause() instanceof Violation violation) {
                throw violation;
            }
            throw new Violation(Violation.Invariant.NODE_FAILURE, String.valueOf(failure.getMessage()), failure);
        }
    }

    /** Clears all faults: restores links, frees disk space and restarts every node that needs no manual repair. */
    void heal() {
        trace.add(() -> "all faults healed");
        nextFault = script.size();
        migrations.disarm();
        placement.disarm();
        damage.disarm();
        network.heal();
        network.chunkLoss().stop();
        network.catalogLoss().stop();
        for (SimNode node : nodes) {
            node.disk().setFull(false);
            node.disk().clearPendingFailure();
            node.resume();
            node.setExtraSyncLatency(0);
            node.clock().drift(0);
            wallClocks.setOffset(node.nodeId(), 0);
            start(node.nodeId());
        }
    }

    /** Describes unfinished placement work for a failure message; empty if there is none. */
    String describeUnsettled() {
        return config.placement().isEnabled() && !placement.isSettled() ? "; " + placement.describeUnsettled() : "";
    }

    /** Returns whether every group has a leader and all running members have applied its entire log. */
    boolean isConverged() {
        for (int groupId = 0; groupId < groups; groupId++) {
            boolean exists = !config.placement().isEnabled() || placement.isRegistered(groupId);
            if (exists && !isConverged(groupId)) {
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

    /** Returns whether the metadata leader knows the endpoint of every running member that has moved. */
    boolean areEndpointsRegistered() {
        SimNode leader = leader(HostedGroups.METADATA);
        return leader != null
                && nodes.stream().filter(SimNode::isUp).allMatch(node -> node.isRegisteredIn(leader.cluster()));
    }

    /** Returns whether the clients' collection has reached a running replica of each group. */
    boolean hasCollectionInEveryGroup() {
        return IntStream.range(0, groups)
                .allMatch(groupId -> nodes.stream()
                        .filter(node -> node.isUp() && node.hosts(groupId))
                        .anyMatch(node -> node.state(groupId).catalog().byName(SimClient.COLLECTION) != null));
    }

    /** Periodically requests that every node be a voter in every group, and returns whether that is the case. */
    boolean restoreMembers() {
        boolean isDue = clock.nanoTime() >= nextMembershipRetryNs;
        nextMembershipRetryNs = isDue ? clock.nanoTime() + MEMBERSHIP_RETRY_NS : nextMembershipRetryNs;
        Membership all = Membership.ofVoters(allNodes());
        boolean isRestored = true;
        for (int groupId = 0; groupId < groups; groupId++) {
            SimNode leader = leader(groupId);
            boolean hasAllVoters =
                    leader != null && leader.raft(groupId).membership().equals(all);
            isRestored &= hasAllVoters;
            if (isDue && !hasAllVoters) {
                injector.changeMembership(groupId, (1 << nodes.size()) - 1, 0);
            }
        }
        return isRestored;
    }

    /** Checks every replica's shard ownership and rows. Call after all migrations have finished. */
    void checkShards() {
        for (SimNode node : nodes) {
            for (int groupId = 1; node.isUp() && groupId < groups; groupId++) {
                if (!config.placement().isEnabled() || placement.isRegistered(groupId, node.nodeId())) {
                    checker.checkFinalState(node.nodeId(), groupId, node.table(), node.state(groupId));
                }
            }
        }
    }

    /** Checks that the standard deviation of the points per node is below a tenth of the mean. */
    void checkBalance() {
        long[] points =
                nodes.stream().filter(SimNode::isUp).mapToLong(this::pointsOn).toArray();
        double mean = Arrays.stream(points).average().orElseThrow();
        double deviation = Math.sqrt(Arrays.stream(points)
                        .mapToDouble(count -> Math.pow((double) count / mean - 1, 2))
                        .sum()
                / points.length);
        String summary = String.format(
                Locale.ROOT, "points per node %s deviate by %.1f %%", Arrays.toString(points), 100 * deviation);
        trace.add(() -> summary);
        if (!(deviation < MAX_DEVIATION)) {
            throw new Violation(Violation.Invariant.LIVENESS, summary + " after rebalancing");
        }
    }

    private long pointsOn(SimNode node) {
        return IntStream.range(1, groups)
                .filter(groupId -> placement.isRegistered(groupId, node.nodeId()))
                .boxed()
                .flatMap(groupId -> node.state(groupId).stores().collections().allIncludingDropped().stream())
                .mapToLong(collection -> collection.store().size())
                .sum();
    }

    /** Returns the statistics of the run so far. */
    RunStats stats() {
        long operations = clients.stream().mapToLong(SimClient::completed).sum();
        return new RunStats(
                steps,
                clock.nanoTime(),
                checker.committed(),
                checker.acknowledged(),
                operations,
                nodes.stream().mapToLong(SimNode::followerReads).sum(),
                checker.elections(),
                starts,
                nodes.stream().mapToLong(SimNode::installedSnapshots).sum(),
                network.packetsSent(),
                checker.committedMigrations(),
                checker.abortedMigrations(),
                migrations.triggeredFaults() + placement.triggeredFaults() + damage.injected(),
                placement.completedMoves(),
                documents.verifiedEdits(),
                atomicHistories.stream().mapToLong(AtomicHistory::verifiedReads).sum(),
                checker.candidateWrites(),
                checker.scannedWrites(),
                retainedPoints.undroppedReads(),
                checker.removedCollections(),
                retainedPoints.renewedReads(),
                retainedPoints.expiredPoints());
    }
}
