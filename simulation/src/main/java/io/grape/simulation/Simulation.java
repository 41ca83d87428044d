package io.grape.simulation;

import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.MoveScripts;
import io.grape.simulation.fault.PlacementScripts;
import io.grape.simulation.fault.ScriptGenerator;
import io.grape.simulation.fault.ScriptMinimizer;
import io.grape.simulation.fault.StepScripts;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.linearizability.CheckReport;
import io.grape.simulation.linearizability.LinearizabilityChecker;
import io.grape.simulation.linearizability.history.History;
import io.grape.simulation.move.MoveStep;
import io.grape.simulation.move.ReplicaStage;
import io.grape.simulation.node.ReplicaTracer;
import io.grape.simulation.workload.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs deterministic cluster simulations. A run injects faults for a fixed period, heals the cluster and requires it
 * to make progress, then reads all points and checks the client history for linearizability. No state is kept between
 * runs.
 */
public final class Simulation {
    private static final long MS = 1_000_000;

    /** Virtual time within which a healed cluster must elect leaders, catch up and respond. */
    private static final long PROGRESS_NS = 6_000 * MS;

    private static final int MAX_CONFIGURATIONS = 200_000;
    private static final int SCRIPT_STREAM = 1;
    private static final int MOVES_STREAM = 2;
    private static final int PLACEMENT_STREAM = 3;
    private static final int WALK_STREAM = 4;

    private static final long PLACEMENT_NS = 60_000 * MS;

    /** Extra time allowed per group, because only a few groups move concurrently, one replica at a time. */
    private static final long PLACEMENT_OF_A_GROUP_NS = 2_000 * MS;

    private final SimulationConfig config;

    /** Creates a simulation that uses {@code config} for every run. */
    public Simulation(SimulationConfig config) {
        this.config = config;
    }

    /** Generates the fault script for a seed. */
    public FaultScript scriptOf(long seed) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + SCRIPT_STREAM);
        FaultScript drawn =
                new ScriptGenerator(random, config.allNodes(), config.clients(), config.faultsMs()).generate();
        if (SimCluster.hasLeases(seed)) {
            drawn = drawn.without(fault -> fault instanceof Fault.ClockJump);
        }
        FaultScript placed = config.placement().isOn() ? withPlacement(seed, drawn) : drawn;
        return config.moves() == 0 ? placed : withMoves(seed, placed);
    }

    /**
     * Adds placement operations. Removes membership faults and bit flips, because automatic placement manages
     * membership itself and needs its target nodes to restart.
     */
    private FaultScript withPlacement(long seed, FaultScript drawn) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + PLACEMENT_STREAM);
        List<TimedFault> faults =
                new ArrayList<>(drawn.without(fault -> fault instanceof Fault.Members || fault instanceof Fault.FlipBit)
                        .faults());
        faults.addAll(new PlacementScripts(random, placementScale()).generate());
        return new FaultScript(faults);
    }

    private FaultScript withMoves(long seed, FaultScript drawn) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + MOVES_STREAM);
        MoveScripts.Scale scale = new MoveScripts.Scale(
                config.moves(),
                SimClient.shardsOfKeys(config.shards()),
                config.groups(),
                MoveStep.count(),
                config.faultsMs());
        List<TimedFault> faults = new ArrayList<>(drawn.faults());
        faults.addAll(new MoveScripts(random, scale).generate());
        return new FaultScript(faults);
    }

    /** Returns one script per combination of step, phase and victim; see {@link StepScripts}. */
    public List<FaultScript> scriptsOfSteps() {
        return new StepScripts(
                        placementScale(), SimClient.shardsOfKeys(config.shards()), config.moves(), MoveStep.count())
                .all();
    }

    private PlacementScripts.Scale placementScale() {
        return new PlacementScripts.Scale(
                config.nodes(),
                config.placement().joins(),
                config.placement().leaves(),
                config.placement().moves(),
                config.placement().guests(),
                config.groups(),
                ReplicaStage.count(),
                config.faultsMs());
    }

    /** Runs a seed with its generated fault script. */
    public RunResult run(long seed) {
        return run(seed, scriptOf(seed), false);
    }

    /**
     * Runs a seed with the given fault script.
     *
     * @param isTraced whether the result includes the most recent events
     */
    public RunResult run(long seed, FaultScript script, boolean isTraced) {
        return run(seed, script, isTraced, cluster -> cluster.runUntil(config.faultsMs() * MS));
    }

    /** Returns the number of crash points that {@link #walk} covers. */
    public static int cutsOfWalk() {
        return StepWalk.cuts().size();
    }

    /**
     * Runs a seed that cuts power to each victim at each step of a shard migration and a replica move. The run fails
     * if any crash point is not reached.
     *
     * @param isTraced whether the result includes the most recent events
     * @param progress called after the cluster recovers from each crash
     */
    public RunResult walk(long seed, boolean isTraced, Consumer<Fault> progress) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + WALK_STREAM);
        return run(seed, FaultScript.EMPTY, isTraced, cluster -> new StepWalk(cluster, config, random).run(progress));
    }

    private RunResult run(long seed, FaultScript script, boolean isTraced, Consumer<SimCluster> faults) {
        SimCluster cluster = new SimCluster(config, seed, script, isTraced, ReplicaTracer.NONE);
        Violation violation = null;
        try {
            cluster.startAll();
            faults.accept(cluster);
            healAndCheck(cluster);
        } catch (Violation broken) {
            violation = broken;
        }
        return new RunResult(seed, script, violation, cluster.checker().eventHash(), cluster.counts(), cluster.trace());
    }

    private void healAndCheck(SimCluster cluster) {
        cluster.heal();
        cluster.clients().forEach(SimClient::quiet);
        if (config.placement().isOn()) {
            await(
                    cluster,
                    "replica placement to settle",
                    PLACEMENT_NS + config.groups() * PLACEMENT_OF_A_GROUP_NS,
                    () -> cluster.placement().isAtRest());
        } else if (config.moves() > 0) {
            // The destination leader copies rows from its local replica of the source group.
            await(cluster, "every node to be a voter of every group", cluster::restoreMembers);
        }
        if (config.moves() > 0 || config.placement().isOn()) {
            await(cluster, "all migrations to finish", () -> cluster.moves().isAtRest() && cluster.isConverged());
        }
        await(
                cluster,
                "in-flight requests to complete",
                () -> cluster.clients().stream().allMatch(c -> c.inFlight() == 0));
        cluster.clients().forEach(client -> client.finish(SimClient.Goal.WRITE));
        await(
                cluster,
                "a write from each client",
                () -> cluster.clients().stream().allMatch(SimClient::isGoalMet));
        await(cluster, "all members to catch up", cluster::isConverged);
        if (config.moves() > 0 || config.placement().isOn()) {
            cluster.checkShards();
        }
        cluster.clients().getFirst().finish(SimClient.Goal.READ);
        await(
                cluster,
                "a read of all points",
                () -> cluster.clients().getFirst().isGoalMet());
        checkHistory(cluster);
    }

    private static void await(SimCluster cluster, String what, BooleanSupplier condition) {
        await(cluster, what, PROGRESS_NS, condition);
    }

    private static void await(SimCluster cluster, String what, long patienceNs, BooleanSupplier condition) {
        long deadlineNs = cluster.nowNs() + patienceNs;
        while (!condition.getAsBoolean()) {
            if (cluster.nowNs() > deadlineNs) {
                throw new Violation(
                        Violation.Rule.LIVENESS,
                        "timed out after " + patienceNs / MS + " ms waiting for " + what + " in the healed cluster" + cluster.unrest());
            }
            cluster.step();
        }
    }

    private static void checkHistory(SimCluster cluster) {
        CheckReport report = new LinearizabilityChecker(MAX_CONFIGURATIONS)
                .check(cluster.history().history(History.Positions.EXACT));
        // An undecided result also fails the run, because linearizability was not established.
        if (!report.isLinearizable()) {
            throw new Violation(Violation.Rule.LINEARIZABILITY, report.toString());
        }
    }

    /**
     * Removes the faults that are not needed to reproduce a failure, then reruns the reduced script with tracing.
     *
     * @param maxRuns maximum number of trial runs
     * @return a run that violates the same invariant
     */
    public RunResult minimize(RunResult failed, int maxRuns) {
        Violation violation = failed.violation();
        if (violation == null) {
            throw new IllegalArgumentException("seed " + failed.seed() + " did not fail");
        }
        FaultScript smallest = new ScriptMinimizer(script -> breaks(failed.seed(), script, violation.rule()), maxRuns)
                .minimize(failed.script());
        return run(failed.seed(), smallest, true);
    }

    private boolean breaks(long seed, FaultScript script, Violation.Rule rule) {
        Violation broken = run(seed, script, false).violation();
        return broken != null && broken.rule() == rule;
    }
}
