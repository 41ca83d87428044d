package io.grape.simulation.cli;

import io.grape.simulation.RunCounts;
import io.grape.simulation.RunResult;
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

/** Runs seeds sequentially until one fails, and prints progress and results. */
final class SeedRunner {
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MINIMIZING_RUNS = 200;
    private static final int TRACE_LINES = 80;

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

    /** Runs a range of seeds and returns whether all passed. */
    boolean run(long from, int seeds) {
        long startNs = nanoClock.getAsLong();
        long toldNs = startNs;
        RunCounts total = RunCounts.ZERO;
        for (int done = 1; done <= seeds; done++) {
            RunResult result = simulation.run(from + done - 1);
            total = total.plus(result.counts());
            long nowNs = nanoClock.getAsLong();
            if (!result.isGood()) {
                progress(done, seeds, total, nowNs - startNs);
                tellFailure(result);
                return false;
            }
            if (nowNs - toldNs >= PROGRESS_INTERVAL_NS || done == seeds) {
                toldNs = nowNs;
                progress(done, seeds, total, nowNs - startNs);
            }
        }
        good(total);
        return true;
    }

    /**
     * Runs each per-step crash script with its own seed.
     *
     * @param from 1-based number of the first script, which is also its seed; allows resuming an interrupted sequence
     * @return whether all runs passed
     */
    boolean runEachStep(long from) {
        long startNs = nanoClock.getAsLong();
        long toldNs = startNs;
        RunCounts total = RunCounts.ZERO;
        List<FaultScript> scripts = simulation.scriptsOfSteps();
        List<Integer> missed = new ArrayList<>();
        for (int i = Math.clamp(from - 1, 0, scripts.size()); i < scripts.size(); i++) {
            RunResult result = simulation.run(i + 1, scripts.get(i), false);
            if (result.counts().struck() == 0) {
                missed.add(i + 1);
            }
            total = total.plus(result.counts());
            long nowNs = nanoClock.getAsLong();
            boolean isLast = i == scripts.size() - 1 || !result.isGood();
            if (isLast || nowNs - toldNs >= PROGRESS_INTERVAL_NS) {
                toldNs = nowNs;
                progress(i + 1, scripts.size(), total, nowNs - startNs);
            }
            if (!result.isGood()) {
                tellFailure(result);
                return false;
            }
        }
        if (!missed.isEmpty()) {
            out.println("Runs that did not reach their step (use --crash-each-step to wait for every step): " + missed);
        }
        good(total);
        return true;
    }

    /** Runs a crash-point sweep for each seed and returns whether all passed. */
    boolean walk(long from, int seeds) {
        RunCounts total = RunCounts.ZERO;
        int cuts = Simulation.cutsOfWalk();
        for (long seed = from; seed < from + seeds; seed++) {
            WalkProgress progress = new WalkProgress(seed, cuts);
            RunResult result = simulation.walk(seed, false, _ -> progress.onCut());
            progress.tell();
            total = total.plus(result.counts());
            Violation violation = result.violation();
            if (violation != null) {
                out.println("Seed " + seed + " failed: " + violation.getMessage());
                out.println("To reproduce: ./grape simulate --crash-each-step --seed " + seed + options());
                out.flush();
                return false;
            }
        }
        good(total);
        return true;
    }

    /** Periodically prints the progress of a crash-point sweep. */
    private final class WalkProgress {
        private final long seed;
        private final int cuts;
        private long toldNs = nanoClock.getAsLong();
        private int done;

        WalkProgress(long seed, int cuts) {
            this.seed = seed;
            this.cuts = cuts;
        }

        void onCut() {
            done++;
            if (nanoClock.getAsLong() - toldNs >= PROGRESS_INTERVAL_NS) {
                tell();
            }
        }

        void tell() {
            toldNs = nanoClock.getAsLong();
            out.println("Seed " + seed + ": " + done + " of " + cuts + " crash points");
            out.flush();
        }
    }

    private void good(RunCounts total) {
        out.printf(
                Locale.ROOT,
                "All checks passed: %,d log entries, %,d acknowledged writes, %,d responses, %,d elections, " + "%,d node starts, %,d snapshots installed, %,d migrations committed, " + "%,d migrations aborted, %,d replica moves, %,d step-triggered faults%n",
                total.committed(),
                total.acknowledged(),
                total.operations(),
                total.elections(),
                total.starts(),
                total.installedSnapshots(),
                total.moved(),
                total.aborted(),
                total.relocated(),
                total.struck());
        out.flush();
    }

    private void progress(int done, int seeds, RunCounts total, long elapsedNs) {
        double simulatedHours = total.simulatedNs() / 3.6e12;
        double minutes = Math.max(1, elapsedNs) / 6e10;
        out.printf(
                Locale.ROOT,
                "Seeds %d of %d, %.2f simulated hours, %.2f per minute, %,d steps%n",
                done,
                seeds,
                simulatedHours,
                simulatedHours / minutes,
                total.steps());
        out.flush();
    }

    private void tellFailure(RunResult failed) {
        Violation violation = failed.violation();
        if (violation == null) {
            return;
        }
        out.println("Seed " + failed.seed() + " failed: " + violation.getMessage());
        out.println("Minimizing the fault script...");
        out.flush();
        RunResult smallest = simulation.minimize(failed, MINIMIZING_RUNS);
        out.println(smallest.script().size() + " of " + failed.script().size() + " faults reproduce the failure:");
        tell(smallest);
        out.println("To reproduce: ./grape simulate --seed " + failed.seed() + options());
        out.println("To use the minimized script, save the faults above to a file and add --script FILE");
        out.flush();
    }

    private String options() {
        String text = " --nodes " + config.nodes() + " --groups " + config.groups() + " --shards "
                + config.shards() + " --moves " + config.moves() + " --clients " + config.clients()
                + " --fault-ms " + config.faultsMs() + placementOptions();
        return config.defect() == Defect.NONE ? text : text + " --defect " + config.defect();
    }

    private String placementOptions() {
        PlacementConfig placement = config.placement();
        return placement.isOn()
                ? " --joins " + placement.joins() + " --leaves " + placement.leaves() + " --replicas "
                        + placement.replicas() + " --replica-moves " + placement.moves() + " --transient-nodes "
                        + placement.guests()
                : "";
    }

    /** Prints a run's fault script, most recent events and outcome. */
    void tell(RunResult result) {
        FaultScript script = result.script();
        out.println(script.size() == 0 ? "No faults" : script);
        List<String> trace = result.trace();
        out.println("Most recent events:");
        trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()).forEach(out::println);
        Violation violation = result.violation();
        out.println(violation == null ? "All checks passed" : violation.getMessage());
        out.println("Seed " + result.seed() + ", event hash " + Long.toHexString(result.eventHash()) + ", " + result.counts().steps() + " steps");
        out.flush();
    }
}
