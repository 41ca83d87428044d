package io.grape.chaos;

import io.grape.cli.CommandProvider;
import java.util.List;

/** Registers {@code grape chaos} with the CLI. */
public final class ChaosCommands implements CommandProvider {
    @Override
    public List<Object> commands() {
        return List.of(new ChaosCommand());
    }
}
