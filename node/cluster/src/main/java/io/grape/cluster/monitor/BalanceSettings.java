package io.grape.cluster.monitor;

import io.grape.common.config.Setting;
import io.grape.common.config.Setting.OnJoin;
import io.grape.common.config.Settings;
import io.grape.shards.planner.PlannerLimits;

/**
 * Settings for shard rebalancing and replica consistency checks.
 *
 * @param limits thresholds and cool-down of automatic rebalancing
 */
public record BalanceSettings(
        @Setting(
                key = "rebalance.automatic",
                defaultValue = "true",
                onJoin = OnJoin.COPIED,
                description = "Rebalance automatically when the groups' shard counts or loads deviate by over 10%")
        boolean automatic,

        @Setting(
                key = "rebalance.mib-per-s",
                defaultValue = "64",
                min = 1,
                max = 65_536,
                description = "Maximum shard migration rate of a node in each direction; reduced while client latency "
                        + "is elevated")
        int mibPerSecond,

        @Setting(
                key = "consistency-check.interval-s",
                defaultValue = "3600",
                min = 0,
                onJoin = OnJoin.COPIED,
                description = "Interval between consistency checks of each group's replicas; 0 disables them")
        int consistencyCheckSeconds,

        PlannerLimits limits) {
    /** Returns the defaults. */
    public static BalanceSettings defaults() {
        return Settings.defaults(BalanceSettings.class, PlannerLimits.DEFAULT);
    }
}
