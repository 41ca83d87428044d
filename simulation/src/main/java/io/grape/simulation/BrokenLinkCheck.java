package io.grape.simulation;

import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.node.SimNode;
import io.grape.simulation.workload.SimClient;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Cuts one link during a shard migration, and requires progress while it stays cut. Client N stands for the gateway of
 * node N, and loses the same link. Used once.
 */
final class BrokenLinkCheck {
    private static final long MS = 1_000_000;
    private static final long SETUP_TIMEOUT_NS = 60_000 * MS;
    private static final long PROGRESS_TIMEOUT_NS = 5_000 * MS;

    /** About the duration of a migration, so that the link fails at any of its steps. */
    private static final long MAX_CUT_DELAY_NS = 25 * MS;

    /** Longer than a leader waits before it transfers its leadership to the preferred node. */
    private static final long BALANCING_NS = 4_000 * MS;

    private final SimCluster cluster;
    private final SimulationConfig config;
    private final SplittableRandom random;

    BrokenLinkCheck(SimCluster cluster, SimulationConfig config, SplittableRandom random) {
        this.cluster = cluster;
        this.config = config;
        this.random = random;
    }

    void run(int from, int to, boolean bothDirections) {
        cluster.runUntil(BALANCING_NS);
        await("replica placement to settle", SETUP_TIMEOUT_NS, cluster.placement()::isSettled);
        List<Integer> shards = SimClient.workloadShards(config.shards());
        int shard = shards.get(random.nextInt(shards.size()));
        long migrations = cluster.checker().committedMigrations();
        cluster.inject(new Fault.Migrate(shard, 1 + random.nextInt(config.groups())));
        await(
                "the migration to start",
                SETUP_TIMEOUT_NS,
                () -> cluster.migrations().isMigrating(shard));
        cluster.runUntil(cluster.nowNs() + random.nextLong(MAX_CUT_DELAY_NS));

        cut(from, to);
        if (bothDirections) {
            cut(to, from);
        }
        await(
                "the migration to complete",
                PROGRESS_TIMEOUT_NS,
                () -> cluster.migrations().isSettled() && cluster.checker().committedMigrations() > migrations);
        cluster.clients().forEach(SimClient::stopWorkload);
        requireService();

        cluster.runUntil(cluster.nowNs() + BALANCING_NS);
        long elections = cluster.checker().elections();
        cluster.runUntil(cluster.nowNs() + BALANCING_NS);
        requireService();
        if (cluster.checker().elections() != elections) {
            throw new Violation(Violation.Invariant.LIVENESS, "leadership keeps moving while a link is cut");
        }
    }

    private void cut(int from, int to) {
        cluster.inject(new Fault.CutLink(from, to));
        cluster.inject(new Fault.CutLink(Fault.FIRST_CLIENT + from, to));
        cluster.inject(new Fault.CutLink(from, Fault.FIRST_CLIENT + to));
    }

    private void requireService() {
        for (SimClient.Goal goal : List.of(SimClient.Goal.READ, SimClient.Goal.WRITE_ALL)) {
            cluster.clients().forEach(client -> client.setGoal(goal));
            await(
                    "a " + goal + " of each client",
                    PROGRESS_TIMEOUT_NS,
                    () -> cluster.clients().stream().allMatch(SimClient::isGoalMet));
        }
        SimClient creator = cluster.clients().get(random.nextInt(config.clients()));
        creator.setGoal(SimClient.Goal.CREATE);
        await(
                "a new collection to reach every replica",
                PROGRESS_TIMEOUT_NS,
                () -> creator.isGoalMet() && cluster.isConverged() && isCatalogPropagated());
    }

    private boolean isCatalogPropagated() {
        SimNode metadataLeader = cluster.leader(HostedGroups.METADATA);
        if (metadataLeader == null) {
            return false;
        }
        long revision = metadataLeader.state(HostedGroups.METADATA).catalogRevision();
        return IntStream.rangeClosed(1, config.groups()).allMatch(groupId -> {
            SimNode leader = cluster.leader(groupId);
            return leader != null && leader.state(groupId).catalogRevision() == revision;
        });
    }

    private void await(String description, long timeoutNs, BooleanSupplier condition) {
        cluster.await(description + " in a run with a broken link", timeoutNs, condition);
    }
}
