package io.grape.shards.replicas;

import io.grape.shards.ShardTable;
import io.grape.shards.planner.Move;
import io.grape.shards.planner.PlanRequest;
import io.grape.shards.planner.Planner;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Computes the desired replica placement of the data groups from the cluster's nodes and active drains.
 *
 * <p>Only a few groups move concurrently. A group that is already moving is reassigned only if a target node is no
 * longer eligible or reachable, and a pinned group moves only if necessary. An unreachable node keeps its replicas
 * but receives no new ones.
 *
 * <p>{@link #nextAssignments} equalizes replica counts. {@link #nextSwap} then evens out measured size and load.
 *
 * <p>Immutable and deterministic.
 *
 * @param groups groups recorded in the metadata group, in ascending id order
 * @param nodes all cluster nodes in ascending id order, including draining ones
 * @param drains active drains
 * @param replicas replication factor, or {@link #ALL_NODES}
 * @param unreachable nodes that are currently unreachable
 * @param nodeSpecs specs of the nodes that have a zone or a custom weight, by node id
 */
public record ReplicaPlanner(
        List<GroupReplicas> groups,
        List<Integer> nodes,
        List<Drain> drains,
        int replicas,
        List<Integer> unreachable,
        Map<Integer, NodeSpec> nodeSpecs) {
    /** Replication factor that places every group on every node, up to {@link ReplicaTable#MAX_VOTERS}. */
    public static final int ALL_NODES = 0;

    /**
     * Concurrency limit for small clusters. Larger clusters allow one move per {@link #GROUPS_PER_CONCURRENT_MOVE}
     * groups.
     */
    private static final int BASE_CONCURRENT_MOVES = 4;

    private static final int GROUPS_PER_CONCURRENT_MOVE = 20;

    /** With less data in the cluster, differences in size do not justify a move. */
    private static final long MIN_BALANCED_BYTES = 64 << 20;

    public ReplicaPlanner {
        groups = List.copyOf(groups);
        nodes = nodes.stream().sorted().toList();
        drains = List.copyOf(drains);
        unreachable = List.copyOf(unreachable);
        nodeSpecs = Map.copyOf(nodeSpecs);
    }

    /**
     * A proposed change to a group's desired voters or non-voters.
     *
     * @param groupId group id
     * @param expectedIndex configuration index on which the proposal is based
     * @param nodes the new nodes
     */
    public record Assignment(int groupId, long expectedIndex, List<Integer> nodes) {}

    /**
     * Returns the nodes that may hold replicas. Excludes draining nodes, and unreachable nodes that serve no group.
     */
    public List<Integer> eligibleNodes() {
        List<Integer> retained = new ArrayList<>(nodes);
        drains.forEach(drain -> retained.remove(Integer.valueOf(drain.nodeId())));
        retained.removeIf(node -> unreachable.contains(node)
                && groups.stream()
                        .noneMatch(group ->
                                isVoter(group, node) || group.nonVoters().contains(node)));
        return retained;
    }

    /** Until a bootstrapped group reports its membership, its initial members are assumed to be its voters. */
    private static boolean isVoter(GroupReplicas group, int nodeId) {
        boolean useReportedVoters = group.isReported() || group.phase() == GroupPhase.FORMING;
        return (useReportedVoters ? group.voters() : group.desiredVoters()).contains(nodeId);
    }

    /** Returns whether assigning the group to this node would stall until the node recovers. */
    private boolean isUnreachableNonVoter(GroupReplicas group, int nodeId) {
        return unreachable.contains(nodeId) && !isVoter(group, nodeId);
    }

    private boolean isBlocked(GroupReplicas group) {
        return group.desiredVoters().stream().anyMatch(node -> isUnreachableNonVoter(group, node));
    }

    /** Returns the assignments to propose now. */
    public List<Assignment> nextAssignments() {
        List<Integer> eligible = eligibleNodes();
        List<Assignment> assignments = new ArrayList<>();
        if (eligible.isEmpty()) {
            return assignments;
        }
        Map<Integer, List<Integer>> targets = targets(eligible);
        int maxConcurrent = Math.max(BASE_CONCURRENT_MOVES, groups.size() / GROUPS_PER_CONCURRENT_MOVE);
        int moving = (int) groups.stream()
                .filter(group -> group.isReported() && !group.isConverged() && !isBlocked(group))
                .count();
        for (GroupReplicas group : groups) {
            boolean mustMove = !eligible.containsAll(group.desiredVoters());
            List<Integer> target = targets.getOrDefault(group.groupId(), group.desiredVoters());
            boolean mayMove = mustMove || ((group.isConverged() || isBlocked(group)) && !group.isPinned());
            boolean hasNewTarget = !target.isEmpty() && !target.equals(group.desiredVoters());
            boolean isDue = group.isReported() && mayMove && hasNewTarget;
            if (isDue && (moving < maxConcurrent || !group.isConverged())) {
                moving += group.isConverged() ? 1 : 0;
                assignments.add(new Assignment(group.groupId(), group.configurationIndex(), target));
            }
        }
        return assignments;
    }

    /**
     * Returns the changes of non-voters to propose now. With {@link Layout#FULL_COPIES}, every eligible node that is not a
     * voter gets a copy of the only group. While several groups are being merged, and in other layouts, none does.
     */
    public List<Assignment> nextNonVoters(Layout layout) {
        boolean wantsCopies = layout == Layout.FULL_COPIES
                && groups.stream().filter(group -> group.phase().isInTable()).count() == 1;
        List<Assignment> assignments = new ArrayList<>();
        for (GroupReplicas group : groups) {
            List<Integer> target = wantsCopies && group.phase().isInTable() ? nonVoterTargets(group) : List.of();
            if (group.isReported() && !target.equals(group.desiredNonVoters())) {
                assignments.add(new Assignment(group.groupId(), group.configurationIndex(), target));
            }
        }
        return assignments;
    }

    /** Nodes that have a copy come first, so that no data moves if there are more nodes than copies. */
    private List<Integer> nonVoterTargets(GroupReplicas group) {
        return eligibleNodes().stream()
                .filter(node -> !group.desiredVoters().contains(node))
                .sorted(Comparator.comparing(node -> !group.references(node)))
                .limit(ReplicaTable.MAX_VOTERS - group.desiredVoters().size())
                .sorted()
                .toList();
    }

    /** Returns the groups as they will be once the {@link #nextAssignments} and {@link #nextNonVoters} are committed. */
    public List<GroupReplicas> plannedGroups(Layout layout) {
        Map<Integer, GroupReplicas> planned = new TreeMap<>();
        groups.forEach(group -> planned.put(group.groupId(), group));
        for (Assignment voters : nextAssignments()) {
            planned.computeIfPresent(
                    voters.groupId(), (id, group) -> group.withDesiredVoters(voters.nodes(), group.isPinned()));
        }
        for (Assignment copies : nextNonVoters(layout)) {
            planned.computeIfPresent(copies.groupId(), (id, group) -> group.withDesiredNonVoters(copies.nodes()));
        }
        return List.copyOf(planned.values());
    }

    /** Returns whether one group with the given replication factor would leave some of the nodes without data. */
    public static boolean outnumberReplicas(int nodeCount, int replicas) {
        return nodeCount > (replicas == ALL_NODES ? ReplicaTable.MAX_VOTERS : replicas);
    }

    /** Returns whether the cluster is healthy and stable, and has nodes that hold different groups. */
    public boolean canSwap() {
        return outnumberReplicas(nodes.size(), replicas)
                && unreachable.isEmpty()
                && drains.isEmpty()
                && groups.stream().allMatch(GroupReplicas::isConverged);
    }

    /**
     * Returns two assignments that exchange a replica on the most burdened node for a lighter one, or none if no
     * exchange is worthwhile. A group's burden is its share of the cluster's bytes plus its share of the load. Requires
     * that {@link #canSwap} holds and that {@link #nextAssignments} is empty.
     *
     * @param shards measured size and load of each shard in {@code table}
     */
    public List<Assignment> nextSwap(ShardTable table, UnitStats shards) {
        List<GroupReplicas> serving = groups.stream()
                .filter(group -> group.phase() == GroupPhase.SERVING)
                .toList();
        Placement before = placement(serving, nodes, targetReplicaCount(nodes.size()));
        Placement after = Planner.swapOnce(
                new PlanRequest(topology(nodes), before, burdens(serving, table, shards), PlannerLimits.DEFAULT));
        List<Assignment> assignments = new ArrayList<>();
        for (int unit = 0; unit < serving.size(); unit++) {
            GroupReplicas group = serving.get(unit);
            if (!nodesOf(after, unit).equals(nodesOf(before, unit))) {
                if (group.isPinned()) {
                    return List.of();
                }
                assignments.add(new Assignment(group.groupId(), group.configurationIndex(), nodesOf(after, unit)));
            }
        }
        return assignments;
    }

    private static UnitStats burdens(List<GroupReplicas> serving, ShardTable table, UnitStats shards) {
        int[] groupIds = serving.stream().mapToInt(GroupReplicas::groupId).toArray();
        double[] loads = new double[groupIds.length];
        long[] bytes = new long[groupIds.length];
        for (int shard = 0; shard < table.shardCount(); shard++) {
            int unit = Arrays.binarySearch(groupIds, table.groupOf(shard));
            if (unit >= 0) {
                loads[unit] += shards.load(shard);
                bytes[unit] += shards.bytes(shard);
            }
        }
        double totalLoad = Arrays.stream(loads).sum();
        long totalBytes = Arrays.stream(bytes).sum();
        double[] burdens = new double[groupIds.length];
        for (int unit = 0; unit < burdens.length; unit++) {
            burdens[unit] = (totalLoad == 0 ? 0 : loads[unit] / totalLoad)
                    + (totalBytes < MIN_BALANCED_BYTES ? 0 : (double) bytes[unit] / totalBytes);
        }
        return new UnitStats(burdens, bytes);
    }

    private Topology topology(List<Integer> nodeIds) {
        return Topology.of(nodeIds.stream().map(this::spec).toList());
    }

    /** Counts the selected nodes that are in the same zone as {@code nodeId}. */
    private long countInSameZone(List<Integer> selected, int nodeId) {
        String zone = spec(nodeId).zone();
        return zone.isEmpty()
                ? 0
                : selected.stream()
                        .filter(node -> zone.equals(spec(node).zone()))
                        .count();
    }

    /** Selects the members of a new group: the home node, then others by zone diversity and lowest replica count. */
    public List<Integer> nodesForNewGroup(int home) {
        List<Integer> candidates = eligibleNodes();
        candidates.remove(Integer.valueOf(home));
        candidates.removeAll(unreachable);
        return fill(new ArrayList<>(List.of(home)), candidates, targetReplicaCount(candidates.size() + 1), List.of());
    }

    /**
     * Adds reachable eligible nodes up to the given count, ranked by explicit preference, zone diversity, then replicas
     * per unit of weight. Returns all selected nodes in ascending order.
     */
    private List<Integer> fill(List<Integer> selected, List<Integer> eligible, int count, List<Integer> preferred) {
        List<Integer> candidates = new ArrayList<>(eligible);
        candidates.removeAll(unreachable);
        candidates.removeAll(selected);
        while (selected.size() < count && !candidates.isEmpty()) {
            Integer best = Collections.min(
                    candidates,
                    Comparator.<Integer, Boolean>comparing(node -> !preferred.contains(node))
                            .thenComparingLong(node -> countInSameZone(selected, node))
                            .thenComparingDouble(
                                    node -> replicaCount(node) / spec(node).weight()));
            candidates.removeIf(best::equals);
            selected.add(best);
        }
        return selected.stream().sorted().toList();
    }

    /**
     * Substitutes reachable nodes for unreachable new targets, preferring the current assignment. Returns fewer nodes
     * if there are not enough substitutes.
     */
    private List<Integer> replaceUnreachable(GroupReplicas group, List<Integer> planned, List<Integer> eligible) {
        List<Integer> selected = new ArrayList<>(planned);
        selected.removeIf(node -> isUnreachableNonVoter(group, node));
        return fill(selected, eligible, planned.size(), group.desiredVoters());
    }

    private NodeSpec spec(int nodeId) {
        return nodeSpecs.getOrDefault(nodeId, NodeSpec.of(nodeId));
    }

    private long replicaCount(int nodeId) {
        return groups.stream()
                .filter(group -> group.desiredVoters().contains(nodeId))
                .count();
    }

    private int targetReplicaCount(int eligibleCount) {
        int desired = replicas == ALL_NODES ? eligibleCount : Math.min(replicas, eligibleCount);
        return Math.min(desired, ReplicaTable.MAX_VOTERS);
    }

    /** Returns the groups that would be under-replicated if this node were also drained. */
    public List<Integer> unplaceableGroups(int nodeId) {
        List<Integer> eligible = eligibleNodes();
        eligible.remove(Integer.valueOf(nodeId));
        List<GroupReplicas> hostedGroups = groups.stream()
                .filter(group -> group.phase() != GroupPhase.PARKED
                        && group.desiredVoters().contains(nodeId))
                .toList();
        if (eligible.isEmpty()) {
            return hostedGroups.stream().map(GroupReplicas::groupId).toList();
        }
        if (replicas == ALL_NODES || hostedGroups.isEmpty()) {
            return List.of();
        }
        List<Integer> withNode = new ArrayList<>(eligible);
        withNode.add(nodeId);
        Placement placement = placement(hostedGroups, withNode, targetReplicaCount(withNode.size()));
        List<Move> moves =
                Planner.plan(PlanRequest.of(topology(eligible), placement)).moves();
        return IntStream.range(0, hostedGroups.size())
                .filter(unit -> placement.hasReplica(unit, nodeId))
                .filter(unit -> moves.stream().noneMatch(move -> move.unit() == unit && move.from() == nodeId))
                .mapToObj(unit -> hostedGroups.get(unit).groupId())
                .toList();
    }

    private Map<Integer, List<Integer>> targets(List<Integer> eligible) {
        Map<Integer, List<Integer>> targets = new TreeMap<>();
        List<GroupReplicas> activeGroups = new ArrayList<>();
        for (GroupReplicas group : groups) {
            if (group.phase() == GroupPhase.LOST) {
                continue;
            }
            if (group.phase() == GroupPhase.PARKED) {
                targets.put(group.groupId(), parkedGroupTargets(group, eligible));
            } else if (replicas == ALL_NODES) {
                targets.put(group.groupId(), fullReplicationTargets(group, eligible));
            } else {
                activeGroups.add(group);
            }
        }
        if (!activeGroups.isEmpty()) {
            Placement after = planPlacement(activeGroups, eligible);
            for (int unit = 0; unit < activeGroups.size(); unit++) {
                GroupReplicas group = activeGroups.get(unit);
                targets.put(group.groupId(), replaceUnreachable(group, nodesOf(after, unit), eligible));
            }
        }
        return targets;
    }

    /** A parked group keeps its number of voters, because its nodes are not ready while it has no quorum. */
    private List<Integer> parkedGroupTargets(GroupReplicas group, List<Integer> eligible) {
        List<Integer> selected = new ArrayList<>(group.voters());
        selected.retainAll(eligible);
        return fill(selected, eligible, group.voters().size(), group.desiredVoters());
    }

    private List<Integer> fullReplicationTargets(GroupReplicas group, List<Integer> eligible) {
        Set<Integer> target = new LinkedHashSet<>(retainedNodes(group, eligible));
        target.addAll(eligible);
        target.removeIf(node -> isUnreachableNonVoter(group, node));
        return target.stream()
                .limit(targetReplicaCount(eligible.size()))
                .sorted()
                .toList();
    }

    private Placement planPlacement(List<GroupReplicas> activeGroups, List<Integer> eligible) {
        Placement before = placement(activeGroups, eligible, targetReplicaCount(eligible.size()));
        return Planner.plan(PlanRequest.of(topology(eligible), before)).after();
    }

    /**
     * Builds the planner's input: keeps eligible nodes up to the replication factor and substitutes explicit drain
     * targets for draining nodes.
     */
    private Placement placement(List<GroupReplicas> activeGroups, List<Integer> eligible, int replicationFactor) {
        return Placement.of(
                replicationFactor,
                activeGroups.stream()
                        .map(group -> retainedNodes(group, eligible))
                        .toList());
    }

    private List<Integer> retainedNodes(GroupReplicas group, List<Integer> eligible) {
        Set<Integer> retained = new LinkedHashSet<>();
        if (group.desiredVoters().contains(group.homeNodeId()) && eligible.contains(group.homeNodeId())) {
            retained.add(group.homeNodeId());
        }
        group.desiredVoters().stream().filter(eligible::contains).forEach(retained::add);
        for (Drain drain : drains) {
            if (group.desiredVoters().contains(drain.nodeId()) && eligible.contains(drain.targetNodeId())) {
                retained.add(drain.targetNodeId());
            }
        }
        return List.copyOf(retained);
    }

    private static List<Integer> nodesOf(Placement placement, int unit) {
        return placement.nodesOf(unit).sorted().distinct().boxed().toList();
    }
}
