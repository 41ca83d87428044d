package io.grape.node.config;

import io.grape.cluster.monitor.BalanceSettings;
import io.grape.common.config.Setting;
import io.grape.common.config.Settings;
import io.grape.server.embedding.EmbeddingModel;
import io.grape.server.security.ServerKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's operational settings.
 *
 * @param http the HTTP and gRPC servers
 * @param security client and peer authentication
 * @param balance rebalancing and consistency checks
 * @param threads threading mode and thread counts
 */
public record OperationSettings(
        HttpSettings http,
        SecuritySettings security,
        BalanceSettings balance,
        ThreadSettings threads,

        @Setting(
                key = "scrub.mib-per-s",
                defaultValue = "8",
                min = 0,
                description = "Maximum rate at which a node verifies stored data in the background; 0 disables the "
                        + "scrub")
        int scrubMibPerSecond,

        @Setting(
                key = "warm-up.max-s",
                defaultValue = "" + OperationSettings.DEFAULT_WARM_UP_SECONDS,
                min = 0,
                description = "Maximum time for which grape serve exercises its request code before it reports ready; "
                        + "0 disables the warm-up")
        int warmUpSeconds,

        @Setting(
                key = "embedding.models",
                syntax = "list of {name, url, ...}",
                description = "Embedding models and their OpenAI-compatible endpoints; give every node the same")
        List<EmbeddingModel> embeddingModels) {
    /** The default of {@code warm-up.max-s}. */
    public static final int DEFAULT_WARM_UP_SECONDS = 45;

    /** Returns the defaults of a configuration file, with the keys from the environment, if any. */
    static OperationSettings defaults(@Nullable ServerKey serverKey) {
        return Settings.defaults(
                OperationSettings.class,
                HttpSettings.defaults(),
                Settings.defaults(SecuritySettings.class, serverKey),
                BalanceSettings.defaults(),
                Settings.defaults(ThreadSettings.class));
    }

    /** Returns the defaults for an embedded node, which has no HTTP server. */
    public static OperationSettings embedded() {
        return new OperationSettings(
                HttpSettings.disabled(),
                SecuritySettings.none(),
                BalanceSettings.defaults(),
                ThreadSettings.embedded(),
                defaults(null).scrubMibPerSecond(),
                0,
                List.of());
    }

    /** Returns a copy with the given thread settings. */
    public OperationSettings withThreads(ThreadSettings settings) {
        return new OperationSettings(
                http, security, balance, settings, scrubMibPerSecond, warmUpSeconds, embeddingModels);
    }
}
