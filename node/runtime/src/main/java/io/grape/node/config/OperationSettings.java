package io.grape.node.config;

import io.grape.cluster.monitor.BalanceSettings;

/**
 * A node's operational settings.
 *
 * @param http the HTTP and gRPC servers
 * @param security client and peer authentication
 * @param balance rebalancing and consistency checks
 * @param threads threading mode and thread counts
 * @param scrubMibPerSecond maximum rate at which stored data is verified in the background, or 0 for none
 * @param warmUpSeconds maximum duration of the warm-up of {@code grape serve}, or 0 for none
 */
public record OperationSettings(
        HttpSettings http,
        SecuritySettings security,
        BalanceSettings balance,
        ThreadSettings threads,
        int scrubMibPerSecond,
        int warmUpSeconds) {
    /** The default of {@code warm-up.max-s}. */
    public static final int DEFAULT_WARM_UP_SECONDS = 20;

    static final int DEFAULT_SCRUB_MIB_PER_SECOND = 8;

    /** Validates the settings. */
    public OperationSettings {

        NodeConfig.requireAtLeast("scrub.mib-per-s", scrubMibPerSecond, 0);
        NodeConfig.requireAtLeast("warm-up.max-s", warmUpSeconds, 0);
    }

    /** Uses the threads of an embedded node and the default scrub rate. */
    public OperationSettings(HttpSettings http, SecuritySettings security, BalanceSettings balance) {
        this(http, security, balance, ThreadSettings.embedded(), DEFAULT_SCRUB_MIB_PER_SECOND, 0);
    }

    /** Uses the default rebalancing settings. */
    public OperationSettings(HttpSettings http, SecuritySettings security) {
        this(http, security, BalanceSettings.defaults());
    }

    /** Uses the default rebalancing settings and no authentication. */
    public OperationSettings(HttpSettings http) {
        this(http, SecuritySettings.none());
    }

    /** Returns the defaults for an embedded node, which has no HTTP server. */
    public static OperationSettings embedded() {
        return new OperationSettings(HttpSettings.disabled());
    }

    /** Returns a copy with the given thread settings. */
    public OperationSettings withThreads(ThreadSettings settings) {
        return new OperationSettings(http, security, balance, settings, scrubMibPerSecond, warmUpSeconds);
    }
}
