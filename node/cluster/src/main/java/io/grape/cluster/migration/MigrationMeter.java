package io.grape.cluster.migration;

import io.grape.store.capacity.ClientPressure;
import java.util.concurrent.atomic.LongAdder;

/**
 * The rate limit and statistics of a node's shard migrations.
 *
 * @param throttle limits the chunk rate
 * @param seals records how long sealed shards block writes
 * @param sentBytes row bytes sent to destination groups
 */
public record MigrationMeter(MigrationThrottle throttle, SealStats seals, LongAdder sentBytes) {
    private static final long UNLIMITED_RATE = 1L << 40;

    /** Returns a meter with no rate limit. */
    public static MigrationMeter unlimited() {
        return new MigrationMeter(
                new MigrationThrottle(UNLIMITED_RATE, new ClientPressure()), new SealStats(), new LongAdder());
    }
}
