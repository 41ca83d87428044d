package io.grape.cli;

import java.util.List;

/**
 * Contributes subcommands from another module. Providers are discovered with {@link java.util.ServiceLoader}, so the
 * CLI does not depend on the simulator or the benchmarks.
 */
public interface CommandProvider {
    /** Returns new instances of classes annotated with picocli's {@code Command}. */
    List<Object> commands();
}
