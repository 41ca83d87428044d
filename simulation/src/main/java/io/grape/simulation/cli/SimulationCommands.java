package io.grape.simulation.cli;

import io.grape.cli.CommandProvider;
import java.util.List;

/** Registers the {@code grape simulate} command. */
public final class SimulationCommands implements CommandProvider {
    @Override
    public List<Object> commands() {
        return List.of(new SimulateCommand());
    }
}
