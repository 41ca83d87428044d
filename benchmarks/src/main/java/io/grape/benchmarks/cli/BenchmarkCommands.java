package io.grape.benchmarks.cli;

import io.grape.benchmarks.convert.ConvertCommand;
import io.grape.cli.CommandProvider;
import java.util.List;

/** Registers {@code grape bench} and {@code grape convert} with the CLI. */
public final class BenchmarkCommands implements CommandProvider {
    @Override
    public List<Object> commands() {
        return List.of(new BenchCommand(), new ConvertCommand());
    }
}
