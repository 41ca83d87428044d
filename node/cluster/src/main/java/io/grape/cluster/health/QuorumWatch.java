package io.grape.cluster.health;

import io.grape.shards.health.Health;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups whose quorum has been out of this node's reach for longer than an election explains. Only the health
 * thread calls {@link #update}; {@link #reason} is thread-safe.
 */
final class QuorumWatch {
    private final int nodeId;
    private Map<Integer, Long> lostSinceNs = Map.of();
    private volatile Map<Integer, String> reasons = Map.of();

    QuorumWatch(int nodeId) {
        this.nodeId = nodeId;
    }

    /** Takes the current state of the groups. Those that are omitted have a quorum. */
    void update(List<Health.Group> groups, Set<Integer> silentNodes, long runningNs) {
        Map<Integer, Long> lost = new HashMap<>();
        Map<Integer, String> lasting = new HashMap<>();
        for (Health.Group group : groups) {
            List<Integer> silent = group.voters().stream()
                    .filter(silentNodes::contains)
                    .sorted()
                    .toList();
            if (group.leaderNodeId() == Health.Group.NO_LEADER
                    || 2 * silent.size() >= group.voters().size()) {
                long sinceNs = lostSinceNs.getOrDefault(group.groupId(), runningNs);
                lost.put(group.groupId(), sinceNs);
                long seconds = TimeUnit.NANOSECONDS.toSeconds(runningNs - sinceNs);
                if (seconds >= ProgressWatch.STALL_S) {
                    lasting.put(group.groupId(), describe(group, silent, seconds));
                }
            }
        }
        lostSinceNs = lost;
        reasons = lasting;
    }

    private String describe(Health.Group group, List<Integer> silent, long seconds) {
        String cause = silent.isEmpty() ? "have elected no leader" : "include the unreachable nodes " + silent;
        return "node " + nodeId + " has reached no quorum of group " + group.groupId() + " for " + seconds
                + " s: its members " + group.voters() + " " + cause + "; use another node, or check 'grape status'";
    }

    /** Returns why requests should not wait for a group, or null if they should. */
    @Nullable
    String reason(int groupId) {
        return reasons.get(groupId);
    }
}
