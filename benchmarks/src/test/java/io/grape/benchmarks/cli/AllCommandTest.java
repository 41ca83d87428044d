package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class AllCommandTest {
    private static final Set<String> OTHERS = Set.of("all", "compare", "embed");

    @Test
    void everyBenchmarkIsRun() {
        Set<String> benchmarks = new TreeSet<>(
                new CommandLine(new BenchCommand()).getSubcommands().keySet());
        benchmarks.removeAll(OTHERS);
        assertThat(AllCommand.runs(true)).containsOnlyKeys(benchmarks);
        assertThat(AllCommand.runs(false)).containsOnlyKeys(benchmarks);
    }
}
