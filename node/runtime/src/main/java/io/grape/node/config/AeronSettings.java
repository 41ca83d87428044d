package io.grape.node.config;

import io.grape.cluster.MemberConfig;
import io.grape.transport.driver.IdleMode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Media driver, idle strategy and CPU affinity settings.
 *
 * @param bind the {@code host:port} to listen on, or null for the node's advertised endpoint
 * @param external whether to use a driver that is already running in {@code directory}
 * @param directory the driver's directory, or null to let an embedded driver choose one
 * @param idle idle strategy of the node's threads and the embedded driver
 * @param processors maps thread names to the CPU to which each thread is pinned
 */
public record AeronSettings(
        @Nullable String bind,
        boolean external,
        @Nullable String directory,
        IdleMode idle,
        Map<String, Integer> processors) {

    /** Uses the backoff idle strategy and no CPU affinity. */
    public AeronSettings(boolean external, @Nullable String directory) {
        this(null, external, directory, IdleMode.BACKOFF, Map.of());
    }

    /** Validates the settings and copies the map. Processor availability is checked at node startup. */
    public AeronSettings {
        if (bind != null && MemberConfig.portOf(bind) < 0) {
            throw NodeConfig.invalid("aeron.bind: '" + bind + "' is not host:port with a port of 1 to 65535");
        }
        if (external && directory == null) {
            throw NodeConfig.invalid("aeron.external: an external driver requires aeron.directory");
        }
        processors = Map.copyOf(processors);
        processors.forEach((thread, processor) -> {
            if (processor < 0) {
                throw NodeConfig.invalid("threads.processors: " + processor + " is not a valid CPU number");
            }
        });
    }

    /** Returns the default settings for an embedded driver. */
    public static AeronSettings embedded() {
        return new AeronSettings(false, null);
    }
}
