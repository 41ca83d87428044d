package io.grape.simulation;

import io.grape.shards.ShardTable;
import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtReplicaStep;
import io.grape.simulation.fault.Fault.AtStep;
import io.grape.simulation.fault.Fault.MoveReplica;
import io.grape.simulation.move.MoveStep;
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
final class StepWalk {
    private static final long MS = 1_000_000;
    private static final long ASK_NS = 20 * MS;
    private static final long PATIENCE_NS = 120_000 * MS;
    private static final int DOWN_MS = 60;
    private static final int WRITTEN = 0;
    private static final int APPLIED = 1;
    private static final int POWER = 1;

    /** Stages of a replica move. The remaining stages occur only once, when a node joins or leaves. */
    private static final Set<ReplicaStage> OF_A_MOVE = EnumSet.range(ReplicaStage.WANT, ReplicaStage.REPORT);

    private static final Set<MoveStep> OF_AN_ABORT = EnumSet.range(MoveStep.ABORT, MoveStep.CLEAN_DESTINATION);

    private final SimCluster cluster;
    private final SimulationConfig config;
    private final SplittableRandom random;
    private final List<Integer> shards;

    StepWalk(SimCluster cluster, SimulationConfig config, SplittableRandom random) {
        this.cluster = cluster;
        this.config = config;
        this.random = random;
        this.shards = SimClient.shardsOfKeys(config.shards());
    }

    /** Returns a fault for every combination of step, phase and victim. */
    static List<Fault> cuts() {
        List<Fault> cuts = new ArrayList<>();
        for (int phase = WRITTEN; phase <= APPLIED; phase++) {
            for (MoveStep step : MoveStep.values()) {
                for (int victim = AtStep.SOURCE_LEADER; victim <= AtStep.EVERYONE; victim++) {
                    cuts.add(new AtStep(step.number(), phase, AtStep.CRASH, victim, POWER, DOWN_MS));
                }
            }
            for (ReplicaStage stage : OF_A_MOVE) {
                boolean hasPhase = stage.isEntry() || phase == WRITTEN;
                for (int victim = AtReplicaStep.GROUP_LEADER; hasPhase && victim <= AtReplicaStep.EVERYONE; victim++) {
                    cuts.add(new AtReplicaStep(stage.number(), phase, victim, POWER, DOWN_MS));
                }
            }
        }
        return cuts;
    }

    /**
     * Runs the sweep.
     *
     * @param progress called after the cluster recovers from each crash
     * @throws Violation if an invariant is violated, a step is not reached, or the cluster does not recover
     */
    void run(Consumer<Fault> progress) {
        List<Fault> cuts = cuts();
        Collections.shuffle(cuts, random);
        awaitWrite("startup");
        for (int done = 0; done < cuts.size(); done++) {
            if (done == cuts.size() / 4) {
                join();
            } else if (done == cuts.size() / 2) {
                leave();
            }
            strike(cuts.get(done));
            awaitWrite(cuts.get(done).toString());
            progress.accept(cuts.get(done));
        }
    }

    private void join() {
        for (int node = config.nodes(); node < config.allNodes(); node++) {
            cluster.act(new Fault.Join(node));
        }
    }

    private void leave() {
        int first = random.nextInt(config.nodes());
        for (int i = 0; i < config.placement().leaves(); i++) {
            cluster.act(new Fault.Leave((first + i) % config.nodes()));
        }
    }

    private void strike(Fault cut) {
        long before = cluster.victims();
        await(cut.toString(), () -> cluster.victims() > before, () -> provoke(cut));
        cluster.moves().disarm();
    }

    /**
     * Arms the fault and starts a move that can trigger it. A fault that found no victim, for example because the
     * group had no leader, is armed again.
     */
    private void provoke(Fault cut) {
        if (!cluster.moves().isArmed(cut) && !cluster.placement().isArmed(cut)) {
            cluster.act(cut);
        }
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return;
        }
        ShardTable table = leader.table();
        int shard = shards.get(random.nextInt(shards.size()));
        if (cut instanceof AtStep atStep) {
            handOff(shard, table, OF_AN_ABORT.contains(MoveStep.of(atStep.step())));
        } else if (!cluster.placement().isRelocating()) {
            int from = random.nextBoolean() ? MoveReplica.LEADER : MoveReplica.FOLLOWER;
            cluster.act(new MoveReplica(table.groupOf(shard), from, MoveReplica.ANYBODY));
        }
    }

    private void handOff(int shard, ShardTable table, boolean isToAbort) {
        Fault giveUp = new AtStep(MoveStep.SEAL.number(), WRITTEN, AtStep.GIVE_UP, 0, 0, 0);
        if (isToAbort && !cluster.moves().isArmed(giveUp)) {
            cluster.act(giveUp);
        }
        // Migrate at most half of the shards at once, so that clients keep making progress.
        if (shards.stream().filter(cluster.moves()::isMoving).count() * 2 < shards.size()) {
            cluster.act(new Fault.Move(shard, table.groupOf(random.nextInt(table.shardCount()))));
        }
    }

    private void awaitWrite(String after) {
        await("all nodes to be running after " + after, cluster::areAllUp, () -> {});
        long before = cluster.checker().acknowledged();
        await("a write after " + after, () -> cluster.checker().acknowledged() > before, () -> {});
    }

    private void await(String what, BooleanSupplier condition, Runnable meanwhile) {
        long deadlineNs = cluster.nowNs() + PATIENCE_NS;
        while (!condition.getAsBoolean()) {
            if (cluster.nowNs() > deadlineNs) {
                throw new Violation(
                        Violation.Rule.LIVENESS,
                        "timed out after " + PATIENCE_NS / MS + " ms waiting for " + what + cluster.unrest());
            }
            meanwhile.run();
            cluster.runUntil(cluster.nowNs() + ASK_NS);
        }
    }
}
