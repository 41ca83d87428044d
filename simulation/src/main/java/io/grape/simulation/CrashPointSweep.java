package io.grape.simulation;

import io.grape.shards.ShardTable;
import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtReplicaStep;
import io.grape.simulation.fault.Fault.AtStep;
import io.grape.simulation.fault.Fault.MoveReplica;
import io.grape.simulation.move.MigrationStage;
import io.grape.simulation.move.ReplicaStage;
import io.grape.simulation.node.SimNode;
import io.grape.simulation.workload.SimClient;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Cuts power to each victim at each step of a shard migration and a replica move, sequentially within one run.
 *
 * <p>A fault script is time-driven and may never reach its step. This sweep is event-driven: it keeps moving the
 * shards and replicas that clients use until the step occurs and crashes a process, then waits for the restart and an
 * acknowledged write. The run fails if either wait times out.
 *
 * <p>Nodes join after a quarter of the crash points and leave after half. The seed determines the order of the crash
 * points.
 */
final class CrashPointSweep {
    private static final long MS = 1_000_000;
    private static final long RETRY_INTERVAL_NS = 20 * MS;
    private static final long TIMEOUT_NS = 120_000 * MS;
    private static final int DOWNTIME_MS = 60;
    private static final int WRITTEN = 0;
    private static final int APPLIED = 1;
    private static final int POWER_LOSS = 1;

    /** Stages of a replica move. The remaining stages occur only once, when a node joins or leaves. */
    private static final Set<ReplicaStage> MOVE_STAGES = EnumSet.range(ReplicaStage.ASSIGN, ReplicaStage.REPORT);

    private static final Set<MigrationStage> ABORT_STAGES =
            EnumSet.range(MigrationStage.ABORT, MigrationStage.CLEAN_DESTINATION);

    private final SimCluster cluster;
    private final SimulationConfig config;
    private final SplittableRandom random;
    private final List<Integer> shards;

    CrashPointSweep(SimCluster cluster, SimulationConfig config, SplittableRandom random) {
        this.cluster = cluster;
        this.config = config;
        this.random = random;
        this.shards = SimClient.workloadShards(config.shards());
    }

    /** Returns a fault for every combination of step, phase and victim. */
    static List<Fault> crashPoints() {
        List<Fault> crashPoints = new ArrayList<>();
        for (int phase = WRITTEN; phase <= APPLIED; phase++) {
            for (MigrationStage step : MigrationStage.values()) {
                for (int victim = AtStep.SOURCE_LEADER; victim <= AtStep.ALL_NODES; victim++) {
                    crashPoints.add(new AtStep(step.number(), phase, AtStep.CRASH, victim, POWER_LOSS, DOWNTIME_MS));
                }
            }
            for (ReplicaStage stage : MOVE_STAGES) {
                boolean hasPhase = stage.hasLogEntry() || phase == WRITTEN;
                for (int victim = AtReplicaStep.GROUP_LEADER; hasPhase && victim <= AtReplicaStep.ALL_NODES; victim++) {
                    crashPoints.add(new AtReplicaStep(stage.number(), phase, victim, POWER_LOSS, DOWNTIME_MS));
                }
            }
        }
        return crashPoints;
    }

    /**
     * Runs the sweep.
     *
     * @param progress called after the cluster recovers from each crash
     * @throws Violation if an invariant is violated, a step is not reached, or the cluster does not recover
     */
    void run(Consumer<Fault> progress) {
        List<Fault> crashPoints = crashPoints();
        Collections.shuffle(crashPoints, random);
        awaitWrite("startup");
        for (int completed = 0; completed < crashPoints.size(); completed++) {
            if (completed == crashPoints.size() / 4) {
                join();
            } else if (completed == crashPoints.size() / 2) {
                leave();
            }
            crashAt(crashPoints.get(completed));
            awaitWrite(crashPoints.get(completed).toString());
            progress.accept(crashPoints.get(completed));
        }
    }

    private void join() {
        for (int node = config.nodes(); node < config.totalNodes(); node++) {
            cluster.inject(new Fault.Join(node));
        }
    }

    private void leave() {
        int first = random.nextInt(config.nodes());
        for (int i = 0; i < config.placement().leaves(); i++) {
            cluster.inject(new Fault.Leave((first + i) % config.nodes()));
        }
    }

    private void crashAt(Fault crashPoint) {
        long before = cluster.stepCrashes();
        await(crashPoint.toString(), () -> cluster.stepCrashes() > before, () -> driveToCrashPoint(crashPoint));
        cluster.migrations().disarm();
    }

    /**
     * Arms the fault and starts a move that can trigger it. A fault that found no victim, for example because the
     * group had no leader, is armed again.
     */
    private void driveToCrashPoint(Fault crashPoint) {
        if (!cluster.migrations().isArmed(crashPoint) && !cluster.placement().isArmed(crashPoint)) {
            cluster.inject(crashPoint);
        }
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return;
        }
        ShardTable table = leader.table();
        int shard = shards.get(random.nextInt(shards.size()));
        if (crashPoint instanceof AtStep atStep) {
            migrate(shard, table, ABORT_STAGES.contains(MigrationStage.of(atStep.step())));
        } else if (!cluster.placement().isRelocating()) {
            int from = random.nextBoolean() ? MoveReplica.LEADER : MoveReplica.FOLLOWER;
            cluster.inject(new MoveReplica(table.groupOf(shard), from, MoveReplica.ANY_NODE));
        }
    }

    private void migrate(int shard, ShardTable table, boolean shouldAbort) {
        Fault abort = new AtStep(MigrationStage.SEAL.number(), WRITTEN, AtStep.ABORT, 0, 0, 0);
        if (shouldAbort && !cluster.migrations().isArmed(abort)) {
            cluster.inject(abort);
        }
        // Migrate at most half of the shards at once, so that clients keep making progress.
        if (shards.stream().filter(cluster.migrations()::isMigrating).count() * 2 < shards.size()) {
            cluster.inject(new Fault.Migrate(shard, table.groupOf(random.nextInt(table.shardCount()))));
        }
    }

    private void awaitWrite(String precedingEvent) {
        await("all nodes to be running after " + precedingEvent, cluster::areAllUp, () -> {});
        long before = cluster.checker().acknowledged();
        await("a write after " + precedingEvent, () -> cluster.checker().acknowledged() > before, () -> {});
    }

    private void await(String description, BooleanSupplier condition, Runnable onRetry) {
        long deadlineNs = cluster.nowNs() + TIMEOUT_NS;
        while (!condition.getAsBoolean()) {
            if (cluster.nowNs() > deadlineNs) {
                throw new Violation(
                        Violation.Invariant.LIVENESS,
                        "timed out after " + TIMEOUT_NS / MS + " ms waiting for " + description
                                + cluster.describeUnsettled());
            }
            onRetry.run();
            cluster.runUntil(cluster.nowNs() + RETRY_INTERVAL_NS);
        }
    }
}
