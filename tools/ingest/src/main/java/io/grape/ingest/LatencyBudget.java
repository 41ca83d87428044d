package io.grape.ingest;

/**
 * Adjusts the write rate to keep search latency within a budget. The rate drops quickly when the budget is exceeded
 * and otherwise rises gradually. Both changes are multiplicative, because the sustainable rate varies too much
 * between machines for additive increase to converge. Not thread-safe.
 */
final class LatencyBudget {
    private static final double DECREASE_FACTOR = 0.7;
    private static final double INCREASE_FACTOR = 1.1;
    /** Lower bound that lets a throttled import keep making progress and recover. */
    static final double MIN_POINTS_PER_SECOND = 100;

    private final long budgetNs;
    private final double maxRate;
    private double limit;

    /**
     * @param budgetNs target p99 search latency
     * @param maxRate maximum points per second, or positive infinity for no limit
     */
    LatencyBudget(long budgetNs, double maxRate) {
        this.budgetNs = budgetNs;
        this.maxRate = maxRate;
        this.limit = maxRate;
    }

    /**
     * Updates the rate limit from one measurement window.
     *
     * @param p99Ns observed p99 search latency
     * @param pointsPerSecond observed write rate
     * @return the new limit in points per second
     */
    double adjustRate(long p99Ns, double pointsPerSecond) {
        if (p99Ns > budgetNs) {
            double minRate = Math.min(maxRate, MIN_POINTS_PER_SECOND);
            limit = Math.max(minRate, Math.min(limit, pointsPerSecond) * DECREASE_FACTOR);
        } else {
            limit = Math.min(maxRate, limit * INCREASE_FACTOR);
        }
        return limit;
    }
}
