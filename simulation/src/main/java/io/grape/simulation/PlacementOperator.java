package io.grape.simulation;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.cluster.placement.PlacementCommands;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.rebalance.ShardRebalancePlan;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.shards.replicas.ReplicaPlanner;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtReplicaStep;
import io.grape.simulation.fault.Fault.MoveReplica;
import io.grape.simulation.move.ReplicaEvent;
import io.grape.simulation.move.ReplicaMoveTracker;
import io.grape.simulation.move.ReplicaStage;
import io.grape.simulation.node.NodeSettings;
import io.grape.simulation.node.SimNode;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Simulated operator that adds and removes nodes and moves replicas, retrying each request until the metadata group
 * reflects it. Also injects faults when these operations reach given stages.
 */
final class PlacementOperator {
    private static final long MS = 1_000_000;
    private static final long RETRY_INTERVAL_NS = 40 * MS;
    private static final long OPERATOR_CLIENT_ID = 99;

    private final SimCluster cluster;
    private final ReplicaMoveTracker tracker;
    private final List<AdminRequest> pendingRequests = new ArrayList<>();
    private final List<AtReplicaStep> armedFaults = new ArrayList<>();
    private final List<Runnable> pendingFaults = new ArrayList<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
    private final int initialMembers;
    private long nextRetryNs;
    private long nextBalanceCheckNs;
    private long sequence;
    private long triggeredFaults;
    private long completedMoves;

    /** A pending admin request. Each call issues its next command and returns true once the request is complete. */
    @FunctionalInterface
    private interface AdminRequest {
        boolean advance(SimNode leader, ClusterState state);
    }

    PlacementOperator(SimCluster cluster, List<Integer> initialMembers) {
        this.cluster = cluster;
        this.initialMembers = initialMembers.size();
        this.tracker = new ReplicaMoveTracker(initialMembers, this::onStage);
    }

    ReplicaMoveTracker tracker() {
        return tracker;
    }

    long triggeredFaults() {
        return triggeredFaults;
    }

    /** Returns the number of completed replica moves. */
    long completedMoves() {
        return completedMoves;
    }

    void inject(Fault fault) {
        switch (fault) {
            case Fault.Join(int node) -> {
                cluster.provision(node);
                pendingRequests.add((leader, state) -> join(leader, state, node));
            }
            case Fault.Leave(int node) -> {
                if (cluster.isProvisioned(node)) {
                    pendingRequests.add((leader, state) -> leave(leader, state, node));
                }
            }
            case Fault.ChangeLayout(int partitioned) -> {
                pendingRequests.removeIf(LayoutRequest.class::isInstance);
                pendingRequests.add(new LayoutRequest(partitioned == 1 ? Layout.PARTITIONED : Layout.FULL_COPIES));
            }
            case MoveReplica move -> pendingRequests.add(new Relocation(move));
            case AtReplicaStep atStep -> armedFaults.add(atStep);
            default -> throw new IllegalArgumentException("not a placement fault: " + fault);
        }
    }

    boolean isArmed(Fault fault) {
        return armedFaults.contains(fault);
    }

    void disarm() {
        armedFaults.clear();
        pendingFaults.clear();
    }

    /** Returns whether a requested replica move has not yet been accepted by the metadata group. */
    boolean isRelocating() {
        return pendingRequests.stream().anyMatch(Relocation.class::isInstance);
    }

    /** Retries the pending requests if the retry interval has elapsed. */
    void doWork(long nowNs) {
        if (pendingRequests.isEmpty() || nowNs < nextRetryNs) {
            return;
        }
        nextRetryNs = nowNs + RETRY_INTERVAL_NS;
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader != null && stateOf(leader).isBootstrapped()) {
            ClusterState state = stateOf(leader);
            pendingRequests.removeIf(request -> request.advance(leader, state));
        }
    }

    private static ClusterState stateOf(SimNode node) {
        return node.cluster();
    }

    private boolean join(SimNode leader, ClusterState state, int node) {
        if (state.registry().isRemoved(node)) {
            // The node was removed after the join was requested.
            return true;
        }
        if (!state.nodes().contains(node)) {
            changeNode(leader, node, NodeSettings.endpoint(node));
        }
        return leader.raft(HostedGroups.METADATA).membership().isIncoming(node);
    }

    private boolean leave(SimNode leader, ClusterState state, int node) {
        boolean isJoinPending =
                node >= initialMembers && !state.registry().nodes().containsKey(node);
        if (isJoinPending) {
            return false;
        }
        boolean isRegistered = state.nodes().contains(node);
        if (isRegistered && !state.replicas().isDraining(node)) {
            long remaining = state.nodes().stream()
                    .filter(other -> other != node && !state.replicas().isDraining(other))
                    .count();
            if (cluster.damage().needsMoreNodesThan(remaining)) {
                // A leader may not have heard of the damage yet, and two voters cannot repair each other.
                return false;
            }
            commands(leader).drain(new Drain(node, ReplicaMove.NO_NODE, false));
        } else if (isRegistered && !state.replicas().usesNode(node)) {
            changeNode(leader, node, "");
        }
        boolean isRemoved = !isRegistered
                && !leader.raft(HostedGroups.METADATA).membership().isMember(node);
        if (isRemoved) {
            cluster.decommission(node);
        }
        return isRemoved;
    }

    private static PlacementCommands commands(SimNode leader) {
        return new PlacementCommands((groupId, command, length) -> {
            propose(leader, command, length);
            return true;
        });
    }

    private static void propose(SimNode leader, DirectBuffer command, int length) {
        byte[] frame = new byte[length];
        command.getBytes(0, frame);
        leader.propose(HostedGroups.METADATA, frame);
    }

    private void changeNode(SimNode leader, int node, String endpoint) {
        sequence++;
        ChangeNodeEncoder change = new ChangeNodeEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(-1)
                .correlationId(sequence)
                .clientId(OPERATOR_CLIENT_ID)
                .sequence(sequence)
                .acknowledgedThrough(sequence - 1)
                // Without this index, the request is rejected once any client's deduplication state has expired.
                .knownIndex(leader.appliedIndex(HostedGroups.METADATA))
                .nodeId(node)
                .isForced(BooleanType.FALSE)
                .endpoint(endpoint);
        propose(leader, buffer, MessageHeaderEncoder.ENCODED_LENGTH + change.encodedLength());
    }

    private record LayoutRequest(Layout layout) implements AdminRequest {
        @Override
        public boolean advance(SimNode leader, ClusterState state) {
            return state.layout() == layout || !commands(leader).setLayout(layout);
        }
    }

    /** A manual replica move. Source and target nodes are chosen once the group's membership has settled. */
    private final class Relocation implements AdminRequest {
        private final MoveReplica request;
        private @Nullable List<Integer> target;

        private Relocation(MoveReplica request) {
            this.request = request;
        }

        @Override
        public boolean advance(SimNode leader, ClusterState state) {
            GroupReplicas group = state.replicas().group(request.group());
            List<Integer> targetNodes = target;
            if (group == null || (targetNodes != null && group.desiredVoters().equals(targetNodes))) {
                return true;
            }
            if (!group.isConverged()) {
                return false;
            }
            if (targetNodes == null) {
                targetNodes = targetOf(group, state);
                target = targetNodes;
            }
            // A target node may have started draining or been removed in the meantime.
            boolean isValidTarget = !targetNodes.isEmpty()
                    && targetNodes.stream()
                            .allMatch(node -> state.nodes().contains(node)
                                    && !state.replicas().isDraining(node));
            if (isValidTarget) {
                commands(leader)
                        .assign(
                                new ReplicaPlanner.Assignment(group.groupId(), group.configurationIndex(), targetNodes),
                                true);
            }
            return !isValidTarget;
        }

        private List<Integer> targetOf(GroupReplicas group, ClusterState state) {
            SimNode groupLeader = cluster.leader(group.groupId());
            int leaderId = groupLeader == null ? ReplicaMoveTracker.NO_NODE : groupLeader.nodeId();
            int from = switch (request.from()) {
                case MoveReplica.LEADER -> leaderId;
                case MoveReplica.FOLLOWER ->
                    first(group.desiredVoters().stream()
                            .filter(node -> node != leaderId)
                            .toList());
                default -> request.from();
            };
            int to = request.to() != MoveReplica.ANY_NODE
                    ? request.to()
                    : first(state.nodes().stream()
                            .filter(node -> !group.desiredVoters().contains(node)
                                    && !state.replicas().isDraining(node))
                            .toList());
            List<Integer> nodes = new ArrayList<>(group.desiredVoters());
            boolean isPossible =
                    to != ReplicaMoveTracker.NO_NODE && !nodes.contains(to) && nodes.remove(Integer.valueOf(from));
            if (!isPossible) {
                return List.of();
            }
            nodes.add(to);
            return nodes.stream().sorted().toList();
        }

        private static int first(List<Integer> nodes) {
            return nodes.isEmpty() ? ReplicaMoveTracker.NO_NODE : nodes.getFirst();
        }
    }

    /** Called during a node's duty cycle, so matching faults are queued until the cycle ends. */
    private void onStage(ReplicaEvent event) {
        cluster.addTrace(() -> "replica step " + event);
        completedMoves += event.stage() == ReplicaStage.REPORT && event.isApplied() ? 1 : 0;
        for (Iterator<AtReplicaStep> iterator = armedFaults.iterator(); iterator.hasNext(); ) {
            AtReplicaStep fault = iterator.next();
            boolean matchesPhase = !event.stage().hasLogEntry() || (fault.applied() == 1) == event.isApplied();
            if (fault.step() == event.stage().number() && matchesPhase) {
                iterator.remove();
                pendingFaults.add(() -> trigger(fault, event));
            }
        }
    }

    /** Detects the stages that have no log entry, if an armed fault is waiting for one. */
    void pollUnloggedStages(SimNode node) {
        boolean hasArmedFault = false;
        for (AtReplicaStep fault : armedFaults) {
            hasArmedFault |= !ReplicaStage.of(fault.step()).hasLogEntry();
        }
        if (!hasArmedFault || !node.isUp()) {
            return;
        }
        for (ReplicaMoveTracker.Move move : tracker.moves()) {
            if (FaultInjector.isLeader(node, move.groupId())) {
                RaftGroup raft = node.raft(move.groupId());
                boolean isLearner = !raft.membership().isVoter(move.to())
                        && raft.membership().isMember(move.to());
                if (isLearner && raft.isPromotable(move.to())) {
                    tracker.onUnloggedStage(node.nodeId(), move, ReplicaStage.CATCH_UP);
                }
                if (node.nodeId() == move.from() && raft.isTransferring()) {
                    tracker.onUnloggedStage(node.nodeId(), move, ReplicaStage.TRANSFER);
                }
            }
        }
    }

    /** Injects the faults that were queued during the last duty cycle. */
    void injectPendingFaults() {
        if (!pendingFaults.isEmpty()) {
            List<Runnable> faults = List.copyOf(pendingFaults);
            pendingFaults.clear();
            faults.forEach(Runnable::run);
        }
    }

    private void trigger(AtReplicaStep fault, ReplicaEvent event) {
        triggeredFaults++;
        for (int node : victims(fault, event)) {
            cluster.crashAndScheduleRestart(node, fault.powerLoss() == 1, fault.downtimeMs() * MS);
        }
    }

    private List<Integer> victims(AtReplicaStep fault, ReplicaEvent event) {
        return switch (fault.victim()) {
            case AtReplicaStep.GROUP_LEADER -> leader(event.groupId());
            case AtReplicaStep.SOURCE_NODE -> nodeIfPresent(event.from());
            case AtReplicaStep.TARGET_NODE -> nodeIfPresent(event.to());
            case AtReplicaStep.METADATA_LEADER -> leader(HostedGroups.METADATA);
            case AtReplicaStep.FIRST_OBSERVER -> List.of(event.nodeId());
            case AtReplicaStep.ALL_NODES -> cluster.allNodes();
            default -> throw new IllegalArgumentException("unknown victim in " + fault);
        };
    }

    private static List<Integer> nodeIfPresent(int node) {
        return node == ReplicaMoveTracker.NO_NODE ? List.of() : List.of(node);
    }

    private List<Integer> leader(int groupId) {
        SimNode leader = cluster.leader(groupId);
        return leader == null ? List.of() : List.of(leader.nodeId());
    }

    /** Returns whether all requests are complete and every group has reached its target placement. */
    boolean isSettled() {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null || !pendingRequests.isEmpty()) {
            return false;
        }
        ReplicaView view = stateOf(leader).replicas();
        return view.groups().stream()
                .allMatch(group -> group.isConverged()
                        && group.phase() != GroupPhase.FORMING
                        && group.phase() != GroupPhase.RETIRING);
    }

    /** Returns whether the controllers have nothing left to do: no group is missing, and neither planner has work. */
    boolean isBalanced(SimulationConfig config) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null || cluster.nowNs() < nextBalanceCheckNs) {
            return false;
        }
        nextBalanceCheckNs = cluster.nowNs() + RETRY_INTERVAL_NS;
        ClusterState state = stateOf(leader);
        ReplicaView view = state.replicas();
        List<Integer> owners = view.eligibleOwners(state.table());
        boolean keepsOneGroup = config.groups() == 1
                && !ReplicaPlanner.outnumberReplicas(
                        state.nodes().size(), config.placement().replicas());
        boolean isBelowOnePerNode = owners.size() < Math.min(state.nodes().size(), config.shards());
        boolean hasWrongGroups = switch (view.layout()) {
            case AUTOMATIC -> config.groupCapacity() > config.groups() && !keepsOneGroup && isBelowOnePerNode;
            case PARTITIONED -> isBelowOnePerNode;
            case FIXED -> false;
            case FULL_COPIES -> owners.size() > 1;
        };
        if (!isSettled()
                || !cluster.isConverged()
                || hasWrongGroups
                || state.rebalance().isRunning()
                || !state.activeMigrations().isEmpty()) {
            return false;
        }
        var replicas = new ReplicaPlanner(
                view.groups(), state.nodes(), view.drains(), config.placement().replicas(), List.of(), Map.of());
        var shards = ShardRebalancePlan.of(
                state.table(), owners, List.of(), UnitStats.unknown(config.shards()), NodeSettings.PLANNER);
        return replicas.nextAssignments().isEmpty()
                && replicas.nextNonVoters(view.layout()).isEmpty()
                && !shards.isWorthwhile();
    }

    /** Describes the pending requests, unsettled groups and active migrations for a failure message. */
    String describeUnsettled() {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return "metadata group has no leader";
        }
        List<GroupReplicas> groups = stateOf(leader).replicas().groups();
        List<GroupReplicas> unsettled = groups.stream()
                .filter(group -> !group.isConverged()
                        || group.phase() == GroupPhase.FORMING
                        || group.phase() == GroupPhase.RETIRING)
                .toList();
        return pendingRequests.size() + " admin requests pending, " + unsettled.size() + " of " + groups.size()
                + " groups unsettled, including " + unsettled.stream().limit(3).toList() + "; active migrations: "
                + stateOf(leader).activeMigrations().stream().limit(3).toList();
    }

    /**
     * Returns whether the metadata leader lists the node as a voter or non-voter of the group. For the metadata group, learners
     * count too.
     */
    boolean isRegistered(int groupId, int nodeId) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return false;
        }
        if (groupId == HostedGroups.METADATA) {
            return leader.raft(groupId).membership().isMember(nodeId);
        }
        GroupReplicas group = stateOf(leader).replicas().group(groupId);
        return group != null
                && (group.voters().contains(nodeId) || group.nonVoters().contains(nodeId));
    }

    /** Returns whether the group has been bootstrapped and has reported its members to the metadata leader. */
    boolean isRegistered(int groupId) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return false;
        }
        GroupReplicas group = stateOf(leader).replicas().group(groupId);
        return groupId == HostedGroups.METADATA || (group != null && group.isReported());
    }
}
