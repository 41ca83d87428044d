package io.grape.cluster.migration;

import io.grape.shards.migration.HandoffThrottle;
import java.util.concurrent.atomic.LongAdder;

/**
 * The rate limit and statistics of a node's shard migrations.
 *
 * @param throttle limits the chunk rate
 * @param seals records how long sealed shards block writes
 * @param sentBytes row bytes sent to destination groups
 */
public record HandoffMeter(HandoffThrottle throttle, SealTimes seals, LongAdder sentBytes) {
    private static final long ANY_RATE = 1L << 40;

    /** Returns a meter with no rate limit. */
    public static HandoffMeter unlimited() {
        return new HandoffMeter(new HandoffThrottle(ANY_RATE, 0), new SealTimes(), new LongAdder());
    }
}
