package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class AllCommandTest {
    private static final Set<String> NON_BENCHMARK_COMMANDS = Set.of("all", "compare", "embed");

    @Test
    void forwardsDirectoryToBenchmarksThatAcceptIt() {
        CommandLine commands = new CommandLine(new BenchCommand());
        assertThat(AllCommand.directoryArguments(commands, "failover", Path.of("disk")))
                .containsExactly("--dir", Path.of("disk", "failover").toString());
        assertThat(AllCommand.directoryArguments(commands, "micro", Path.of("disk")))
                .isEmpty();
    }

    @Test
    void includesEveryBenchmark() {
        Set<String> benchmarks = new TreeSet<>(
                new CommandLine(new BenchCommand()).getSubcommands().keySet());
        benchmarks.removeAll(NON_BENCHMARK_COMMANDS);
        assertThat(AllCommand.argumentsByBenchmark(true)).containsOnlyKeys(benchmarks);
        assertThat(AllCommand.argumentsByBenchmark(false)).containsOnlyKeys(benchmarks);
    }
}
