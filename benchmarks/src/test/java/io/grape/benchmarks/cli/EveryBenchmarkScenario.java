package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.grape.benchmarks.chaos.network.OwnNetwork;
import io.grape.benchmarks.process.ChildJvm;
import io.grape.benchmarks.report.compare.Comparison;
import io.grape.node.cli.GrapeCli;
import io.grape.node.demo.cluster.JavaCommand;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The short form of each benchmark, from the command line to its files; no figure of time is judged. It takes longer than all other tests together, so
 * only {@code ./mvnw verify -Pslow} runs it.
 */
@Tag("slow")
class EveryBenchmarkScenario {
    private static final Path HOME = Path.of("..").toAbsolutePath().normalize();
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    /** A row of a report in which requests failed, unless they were those of a peer that has had no time to warm up. */
    private static final String FAILED_REQUESTS =
            "\\{\"name\":\"(?!Apache Ratis|SOFAJRaft)[^{}]*(not acknowledged|not answered|given up)\":[1-9]";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path out;

    static Stream<String> names() {
        return AllCommand.runs(true).keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("names")
    void endsWithATableAPictureAndFiguresThatCanBeCompared(String name) throws Exception {
        String others = names().filter(each -> !each.equals(name)).collect(Collectors.joining(","));

        String printed = run(grape("bench", "all", "--quick", "--without", others, "--out", out.toString()));

        List<Path> reports = reports();
        assertThat(reports)
                .as("a column that says which way is good")
                .anySatisfy(report -> assertThat(report).content().containsPattern("\"better\":\"(lower|higher)\""));
        for (Path report : reports) {
            assertThat(printed).containsSubsequence("|---|", "written to " + report);
            assertThat(report).content().doesNotContainPattern(FAILED_REQUESTS);
            assertThatNoException()
                    .as("compare finds figures in %s", report)
                    .isThrownBy(() -> Comparison.of(report, report));
            assertThat(barsIn(Path.of(report.toString().replace(".json", ".svg"))))
                    .isPositive();
        }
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

        assertThat(run(command)).contains("a namespace for each node", "LINEARIZABLE", "1 runs, 0 with violations");
    }

    private List<Path> reports() throws IOException {
        try (Stream<Path> files = Files.list(out)) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .filter(file -> !file.endsWith("all.json") && !file.endsWith("micro-jmh.json"))
                    .toList();
        }
    }

    /** Each bar has a title. */
    private static int barsIn(Path picture) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(picture.toFile())
                .getElementsByTagName("title")
                .getLength();
    }

    private static List<String> grape(String... arguments) {
        List<String> java = JavaCommand.of(GrapeCli.class.getName(), List.of("-Xmx512m", "-XX:+UseSerialGC"));
        return Stream.concat(java.stream(), Stream.of(arguments)).toList();
    }

    /** Returns what a command printed that ends well. */
    private String run(List<String> command) throws IOException, InterruptedException {
        Path log = out.resolve("printed.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(HOME.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // Clients and members are processes of their own; of two options of one name JaCoCo takes the last.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("-javaagent:") && flag.contains("jacoco"))
                .forEach(agent -> builder.environment()
                        .put("JAVA_TOOL_OPTIONS", "\"" + agent + ",includes=io/grape/benchmarks/**\""));
        Process process = builder.start();
        try {
            boolean endedWell = process.waitFor(PATIENCE) && process.exitValue() == 0;
            String printed = Files.readString(log);
            assertThat(endedWell).as("%s", printed).isTrue();
            return printed;
        } finally {
            ChildJvm.end(process, Duration.ofMinutes(1));
        }
    }
}
