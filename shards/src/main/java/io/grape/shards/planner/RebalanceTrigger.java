package io.grape.shards.planner;

/**
 * Decides when to rebalance, with hysteresis and a cool-down between runs. Rebalancing is deferred while any unit is
 * under-replicated; replica repair does not depend on this trigger.
 *
 * <p>Stateless and thread-safe.
 */
public final class RebalanceTrigger {
    private RebalanceTrigger() {}

    /** The action that the caller should take. */
    public enum Decision {
        /** No rebalancing is needed. */
        IDLE,
        /** Start or continue rebalancing. */
        RUN,
        /** End the current run because the target deviation has been reached. */
        FINISH,
        /** Wait until all units are fully replicated. */
        WAIT_FOR_REPLICAS,
        /** Wait for the cool-down period to elapse. */
        COOL_DOWN
    }

    /**
     * Returns the action for the current cluster state.
     *
     * @param deviation maximum of the replica, leader and load deviations
     * @param running whether a run is in progress
     * @param underReplicated number of under-replicated units
     * @param sinceLastRunNs time since the last run ended, or {@link Long#MAX_VALUE} before the first run
     * @param limits rebalancing thresholds
     */
    public static Decision decide(
            double deviation, boolean running, int underReplicated, long sinceLastRunNs, PlannerLimits limits) {
        if (running && deviation < limits.stopDeviation()) {
            return Decision.FINISH;
        }
        if (!running && deviation <= limits.startDeviation()) {
            return Decision.IDLE;
        }
        if (underReplicated > 0) {
            return Decision.WAIT_FOR_REPLICAS;
        }
        return running || sinceLastRunNs >= limits.coolDownNs() ? Decision.RUN : Decision.COOL_DOWN;
    }
}
