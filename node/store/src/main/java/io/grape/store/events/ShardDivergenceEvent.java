package io.grape.store.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** Emitted when a replica's shard digest differs from the leader's. */
@Name("io.grape.ShardDivergence")
@Label("Shard divergence")
@Category("Grape")
@Description("The rows of a shard differ from the leader's at the same log index")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // read by Flight Recorder
final class ShardDivergenceEvent extends Event {
    @Label("Group")
    private final int groupId;

    @Label("Shard")
    private final int shard;

    @Label("Index")
    private final long index;

    private ShardDivergenceEvent(int groupId, int shard, long index) {
        this.groupId = groupId;
        this.shard = shard;
        this.index = index;
    }

    /** Emits the event. */
    static void record(int groupId, int shard, long index) {
        new ShardDivergenceEvent(groupId, shard, index).commit();
    }
}
