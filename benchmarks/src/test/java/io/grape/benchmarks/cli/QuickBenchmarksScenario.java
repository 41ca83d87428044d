package io.grape.benchmarks.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every benchmark end to end with {@code --quick}, without asserting on timings. This takes longer than all
 * other tests combined, so it runs only with {@code ./mvnw verify -Pslow}.
 */
@Tag("slow")
class QuickBenchmarksScenario {
    @TempDir
    private Path outputDirectory;

    static Stream<String> names() {
        return AllCommand.argumentsByBenchmark(true).keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("names")
    void producesValidReports(String name) throws Exception {
        String excluded = names().filter(candidate -> !candidate.equals(name)).collect(Collectors.joining(","));

        List<String> arguments =
                List.of("bench", "all", "--quick", "--without", excluded, "--out", outputDirectory.toString());

        CommandResult.runGrape(List.of("-Xmx512m", "-XX:+UseSerialGC"), arguments, outputDirectory)
                .assertSucceeded()
                .assertValidReports();
    }
}
