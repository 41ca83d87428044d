package io.grape.cluster.placement;

import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.shards.replicas.ReplicaPlanner;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans replica placement and the set of data groups on the metadata leader. A joining node receives replicas and its
 * own home group. A removed or drained node loses both. A node that stays unreachable is drained automatically if
 * other nodes can host its replicas.
 *
 * <p>The controller has no persistent state. Proposals are conditional on the state from which they were derived, so
 * a leader failure needs no cleanup and a stale leader is harmless.
 *
 * <p>Confined to the pipeline thread.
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
            long tableEpoch) {
        static final PlanInputs NONE =
                new PlanInputs(new ReplicaView(List.of(), List.of()), List.of(), List.of(), -1, -1);
    }

    /**
     * @param metadata Raft state of the metadata group
     * @param hosted status and applied index of the metadata group
     * @param cluster applied state of the metadata group
     * @param local proposes to groups that this node leads
     * @param policy this node's placement policy
     * @param clock monotonic clock
     */
    public PlacementController(
            RaftGroup metadata,
            HostedGroup hosted,
            ClusterState cluster,
            Proposer local,
            PlacementPolicy policy,
            NanoClock clock) {
        this.metadata = metadata;
        this.hosted = hosted;
        this.cluster = cluster;
        this.commands = new PlacementCommands(local);
        this.policy = policy;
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
        List<Integer> nodes = cluster.nodes();
        List<Integer> unreachable = policy.unreachableNodes(metadata, nodes, nowNs);
        PlanInputs inputs = new PlanInputs(
                view,
                nodes,
                unreachable,
                metadata.configurationIndex(),
                cluster.table().epoch());
        if (inputs.equals(settledInputs) && nowNs - lastReconcileNs < IDLE_INTERVAL_NS) {
            return 0;
        }
        ReplicaPlanner plan = policy.plan(view, nodes, unreachable);
        // These inputs produced no assignments last time, so there is no need to plan again.
        List<ReplicaPlanner.Assignment> assignments = inputs.equals(settledInputs) ? List.of() : plan.nextAssignments();
        int work = propose(assignments, view) + reconcile(plan, view, nodes, nowNs);
        settledInputs = work == 0 && assignments.isEmpty() ? inputs : PlanInputs.NONE;
        lastReconcileNs = nowNs;
        return work;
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
        if (policy.createsGroups()) {
            work += retireGroups(view, nodes) + abandonGroups(view, nodes, nowNs) + createGroup(plan, view);
        }
        work += clearFinishedDrains(view, nodes);
        if (policy.replaceAfterNs() > 0) {
            work += replaceFailedNodes(plan, view, nowNs);
        }
        return work;
    }

    /** Retires groups whose home node was removed or manually drained, and parks them once they own no shards. */
    private int retireGroups(ReplicaView view, List<Integer> nodes) {
        ShardTable table = cluster.table();
        long serving = view.groups().stream()
                .filter(group -> group.phase() == GroupPhase.SERVING)
                .count();
        int work = 0;
        for (GroupReplicas group : view.groups()) {
            boolean isHomeLeaving = !nodes.contains(group.homeNodeId()) || isManuallyDrained(view, group.homeNodeId());
            PlacementAction action = nextAction(group, isHomeLeaving, serving, table);
            if (action != null) {
                serving -= action == PlacementAction.RETIRE_GROUP ? 1 : 0;
                work += commands.changePhase(action, group.groupId()) ? 1 : 0;
            }
        }
        return work;
    }

    private static @Nullable PlacementAction nextAction(
            GroupReplicas group, boolean isHomeLeaving, long serving, ShardTable table) {
        return switch (group.phase()) {
            case SERVING -> isHomeLeaving && serving > 1 ? PlacementAction.RETIRE_GROUP : null;
            case RETIRING -> {
                if (!isHomeLeaving) {
                    yield PlacementAction.RESUME_GROUP;
                }
                yield ownsShards(table, group.groupId()) ? null : PlacementAction.PARK_GROUP;
            }
            // Wait for the first report. Until then it is unknown whether the group was bootstrapped, so its id could
            // not be reused safely.
            case FORMING -> isHomeLeaving && group.isReported() ? PlacementAction.PARK_GROUP : null;
            case PARKED, LOST -> null;
        };
    }

    /**
     * Abandons empty groups that lost their quorum to unreachable, departing nodes, so that they do not block the
     * removal of those nodes.
     */
    private int abandonGroups(ReplicaView view, List<Integer> nodes, long nowNs) {
        int work = 0;
        for (GroupReplicas group : view.groups()) {
            boolean ownsNothing = group.phase() == GroupPhase.FORMING || group.phase() == GroupPhase.PARKED;
            List<Integer> voters = group.isReported() ? group.voters() : List.of(group.homeNodeId());
            List<Integer> leaving = voters.stream()
                    .filter(node -> !nodes.contains(node) || isManuallyDrained(view, node))
                    .toList();
            int remaining = voters.size()
                    - policy.unreachableNodes(metadata, leaving, nowNs).size();
            if (ownsNothing && 2 * remaining <= voters.size()) {
                LOG.warn(
                        "Abandoning empty group that has lost its quorum: group={} voters={}", group.groupId(), voters);
                work += commands.abandonGroup(group) ? 1 : 0;
            }
        }
        return work;
    }

    private static boolean ownsShards(ShardTable table, int groupId) {
        for (int shard = 0; shard < table.shardCount(); shard++) {
            if (table.groupOf(shard) == groupId) {
                return true;
            }
        }
        return false;
    }

    /** An automatically drained node keeps its home group, because it may recover. */
    private static boolean isManuallyDrained(ReplicaView view, int nodeId) {
        return view.drains().stream().anyMatch(drain -> drain.nodeId() == nodeId && !drain.isAutomatic());
    }

    /**
     * Creates one group at a time. The home node must be reachable and a metadata voter, which implies that it has
     * caught up.
     */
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
            int groupId = hasGroup ? HostedGroups.METADATA : policy.nextGroupId(view);
            boolean isAvailable =
                    !unreachable.contains(nodeId) && metadata.membership().isIncoming(nodeId);
            if (groupId != HostedGroups.METADATA && isAvailable) {
                return commands.createGroup(groupId, nodeId, plan.nodesForNewGroup(nodeId)) ? 1 : 0;
            }
        }
        return 0;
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
