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
 * @param name implementation name, used for the index directory
 * @param buildThreads number of threads that build the index
 * @param driverCommand command that starts the driver process, without the driver's arguments
 */
record IndexEngine(String label, String name, int buildThreads, List<String> driverCommand, Calls calls) {
    /** The name that distinguishes Grape from the baselines. */
    static final String GRAPE = "grape";

    /** How a driver calls its library. Engines that differ only in that share an index. */
    enum Calls {
        /** One query at a time, with an {@code ef}. */
        SINGLE,
        /** All queries at once, so they have no latencies of their own. */
        BATCH,
        /** One query at a time, with a recall target in thousandths in place of the {@code ef}. */
        BY_TARGET
    }

    IndexEngine(String label, String name, int buildThreads, List<String> driverCommand) {
        this(label, name, buildThreads, driverCommand, Calls.SINGLE);
    }

    boolean isGrape() {
        return name.equals(GRAPE);
    }

    /** Returns the index directory for a dataset. */
    Path directory(VectorSet set) {
        return set.directory().resolve(buildThreads == 1 ? name : name + "-" + buildThreads);
    }

    /** Returns the full command line of the driver process. */
    List<String> command(String mode, VectorSet set) {
        List<String> command = new ArrayList<>(driverCommand);
        command.addAll(List.of(
                mode,
                set.baseFile().toString(),
                set.queryFile().toString(),
                Integer.toString(set.rows()),
                Integer.toString(set.queries()),
                Integer.toString(set.dimension()),
                set.metric().name().toLowerCase(Locale.ROOT),
                directory(set).toString(),
                Integer.toString(buildThreads)));
        return command;
    }
}
