package io.grape.node.config;

import io.grape.cluster.MemberConfig;
import io.grape.common.config.Setting;
import io.grape.common.config.Settings;
import io.grape.transport.driver.IdleMode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Media driver, idle strategy and CPU affinity settings. */
public record AeronSettings(
        @Setting(
                key = "aeron.bind",
                syntax = "host:port",
                description = "UDP address to listen on, such as 0.0.0.0:9410; if unset, the endpoint that the node "
                        + "advertises")
        @Nullable
        String bind,

        @Setting(
                key = "aeron.external",
                defaultValue = "false",
                description = "Use the media driver that grape driver runs in aeron.directory; it does not limit "
                        + "unauthenticated senders")
        boolean external,

        @Setting(
                key = "aeron.directory",
                syntax = "path",
                description = "Media driver directory; if unset, an embedded driver chooses one")
        @Nullable
        String directory,

        @Setting(
                key = "aeron.idle",
                defaultValue = "backoff",
                description = "Idle strategy of the node's threads and the embedded driver")
        IdleMode idle,

        @Setting(
                key = "aeron.plain-text-peers",
                defaultValue = "true",
                description =
                        "Accept other nodes without TLS, if they run as the same user or root; false refuses them all")
        boolean plainTextPeers,

        @Setting(
                key = "threads.processors",
                syntax = "map of numbers",
                description = "Pins threads to Linux CPU numbers: query (the first worker), and either pipeline, sync "
                        + "and apply (shared) or ingress, pipeline-N, sync-N and apply-N (dedicated)")
        Map<String, Integer> processors) {

    /** Validates the settings and copies the map. Processor availability is checked at node startup. */
    public AeronSettings {
        if (bind != null && MemberConfig.portOf(bind) < 0) {
            throw NodeConfig.invalid("aeron.bind: '" + bind + "' is not host:port with a port of 1 to 65535");
        }
        if (external && directory == null) {
            throw NodeConfig.invalid("aeron.external: an external driver requires aeron.directory");
        }
        if (external && !plainTextPeers) {
            throw NodeConfig.invalid("aeron.plain-text-peers: an external driver cannot refuse them; use TLS");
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
        return Settings.defaults(AeronSettings.class);
    }
}
