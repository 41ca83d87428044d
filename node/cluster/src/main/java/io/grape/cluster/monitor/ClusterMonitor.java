package io.grape.cluster.monitor;

import io.grape.cluster.migration.MigrationMeter;
import io.grape.cluster.rebalance.ClusterStats;
import io.grape.cluster.rebalance.RebalanceSettings;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.planner.UnitStats;
import io.grape.store.digest.GroupDigests;
import io.grape.store.digest.ShardContents;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * This node's view of peer health, shard load and replica consistency, for metrics, status pages and the planner.
 * Thread-safe.
 *
 * @param router supplies the current shard table
 * @param peers detects unreachable peers
 * @param digests consistency check state of the local data groups
 * @param loads local and reported shard loads
 * @param migrations migration rate limit and statistics
 * @param rebalance planner settings
 * @param consistencyCheckIntervalNs interval between consistency checks, or 0 if they are disabled
 */
public record ClusterMonitor(
        ShardRouter router,
        PeerHealthMonitor peers,
        Supplier<List<GroupDigests>> digests,
        ClusterLoads loads,
        MigrationMeter migrations,
        RebalanceSettings rebalance,
        long consistencyCheckIntervalNs)
        implements ClusterStats {
    /** Total load below 1% of a core is treated as noise, since migrating shards would cost more than that. */
    private static final double MIN_CPU_NS_PER_S = 10_000_000;

    @Override
    public UnitStats stats() {
        int shards = router.table().shardCount();
        long[] bytes = new long[shards];
        double[] cpuNsPerS = new double[shards];
        double[] requests = new double[shards];
        loads.copyPlannerInputs(cpuNsPerS, requests, bytes);
        // Charge every request the cluster's mean cost, or all shards of a slower machine would appear to be busy.
        double totalCpuNs = Arrays.stream(cpuNsPerS).sum();
        double nsPerRequest = totalCpuNs < MIN_CPU_NS_PER_S
                ? 0
                : totalCpuNs / Math.max(1, Arrays.stream(requests).sum());
        Arrays.setAll(cpuNsPerS, shard -> requests[shard] * nsPerRequest);
        for (GroupDigests group : digests.get()) {
            int[] owned = IntStream.range(0, shards)
                    .filter(shard -> router.table().groupOf(shard) == group.groupId())
                    .toArray();
            fillIfUnsampled(bytes, owned, group.contents());
        }
        return new UnitStats(cpuNsPerS, bytes);
    }

    /** The last consistency check may predate the deletion of a shard key, so any sample of the group overrides it. */
    static void fillIfUnsampled(long[] bytes, int[] shards, ShardContents lastCheck) {
        if (Arrays.stream(shards).allMatch(shard -> bytes[shard] == 0)) {
            for (int shard : shards) {
                bytes[shard] = lastCheck.bytes(shard);
            }
        }
    }

    /** Returns the recently active shards in descending order of CPU time. */
    public List<ShardLoad> busiestShards() {
        List<ShardLoad> busy = new ArrayList<>(List.of(loads.all()));
        busy.removeIf(load -> load.shortTerm().reads() + load.shortTerm().writes() <= 0);
        busy.sort(
                Comparator.comparingDouble((ShardLoad load) -> load.shortTerm().cpuNs())
                        .reversed());
        return busy;
    }

    /**
     * Excludes the metadata group: it contains every node, including drained or not yet started nodes whose absence
     * affects no shard.
     */
    @Override
    public int underReplicated() {
        return (int) degradedGroups()
                .filter(group -> group.groupId() != HostedGroups.METADATA)
                .count();
    }

    private Stream<ShardGroup> degradedGroups() {
        Set<Integer> unreachable = peers.suspected();
        return unreachable.isEmpty()
                ? Stream.empty()
                : router.table().groups().stream()
                        .filter(group -> group.members().stream().anyMatch(unreachable::contains));
    }
}
