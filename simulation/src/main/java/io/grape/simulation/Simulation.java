package io.grape.simulation;

import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.MigrationScriptGenerator;
import io.grape.simulation.fault.PlacementScriptGenerator;
import io.grape.simulation.fault.ScriptGenerator;
import io.grape.simulation.fault.ScriptMinimizer;
import io.grape.simulation.fault.StepScriptGenerator;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.linearizability.CheckReport;
import io.grape.simulation.linearizability.LinearizabilityChecker;
import io.grape.simulation.linearizability.history.History;
import io.grape.simulation.move.MigrationStage;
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
    private static final long PROGRESS_TIMEOUT_NS = 6_000 * MS;

    private static final int SCRIPT_STREAM = 1;
    private static final int MIGRATION_STREAM = 2;
    private static final int PLACEMENT_STREAM = 3;
    private static final int SWEEP_STREAM = 4;

    private static final long PLACEMENT_TIMEOUT_NS = 60_000 * MS;

    /** Extra time allowed per group, because only a few groups move concurrently, one replica at a time. */
    private static final long PLACEMENT_TIMEOUT_PER_GROUP_NS = 2_000 * MS;

    private final SimulationConfig config;

    /** Creates a simulation that uses {@code config} for every run. */
    public Simulation(SimulationConfig config) {
        this.config = config;
    }

    /** Generates the fault script for a seed. */
    public FaultScript generateScript(long seed) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + SCRIPT_STREAM);
        FaultScript baseScript =
                new ScriptGenerator(random, config.totalNodes(), config.clients(), config.faultDurationMs()).generate();
        if (SimCluster.hasLeases(seed)) {
            baseScript = baseScript.without(fault -> fault instanceof Fault.ClockJump);
        }
        if (config.nodes() - config.placement().leaves() < 2) {
            // A node that starts without peers must believe its clock.
            baseScript = baseScript.without(fault -> fault instanceof Fault.WallClockOffset);
        }
        FaultScript script = config.placement().isEnabled() ? withPlacement(seed, baseScript) : baseScript;
        return config.migrations() == 0 ? script : withMigrations(seed, script);
    }

    /**
     * Adds placement operations. Removes membership faults and bit flips, because automatic placement manages
     * membership itself and needs its target nodes to restart.
     */
    private FaultScript withPlacement(long seed, FaultScript baseScript) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + PLACEMENT_STREAM);
        List<TimedFault> faults = new ArrayList<>(baseScript
                .without(fault -> fault instanceof Fault.ChangeMembership || fault instanceof Fault.FlipBit)
                .faults());
        var generator = new PlacementScriptGenerator(random, placementParams());
        faults.addAll(generator.generate());
        faults.addAll(generator.generateLayoutChanges(config.placement().layouts(), MigrationStage.count()));
        return new FaultScript(faults);
    }

    private FaultScript withMigrations(long seed, FaultScript baseScript) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + MIGRATION_STREAM);
        MigrationScriptGenerator.Params params = new MigrationScriptGenerator.Params(
                config.migrations(),
                SimClient.workloadShards(config.shards()),
                config.groups(),
                MigrationStage.count(),
                config.faultDurationMs());
        List<TimedFault> faults = new ArrayList<>(baseScript.faults());
        faults.addAll(new MigrationScriptGenerator(random, params).generate());
        return new FaultScript(faults);
    }

    /** Returns one script per combination of step, phase and victim; see {@link StepScriptGenerator}. */
    public List<FaultScript> generateStepScripts() {
        return new StepScriptGenerator(
                        placementParams(),
                        SimClient.workloadShards(config.shards()),
                        config.migrations(),
                        MigrationStage.count())
                .generate();
    }

    private PlacementScriptGenerator.Params placementParams() {
        return new PlacementScriptGenerator.Params(
                config.nodes(),
                config.placement().joins(),
                config.placement().leaves(),
                config.placement().moves(),
                config.placement().transientNodes(),
                config.groups(),
                ReplicaStage.count(),
                config.faultDurationMs());
    }

    /** Runs a seed with its generated fault script. */
    public RunResult run(long seed) {
        return run(seed, generateScript(seed), false);
    }

    /**
     * Runs a seed with the given fault script.
     *
     * @param isTraced whether the result includes the most recent events
     */
    public RunResult run(long seed, FaultScript script, boolean isTraced) {
        return run(seed, script, isTraced, cluster -> cluster.runUntil(config.faultDurationMs() * MS));
    }

    /** Returns the number of crash points that {@link #sweepCrashPoints} covers. */
    public static int crashPointCount() {
        return CrashPointSweep.crashPoints().size();
    }

    /**
     * Runs a seed that cuts power to each victim at each step of a shard migration and a replica move. The run fails
     * if any crash point is not reached.
     *
     * @param isTraced whether the result includes the most recent events
     * @param progress called after the cluster recovers from each crash
     */
    public RunResult sweepCrashPoints(long seed, boolean isTraced, Consumer<Fault> progress) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + SWEEP_STREAM);
        return run(
                seed,
                FaultScript.EMPTY,
                isTraced,
                cluster -> new CrashPointSweep(cluster, config, random).run(progress));
    }

    /**
     * Runs a seed that cuts one link and requires progress while it stays cut. Needs automatic placement with three
     * replicas, and one client per node.
     */
    public RunResult runWithBrokenLink(long seed, int from, int to, boolean bothDirections) {
        SplittableRandom random = new SplittableRandom(Long.rotateLeft(seed, 32) + MIGRATION_STREAM);
        return run(
                seed,
                FaultScript.EMPTY,
                false,
                cluster -> new BrokenLinkCheck(cluster, config, random).run(from, to, bothDirections));
    }

    /**
     * Runs a seed in which some nodes become slow. Needs automatic placement.
     *
     * @param syncMs the duration of their syncs, or 0 to stop their processes for most of the time instead
     */
    public RunResult runWithSlowNodes(long seed, List<Integer> nodes, int syncMs) {
        return run(seed, FaultScript.EMPTY, false, cluster -> new SlowNodeCheck(cluster, nodes, syncMs).run());
    }

    private RunResult run(long seed, FaultScript script, boolean isTraced, Consumer<SimCluster> faults) {
        SimCluster cluster = new SimCluster(config, seed, script, isTraced, ReplicaTracer.NONE);
        Violation violation = null;
        try (cluster) {
            cluster.startAll();
            faults.accept(cluster);
            healAndCheck(cluster);
        } catch (Violation failure) {
            violation = failure;
        } catch (RuntimeException | AssertionError failure) {
            // Clients, node startup and the replica lifecycle run outside the duty cycles.
            violation = new Violation(
                    Violation.Invariant.NODE_FAILURE, failure + " at " + List.of(failure.getStackTrace()), failure);
        }
        return new RunResult(seed, script, violation, cluster.checker().eventHash(), cluster.stats(), cluster.trace());
    }

    private void healAndCheck(SimCluster cluster) {
        cluster.heal();
        cluster.clients().forEach(SimClient::stopWorkload);
        if (config.placement().isEnabled()) {
            await(
                    cluster,
                    "replica placement to settle",
                    PLACEMENT_TIMEOUT_NS + config.groups() * PLACEMENT_TIMEOUT_PER_GROUP_NS,
                    () -> cluster.damage().isRepaired()
                            && (config.placement().rebalances()
                                    ? cluster.clients().getFirst().isLoaded()
                                            && cluster.placement().isBalanced(config)
                                    : cluster.placement().isSettled()));
        } else if (config.migrations() > 0 || !cluster.hasCollectionInEveryGroup()) {
            // A leader copies rows from its local replica of the source group, and the catalog from that of the
            // metadata.
            await(cluster, "every node to be a voter of every group", cluster::restoreMembers);
        }
        if (config.migrations() > 0 || config.placement().isEnabled()) {
            await(
                    cluster,
                    "all migrations to finish",
                    () -> cluster.migrations().isSettled() && cluster.isConverged());
        }
        await(
                cluster,
                "in-flight requests to complete",
                () -> cluster.clients().stream().allMatch(c -> c.inFlight() == 0));
        cluster.clients().forEach(client -> client.setGoal(SimClient.Goal.WRITE));
        await(
                cluster,
                "a write from each client",
                () -> cluster.clients().stream().allMatch(SimClient::isGoalMet));
        await(cluster, "moved members to be registered", cluster::areEndpointsRegistered);
        await(cluster, "all members to catch up", cluster::isConverged);
        if (config.migrations() > 0 || config.placement().isEnabled()) {
            // A request that was in flight during the earlier wait may have started another migration, or a move
            // whose former replica is still registered and has stopped applying entries.
            await(
                    cluster,
                    "late migrations and moves to finish",
                    () -> cluster.migrations().isSettled()
                            && (!config.placement().isEnabled()
                                    || cluster.placement().isSettled())
                            && cluster.isConverged());
            cluster.checkShards();
        }
        cluster.clients().getFirst().setGoal(SimClient.Goal.READ);
        await(
                cluster,
                "a read of all points",
                () -> cluster.clients().getFirst().isGoalMet());
        if (!config.placement().isEnabled()) {
            // The last undrops reach a group only if its leader replicates the metadata, as every real member does.
            await(cluster, "every node to be a voter again", cluster::restoreMembers);
        }
        await(cluster, "a read of all documents", cluster.clients().getFirst()::tryReadDocuments);
        checkHistory(cluster);
        if (config.placement().points() > 0) {
            cluster.checkBalance();
        }
    }

    private static void await(SimCluster cluster, String description, BooleanSupplier condition) {
        await(cluster, description, PROGRESS_TIMEOUT_NS, condition);
    }

    private static void await(SimCluster cluster, String description, long timeoutNs, BooleanSupplier condition) {
        cluster.await(description + " in the healed cluster", timeoutNs, condition);
    }

    private static void checkHistory(SimCluster cluster) {
        CheckReport report =
                new LinearizabilityChecker().check(cluster.history().history(History.Positions.EXACT));
        // An undecided result also fails the run, because linearizability was not established.
        if (!report.isLinearizable()) {
            throw new Violation(Violation.Invariant.LINEARIZABILITY, report.toString());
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
        FaultScript minimized = new ScriptMinimizer(
                        script -> violates(failed.seed(), script, violation.invariant()), maxRuns)
                .minimize(failed.script());
        return run(failed.seed(), minimized, true);
    }

    private boolean violates(long seed, FaultScript script, Violation.Invariant invariant) {
        Violation failure = run(seed, script, false).violation();
        return failure != null && failure.invariant() == invariant;
    }
}
