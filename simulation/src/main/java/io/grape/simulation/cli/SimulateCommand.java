package io.grape.simulation.cli;

import io.grape.cli.ExitCode;
import io.grape.simulation.RunResult;
import io.grape.simulation.Simulation;
import io.grape.simulation.SimulationConfig;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.node.Defect;
import io.grape.simulation.node.PlacementConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code grape simulate}: runs seeded schedules of a whole cluster. */
@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        description = {
            "Runs a whole cluster under seeded faults on a virtual network, disk and clock, and checks after every step.",
            "Exit code 1 if a rule was broken; the seed, the faults that it takes and what happened are printed then."
        })
final class SimulateCommand implements Callable<Integer> {
    @Option(names = "--seeds", paramLabel = "N", defaultValue = "100", description = "Seeds to run (default: 100)")
    private int seeds;

    @Option(
            names = "--from",
            paramLabel = "SEED",
            defaultValue = "1",
            description = "First of them, with --each-step the number of the first run (default: 1)")
    private long from;

    @Option(names = "--seed", paramLabel = "SEED", description = "Runs one seed again, and says what happened in it")
    private @Nullable Long seed;

    @Option(names = "--script", paramLabel = "FILE", description = "Faults for --seed in place of the seed's own")
    private @Nullable Path script;

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "3", description = "Nodes in the cluster (default: 3)")
    private int nodes;

    @Option(
            names = "--groups",
            paramLabel = "N",
            defaultValue = "1",
            description = "Data groups, beside the metadata group (default: 1)")
    private int groups;

    @Option(
            names = "--shards",
            paramLabel = "S",
            defaultValue = "" + SimulationConfig.DEFAULT_SHARDS,
            description = "Shards, a power of two (default: ${DEFAULT-VALUE})")
    private int shards;

    @Option(
            names = "--moves",
            paramLabel = "N",
            defaultValue = "0",
            description = "Hand-offs of shards in a run, with faults at their steps (default: ${DEFAULT-VALUE})")
    private int moves;

    @Option(
            names = "--joins",
            paramLabel = "N",
            defaultValue = "0",
            description = "Nodes that are started later and join; needs --replicas (default: ${DEFAULT-VALUE})")
    private int joins;

    @Option(
            names = "--leaves",
            paramLabel = "N",
            defaultValue = "0",
            description = "Nodes that are emptied and removed; needs --replicas (default: ${DEFAULT-VALUE})")
    private int leaves;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            defaultValue = "" + PlacementConfig.FIXED_MEMBERS,
            description = "Replicas of each group, 0 for every node: the nodes place them, with faults at each step"
                    + " (default: -1, members are what the faults make of them)")
    private int replicas;

    @Option(
            names = "--replica-moves",
            paramLabel = "N",
            defaultValue = "0",
            description = "Replicas that are moved by hand; needs --replicas (default: ${DEFAULT-VALUE})")
    private int replicaMoves;

    @Option(
            names = "--guests",
            paramLabel = "N",
            defaultValue = "0",
            description = "Of the nodes that join, so many leave again soon (default: ${DEFAULT-VALUE})")
    private int guests;

    @Option(
            names = "--each-step",
            description =
                    "Instead of seeds: a run for each numbered step of a replica move and of a hand-off, each phase and"
                            + " each victim, whose power is cut; needs --replicas")
    private boolean eachStep;

    @Option(
            names = "--walk",
            description =
                    "Instead of a seed's faults: a power cut of each victim at each step of a replica move and of a hand-off,"
                            + " one after the other in one run, which fails if a step does not come; needs --replicas")
    private boolean walk;

    @Option(names = "--clients", paramLabel = "N", defaultValue = "3", description = "Clients (default: 3)")
    private int clients;

    @Option(
            names = "--fault-ms",
            paramLabel = "MS",
            defaultValue = "3000",
            description = "Virtual time in which faults happen (default: 3000)")
    private int faultsMs;

    @Option(
            names = "--defect",
            defaultValue = "NONE",
            description = "Builds a defect into every node, to see it found: ${COMPLETION-CANDIDATES}")
    private Defect defect = Defect.NONE;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        SimulationConfig config = config();
        SeedRunner runner = new SeedRunner(config, spec.commandLine().getOut(), System::nanoTime);
        boolean isGood;
        if (eachStep) {
            if (!config.placement().isOn()) {
                throw new picocli.CommandLine.ParameterException(spec.commandLine(), "--each-step needs --replicas");
            }
            isGood = runner.runEachStep(from);
        } else if (walk) {
            isGood = walk(config, runner);
        } else if (seed == null) {
            isGood = runner.run(from, seeds);
        } else {
            Simulation simulation = new Simulation(config);
            FaultScript faults = script == null ? simulation.scriptOf(seed) : read(script);
            RunResult result = simulation.run(seed, faults, true);
            runner.tell(result);
            isGood = result.isGood();
        }
        return isGood ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private boolean walk(SimulationConfig config, SeedRunner runner) {
        boolean hasFreeNode = replicas > 0 && replicas < Math.min(nodes, nodes + joins - leaves);
        if (groups < 2 || !hasFreeNode) {
            throw new picocli.CommandLine.ParameterException(
                    spec.commandLine(), "--walk needs two --groups or more, and fewer --replicas than there are nodes");
        }
        if (seed == null) {
            return runner.walk(from, seeds);
        }
        RunResult result = new Simulation(config).walk(seed, true, _ -> {});
        runner.tell(result);
        return result.isGood();
    }

    private SimulationConfig config() {
        try {
            PlacementConfig placement = new PlacementConfig(joins, leaves, replicas, replicaMoves, guests);
            return new SimulationConfig(nodes, groups, shards, moves, clients, faultsMs, defect, placement);
        } catch (IllegalArgumentException refused) {
            throw new picocli.CommandLine.ParameterException(
                    spec.commandLine(), String.valueOf(refused.getMessage()), refused);
        }
    }

    private FaultScript read(Path file) throws IOException {
        try {
            return FaultScript.parse(Files.readString(file));
        } catch (IllegalArgumentException unreadable) {
            throw new picocli.CommandLine.ParameterException(
                    spec.commandLine(), file + ": " + unreadable.getMessage(), unreadable);
        }
    }
}
