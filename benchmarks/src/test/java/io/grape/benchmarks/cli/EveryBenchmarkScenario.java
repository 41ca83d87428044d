package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.chaos.network.OwnNetwork;
import io.grape.cli.GrapeCli;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every benchmark end to end with {@code --quick}, without asserting on timings. This takes longer than all
 * other tests combined, so it runs only with {@code ./mvnw verify -Pslow}.
 */
@Tag("slow")
class EveryBenchmarkScenario {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path out;

    static Stream<String> names() {
        return AllCommand.runs(true).keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("names")
    void endsWithATableAndFiguresThatCanBeCompared(String name) throws Exception {
        String others = names().filter(each -> !each.equals(name)).collect(Collectors.joining(","));

        List<String> arguments = List.of("bench", "all", "--quick", "--without", others, "--out", out.toString());

        CommandRun.grape(List.of("-Xmx512m", "-XX:+UseSerialGC"), arguments, out)
                .assertEndedWell()
                .assertReported();
    }

    @Test
    void theFaultsThatTheShortChaosLeavesOutLoseNothing() throws Exception {
        String faults = "figure-8,membership,partition,firewall,no-route,bad-link";
        List<String> command = List.of(OwnNetwork.command(
                GrapeCli.class,
                "chaos",
                "--seed",
                "1",
                "--minutes",
                "1.5",
                "--faults",
                faults,
                "--dir",
                out.toString()));

        assertThat(CommandRun.of(command, out).assertEndedWell().printed())
                .contains("one namespace per node", "LINEARIZABLE", "1 runs, 0 with violations");
    }
}
