package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;

/**
 * Brings the leadership of each group to the node that it is preferred on, so that leaders are spread over the nodes: whoever
 * leads a group that belongs elsewhere hands it over, once the other node lives and holds the whole log.
 *
 * <p>Looked at once a second, and nothing is handed over in the first seconds of a leadership: a node that has just come back
 * gets its groups one after the other and not while it catches up. A preference is a wish: without it nothing is unsafe.
 *
 * <p>A node that was started on its data says that it is behind while it cannot answer as fast as the others, but only in its first minutes: under a
 * load that it never catches up with, its share of the groups would stay with them.
 *
 * <p>Any thread may prefer; the pipeline's carries it out. Allocates nothing.
 */
public final class LeaderPlacement {
    private static final int NO_PREFERENCE = -1;
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SETTLED_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long MOST_WARMING_NS = TimeUnit.MINUTES.toNanos(5);

    private final GroupTable groups;
    private final AtomicIntegerArray preferred;
    private final long[] leadsSinceNs;
    private final boolean[] leads;
    private final long beganNs;
    private long nextNs;
    private volatile BooleanSupplier warm = () -> true;

    LeaderPlacement(GroupTable groups, long nowNs) {
        this.groups = groups;
        this.preferred = new AtomicIntegerArray(groups.count());
        this.leadsSinceNs = new long[groups.count()];
        this.leads = new boolean[groups.count()];
        this.beganNs = nowNs;
        this.nextNs = nowNs + INTERVAL_NS;
        for (int slot = 0; slot < groups.count(); slot++) {
            preferred.set(slot, NO_PREFERENCE);
        }
    }

    /**
     * Says where a group should be led.
     *
     * @param nodeId a voter of the group, or -1 for no preference
     */
    public void prefer(int groupId, int nodeId) {
        int slot = groups.slotOf(groupId);
        if (slot == GroupTable.NO_SLOT) {
            throw new IllegalArgumentException("group " + groupId + " is not in this pipeline");
        }
        preferred.set(slot, nodeId);
    }

    /** Says what tells whether this node answers as fast as it will; asked by the pipeline's thread in the first minutes. Before its first turn. */
    public void takeGroupsOnce(BooleanSupplier isWarm) {
        warm = isWarm;
    }

    /** Returns whether others should hand groups over to this node. */
    @HotPath
    boolean isWarm(long nowNs) {
        return nowNs - beganNs > MOST_WARMING_NS || warm.getAsBoolean();
    }

    /** Hands over what is due; the groups that it touches are marked. Thread: the pipeline's. */
    @HotPath
    void proceed(SlotSet dirty, long nowNs) {
        if (nowNs - nextNs < 0) {
            return;
        }
        nextNs = nowNs + INTERVAL_NS;
        for (int slot = 0; slot < groups.count(); slot++) {
            RaftGroup group = groups.at(slot).group;
            boolean leadsNow = group.role() == Role.LEADER;
            if (leadsNow && !leads[slot]) {
                leadsSinceNs[slot] = nowNs;
            }
            leads[slot] = leadsNow;
            int target = preferred.get(slot);
            boolean isDue = leadsNow
                    && target != NO_PREFERENCE
                    && target != groups.nodeId()
                    && nowNs - leadsSinceNs[slot] >= SETTLED_NS
                    && !group.isTransferring()
                    && group.mayTakeOver(target, nowNs);
            if (isDue && group.transferLeadership(target, nowNs)) {
                dirty.add(slot);
            }
        }
    }
}
