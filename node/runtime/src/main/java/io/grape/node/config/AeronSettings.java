package io.grape.node.config;

import io.grape.transport.driver.DriverThreads;
import io.grape.transport.driver.IdleMode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which media driver carries the node's streams, and how and where the threads around it wait.
 *
 * @param external  use a driver that runs already, in {@code directory}
 * @param directory of the driver; null lets an embedded driver choose one of its own
 * @param idle      how the node's threads and an embedded driver's wait for work
 * @param threads   which threads do an embedded driver's work: auto, poller, shared or dedicated
 * @param processors of those of the {@link #BOUND_THREADS} that are to run on one only, by the system's numbers
 */
public record AeronSettings(
        boolean external, @Nullable String directory, IdleMode idle, String threads, Map<String, Integer> processors) {
    /** Threads that may be given a processor: those that clients wait for. */
    public static final List<String> BOUND_THREADS = List.of("pipeline", "force", "apply", "query");

    /** By the number of processors. */
    public static final String AUTO = "auto";

    /** As given, with threads that back off. */
    public AeronSettings(boolean external, @Nullable String directory) {
        this(external, directory, IdleMode.BACKOFF, AUTO, Map.of());
    }

    /** Checks the values, but not that this machine has the processors, and copies the map. */
    public AeronSettings {
        if (external && directory == null) {
            throw NodeConfig.invalid("aeron.external: an external driver needs aeron.directory");
        }
        driverThreads(threads);
        processors = Map.copyOf(processors);
        processors.forEach((thread, processor) -> {
            if (!BOUND_THREADS.contains(thread)) {
                throw NodeConfig.invalid("threads.processors: '" + thread + "' is not one of " + BOUND_THREADS);
            }
            if (processor < 0) {
                throw NodeConfig.invalid("threads.processors: " + processor + " is no number of a processor");
            }
        });
    }

    private static DriverThreads driverThreads(String name) {
        return DriverThreads.of(name, Runtime.getRuntime().availableProcessors());
    }

    /** Returns which threads do an embedded driver's work on this machine. */
    public DriverThreads driverThreads() {
        return driverThreads(threads);
    }

    /** Returns a driver inside the process. */
    public static AeronSettings embedded() {
        return new AeronSettings(false, null);
    }
}
