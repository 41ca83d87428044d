package io.grape.shards.replicas;

import io.grape.shards.table.LeaderBalance;
import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes the preferred leader of each group. The home node is favoured if it is an eligible voter, subject to an
 * even distribution of leaders.
 *
 * <p>The result is deterministic, so every node can compute it independently. Thread-safe.
 */
public final class LeaderChoice {
    private LeaderChoice() {}

    /**
     * Returns the preferred leader by group id, omitting groups that have no eligible voter.
     *
     * @param groups groups recorded in the metadata group
     * @param drains active drains, whose nodes are ineligible
     */
    public static Map<Integer, Integer> of(List<GroupReplicas> groups, List<Drain> drains) {
        List<Integer> leaving = drains.stream().map(Drain::nodeId).toList();
        Map<Integer, List<Integer>> candidates = new TreeMap<>();
        for (GroupReplicas group : groups) {
            List<Integer> stay = new ArrayList<>(group.wanted());
            stay.removeIf(node -> leaving.contains(node)
                    || (group.isReported() && !group.voters().contains(node)));
            if (!stay.isEmpty()) {
                stay.sort((a, b) -> Boolean.compare(b == group.home(), a == group.home()));
                candidates.put(group.groupId(), stay);
            }
        }
        Map<Integer, Integer> chosen = new TreeMap<>();
        if (candidates.isEmpty()) {
            return chosen;
        }
        Placement balanced = balanced(candidates);
        int unit = 0;
        for (int groupId : candidates.keySet()) {
            chosen.put(groupId, balanced.leader(unit++));
        }
        return chosen;
    }

    private static Placement balanced(Map<Integer, List<Integer>> candidates) {
        int most = candidates.values().stream().mapToInt(List::size).max().orElse(1);
        int[] slots = new int[candidates.size() * most];
        Arrays.fill(slots, Placement.VACANT);
        int unit = 0;
        for (List<Integer> nodes : candidates.values()) {
            for (int slot = 0; slot < nodes.size(); slot++) {
                slots[unit * most + slot] = nodes.get(slot);
            }
            unit++;
        }
        List<NodeSpec> nodes = candidates.values().stream()
                .flatMap(List::stream)
                .distinct()
                .map(NodeSpec::of)
                .toList();
        return LeaderBalance.balanced(Topology.of(nodes), new Placement(most, slots));
    }
}
