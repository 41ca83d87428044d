package io.grape.simulation.cli;

import io.grape.simulation.RunResult;
import io.grape.simulation.RunStats;
import io.grape.simulation.Simulation;
import io.grape.simulation.SimulationConfig;
import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.node.Defect;
import io.grape.simulation.node.PlacementConfig;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs seeds sequentially, and prints progress and results. */
final class SeedRunner {
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_MINIMIZATION_RUNS = 200;
    private static final int TRACE_LINES = 80;
    private static final String PASSED = "All checks passed";

    private final SimulationConfig config;
    private final Simulation simulation;
    private final PrintWriter out;
    private final LongSupplier nanoClock;

    /**
     * Creates a runner.
     *
     * @param out destination of human-readable output
     * @param nanoClock real clock, used to report progress and speed
     */
    SeedRunner(SimulationConfig config, PrintWriter out, LongSupplier nanoClock) {
        this.config = config;
        this.simulation = new Simulation(config);
        this.out = out;
        this.nanoClock = nanoClock;
    }

    /**
     * Runs a range of seeds and returns whether all passed.
     *
     * @param isVaried whether each seed chooses its own cluster
     * @param keepsGoing whether to continue after a failure instead of minimizing it
     */
    boolean run(long firstSeed, int seeds, boolean isVaried, boolean keepsGoing) {
        long startNs = nanoClock.getAsLong();
        long lastReportNs = startNs;
        RunStats total = RunStats.ZERO;
        List<Long> failed = new ArrayList<>();
        for (int completed = 1; completed <= seeds; completed++) {
            long seed = firstSeed + completed - 1;
            SeedRunner runner = isVaried ? new SeedRunner(config.variedBy(seed), out, nanoClock) : this;
            RunResult result = runner.simulation.run(seed);
            total = total.plus(result.stats());
            long nowNs = nanoClock.getAsLong();
            Violation violation = result.violation();
            if (violation != null && keepsGoing) {
                failed.add(seed);
                out.println("Seed " + seed + " failed: " + violation.getMessage());
                out.println("To minimize: ./grape simulate --seeds 1 --from " + seed + runner.options());
            } else if (violation != null) {
                printProgress(completed, seeds, total, nowNs - startNs);
                runner.printFailure(result);
                return false;
            }
            if (nowNs - lastReportNs >= PROGRESS_INTERVAL_NS || completed == seeds) {
                lastReportNs = nowNs;
                printProgress(completed, seeds, total, nowNs - startNs);
            }
        }
        printSummary(failed.isEmpty() ? PASSED : failed.size() + " of " + seeds + " seeds failed " + failed, total);
        return failed.isEmpty();
    }

    /**
     * Runs each per-step crash script with its own seed.
     *
     * @param firstSeed 1-based number of the first script, which is also its seed; allows resuming an interrupted
     *     sequence
     * @return whether all runs passed
     */
    boolean runEachStep(long firstSeed) {
        long startNs = nanoClock.getAsLong();
        long lastReportNs = startNs;
        RunStats total = RunStats.ZERO;
        List<FaultScript> scripts = simulation.generateStepScripts();
        List<Integer> missed = new ArrayList<>();
        for (int i = Math.clamp(firstSeed - 1, 0, scripts.size()); i < scripts.size(); i++) {
            RunResult result = simulation.run(i + 1, scripts.get(i), false);
            if (result.stats().triggeredFaults() == 0) {
                missed.add(i + 1);
            }
            total = total.plus(result.stats());
            long nowNs = nanoClock.getAsLong();
            boolean isLast = i == scripts.size() - 1 || !result.passed();
            if (isLast || nowNs - lastReportNs >= PROGRESS_INTERVAL_NS) {
                lastReportNs = nowNs;
                printProgress(i + 1, scripts.size(), total, nowNs - startNs);
            }
            if (!result.passed()) {
                printFailure(result);
                return false;
            }
        }
        if (!missed.isEmpty()) {
            out.println("Runs that did not reach their step (use --crash-each-step to wait for every step): " + missed);
        }
        printSummary(PASSED, total);
        return true;
    }

    /** Runs a crash-point sweep for each seed and returns whether all passed. */
    boolean sweepCrashPoints(long firstSeed, int seeds) {
        RunStats total = RunStats.ZERO;
        int crashPoints = Simulation.crashPointCount();
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            SweepProgress progress = new SweepProgress(seed, crashPoints);
            RunResult result = simulation.sweepCrashPoints(seed, false, _ -> progress.onCrashPoint());
            progress.print();
            total = total.plus(result.stats());
            Violation violation = result.violation();
            if (violation != null) {
                out.println("Seed " + seed + " failed: " + violation.getMessage());
                out.println("To reproduce: ./grape simulate --crash-each-step --seed " + seed + options());
                out.flush();
                return false;
            }
        }
        printSummary(PASSED, total);
        return true;
    }

    /** Periodically prints the progress of a crash-point sweep. */
    private final class SweepProgress {
        private final long seed;
        private final int crashPoints;
        private long lastReportNs = nanoClock.getAsLong();
        private int completed;

        SweepProgress(long seed, int crashPoints) {
            this.seed = seed;
            this.crashPoints = crashPoints;
        }

        void onCrashPoint() {
            completed++;
            if (nanoClock.getAsLong() - lastReportNs >= PROGRESS_INTERVAL_NS) {
                print();
            }
        }

        void print() {
            lastReportNs = nanoClock.getAsLong();
            out.println("Seed " + seed + ": " + completed + " of " + crashPoints + " crash points");
            out.flush();
        }
    }

    private void printSummary(String verdict, RunStats total) {
        out.printf(
                Locale.ROOT,
                "%s: %,d log entries, %,d acknowledged writes, %,d responses, %,d follower reads, %,d elections, "
                        + "%,d node starts, %,d snapshots installed, %,d migrations committed, "
                        + "%,d migrations aborted, %,d replica moves, %,d step-triggered faults, %,d edits verified, "
                        + "%,d reads of atomic writes, %,d writes by filter applied from candidates and %,d by a scan, "
                        + "%,d reads after an undrop, %,d dropped collections removed, %,d reads of renewed points, "
                        + "%,d points expired%n",
                verdict,
                total.committed(),
                total.acknowledged(),
                total.operations(),
                total.followerReads(),
                total.elections(),
                total.starts(),
                total.installedSnapshots(),
                total.committedMigrations(),
                total.abortedMigrations(),
                total.replicaMoves(),
                total.triggeredFaults(),
                total.verifiedEdits(),
                total.atomicReads(),
                total.candidateWrites(),
                total.scannedWrites(),
                total.undroppedReads(),
                total.removedCollections(),
                total.renewedReads(),
                total.expiredPoints());
        out.flush();
    }

    private void printProgress(int completed, int seeds, RunStats total, long elapsedNs) {
        double simulatedHours = total.simulatedNs() / 3.6e12;
        double minutes = Math.max(1, elapsedNs) / 6e10;
        out.printf(
                Locale.ROOT,
                "Seeds %d of %d, %.2f simulated hours, %.2f per minute, %,d steps%n",
                completed,
                seeds,
                simulatedHours,
                simulatedHours / minutes,
                total.steps());
        out.flush();
    }

    private void printFailure(RunResult failed) {
        Violation violation = failed.violation();
        if (violation == null) {
            return;
        }
        out.println("Seed " + failed.seed() + " failed: " + violation.getMessage());
        out.println("Minimizing the fault script...");
        out.flush();
        RunResult minimized = simulation.minimize(failed, MAX_MINIMIZATION_RUNS);
        out.println(minimized.script().size() + " of " + failed.script().size() + " faults reproduce the failure:");
        print(minimized);
        out.println("To reproduce: ./grape simulate --seed " + failed.seed() + options());
        out.println("To use the minimized script, save the faults above to a file and add --script FILE");
        out.flush();
    }

    private String options() {
        String text = " --nodes " + config.nodes() + " --groups " + config.groups() + " --shards "
                + config.shards() + " --moves " + config.migrations() + " --clients " + config.clients()
                + " --fault-ms " + config.faultDurationMs() + placementOptions();
        return config.defect() == Defect.NONE ? text : text + " --defect " + config.defect();
    }

    private String placementOptions() {
        PlacementConfig placement = config.placement();
        return placement.isEnabled()
                ? " --joins " + placement.joins() + " --leaves " + placement.leaves() + " --replicas "
                        + placement.replicas() + " --replica-moves " + placement.moves() + " --transient-nodes "
                        + placement.transientNodes()
                        + (placement.rebalances() ? " --rebalance --points " + placement.points() : "")
                : "";
    }

    /** Prints a run's fault script, most recent events and outcome. */
    void print(RunResult result) {
        FaultScript script = result.script();
        out.println(script.size() == 0 ? "No faults" : script);
        List<String> trace = result.trace();
        out.println("Most recent events:");
        trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()).forEach(out::println);
        Violation violation = result.violation();
        out.println(violation == null ? PASSED : violation.getMessage());
        out.println("Seed " + result.seed() + ", event hash " + Long.toHexString(result.eventHash()) + ", "
                + result.stats().steps() + " steps");
        out.flush();
    }
}
