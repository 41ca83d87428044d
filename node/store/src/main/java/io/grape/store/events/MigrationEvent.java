package io.grape.store.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** Emitted when a local replica of the metadata, source or destination group applies a shard migration step. */
@Name("io.grape.Migration")
@Label("Shard migration")
@Category("Grape")
@Description("A shard migration step was applied on this node")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // read by Flight Recorder
final class MigrationEvent extends Event {
    @Label("Migration")
    private final long migration;

    @Label("Shard")
    private final int shard;

    @Label("Step")
    private final String step;

    @Label("Index")
    private final long index;

    private MigrationEvent(long migration, int shard, String step, long index) {
        this.migration = migration;
        this.shard = shard;
        this.step = step;
        this.index = index;
    }

    /** Emits the event. Called on the apply thread. */
    static void record(long migration, int shard, String step, long index) {
        new MigrationEvent(migration, shard, step, index).commit();
    }
}
