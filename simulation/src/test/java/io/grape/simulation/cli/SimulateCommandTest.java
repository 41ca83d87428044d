package io.grape.simulation.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.ExitCode;
import io.grape.simulation.Simulation;
import io.grape.simulation.SimulationConfig;
import io.grape.simulation.check.Violation;
import io.grape.simulation.node.Defect;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class SimulateCommandTest {
    private static final String SWEEP_OPTIONS =
            "--crash-each-step --nodes 5 --groups 5 --shards 1024 --replicas 3 --joins 2 --leaves 1";

    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();

    @Test
    void runsSeedRangeAndReportsSpeed() {
        assertThat(run("--seeds", "2", "--from", "5", "--fault-ms", "300", "--clients", "1"))
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .contains("Seeds 2 of 2, ", "simulated hours, ", " per minute, ", " steps")
                .contains("All checks passed: ");
    }

    @Test
    @Tag("extended")
    void defaultSeedsMoveShardsAndReplicas() {
        assertThat(run("--seeds", "6", "--fault-ms", "1000")).as(out::toString).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).containsPattern(" [1-9]\\d* migrations committed, .* [1-9]\\d* replica moves");
    }

    @Test
    @Tag("extended")
    void groupRecoversIfItsLeaderCrashesWhileARecreatedReplicaIsBeingAdded() {
        assertThat(run("--seeds", "1", "--from", "1025818", "--keep-going"))
                .as(out::toString)
                .isEqualTo(ExitCode.OK);
    }

    @Test
    @Tag("extended")
    void finalCheckWaitsForAMigrationThatStartsAfterHealing() {
        assertThat(run("--seed", "1040591")).as(out::toString).isEqualTo(ExitCode.OK);
    }

    @Test
    @Tag("extended")
    void clusterShrinksToTwoNodesOnlyAfterInjectedDamageIsRepaired() {
        assertThat(run("--seed", "2302492")).as(out::toString).isEqualTo(ExitCode.OK);
    }

    @Test
    @Tag("slow")
    void failurePrintsMinimizedScriptAndReproductionCommand() throws IOException {
        // Which check notices the defect first depends on the schedule, and any change of the messages alters that.
        Simulation simulation = new Simulation(SimulationConfig.of(3).with(Defect.DISK_IGNORES_SYNC));
        long first = LongStream.rangeClosed(1, 20)
                .filter(seed -> simulation.run(seed).violation() instanceof Violation violation
                        && violation.invariant() == Violation.Invariant.SYNCED_IS_DURABLE)
                .findFirst()
                .orElseThrow();
        assertThat(run(
                        "--defect",
                        "DISK_IGNORES_SYNC",
                        "--from",
                        Long.toString(first),
                        "--seeds",
                        "10",
                        "--groups",
                        "1"))
                .isEqualTo(ExitCode.CHECK_FAILED);
        String text = out.toString();
        assertThat(text)
                .contains(
                        "failed: SYNCED_IS_DURABLE", "faults reproduce the failure:", " Crash ", "Most recent events:");
        String reproduceLine = text.lines()
                .filter(line -> line.startsWith("To reproduce: "))
                .findFirst()
                .orElseThrow();
        String script = text.substring(text.indexOf("failure:\n") + 9, text.indexOf("Most recent events"));
        Path file = Files.writeString(directory.resolve("faults"), script);
        String[] arguments = (reproduceLine.substring("To reproduce: ./grape simulate ".length()) + " --script " + file)
                .split(" ", -1);
        assertThat(run(arguments)).isEqualTo(ExitCode.CHECK_FAILED);
        String hash = hash(text);
        assertThat(hash(out.toString())).as("event hash of the reproduced run").isEqualTo(hash);
    }

    @Test
    void keepGoingReportsEveryFailedSeed() {
        assertThat(run("--defect", "SYNC_REPORTED_EARLY", "--seeds", "2", "--groups", "1", "--keep-going"))
                .isEqualTo(ExitCode.CHECK_FAILED);
        assertThat(out.toString())
                .contains("Seed 2 failed: ", "--seeds 1 --from 2", "2 of 2 seeds failed [1, 2]")
                .doesNotContain("All checks passed");
    }

    @Test
    void singleSeedPrintsOutcomeAndEventHash() {
        assertThat(run("--seed", "3", "--fault-ms", "300")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("All checks passed", "Seed 3, event hash ");
    }

    @Test
    @Tag("slow")
    void eachStepModeListsRunsThatMissTheirStep() {
        assertThat(run(
                        "--each-step",
                        "--nodes",
                        "2",
                        "--groups",
                        "1",
                        "--shards",
                        "4",
                        "--replicas",
                        "0",
                        "--joins",
                        "1",
                        "--fault-ms",
                        "300"))
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .contains("Seeds 144 of 144, ", "Runs that did not reach their step", "All checks passed: ");
        assertThat(run("--each-step")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    @Tag("slow")
    void sweepCoversEveryCrashPoint() {
        assertThat(run((SWEEP_OPTIONS + " --seeds 1").split(" ", -1)))
                .as(out::toString)
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("Seed 1: 242 of 242 crash points", "All checks passed: ");
    }

    @Test
    void sweepDetectsDefectAndPrintsReproductionCommand() {
        assertThat(run((SWEEP_OPTIONS + " --seeds 1 --defect OWNS_BEFORE_COMMIT").split(" ", -1)))
                .isEqualTo(ExitCode.CHECK_FAILED);
        List<String> lines = out.toString().lines().toList();
        String violation = lines.get(lines.size() - 2).substring("Seed 1 failed: ".length());

        assertThat(run(lines.getLast()
                        .substring("To reproduce: ./grape simulate ".length())
                        .split(" ", -1)))
                .isEqualTo(ExitCode.CHECK_FAILED);
        assertThat(out.toString()).contains("Most recent events:", violation);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --script faults      | --script has no effect without --seed
            --seed 1 --seeds 2   | --seeds has no effect with --seed
            --each-step --seed 1 | --seed has no effect with --each-step
            --seeds 0            | --seeds must be greater than 0
            """)
    void rejectsOptionThatCannotTakeEffect(String line, String message) {
        StringWriter errors = new StringWriter();
        CommandLine command = new CommandLine(new SimulateCommand()).setErr(new PrintWriter(errors, true));

        assertThat(command.execute(line.split(" "))).isEqualTo(ExitCode.USAGE);
        assertThat(errors.toString()).contains(message);
    }

    @Test
    void rejectsInvalidArguments() throws IOException {
        assertThat(run("--crash-each-step", "--groups", "3", "--replicas", "3")).isEqualTo(ExitCode.USAGE);
        assertThat(run("--nodes", "1")).isEqualTo(ExitCode.USAGE);
        Path file = Files.writeString(directory.resolve("faults"), "10 Melt 1");
        assertThat(run("--seed", "1", "--script", file.toString())).isEqualTo(ExitCode.USAGE);
    }

    private static String hash(String text) {
        int start = text.lastIndexOf("event hash");
        return text.substring(start, text.indexOf(',', start));
    }

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        return new CommandLine(new SimulateCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(arguments);
    }
}
