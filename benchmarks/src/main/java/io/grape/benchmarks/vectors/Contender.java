package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.data.VectorSet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A vector index implementation under test.
 *
 * @param label name shown in reports
 * @param engine implementation name, used for the index directory
 * @param threads number of threads that build the index
 * @param driver command that starts the driver process, without the driver's arguments
 */
record Contender(String label, String engine, int threads, List<String> driver) {
    /** The name that distinguishes Grape from the baselines. */
    static final String OURS = "grape";

    boolean isOurs() {
        return engine.equals(OURS);
    }

    /** Returns the index directory for a dataset. */
    Path directory(VectorSet set) {
        return set.directory().resolve(threads == 1 ? engine : engine + "-" + threads);
    }

    /** Returns the full command line of the driver process. */
    List<String> command(String mode, VectorSet set) {
        List<String> command = new ArrayList<>(driver);
        command.addAll(List.of(
                mode,
                set.baseFile().toString(),
                set.queryFile().toString(),
                Integer.toString(set.rows()),
                Integer.toString(set.queries()),
                Integer.toString(set.dimension()),
                set.metric().name().toLowerCase(Locale.ROOT),
                directory(set).toString(),
                Integer.toString(threads)));
        return command;
    }
}
