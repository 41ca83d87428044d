package io.grape.cluster.monitor;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.migration.MigrationMeter;
import io.grape.cluster.migration.MigrationThrottle;
import io.grape.cluster.migration.SealStats;
import io.grape.cluster.rebalance.RebalanceSettings;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.PerReplica;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.agrona.concurrent.NanoClock;

/**
 * A node's cluster monitor and the agent that updates it.
 *
 * @param monitor exposes the monitoring results
 * @param agent must run on a thread that sleeps between duty cycles
 */
public record MonitorComponents(ClusterMonitor monitor, MonitorAgent agent) {
    private static final int MIB_SHIFT = 20;

    /**
     * Creates the monitor and its agent.
     * @param cluster the state of the metadata group
     * @param leaderChanges a counter that increases whenever a group's leader changes
     * @param latency latency of client requests
     * @param pressure receives that latency, and slows migrations
     * @param threads returns the started threads of a role
     */
    public static MonitorComponents of(
            HostedGroups groups,
            ClusterState cluster,
            int heartbeatMs,
            BalanceSettings settings,
            LongSupplier leaderChanges,
            RequestLatency latency,
            ClientPressure pressure,
            Function<String, List<Thread>> threads,
            NanoClock clock) {
        long nowNs = clock.nanoTime();
        int shards = groups.router().table().shardCount();
        var replicas = new PerReplica<HostedGroup, MonitoredReplica>(
                groups::dataGroups, group -> MonitoredReplica.of(group, clock.nanoTime()), MonitoredReplica::close);
        LoadSampler sampler = new LoadSampler(new PerReplica<>(replicas, MonitoredReplica::loads), shards, threads);
        MigrationThrottle throttle = new MigrationThrottle((long) settings.mibPerSecond() << MIB_SHIFT, pressure);
        long heartbeatNs = TimeUnit.MILLISECONDS.toNanos(heartbeatMs);
        ClusterMonitor monitor = new ClusterMonitor(
                groups.router(),
                new PeerHealthMonitor(new MonitoredPeers(groups, leaderChanges)::current, heartbeatNs, nowNs),
                () -> groups.dataGroups().stream().map(HostedGroup::digests).toList(),
                new ClusterLoads(
                        groups.nodeId(),
                        shards,
                        () -> groups.metadata().status().leaderNodeId(),
                        sampler::loads),
                new MigrationMeter(throttle, new SealStats(), new LongAdder()),
                new RebalanceSettings(settings.limits(), settings.automatic()),
                TimeUnit.SECONDS.toNanos(settings.consistencyCheckSeconds()));
        MonitorAgent agent = new MonitorAgent(
                replicas,
                sampler,
                pressure,
                latency,
                () -> !cluster.activeMigrations().isEmpty(),
                clock);
        return new MonitorComponents(monitor, agent);
    }
}
