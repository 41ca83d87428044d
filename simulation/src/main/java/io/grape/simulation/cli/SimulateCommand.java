package io.grape.simulation.cli;

import io.grape.cli.ExitCode;
import io.grape.cli.OptionRules;
import io.grape.simulation.RunResult;
import io.grape.simulation.Simulation;
import io.grape.simulation.SimulationConfig;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.node.Defect;
import io.grape.simulation.node.PlacementConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code grape simulate} command, which runs deterministic cluster simulations. */
@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        description = {
            "Simulates a cluster under seeded faults and checks invariants after every step.",
            "Network, disks and clocks are virtual. On a violation, prints the seed, a minimized "
                    + "fault script and the most recent events, and exits with code 1.",
            "Each seed chooses its own nodes, groups, joins and moves. Setting any of these options fixes the "
                    + "cluster instead, with the stated defaults for the others."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  grape simulate --seeds 100", "  grape simulate --seed 42"})
final class SimulateCommand implements Callable<Integer> {
    private static final List<String> CLUSTER_OPTIONS = List.of(
            "--nodes",
            "--groups",
            "--shards",
            "--moves",
            "--joins",
            "--leaves",
            "--replicas",
            "--replica-moves",
            "--transient-nodes");

    @Option(
            names = "--seeds",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of seeds to run (default: 100)")
    private int seeds;

    @Option(
            names = "--from",
            paramLabel = "SEED",
            defaultValue = "1",
            description = "First seed, or first run number with --each-step (default: 1)")
    private long firstSeed;

    @Option(names = "--keep-going", description = "Report a failed seed without minimizing it, and run the others")
    private boolean keepsGoing;

    @Option(names = "--seed", paramLabel = "SEED", description = "Run a single seed and print its event trace")
    private @Nullable Long seed;

    @Option(
            names = "--script",
            paramLabel = "FILE",
            description = "Fault script to use with --seed instead of the generated one")
    private @Nullable Path script;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Initial number of nodes (default: 3)")
    private int nodes;

    @Option(
            names = "--groups",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of data groups, excluding the metadata group (default: 1)")
    private int groups;

    @Option(
            names = "--shards",
            paramLabel = "S",
            defaultValue = "" + SimulationConfig.DEFAULT_SHARDS,
            description = "Number of shards, a power of two (default: ${DEFAULT-VALUE})")
    private int shards;

    @Option(
            names = "--moves",
            paramLabel = "N",
            defaultValue = "0",
            description = "Shard migrations per run, with faults injected at their steps (default: ${DEFAULT-VALUE})")
    private int migrations;

    @Option(
            names = "--joins",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of nodes that join during a run; requires --replicas (default: ${DEFAULT-VALUE})")
    private int joins;

    @Option(
            names = "--leaves",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of nodes to drain and remove; requires --replicas (default: ${DEFAULT-VALUE})")
    private int leaves;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            defaultValue = "" + PlacementConfig.FIXED_MEMBERS,
            description = "Replicas per group, or 0 for one on every node; enables automatic placement"
                    + " (default: -1, only the fault script changes membership)")
    private int replicas;

    @Option(
            names = "--replica-moves",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of manual replica moves; requires --replicas (default: ${DEFAULT-VALUE})")
    private int replicaMoves;

    @Option(
            names = "--transient-nodes",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of joining nodes that leave again shortly afterwards (default: ${DEFAULT-VALUE})")
    private int transientNodes;

    @Option(names = "--rebalance", description = "Rebalance shards automatically; requires --replicas")
    private boolean rebalance;

    @Option(
            names = "--points",
            paramLabel = "N",
            description = "Write this many more points, and check that the points per node finally deviate by less"
                    + " than 10 percent; requires --rebalance")
    private int points;

    @Option(
            names = "--layouts",
            paramLabel = "N",
            description = "Start with full copies, and partition and merge in turn until N layouts have been used;"
                    + " requires --rebalance")
    private int layouts;

    @Option(
            names = "--each-step",
            description = "Instead of random faults, cut power in a separate run for each step, phase and victim"
                    + " of a replica move and a shard migration; requires --replicas")
    private boolean eachStep;

    @Option(
            names = "--crash-each-step",
            description = "Instead of random faults, cut power to each victim at each step of a replica move and a"
                    + " shard migration in a single run; fails if a step is not reached; requires --replicas")
    private boolean crashEachStep;

    @Option(names = "--clients", paramLabel = "N", defaultValue = "3", description = "Number of clients (default: 3)")
    private int clients;

    @Option(
            names = "--fault-ms",
            paramLabel = "MS",
            defaultValue = "3000",
            description = "Duration of fault injection in virtual milliseconds (default: 3000)")
    private int faultDurationMs;

    @Option(
            names = "--defect",
            defaultValue = "NONE",
            description = "Deliberate defect to enable in every node, to test the checkers: ${COMPLETION-CANDIDATES}")
    private Defect defect = Defect.NONE;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        OptionRules.of(spec)
                .excludes("--each-step", "--crash-each-step", "--seed", "--seeds", "--script")
                .excludes("--crash-each-step", "--script")
                .excludes("--seed", "--seeds", "--from")
                .excludes("--keep-going", "--seed", "--each-step", "--crash-each-step")
                .requires("--script", "--seed")
                .positive("--seeds");
        SimulationConfig config = config();
        SeedRunner runner = new SeedRunner(config, spec.commandLine().getOut(), System::nanoTime);
        boolean isVaried = CLUSTER_OPTIONS.stream().noneMatch(spec.commandLine().getParseResult()::hasMatchedOption);
        boolean passed;
        if (eachStep) {
            if (!config.placement().isEnabled()) {
                throw new picocli.CommandLine.ParameterException(spec.commandLine(), "--each-step requires --replicas");
            }
            passed = runner.runEachStep(firstSeed);
        } else if (crashEachStep) {
            passed = sweepCrashPoints(config, runner);
        } else if (seed == null) {
            passed = runner.run(firstSeed, seeds, isVaried, keepsGoing);
        } else {
            Simulation simulation = new Simulation(isVaried ? config.variedBy(seed) : config);
            FaultScript faults = script == null ? simulation.generateScript(seed) : readScript(script);
            RunResult result = simulation.run(seed, faults, true);
            runner.print(result);
            passed = result.passed();
        }
        return passed ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private boolean sweepCrashPoints(SimulationConfig config, SeedRunner runner) {
        boolean hasFreeNode = replicas > 0 && replicas < Math.min(nodes, nodes + joins - leaves);
        if (groups < 2 || !hasFreeNode) {
            throw new picocli.CommandLine.ParameterException(
                    spec.commandLine(),
                    "--crash-each-step requires at least 2 --groups, and --replicas above 0 and below the node count");
        }
        if (seed == null) {
            return runner.sweepCrashPoints(firstSeed, seeds);
        }
        RunResult result = new Simulation(config).sweepCrashPoints(seed, true, _ -> {});
        runner.print(result);
        return result.passed();
    }

    private SimulationConfig config() {
        try {
            PlacementConfig placement = new PlacementConfig(
                    joins, leaves, replicas, replicaMoves, transientNodes, rebalance, points, layouts);
            return new SimulationConfig(nodes, groups, shards, migrations, clients, faultDurationMs, defect, placement);
        } catch (IllegalArgumentException e) {
            throw new picocli.CommandLine.ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private FaultScript readScript(Path file) throws IOException {
        try {
            return FaultScript.parse(Files.readString(file));
        } catch (IllegalArgumentException e) {
            throw new picocli.CommandLine.ParameterException(spec.commandLine(), file + ": " + e.getMessage(), e);
        }
    }
}
