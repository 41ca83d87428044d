package io.grape.store.group;

import io.grape.platform.HotPath;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The groups of which this node holds a replica, and the shard table as group 0 has it here. Immutable; any thread. */
public final class HostedGroups {
    /** The metadata group: collections, shard table, members. */
    public static final int METADATA = 0;

    private static final int EVERYWHERE = -1;

    private final @Nullable HostedGroup[] byId;
    private final List<HostedGroup> all;
    private final List<HostedGroup> data;
    private final ShardRouter router;
    private final int nodeId;
    private volatile Held held = new Held(-1, new boolean[0], new boolean[0]);

    /**
     * Of which groups this node is a member, by one table.
     *
     * @param epoch   of the table
     * @param absent  by group id: groups of the table without this node
     * @param present by group id: groups of the table with this node
     */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    private record Held(long epoch, boolean[] absent, boolean[] present) {}

    /** As given, for a node that is a member of every group. */
    public HostedGroups(List<HostedGroup> groups, ShardRouter router) {
        this(groups, router, EVERYWHERE);
    }

    /**
     * @param groups with the metadata group among them
     * @param router the table that group 0 keeps
     * @param nodeId this node
     */
    public HostedGroups(List<HostedGroup> groups, ShardRouter router, int nodeId) {
        this.nodeId = nodeId;
        int highest = groups.stream().mapToInt(HostedGroup::groupId).max().orElse(METADATA);
        this.byId = new HostedGroup[highest + 1];
        this.all = List.copyOf(groups);
        this.data = all.stream().filter(group -> group.groupId() != METADATA).toList();
        this.router = router;
        for (HostedGroup group : groups) {
            byId[group.groupId()] = group;
        }
        if (byId[METADATA] == null) {
            throw new IllegalArgumentException("every node holds a replica of group 0");
        }
    }

    /** Returns a group, or null if this node holds no replica of it. */
    @HotPath
    public @Nullable HostedGroup get(int groupId) {
        return groupId >= 0 && groupId < byId.length ? byId[groupId] : null;
    }

    /** Returns whether this node may answer for a group: by the newest table it is a member, or the table does not name the group. */
    @HotPath
    public boolean holds(int groupId) {
        boolean[] absent = held().absent();
        return nodeId == EVERYWHERE || groupId >= absent.length || !absent[groupId];
    }

    /** Returns whether the newest table names the group with this node among its members; group 0 is everybody's. */
    public boolean serves(int groupId) {
        boolean[] present = held().present();
        return nodeId == EVERYWHERE || groupId == METADATA || (groupId < present.length && present[groupId]);
    }

    @HotPath
    private Held held() {
        Held known = held;
        return known.epoch() == router.table().epoch() ? known : look();
    }

    private Held look() {
        ShardTable table = router.table();
        boolean[] absent = new boolean[byId.length];
        boolean[] present = new boolean[byId.length];
        for (ShardGroup group : table.groups()) {
            if (group.groupId() < byId.length && group.groupId() != METADATA) {
                present[group.groupId()] = group.members().contains(nodeId);
                absent[group.groupId()] = !present[group.groupId()];
            }
        }
        Held next = new Held(table.epoch(), absent, present);
        held = next;
        return next;
    }

    /** Returns whether group 0 has the collection already, so that this group, which does not, will. */
    @HotPath
    public boolean isOnItsWay(HostedGroup group, int collectionId) {
        return group.groupId() != METADATA && metadata().state().catalog().byId(collectionId) != null;
    }

    /** Returns group 0. */
    public HostedGroup metadata() {
        HostedGroup metadata = byId[METADATA];
        if (metadata == null) {
            throw new IllegalStateException("checked in the constructor");
        }
        return metadata;
    }

    /** Returns this node's number, or -1 if it is a member of every group. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns all groups by ascending id, group 0 first. */
    public List<HostedGroup> all() {
        return all;
    }

    /** Returns the groups that hold points, by ascending id. */
    public List<HostedGroup> data() {
        return data;
    }

    /** Returns the newest shard table that group 0 has here. */
    public ShardRouter router() {
        return router;
    }
}
