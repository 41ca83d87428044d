package io.grape.cluster.monitor;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.migration.HandoffMeter;
import io.grape.cluster.migration.SealTimes;
import io.grape.cluster.rebalance.RebalanceSettings;
import io.grape.shards.ShardTable;
import io.grape.shards.health.DetectorConfig;
import io.grape.shards.migration.HandoffThrottle;
import io.grape.shards.planner.PlannerLimits;
import io.grape.store.digest.GroupDigests;
import io.grape.store.digest.RowCensus;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A node's cluster monitor and the agent that updates it.
 *
 * @param upkeep exposes the monitoring results
 * @param agent must run on a thread that sleeps between duty cycles
 */
public record UpkeepParts(Upkeep upkeep, UpkeepAgent agent) {
    private static final int MIB_SHIFT = 20;

    /**
     * The monitor's inputs.
     *
     * @param groups the groups hosted on this node
     * @param leaderChanges a counter that increases whenever a group's leader changes
     * @param digests consistency check state of the local data groups
     * @param latency latency of client requests
     * @param threads looks up a thread by role name, returning null if it has not started
     */
    public record Watched(
            HostedGroups groups,
            LongSupplier leaderChanges,
            List<GroupDigests> digests,
            RequestLatency latency,
            Function<String, @Nullable Thread> threads) {}

    /**
     * Creates the monitor and its agent.
     *
     * @param clock monotonic clock
     */
    public static UpkeepParts of(int nodeId, int heartbeatMs, BalanceSettings settings, Watched watched, NanoClock clock) {
        long nowNs = clock.nanoTime();
        HostedGroups groups = watched.groups();
        int shards = groups.router().table().shardCount();
        List<RowCensus> censuses = new ArrayList<>();
        LoadSampler sampler = new LoadSampler(
                loads(groups, watched.digests(), censuses, shards, nowNs),
                censuses,
                shards,
                () -> new LoadSampler.Workers(
                        watched.threads().apply("query"), watched.threads().apply("apply")));
        HandoffThrottle throttle = new HandoffThrottle((long) settings.mibPerSecond() << MIB_SHIFT, nowNs);
        DetectorConfig usual = DetectorConfig.DEFAULT;
        DetectorConfig detector = new DetectorConfig(
                usual.threshold(),
                usual.window(),
                TimeUnit.MILLISECONDS.toNanos(heartbeatMs),
                usual.minDeviationNs(),
                usual.toleratedPauseNs(),
                usual.maxStepNs());
        Upkeep upkeep = new Upkeep(
                groups.router(),
                new PeerWatch(new Speakers(groups, watched.leaderChanges(), nodeId)::now, detector, nowNs),
                watched.digests(),
                new ClusterLoads(
                        nodeId,
                        shards,
                        () -> groups.metadata().status().leaderNodeId(),
                        sampler::loads),
                new HandoffMeter(throttle, new SealTimes(), new LongAdder()),
                new RebalanceSettings(PlannerLimits.DEFAULT, settings.automatic()),
                TimeUnit.SECONDS.toNanos(settings.digestSeconds()));
        UpkeepAgent agent = new UpkeepAgent(
                watched.digests(),
                sampler,
                throttle,
                watched.latency(),
                () -> isHandingOver(groups.metadata()),
                clock);
        return new UpkeepParts(upkeep, agent);
    }

    private static boolean isHandingOver(HostedGroup metadata) {
        return metadata.state().commands() instanceof ClusterState cluster
                && !cluster.liveMigrations().isEmpty();
    }

    /** Creates a group's initial shard ownership state and appends its consistency checker to {@code digests}. */
    public static OwnedShards ownedShards(int groupId, ShardTable first, List<GroupDigests> digests) {
        OwnedShards owned = new OwnedShards(groupId, first);
        GroupDigests compared = new GroupDigests(groupId, first.shardCount());
        owned.checks(compared);
        digests.add(compared);
        return owned;
    }

    private static List<GroupLoads> loads(
            HostedGroups groups, List<GroupDigests> digests, List<RowCensus> censuses, int shards, long nowNs) {
        Map<Integer, GroupDigests> compared =
                digests.stream().collect(Collectors.toMap(GroupDigests::groupId, Function.identity()));
        List<GroupLoads> loads = new ArrayList<>();
        for (HostedGroup group : groups.data()) {
            if (group.state().commands() instanceof OwnedShards owned) {
                RowCensus census = new RowCensus(shards, group.state()::catalog);
                censuses.add(census);
                loads.add(new GroupLoads(
                        group.groupId(),
                        shards,
                        owned.counters(),
                        Objects.requireNonNull(compared.get(group.groupId()))::contents,
                        census::counts,
                        nowNs));
            }
        }
        return loads;
    }
}
