package io.grape.cluster.metadata;

import io.grape.cluster.MemberRepair;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.replicas.ReplicaTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Drives the metadata group's Raft membership towards the node registry while this node is its leader. An added node
 * joins as a learner and is promoted once it has caught up. A removed node leaves once it hosts no data replicas,
 * transferring leadership first if necessary.
 *
 * <p>Changes use joint consensus, one at a time, and are retried until they take effect, so a new leader resumes
 * where the previous one stopped. A member with new storage is removed first; see {@link MemberRepair}.
 *
 * <p>Confined to the pipeline thread.
 */
public final class MetadataMembershipReconciler implements Agent {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RaftGroup group;
    private final MemberRepair repair;
    private final ClusterState cluster;
    private final IntConsumer onGroupChanged;
    private final NanoClock clock;
    private long nextPollNs;
    private long settledEpoch = -1;
    private long settledConfigurationIndex;

    /**
     * @param group the local replica of the metadata group
     * @param cluster locally applied state of the metadata group
     * @param onGroupChanged receives the id of each modified group, so that the pipeline schedules it
     * @param clock monotonic clock
     */
    public MetadataMembershipReconciler(
            RaftGroup group, ClusterState cluster, IntConsumer onGroupChanged, NanoClock clock) {
        this.onGroupChanged = onGroupChanged;
        this.group = group;
        // The metadata group has no stores, so it is never quarantined.
        this.repair = new MemberRepair(group, _ -> false);
        this.cluster = cluster;
        this.clock = clock;
        this.nextPollNs = clock.nanoTime();
    }

    /**
     * Returns each node's role in the metadata group relative to the target membership. A node counts as a voter only
     * once its promotion has committed and joint consensus has ended; until then the old voters still need their own
     * majority. Learners that cannot be promoted because of the voter limit are omitted.
     *
     * @param metadata the leader's replica of the metadata group
     * @param nodes the nodes that remain in the cluster
     * @return the roles, ordered by node id
     */
    public static Map<Integer, ReplicaRole> roles(RaftGroup metadata, List<Integer> nodes) {
        Membership members = metadata.committedMembership();
        Map<Integer, ReplicaRole> roles = new TreeMap<>();
        for (int i = 0; i < members.memberCount(); i++) {
            if (!nodes.contains(members.member(i))) {
                roles.put(members.member(i), ReplicaRole.LEAVING);
            }
        }
        for (int nodeId : nodes) {
            if (members.votesInEverySet(nodeId)) {
                roles.put(nodeId, ReplicaRole.VOTER);
            } else if (!members.isMember(nodeId)) {
                roles.put(nodeId, ReplicaRole.WANTED);
            } else if (members.isIncoming(nodeId) || members.incomingCount() < ReplicaTable.MAX_VOTERS) {
                roles.put(nodeId, ReplicaRole.LEARNER);
            }
        }
        return roles;
    }

    /** Returns whether the local replica is not a voter yet, although the group needs another one. */
    public static boolean isPromotionPending(RaftGroup metadata) {
        Membership members = metadata.committedMembership();
        return !members.votesInEverySet(metadata.config().nodeId())
                && members.incomingCount() < ReplicaTable.MAX_VOTERS;
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextPollNs < 0) {
            return 0;
        }
        nextPollNs = nowNs + INTERVAL_NS;
        boolean isSettled = cluster.table().epoch() == settledEpoch
                && group.configurationIndex() == settledConfigurationIndex
                && !repair.isNeeded(nowNs);
        if (isSettled || group.role() != Role.LEADER || group.isTransferring() || !reconcile(nowNs)) {
            return 0;
        }
        onGroupChanged.accept(group.config().groupId());
        return 1;
    }

    private boolean reconcile(long nowNs) {
        Membership members = group.membership();
        if (members.isJoint()) {
            return false;
        }
        settledEpoch = cluster.table().epoch();
        settledConfigurationIndex = group.configurationIndex();
        Set<Integer> nodes = new TreeSet<>(cluster.nodes());
        if (repair.tryRemove(nodes.stream().limit(ReplicaTable.MAX_VOTERS).toList(), nowNs)) {
            return true;
        }
        NodeRegistry registry = cluster.registry();
        nodes.addAll(registry.nodes().keySet());
        for (int nodeId : nodes) {
            boolean isRemoved = registry.isRemoved(nodeId);
            Membership target = isRemoved ? remove(members, nodeId) : addOrPromote(members, nodeId);
            if (!target.equals(members)) {
                settledEpoch = -1;
                // A removed node that still hosts replicas must keep receiving placement updates for them.
                if (!(isRemoved && cluster.replicas().usesNode(nodeId))
                        && proposeChange(nodeId, registry, target, nowNs)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean proposeChange(int nodeId, NodeRegistry registry, Membership target, long nowNs) {
        boolean isRemovingSelf =
                registry.isRemoved(nodeId) && nodeId == group.config().nodeId();
        if (isRemovingSelf) {
            return group.transferLeadership(RaftGroup.NO_NODE, nowNs);
        }
        return group.changeMembership(target, group.configurationIndex(), nowNs) > 0;
    }

    /** Adds the node as a learner, or promotes it if it already is one. */
    private static Membership addOrPromote(Membership members, int nodeId) {
        List<Integer> voters = members.incomingVoters();
        List<Integer> learners = members.learners();
        if (voters.contains(nodeId)) {
            return members;
        }
        if (learners.remove(Integer.valueOf(nodeId))) {
            if (voters.size() >= ReplicaTable.MAX_VOTERS) {
                return members;
            }
            voters.add(nodeId);
        } else {
            learners.add(nodeId);
        }
        return Membership.of(voters, learners);
    }

    /** Removes the node, unless it is the last voter. */
    private static Membership remove(Membership members, int nodeId) {
        List<Integer> voters = members.incomingVoters();
        List<Integer> learners = members.learners();
        boolean isMember = learners.remove(Integer.valueOf(nodeId))
                || (voters.size() > 1 && voters.remove(Integer.valueOf(nodeId)));
        return isMember ? Membership.of(voters, learners) : members;
    }

    @Override
    public String roleName() {
        return "members";
    }
}
