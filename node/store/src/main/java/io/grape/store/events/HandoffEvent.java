package io.grape.store.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** A step of a shard's hand-off was committed and applied here: by group 0, by the source or by the destination. */
@Name("io.grape.Handoff")
@Label("Hand-off")
@Category("Grape")
@Description("A step of a shard's hand-off was applied here")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // the recorder reads the fields
final class HandoffEvent extends Event {
    @Label("Migration")
    private final long migration;

    @Label("Shard")
    private final int shard;

    @Label("Step")
    private final String step;

    @Label("Index")
    private final long index;

    private HandoffEvent(long migration, int shard, String step, long index) {
        this.migration = migration;
        this.shard = shard;
        this.step = step;
        this.index = index;
    }

    /** Records a step. Thread: the one that applies. */
    static void record(long migration, int shard, String step, long index) {
        new HandoffEvent(migration, shard, step, index).commit();
    }
}
