package io.grape.store.group;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.store.storage.Quarantine;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups with a replica on this node, and the local copy of the shard table. Replicas are added and
 * removed while the node runs; see {@link PerReplica}. Thread-safe, and lookups take no locks.
 */
public final class HostedGroups {
    /** Id of the metadata group, which holds the catalog, the shard table and the cluster membership. */
    public static final int METADATA = 0;

    private static final int MEMBER_OF_ALL = -1;

    private final Map<Integer, Set<Integer>> quarantinedPeers = new ConcurrentHashMap<>();
    private final ShardRouter router;
    private final int nodeId;
    private volatile Replicas replicas;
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

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Replicas(@Nullable HostedGroup[] byId, List<HostedGroup> all, List<HostedGroup> dataGroups) {
        static Replicas of(Stream<HostedGroup> groups) {
            List<HostedGroup> all =
                    groups.sorted(Comparator.comparingInt(HostedGroup::groupId)).toList();
            if (all.isEmpty() || all.getFirst().groupId() != METADATA) {
                throw new IllegalArgumentException("hosted groups must include the metadata group (group 0)");
            }
            @Nullable HostedGroup[] byId = new HostedGroup[all.getLast().groupId() + 1];
            all.forEach(group -> byId[group.groupId()] = group);
            return new Replicas(byId, all, all.subList(1, all.size()));
        }
    }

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
        this.router = router;
        this.replicas = Replicas.of(groups.stream());
    }

    /** Adds the replica of a group that has none on this node. */
    public synchronized void add(HostedGroup group) {
        replicas = Replicas.of(Stream.concat(all().stream(), Stream.of(group)));
    }

    /** Removes the replica of a data group. Threads that have already looked it up may still use it. */
    public synchronized void remove(int groupId) {
        replicas = Replicas.of(all().stream().filter(group -> group.groupId() != groupId));
    }

    /** Returns a group, or null if this node holds no replica of it. */
    @HotPath
    public @Nullable HostedGroup get(int groupId) {
        @Nullable HostedGroup[] byId = replicas.byId();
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

    /** Returns whether a local replica is current enough to serve requests: its node is a member of the group, or leads it. */
    @HotPath
    public boolean mayServe(HostedGroup group) {
        return mayServe(group.groupId()) || group.status().isLeader();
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
        int length = table.groups().stream().mapToInt(ShardGroup::groupId).max().orElse(METADATA) + 1;
        boolean[] absent = new boolean[length];
        boolean[] present = new boolean[length];
        for (ShardGroup group : table.groups()) {
            if (group.groupId() != METADATA) {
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
        return group.groupId() != METADATA && metadata().state().catalog().live(collectionId) != null;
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

    /** Returns the other nodes that have recently reported their replica of a group as quarantined. */
    public Set<Integer> quarantinedPeers(int groupId) {
        return quarantinedPeers.isEmpty() ? Set.of() : quarantinedPeers.getOrDefault(groupId, Set.of());
    }

    /** Returns whether a node's replica of a group is known to be quarantined. */
    public boolean isQuarantined(int groupId, int replicaNodeId) {
        HostedGroup local = replicaNodeId == nodeId ? get(groupId) : null;
        return local != null ? local.isQuarantined() : quarantinedPeers(groupId).contains(replicaNodeId);
    }

    /** Replaces the result of {@link #quarantinedPeers}. */
    public void setQuarantinedPeers(int groupId, Set<Integer> nodeIds) {
        quarantinedPeers.compute(groupId, (_, _) -> nodeIds.isEmpty() ? null : Set.copyOf(nodeIds));
    }

    /** Rejects a request to a quarantined replica. The error is retryable only if another replica may be intact. */
    public ErrorCode rejectQuarantined(RequestView request, HostedGroup group) {
        Quarantine quarantine = group.state().quarantine();
        String problem = "the replica of group " + group.groupId() + " on node " + nodeId + " is quarantined: "
                + quarantine.reason();
        return !group.state().stores().toleratesDamage()
                        && members(group.groupId()).stream()
                                .anyMatch(member -> member != nodeId
                                        && !quarantinedPeers(group.groupId()).contains(member))
                ? request.reject(ErrorCode.QUARANTINED, problem + "; use another replica until this one is rebuilt")
                : request.reject(
                        ErrorCode.DATA_CORRUPT,
                        problem
                                + "; the group has no intact replica, so stop the node and salvage its data with 'grape recover DIR --data DIR.recovered', or restore a backup");
    }

    /** Returns the metadata group. */
    public HostedGroup metadata() {
        return all().getFirst();
    }

    /** Returns this node's id, or -1 if it is treated as a member of every group. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns all groups by ascending id, starting with the metadata group. */
    public List<HostedGroup> all() {
        return replicas.all();
    }

    /** Returns the groups that hold points, by ascending id. */
    public List<HostedGroup> dataGroups() {
        return replicas.dataGroups();
    }

    /** Returns the router for the latest locally applied shard table. */
    public ShardRouter router() {
        return router;
    }
}
