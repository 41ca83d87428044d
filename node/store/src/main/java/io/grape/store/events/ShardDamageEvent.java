package io.grape.store.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** A replica holds other rows of a shard than the group's leader. */
@Name("io.grape.ShardDamage")
@Label("Shard damage")
@Category("Grape")
@Description("The rows of a shard are not those of the group's leader at the same entry of the log")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // the recorder reads the fields
final class ShardDamageEvent extends Event {
    @Label("Group")
    private final int groupId;

    @Label("Shard")
    private final int shard;

    @Label("Index")
    private final long index;

    private ShardDamageEvent(int groupId, int shard, long index) {
        this.groupId = groupId;
        this.shard = shard;
        this.index = index;
    }

    /** Records a difference. */
    static void record(int groupId, int shard, long index) {
        new ShardDamageEvent(groupId, shard, index).commit();
    }
}
