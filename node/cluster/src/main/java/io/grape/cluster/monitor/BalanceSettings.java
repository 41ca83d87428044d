package io.grape.cluster.monitor;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;

/**
 * How shards move between groups, and how replicas are compared.
 *
 * @param automatic     whether the leader of group 0 begins plans by itself
 * @param mibPerSecond  most that a node sends, and takes, of shards that are handed over, 1 to 65,536
 * @param digestSeconds time between two comparisons of the replicas of each group; 0 for none
 */
public record BalanceSettings(boolean automatic, int mibPerSecond, int digestSeconds) {
    private static final int MOST_MIB_PER_SECOND = 65_536;
    private static final int DEFAULT_MIB_PER_SECOND = 64;
    private static final int DEFAULT_DIGEST_SECONDS = 3_600;

    /** Checks the values. */
    public BalanceSettings {
        if (mibPerSecond < 1 || mibPerSecond > MOST_MIB_PER_SECOND) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, 
                    "rebalance.mib-per-s: " + mibPerSecond + " is not within 1 to " + MOST_MIB_PER_SECOND);
        }
        if (digestSeconds < 0) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "rebalance.digest-s: " + digestSeconds + " is below 0");
        }
    }

    /** Returns: plans begin when an operator says so, 64 MiB a second, replicas are compared every hour. */
    public static BalanceSettings defaults() {
        return new BalanceSettings(false, DEFAULT_MIB_PER_SECOND, DEFAULT_DIGEST_SECONDS);
    }
}
