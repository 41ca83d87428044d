package io.grape.cluster.migration;

import io.grape.shards.migration.HandoffThrottle;
import java.util.concurrent.atomic.LongAdder;

/**
 * How fast shards may be handed over by a node, how much was, and for how long that made writes wait.
 *
 * @param throttle  of chunks
 * @param seals     waits
 * @param sentBytes of rows that went to new owners
 */
public record HandoffMeter(HandoffThrottle throttle, SealTimes seals, LongAdder sentBytes) {
    private static final long ANY_RATE = 1L << 40;

    /** As fast as it goes. */
    public static HandoffMeter unlimited() {
        return new HandoffMeter(new HandoffThrottle(ANY_RATE, 0), new SealTimes(), new LongAdder());
    }
}
