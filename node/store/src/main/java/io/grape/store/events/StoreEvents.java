package io.grape.store.events;

import jdk.jfr.FlightRecorder;

/**
 * Emits the store's Java Flight Recorder events. Thread-safe.
 *
 * <p>Event classes are loaded only once the recorder is initialized, because loading the first one stalls the calling
 * thread.
 */
public final class StoreEvents {
    private StoreEvents() {}

    /** Records that a shard migration step was applied. */
    public static void migrationStep(long migration, int shard, String step, long index) {
        if (FlightRecorder.isInitialized()) {
            MigrationEvent.record(migration, shard, step, index);
        }
    }

    /** Records that the replicas of a shard have diverged. */
    public static void shardDivergence(int group, int shard, long index) {
        if (FlightRecorder.isInitialized()) {
            ShardDivergenceEvent.record(group, shard, index);
        }
    }
}
