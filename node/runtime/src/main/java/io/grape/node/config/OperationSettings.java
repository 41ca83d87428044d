package io.grape.node.config;

import io.grape.cluster.monitor.BalanceSettings;
import io.grape.server.http.HttpSettings;

/**
 * A node's operational settings.
 *
 * @param http the endpoint for metrics, health probes and status pages
 * @param security client and peer authentication
 * @param balance rebalancing and consistency checks
 */
public record OperationSettings(HttpSettings http, SecuritySettings security, BalanceSettings balance) {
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
}
