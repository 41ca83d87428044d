package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("extended")
class AllCommandTest {
    private final CommandLine bench = new CommandLine(new BenchCommand());

    @Test
    void forwardsOnlyOptionsThatEachBenchmarkAccepts() {
        bench.parseArgs("all", "--quick", "--dir=disk");
        AllCommand all = bench.getSubcommands().get("all").getCommand();
        CommandLine parser = new CommandLine(new BenchCommand());

        assertThat(all.arguments("failover")).contains("--dir=disk", "--quick");
        for (String name : AllCommand.benchmarkNames()) {
            assertThat(parser.parseArgs(all.arguments(name).toArray(String[]::new))
                            .errors())
                    .isEmpty();
        }
    }

    @Test
    void includesEveryBenchmark() {
        assertThat(bench.getSubcommands().values())
                .extracting(CommandLine::getCommandName)
                .filteredOn(name -> !AllCommand.benchmarkNames().contains(name))
                .containsExactlyInAnyOrder("all", "compare");
    }
}
