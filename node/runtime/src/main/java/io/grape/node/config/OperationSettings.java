package io.grape.node.config;

import io.grape.cluster.monitor.BalanceSettings;

/**
 * A node's operational settings.
 *
 * @param http the HTTP and gRPC servers
 * @param security client and peer authentication
 * @param balance rebalancing and consistency checks
 * @param queryWorkers number of threads that read points, or 0 to derive it from the available processors
 * @param scrubMibPerSecond maximum rate at which stored data is verified in the background, or 0 for none
 */
public record OperationSettings(
        HttpSettings http,
        SecuritySettings security,
        BalanceSettings balance,
        int queryWorkers,
        int scrubMibPerSecond) {
    static final int DEFAULT_SCRUB_MIB_PER_SECOND = 8;
    private static final int MAX_AUTOMATIC_QUERY_WORKERS = 32;

    /** Validates the settings. */
    public OperationSettings {
        NodeConfig.requireAtLeast("threads.query-workers", queryWorkers, 0);
        NodeConfig.requireAtLeast("scrub.mib-per-s", scrubMibPerSecond, 0);
    }

    /** Uses the default number of query workers and the default scrub rate. */
    public OperationSettings(HttpSettings http, SecuritySettings security, BalanceSettings balance) {
        this(http, security, balance, 0, DEFAULT_SCRUB_MIB_PER_SECOND);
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

    /** Returns the number of query workers to start. By default, one processor is left for the pipeline. */
    public int effectiveQueryWorkers() {
        return queryWorkers > 0
                ? queryWorkers
                : Math.clamp(Runtime.getRuntime().availableProcessors() - 1L, 1, MAX_AUTOMATIC_QUERY_WORKERS);
    }
}
