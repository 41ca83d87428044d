package io.grape.shards.replicas;

import io.grape.shards.table.LeaderBalancer;
import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes the preferred leader of each group. The home node is favoured if it is an eligible voter, subject to an
 * even distribution of leaders.
 *
 * <p>The result is deterministic, so every node can compute it independently. Thread-safe.
 */
public final class PreferredLeaders {
    private PreferredLeaders() {}

    /**
     * Returns the preferred leader by group id, omitting groups that have no eligible voter.
     *
     * @param groups groups recorded in the metadata group
     * @param drains active drains, whose nodes are ineligible
     */
    public static Map<Integer, Integer> of(List<GroupReplicas> groups, List<Drain> drains) {
        List<Integer> draining = drains.stream().map(Drain::nodeId).toList();
        Map<Integer, List<Integer>> candidates = new TreeMap<>();
        for (GroupReplicas group : groups) {
            List<Integer> eligible = new ArrayList<>(group.desiredVoters());
            eligible.removeIf(node -> draining.contains(node)
                    || (group.isReported() && !group.voters().contains(node)));
            if (!eligible.isEmpty()) {
                eligible.sort((a, b) -> Boolean.compare(b == group.homeNodeId(), a == group.homeNodeId()));
                candidates.put(group.groupId(), eligible);
            }
        }
        Map<Integer, Integer> leaders = new TreeMap<>();
        if (candidates.isEmpty()) {
            return leaders;
        }
        Placement balanced = balanceLeaders(List.copyOf(candidates.values()));
        int unit = 0;
        for (int groupId : candidates.keySet()) {
            leaders.put(groupId, balanced.leader(unit++));
        }
        return leaders;
    }

    private static Placement balanceLeaders(List<List<Integer>> candidates) {
        int maxCandidates = candidates.stream().mapToInt(List::size).max().orElse(1);
        List<NodeSpec> nodes = candidates.stream()
                .flatMap(List::stream)
                .distinct()
                .map(NodeSpec::of)
                .toList();
        return LeaderBalancer.balance(Topology.of(nodes), Placement.of(maxCandidates, candidates));
    }
}
