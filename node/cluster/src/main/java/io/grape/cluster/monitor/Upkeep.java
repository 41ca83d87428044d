package io.grape.cluster.monitor;

import io.grape.cluster.migration.HandoffMeter;
import io.grape.cluster.rebalance.ClusterFigures;
import io.grape.cluster.rebalance.RebalanceSettings;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.planner.UnitStats;
import io.grape.store.digest.GroupDigests;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a node knows of shards besides the table, put together: for metrics, pages and the planner. Any thread.
 *
 * @param router    of group 0
 * @param peers     who is silent
 * @param digests   of the node's data groups
 * @param loads     of shards, here and on the nodes that told this one
 * @param handoffs  how fast they may be, and how long they made writes wait
 * @param rebalance how plans are made
 * @param digestNs  between two comparisons of replicas; 0 for none
 */
public record Upkeep(
        ShardRouter router,
        PeerWatch peers,
        List<GroupDigests> digests,
        ClusterLoads loads,
        HandoffMeter handoffs,
        RebalanceSettings rebalance,
        long digestNs)
        implements ClusterFigures {
    /** Work of all shards a second that says nothing of any of them: a hundredth of a processor, less than it takes to move some. */
    private static final double LEAST_CPU_NS_PER_S = 10_000_000;

    /** For a node that watches nothing. */
    public static Upkeep none(ShardRouter router) {
        int shards = router.table().shardCount();
        return new Upkeep(
                router,
                PeerWatch.ofNobody(),
                List.of(),
                ClusterLoads.none(shards),
                HandoffMeter.unlimited(),
                RebalanceSettings.MANUAL,
                0);
    }

    @Override
    public UnitStats stats() {
        int shards = router.table().shardCount();
        long[] bytes = new long[shards];
        double[] cpuNsPerS = new double[shards];
        loads.forPlans(cpuNsPerS, bytes);
        if (Arrays.stream(cpuNsPerS).sum() < LEAST_CPU_NS_PER_S) {
            Arrays.fill(cpuNsPerS, 0);
        }
        for (GroupDigests group : digests) {
            for (int shard = 0; shard < shards; shard++) {
                boolean isOwner = router.table().groupOf(shard) == group.groupId();
                bytes[shard] = isOwner ? Math.max(bytes[shard], group.contents().bytes(shard)) : bytes[shard];
            }
        }
        return new UnitStats(cpuNsPerS, bytes);
    }

    /** Returns the shards that did anything lately, by CPU time, busiest first. */
    public List<ShardLoad> busiest() {
        List<ShardLoad> busy = new ArrayList<>(List.of(loads.all()));
        busy.removeIf(load -> load.now().reads() + load.now().writes() <= 0);
        busy.sort(Comparator.comparingDouble((ShardLoad load) -> load.now().cpuNs())
                .reversed());
        return busy;
    }

    /** Every node is a member of group 0: one that is emptied, or has yet to start, is missed there alone and holds no shard up. */
    @Override
    public int underReplicated() {
        return (int) unheard()
                .filter(group -> group.groupId() != HostedGroups.METADATA)
                .count();
    }

    /** Returns how many groups have a member that is not heard, group 0 among them. */
    public int degraded() {
        return (int) unheard().count();
    }

    private Stream<ShardGroup> unheard() {
        Set<Integer> silent = peers.suspected();
        return silent.isEmpty()
                ? Stream.empty()
                : router.table().groups().stream()
                        .filter(group -> group.members().stream().anyMatch(silent::contains));
    }

    /** Returns whether a majority of a group's members is heard, as far as this node can tell. */
    public boolean hasMajority(ShardGroup group) {
        long silent =
                group.members().stream().filter(peers.suspected()::contains).count();
        return silent * 2 < group.members().size() || group.members().isEmpty();
    }

    /** Returns whether the rows of a shard differ from those of the leader of a group. */
    public boolean isDamaged(int groupId, int shard) {
        for (GroupDigests group : digests) {
            if (group.groupId() == groupId && group.isDamaged(shard)) {
                return true;
            }
        }
        return false;
    }

    /** Returns how many comparisons of shards with the leader's found a difference. */
    public long digestMismatches() {
        return digests.stream().mapToLong(GroupDigests::mismatches).sum();
    }

    /** Returns how many shards were compared with the leader's. */
    public long digestsCompared() {
        return digests.stream().mapToLong(GroupDigests::compared).sum();
    }
}
