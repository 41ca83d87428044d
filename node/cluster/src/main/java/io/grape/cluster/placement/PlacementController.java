package io.grape.cluster.placement;

import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.NodeRegistry;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.cluster.rebalance.SettledStats;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.ShardTable;
import io.grape.shards.rebalance.RebalanceRun;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.shards.replicas.ReplicaPlanner;
import io.grape.shards.replicas.ReplicaTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans replica placement and the set of data groups on the metadata leader. A joining node receives replicas and,
 * depending on the committed {@link Layout}, its own home group. A removed or drained node loses both. A node that stays
 * unreachable is drained automatically if other nodes can host its replicas.
 *
 * <p>The controller has no persistent state. Proposals are conditional on the state from which they were derived, so
 * a leader failure needs no cleanup and a stale leader is harmless.
 *
 * <p>Confined to the ingress thread.
 */
public final class PlacementController implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementController.class);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Interval between checks of time-based conditions while the inputs are unchanged and no work is pending. */
    private static final long IDLE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final RaftGroup metadata;
    private final HostedGroup hosted;
    private final ClusterState cluster;
    private final PlacementCommands commands;
    private final PlacementPolicy policy;
    private final SettledStats stats;
    private final NanoClock clock;
    private long nextPollNs;
    private PlanInputs settledInputs = PlanInputs.NONE;
    private long lastReconcileNs;

    /** The inputs to planning, other than the time. */
    private record PlanInputs(
            ReplicaView view,
            List<Integer> nodes,
            List<Integer> unreachable,
            long configurationIndex,
            long tableEpoch,
            NodeRegistry registry) {
        static final PlanInputs NONE = new PlanInputs(
                new ReplicaView(List.of(), List.of(), Layout.AUTOMATIC),
                List.of(),
                List.of(),
                -1,
                -1,
                NodeRegistry.EMPTY);
    }

    /**
     * @param metadata Raft state of the metadata group
     * @param hosted status and applied index of the metadata group
     * @param cluster applied state of the metadata group
     * @param local proposes to groups that this node leads
     * @param policy this node's placement policy
     * @param stats measured size and load of the shards
     * @param clock monotonic clock
     */
    public PlacementController(
            RaftGroup metadata,
            HostedGroup hosted,
            ClusterState cluster,
            Proposer local,
            PlacementPolicy policy,
            SettledStats stats,
            NanoClock clock) {
        this.metadata = metadata;
        this.hosted = hosted;
        this.cluster = cluster;
        this.commands = new PlacementCommands(local);
        this.policy = policy;
        this.stats = stats;
        this.clock = clock;
        this.nextPollNs = clock.nanoTime();
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextPollNs < 0) {
            return 0;
        }
        nextPollNs = nowNs + INTERVAL_NS;
        boolean isReadyLeader = metadata.role() == Role.LEADER
                && hosted.appliedIndex().getAsLong() >= hosted.status().readyIndex()
                && cluster.isBootstrapped();
        return isReadyLeader ? reconcile(nowNs) : 0;
    }

    private int reconcile(long nowNs) {
        ReplicaView view = cluster.replicas();
        if (policy.hasYetToFixGroups(view.layout()) && hosted.state().featureVersion() >= FeatureVersion.V6) {
            return commands.setLayout(Layout.FIXED) ? 1 : 0;
        }
        List<Integer> nodes = cluster.nodes();
        List<Integer> unreachable = policy.unassignableNodes(metadata, view, nodes, nowNs);
        PlanInputs inputs = new PlanInputs(
                view,
                nodes,
                unreachable,
                metadata.configurationIndex(),
                cluster.table().epoch(),
                cluster.registry());
        if (inputs.equals(settledInputs) && nowNs - lastReconcileNs < IDLE_INTERVAL_NS) {
            return 0;
        }
        ReplicaPlanner plan = policy.plan(view, nodes, unreachable, inputs.registry());
        // If these inputs produced no assignments last time, only the measurements can have changed.
        List<ReplicaPlanner.Assignment> assignments =
                inputs.equals(settledInputs) ? swapByMeasurements(plan, nowNs) : plan.nextAssignments();
        int work = propose(assignments, view) + reconcile(plan, view, nodes, nowNs);
        settledInputs = work == 0 && assignments.isEmpty() ? inputs : PlanInputs.NONE;
        lastReconcileNs = nowNs;
        return work;
    }

    private List<ReplicaPlanner.Assignment> swapByMeasurements(ReplicaPlanner plan, long nowNs) {
        ShardTable table = cluster.table();
        RebalanceRun run = cluster.rebalance();
        boolean maySwap = !run.isRunning() && !run.isPaused() && plan.canSwap() && stats.isSettled(table, nowNs);
        return maySwap ? plan.nextSwap(table, stats.read(table, nowNs)) : List.of();
    }

    private int propose(List<ReplicaPlanner.Assignment> assignments, ReplicaView view) {
        int work = 0;
        for (ReplicaPlanner.Assignment assignment : assignments) {
            GroupReplicas group = view.group(assignment.groupId());
            work += group != null && commands.assignIfUnchanged(assignment, group.desiredVoters()) ? 1 : 0;
        }
        return work;
    }

    private int reconcile(ReplicaPlanner plan, ReplicaView view, List<Integer> nodes, long nowNs) {
        int work = 0;
        for (ReplicaPlanner.Assignment assignment : plan.nextNonVoters(view.layout())) {
            work += commands.assignNonVoters(assignment) ? 1 : 0;
        }
        if (!policy.keepsGroups(view.layout())) {
            work += retireGroups(view, nodes) + abandonGroups(view, nodes, nowNs);
            work += needsGroupPerNode(plan, view, nowNs) ? createGroup(plan, view) : rehomeOnlyGroup(plan, view);
        }
        work += clearFinishedDrains(view, nodes);
        if (policy.replaceAfterNs() > 0) {
            work += replaceFailedNodes(plan, view, nowNs);
        }
        return work;
    }

    /**
     * Retires groups whose home node was removed or drained, and parks them once they own no shards. With full copies,
     * all groups retire except the one with the most shards.
     */
    private int retireGroups(ReplicaView view, List<Integer> nodes) {
        ShardTable table = cluster.table();
        List<Integer> servingIds = view.groups().stream()
                .filter(group -> group.phase() == GroupPhase.SERVING)
                .map(GroupReplicas::groupId)
                .toList();
        boolean isMerging = view.layout() == Layout.FULL_COPIES;
        int survivorId = isMerging
                ? Collections.max(servingIds, Comparator.comparingInt(table::shardCountOf))
                : HostedGroups.METADATA;
        int serving = servingIds.size();
        int work = 0;
        for (GroupReplicas group : view.groups()) {
            boolean isUnwanted = isMerging
                    ? group.groupId() != survivorId
                    : !nodes.contains(group.homeNodeId()) || view.isDraining(group.homeNodeId());
            PlacementAction action = nextAction(group, isUnwanted, serving, table);
            if (action != null) {
                serving -= action == PlacementAction.RETIRE_GROUP ? 1 : 0;
                work += commands.changePhase(action, group.groupId()) ? 1 : 0;
            }
        }
        return work;
    }

    private static @Nullable PlacementAction nextAction(
            GroupReplicas group, boolean isUnwanted, int serving, ShardTable table) {
        return switch (group.phase()) {
            case SERVING -> isUnwanted && serving > 1 ? PlacementAction.RETIRE_GROUP : null;
            case RETIRING -> {
                if (!isUnwanted) {
                    yield PlacementAction.RESUME_GROUP;
                }
                yield table.shardCountOf(group.groupId()) > 0 ? null : PlacementAction.PARK_GROUP;
            }
            // Wait for the first report. Until then it is unknown whether the group was bootstrapped, so its id could
            // not be reused safely.
            case FORMING -> isUnwanted && group.isReported() ? PlacementAction.PARK_GROUP : null;
            case PARKED, LOST -> null;
        };
    }

    /**
     * Abandons empty groups that have lost their quorum, if they would otherwise block the removal of a node.
     */
    private int abandonGroups(ReplicaView view, List<Integer> nodes, long nowNs) {
        int work = 0;
        for (GroupReplicas group : view.groups()) {
            boolean ownsNothing = group.phase() == GroupPhase.FORMING || group.phase() == GroupPhase.PARKED;
            List<Integer> voters = group.isReported() ? group.voters() : List.of(group.homeNodeId());
            boolean isBlockingRemoval =
                    voters.stream().anyMatch(node -> !nodes.contains(node) || view.isDraining(node));
            int remaining = voters.size()
                    - policy.unreachableNodes(metadata, voters, nowNs).size();
            if (ownsNothing && isBlockingRemoval && 2 * remaining <= voters.size()) {
                LOG.warn(
                        "Abandoning empty group that has lost its quorum: group={} voters={}", group.groupId(), voters);
                work += commands.abandonGroup(group) ? 1 : 0;
            }
        }
        return work;
    }

    /** Only running nodes count, so that adding the replacement of a failed node does not divide the only group. */
    private boolean needsGroupPerNode(ReplicaPlanner plan, ReplicaView view, long nowNs) {
        if (view.layout() != Layout.AUTOMATIC) {
            return view.layout() == Layout.PARTITIONED;
        }
        long groups = view.groups().stream()
                .filter(group -> group.phase().isInTable())
                .count();
        List<Integer> running = plan.eligibleNodes().stream()
                .filter(node -> isRunning(node, nowNs))
                .toList();
        return groups > 1 || ReplicaPlanner.outnumberReplicas(running.size(), policy.replicas());
    }

    /** A new leader regards every peer as recently active, so the peer must also have acknowledged an entry. */
    private boolean isRunning(int nodeId, long nowNs) {
        return nodeId == metadata.config().nodeId()
                || (metadata.matchIndex(nodeId) > 0
                        && metadata.isRecentlyActive(nodeId, policy.electionTimeoutNs(), nowNs));
    }

    /** Replaces a departing home node. Otherwise the group would retire, and all shards migrate, when the cluster grows. */
    private int rehomeOnlyGroup(ReplicaPlanner plan, ReplicaView view) {
        List<Integer> eligible = plan.eligibleNodes();
        for (GroupReplicas group : view.groups()) {
            List<Integer> candidates =
                    group.voters().stream().filter(eligible::contains).toList();
            if (group.phase() == GroupPhase.SERVING
                    && !eligible.contains(group.homeNodeId())
                    && !candidates.isEmpty()) {
                return commands.adoptGroup(group.groupId(), candidates.getFirst()) ? 1 : 0;
            }
        }
        return 0;
    }

    /** Gives one node at a time a home group. The node must be reachable and have caught up with the metadata. */
    private int createGroup(ReplicaPlanner plan, ReplicaView view) {
        List<Integer> unreachable = plan.unreachable();
        // A forming group whose home node is unreachable does not block the creation of other groups.
        if (view.groups().stream()
                .anyMatch(group -> group.phase() == GroupPhase.FORMING && !unreachable.contains(group.homeNodeId()))) {
            return 0;
        }
        for (int nodeId : plan.eligibleNodes()) {
            boolean hasGroup = view.groups().stream()
                    .anyMatch(group -> group.homeNodeId() == nodeId
                            && (group.phase() == GroupPhase.FORMING
                                    || group.phase().isInTable()));
            if (!hasGroup && !unreachable.contains(nodeId) && hasCaughtUp(nodeId)) {
                return adoptOrCreateGroup(plan, view, nodeId) ? 1 : 0;
            }
        }
        return 0;
    }

    /** Nodes beyond the voter limit remain learners. */
    private boolean hasCaughtUp(int nodeId) {
        Membership members = metadata.membership();
        return members.isIncoming(nodeId)
                || (members.incomingCount() >= ReplicaTable.MAX_VOTERS && metadata.isPromotable(nodeId));
    }

    /** Replicas divide evenly if there are as many groups as nodes, so another node's second group is used first. */
    private boolean adoptOrCreateGroup(ReplicaPlanner plan, ReplicaView view, int nodeId) {
        Set<Integer> homes = new HashSet<>();
        for (GroupReplicas group : view.groups()) {
            if (group.phase() == GroupPhase.SERVING && !homes.add(group.homeNodeId())) {
                return commands.adoptGroup(group.groupId(), nodeId);
            }
        }
        int groupId = policy.nextGroupId(view);
        return groupId != HostedGroups.METADATA
                && homes.size() < cluster.table().shardCount()
                && commands.createGroup(groupId, nodeId, plan.nodesForNewGroup(nodeId));
    }

    /** Deletes the drain records of removed nodes that no longer host any replica. */
    private int clearFinishedDrains(ReplicaView view, List<Integer> nodes) {
        int work = 0;
        for (Drain drain : view.drains()) {
            if (!nodes.contains(drain.nodeId()) && !view.usesNode(drain.nodeId())) {
                work += commands.cancelDrain(drain.nodeId()) ? 1 : 0;
            }
        }
        return work;
    }

    /** Drains unreachable nodes one at a time, and ends the drain of any that recovers. */
    private int replaceFailedNodes(ReplicaPlanner plan, ReplicaView view, long nowNs) {
        int work = 0;
        boolean isReplacing = false;
        for (Drain drain : view.drains()) {
            if (drain.isAutomatic() && metadata.isRecentlyActive(drain.nodeId(), policy.electionTimeoutNs(), nowNs)) {
                LOG.info("Node is reachable again, ending automatic drain: node={}", drain.nodeId());
                work += commands.endAutomaticDrain(drain.nodeId()) ? 1 : 0;
            } else {
                isReplacing |= drain.isAutomatic() && view.usesNode(drain.nodeId());
            }
        }
        for (int nodeId : plan.eligibleNodes()) {
            boolean isDown = nodeId != metadata.config().nodeId()
                    && metadata.membership().isMember(nodeId)
                    && !metadata.isRecentlyActive(nodeId, policy.replaceAfterNs(), nowNs);
            boolean shouldDrain = isDown && !isReplacing && view.usesNode(nodeId) && policy.canDrain(plan, nodeId);
            if (shouldDrain) {
                LOG.warn(
                        "Starting automatic drain: node={} has been unreachable for {} s",
                        nodeId,
                        TimeUnit.NANOSECONDS.toSeconds(policy.replaceAfterNs()));
                return work + (commands.drain(new Drain(nodeId, ReplicaMove.NO_NODE, true)) ? 1 : 0);
            }
        }
        return work;
    }

    @Override
    public String roleName() {
        return "placement";
    }
}
