package io.grape.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.cli.BenchmarkCommands;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("extended")
class BenchmarkCommandTest {
    @Test
    void quickSetsExistingOptionsOfEveryBenchmark() {
        CommandLine bench = new CommandLine(new BenchmarkCommands().commands().getFirst());
        bench.getSubcommands().forEach((name, command) -> {
            if (command.getCommand() instanceof BenchmarkCommand benchmark) {
                bench.parseArgs(name, "--quick");
                benchmark.applyOptions();
                benchmark
                        .quickOptions()
                        .forEach((option, value) -> assertThat(
                                        benchmark.spec.findOption(option).<Object>getValue())
                                .isEqualTo(value));
            }
        });
    }
}
