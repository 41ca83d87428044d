package io.grape.shards.replicas;

import io.grape.shards.planner.Plan;
import io.grape.shards.planner.PlanRequest;
import io.grape.shards.planner.Planner;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes the desired replica placement of the data groups from the cluster's nodes and active drains.
 *
 * <p>Only a few groups move concurrently. A group that is already moving is reassigned only if a target node is no
 * longer eligible or reachable, and a pinned group moves only if necessary. An unreachable node keeps its replicas
 * but receives no new ones.
 *
 * <p>Immutable and deterministic.
 *
 * @param groups groups recorded in the metadata group
 * @param nodes all cluster nodes in ascending id order, including draining ones
 * @param drains active drains
 * @param replicas replication factor, or {@link #EVERY_NODE}
 * @param silent nodes that are currently unreachable
 * @param special specs of the nodes that have a zone or a custom weight, by node id
 */
public record PlacementPlan(
        List<GroupReplicas> groups,
        List<Integer> nodes,
        List<Drain> drains,
        int replicas,
        List<Integer> silent,
        Map<Integer, NodeSpec> special) {
    /** Replication factor that places every group on every node, up to {@link ReplicaTable#MAX_VOTERS}. */
    public static final int EVERY_NODE = 0;

    /** Concurrency limit for small clusters. Larger clusters allow one move per {@link #ONE_OUT_OF} groups. */
    private static final int AT_A_TIME = 4;

    private static final int ONE_OUT_OF = 20;

    public PlacementPlan {
        groups = List.copyOf(groups);
        nodes = nodes.stream().sorted().toList();
        drains = List.copyOf(drains);
        silent = List.copyOf(silent);
        special = Map.copyOf(special);
    }

    /**
     * A proposed change to a group's desired voters.
     *
     * @param groupId group id
     * @param expectedIndex configuration index on which the proposal is based
     * @param nodes new desired voters
     */
    public record Want(int groupId, long expectedIndex, List<Integer> nodes) {}

    /**
     * Returns the nodes that may hold replicas. Excludes draining nodes, and unreachable nodes that vote in no group.
     */
    public List<Integer> placeable() {
        List<Integer> stay = new ArrayList<>(nodes);
        drains.forEach(drain -> stay.remove(Integer.valueOf(drain.nodeId())));
        stay.removeIf(node -> silent.contains(node) && groups.stream().noneMatch(group -> votes(group, node)));
        return stay;
    }

    /** Until a bootstrapped group reports its membership, its initial members are assumed to be its voters. */
    private static boolean votes(GroupReplicas group, int nodeId) {
        boolean isFormed = group.isReported() || group.phase() == GroupPhase.FORMING;
        return (isFormed ? group.voters() : group.wanted()).contains(nodeId);
    }

    /** Returns whether assigning the group to this node would stall until the node recovers. */
    private boolean isAwaited(GroupReplicas group, int nodeId) {
        return silent.contains(nodeId) && !votes(group, nodeId);
    }

    private boolean waitsInVain(GroupReplicas group) {
        return group.wanted().stream().anyMatch(node -> isAwaited(group, node));
    }

    /** Returns the assignments to propose now. */
    public List<Want> next() {
        List<Integer> placeable = placeable();
        List<Want> wants = new ArrayList<>();
        if (placeable.isEmpty()) {
            return wants;
        }
        Map<Integer, List<Integer>> targets = targets(placeable);
        int atATime = Math.max(AT_A_TIME, groups.size() / ONE_OUT_OF);
        int moving = (int) groups.stream()
                .filter(group -> group.isReported() && !group.isSettled() && !waitsInVain(group))
                .count();
        for (GroupReplicas group : groups) {
            boolean mustMove = !placeable.containsAll(group.wanted());
            List<Integer> target = targets.getOrDefault(group.groupId(), group.wanted());
            boolean mayMove = mustMove || ((group.isSettled() || waitsInVain(group)) && !group.isPinned());
            boolean hasPlace = !target.isEmpty() && !target.equals(group.wanted());
            boolean isDue = group.isReported() && mayMove && hasPlace;
            if (isDue && (moving < atATime || !group.isSettled())) {
                moving += group.isSettled() ? 1 : 0;
                wants.add(new Want(group.groupId(), group.configurationIndex(), target));
            }
        }
        return wants;
    }

    /** Counts the selected nodes that are in the same zone as {@code nodeId}. */
    private long sharing(List<Integer> chosen, int nodeId) {
        String zone = spec(nodeId).zone();
        return zone.isEmpty()
                ? 0
                : chosen.stream().filter(node -> zone.equals(spec(node).zone())).count();
    }

    /** Selects the members of a new group: the home node, then others by zone diversity and lowest replica count. */
    public List<Integer> forNewGroup(int home) {
        List<Integer> others = placeable();
        others.remove(Integer.valueOf(home));
        others.removeAll(silent);
        List<Integer> chosen = new ArrayList<>(List.of(home));
        fill(chosen, others, most(others.size() + 1), List.of());
        return chosen.stream().sorted().toList();
    }

    /**
     * Adds candidates up to the given count, ranked by explicit preference, zone diversity, then replicas per unit of
     * weight.
     */
    private void fill(List<Integer> chosen, List<Integer> others, int most, List<Integer> first) {
        while (chosen.size() < most && !others.isEmpty()) {
            Integer next = Collections.min(
                    others,
                    Comparator.<Integer, Boolean>comparing(node -> !first.contains(node))
                            .thenComparingLong(node -> sharing(chosen, node))
                            .thenComparingDouble(node -> held(node) / spec(node).weight()));
            others.removeIf(next::equals);
            chosen.add(next);
        }
    }

    /**
     * Substitutes reachable nodes for unreachable new targets, preferring the current assignment. Returns fewer nodes
     * if there are not enough substitutes.
     */
    private List<Integer> withoutSilent(GroupReplicas group, List<Integer> planned, List<Integer> placeable) {
        List<Integer> chosen = new ArrayList<>(planned);
        chosen.removeIf(node -> isAwaited(group, node));
        List<Integer> others = new ArrayList<>(placeable);
        others.removeAll(silent);
        others.removeAll(chosen);
        fill(chosen, others, planned.size(), group.wanted());
        return chosen.stream().sorted().toList();
    }

    private NodeSpec spec(int nodeId) {
        return special.getOrDefault(nodeId, NodeSpec.of(nodeId));
    }

    private long held(int nodeId) {
        return groups.stream().filter(group -> group.wanted().contains(nodeId)).count();
    }

    private int most(int placeable) {
        int wish = replicas == EVERY_NODE ? placeable : Math.min(replicas, placeable);
        return Math.min(wish, ReplicaTable.MAX_VOTERS);
    }

    /** Returns the groups that would be under-replicated if this node were also drained. */
    public List<Integer> groupsWithoutPlace(int nodeId) {
        List<Integer> placeable = placeable();
        placeable.remove(Integer.valueOf(nodeId));
        List<GroupReplicas> held = groups.stream()
                .filter(group ->
                        group.phase() != GroupPhase.PARKED && group.wanted().contains(nodeId))
                .toList();
        if (placeable.isEmpty()) {
            return held.stream().map(GroupReplicas::groupId).toList();
        }
        if (replicas == EVERY_NODE || held.isEmpty()) {
            return List.of();
        }
        List<NodeSpec> all = new ArrayList<>(placeable.stream().map(this::spec).toList());
        all.add(spec(nodeId));
        int[] ids = held.stream().mapToInt(GroupReplicas::groupId).toArray();
        Placement placement = placement(held, all.stream().map(NodeSpec::nodeId).toList(), most(all.size()));
        return NodeDrain.plan(all, ids, placement, new long[ids.length], nodeId).groupsWithoutPlace();
    }

    private Map<Integer, List<Integer>> targets(List<Integer> placeable) {
        Map<Integer, List<Integer>> targets = new TreeMap<>();
        List<GroupReplicas> inUse = new ArrayList<>();
        for (GroupReplicas group : groups) {
            if (group.phase() == GroupPhase.LOST) {
                continue;
            }
            if (group.phase() == GroupPhase.PARKED) {
                targets.put(group.groupId(), keepers(group, placeable));
            } else if (replicas == EVERY_NODE) {
                targets.put(group.groupId(), every(group, placeable));
            } else {
                inUse.add(group);
            }
        }
        if (!inUse.isEmpty()) {
            Placement after = planned(inUse, placeable);
            for (int unit = 0; unit < inUse.size(); unit++) {
                GroupReplicas group = inUse.get(unit);
                targets.put(group.groupId(), withoutSilent(group, nodesOf(after, unit), placeable));
            }
        }
        return targets;
    }

    /** A parked group keeps all its eligible voters, because with one replica a single failure would lose the group. */
    private static List<Integer> keepers(GroupReplicas group, List<Integer> placeable) {
        List<Integer> stay = group.voters().stream().filter(placeable::contains).toList();
        return stay.isEmpty() ? List.of(placeable.getFirst()) : stay;
    }

    private List<Integer> every(GroupReplicas group, List<Integer> placeable) {
        Set<Integer> target = new LinkedHashSet<>(stay(group, placeable));
        target.addAll(placeable);
        target.removeIf(node -> isAwaited(group, node));
        return target.stream().limit(most(placeable.size())).sorted().toList();
    }

    private Placement planned(List<GroupReplicas> inUse, List<Integer> placeable) {
        Placement before = placement(inUse, placeable, most(placeable.size()));
        UnitStats stats = new UnitStats(new double[inUse.size()], new long[inUse.size()]);
        Topology topology = Topology.of(placeable.stream().map(this::spec).toList());
        Plan plan = Planner.plan(new PlanRequest(topology, before, stats, PlannerLimits.DEFAULT));
        return plan.after();
    }

    /**
     * Builds the planner's input: keeps eligible nodes up to the replication factor and substitutes explicit drain
     * targets for draining nodes.
     */
    private Placement placement(List<GroupReplicas> inUse, List<Integer> mayHold, int replicationFactor) {
        int[] slots = new int[inUse.size() * replicationFactor];
        Arrays.fill(slots, Placement.VACANT);
        for (int unit = 0; unit < inUse.size(); unit++) {
            int slot = 0;
            for (int node : stay(inUse.get(unit), mayHold)) {
                if (slot < replicationFactor) {
                    slots[unit * replicationFactor + slot++] = node;
                }
            }
        }
        return new Placement(replicationFactor, slots);
    }

    private Collection<Integer> stay(GroupReplicas group, List<Integer> mayHold) {
        Set<Integer> stay = new LinkedHashSet<>();
        if (group.wanted().contains(group.home()) && mayHold.contains(group.home())) {
            stay.add(group.home());
        }
        group.wanted().stream().filter(mayHold::contains).forEach(stay::add);
        for (Drain drain : drains) {
            if (group.wanted().contains(drain.nodeId()) && mayHold.contains(drain.to())) {
                stay.add(drain.to());
            }
        }
        return stay;
    }

    private static List<Integer> nodesOf(Placement placement, int unit) {
        Set<Integer> nodes = new TreeSet<>();
        for (int slot = 0; slot < placement.replicationFactor(); slot++) {
            if (placement.node(unit, slot) != Placement.VACANT) {
                nodes.add(placement.node(unit, slot));
            }
        }
        return List.copyOf(nodes);
    }
}
