package io.grape.store.group;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.store.state.Quarantine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The groups with a replica on this node, and the local copy of the shard table. The set of groups is fixed.
 * Thread-safe.
 */
public final class HostedGroups {
    /** Id of the metadata group, which holds the catalog, the shard table and the cluster membership. */
    public static final int METADATA = 0;

    private static final int MEMBER_OF_ALL = -1;

    private final @Nullable HostedGroup[] byId;
    private final List<HostedGroup> all;
    private final List<HostedGroup> dataGroups;
    private final ShardRouter router;
    private final int nodeId;
    private volatile Membership membership = new Membership(-1, new boolean[0], new boolean[0]);

    /**
     * This node's group memberships in one version of the shard table.
     *
     * @param epoch table epoch
     * @param absent by group id, whether the table lists the group without this node
     * @param present by group id, whether the table lists the group with this node
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Membership(long epoch, boolean[] absent, boolean[] present) {}

    /** Creates an instance for a node that is a member of every group. */
    public HostedGroups(List<HostedGroup> groups, ShardRouter router) {
        this(groups, router, MEMBER_OF_ALL);
    }

    /**
     * @param groups the local replicas, including that of the metadata group
     * @param router provides the metadata group's shard table
     * @param nodeId this node's id
     */
    public HostedGroups(List<HostedGroup> groups, ShardRouter router, int nodeId) {
        this.nodeId = nodeId;
        int maxGroupId = groups.stream().mapToInt(HostedGroup::groupId).max().orElse(METADATA);
        this.byId = new HostedGroup[maxGroupId + 1];
        this.all = List.copyOf(groups);
        this.dataGroups =
                all.stream().filter(group -> group.groupId() != METADATA).toList();
        this.router = router;
        for (HostedGroup group : groups) {
            byId[group.groupId()] = group;
        }
        if (byId[METADATA] == null) {
            throw new IllegalArgumentException("hosted groups must include the metadata group (group 0)");
        }
    }

    /** Returns a group, or null if this node holds no replica of it. */
    @HotPath
    public @Nullable HostedGroup get(int groupId) {
        return groupId >= 0 && groupId < byId.length ? byId[groupId] : null;
    }

    /**
     * Returns whether this node may serve a group. False only if the latest table lists the group without this node.
     */
    @HotPath
    public boolean mayServe(int groupId) {
        boolean[] absent = membership().absent();
        return nodeId == MEMBER_OF_ALL || groupId >= absent.length || !absent[groupId];
    }

    /**
     * Returns whether the latest table lists this node as a member of the group. Always true for the metadata group.
     */
    public boolean isMember(int groupId) {
        boolean[] present = membership().present();
        return nodeId == MEMBER_OF_ALL || groupId == METADATA || (groupId < present.length && present[groupId]);
    }

    @HotPath
    private Membership membership() {
        Membership cached = membership;
        return cached.epoch() == router.table().epoch() ? cached : refreshMembership();
    }

    private Membership refreshMembership() {
        ShardTable table = router.table();
        boolean[] absent = new boolean[byId.length];
        boolean[] present = new boolean[byId.length];
        for (ShardGroup group : table.groups()) {
            if (group.groupId() < byId.length && group.groupId() != METADATA) {
                present[group.groupId()] = group.members().contains(nodeId);
                absent[group.groupId()] = !present[group.groupId()];
            }
        }
        Membership next = new Membership(table.epoch(), absent, present);
        membership = next;
        return next;
    }

    /** Given a collection that a data group lacks, returns whether the metadata group has it and will propagate it. */
    @HotPath
    public boolean isCollectionPropagating(HostedGroup group, int collectionId) {
        return group.groupId() != METADATA && metadata().state().catalog().byId(collectionId) != null;
    }

    /** Returns the nodes that the latest table lists for a group. */
    public List<Integer> members(int groupId) {
        for (ShardGroup group : router.table().groups()) {
            if (group.groupId() == groupId) {
                return group.members();
            }
        }
        return List.of();
    }

    /** Rejects a request to a quarantined replica. The error is retryable only if another replica may be intact. */
    public ErrorCode rejectQuarantined(RequestView request, HostedGroup group) {
        Quarantine quarantine = group.state().quarantine();
        String problem = "the replica of group " + group.groupId() + " on node " + nodeId + " is quarantined: "
                + quarantine.reason();
        return members(group.groupId()).stream()
                        .anyMatch(member ->
                                member != nodeId && !quarantine.peers().contains(member))
                ? request.reject(
                        ErrorCode.QUARANTINED,
                        problem + "; use another replica, and restart the node to rebuild this one")
                : request.reject(
                        ErrorCode.DATA_CORRUPT,
                        problem
                                + "; the group has no intact replica, so restart the node to replay its log, and restore a backup if that fails");
    }

    /** Returns the metadata group. */
    public HostedGroup metadata() {
        HostedGroup metadata = byId[METADATA];
        if (metadata == null) {
            throw new IllegalStateException("the metadata group is missing");
        }
        return metadata;
    }

    /** Returns this node's id, or -1 if it is treated as a member of every group. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns all groups by ascending id, starting with the metadata group. */
    public List<HostedGroup> all() {
        return all;
    }

    /** Returns the groups that hold points, by ascending id. */
    public List<HostedGroup> dataGroups() {
        return dataGroups;
    }

    /** Returns the router for the latest locally applied shard table. */
    public ShardRouter router() {
        return router;
    }
}
