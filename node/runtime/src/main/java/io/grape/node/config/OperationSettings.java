package io.grape.node.config;

import io.grape.cluster.monitor.BalanceSettings;
import io.grape.server.http.HttpSettings;

/**
 * What operators see of a node, and who may talk to it.
 *
 * @param http     metrics, probes and pages
 * @param security authentication
 * @param balance  how shards move between groups, and how replicas are compared
 */
public record OperationSettings(HttpSettings http, SecuritySettings security, BalanceSettings balance) {
    /** With the usual balance. */
    public OperationSettings(HttpSettings http, SecuritySettings security) {
        this(http, security, BalanceSettings.defaults());
    }

    /** Without authentication. */
    public OperationSettings(HttpSettings http) {
        this(http, SecuritySettings.none());
    }

    /** Returns what a node is given that another program embeds: no server. */
    public static OperationSettings embedded() {
        return new OperationSettings(HttpSettings.none());
    }
}
