package io.grape.cluster.metadata;

import io.grape.codecs.sbe.ReplicaRole;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Brings the members of group 0, if this node leads it, to what its registry says: a node that was added becomes a learner, and a voter
 * once it has caught up; one that was removed leaves once it holds nothing else, and hands over first if it leads.
 *
 * <p>One change at a time, each through Raft's own joint configuration, looked at again until it is done: whoever
 * leads next goes on where this leader stopped. Members of a group that nobody added or removed are left as they are.
 *
 * <p>Thread: the pipeline's.
 */
public final class MemberKeeper implements Agent {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_VOTERS = 9;

    private final RaftGroup[] groups;
    private final ClusterState cluster;
    private final IntConsumer touched;
    private final NanoClock clock;
    private long nextNs;

    /**
     * @param groups  of this node
     * @param cluster group 0's, as far as it is applied here
     * @param touched told of each group that something was done to, so that the pipeline looks at it
     * @param clock   monotonic
     */
    public MemberKeeper(List<RaftGroup> groups, ClusterState cluster, IntConsumer touched, NanoClock clock) {
        this.touched = touched;
        this.groups = groups.toArray(RaftGroup[]::new);
        this.cluster = cluster;
        this.clock = clock;
        this.nextNs = clock.nanoTime();
    }

    /**
     * Says how far the members of group 0 are from what is wanted. A node counts as a voter only once the change that makes it one is over and
     * committed: until then the voters before it still need a majority of their own. Learners for which no vote is left are not named.
     *
     * @param metadata group 0, on its leader
     * @param nodes    that stay in the cluster
     * @return by ascending node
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
            } else if (members.isIncoming(nodeId) || members.incomingCount() < MAX_VOTERS) {
                roles.put(nodeId, ReplicaRole.LEARNER);
            }
        }
        return roles;
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        NodeRegistry registry = cluster.registry();
        if (nowNs - nextNs < 0 || registry.nodes().isEmpty()) {
            return 0;
        }
        nextNs = nowNs + INTERVAL_NS;
        int work = 0;
        for (RaftGroup group : groups) {
            if (group.role() == Role.LEADER && !group.isTransferring()) {
                int changed = keep(group, registry, nowNs);
                if (changed > 0) {
                    touched.accept(group.config().groupId());
                }
                work += changed;
            }
        }
        return work;
    }

    private int keep(RaftGroup group, NodeRegistry registry, long nowNs) {
        Membership members = group.membership();
        if (members.isJoint()) {
            return 0;
        }
        for (int nodeId : registry.nodes().keySet()) {
            boolean leaves = registry.isRemoved(nodeId);
            if (leaves && cluster.replicas().names(nodeId)) {
                // It must hear what is wanted of the replicas that it still holds.
                continue;
            }
            Membership target = leaves ? without(members, nodeId) : with(members, nodeId);
            if (!target.equals(members) && change(group, nodeId, registry, target, nowNs)) {
                return 1;
            }
        }
        return 0;
    }

    private static boolean change(RaftGroup group, int nodeId, NodeRegistry registry, Membership target, long nowNs) {
        boolean isMe = registry.isRemoved(nodeId) && nodeId == group.config().nodeId();
        if (isMe) {
            return group.transferLeadership(RaftGroup.NO_NODE, nowNs);
        }
        return group.changeMembership(target, group.configurationIndex(), nowNs) > 0;
    }

    /** A node that is no member becomes a learner, a learner becomes a voter. */
    private static Membership with(Membership members, int nodeId) {
        List<Integer> voters = voters(members);
        List<Integer> learners = learners(members);
        if (voters.contains(nodeId)) {
            return members;
        }
        if (learners.remove(Integer.valueOf(nodeId))) {
            if (voters.size() >= MAX_VOTERS) {
                return members;
            }
            voters.add(nodeId);
        } else {
            learners.add(nodeId);
        }
        return Membership.of(voters, learners);
    }

    /** The last voter stays. */
    private static Membership without(Membership members, int nodeId) {
        List<Integer> voters = voters(members);
        List<Integer> learners = learners(members);
        boolean isMember = learners.remove(Integer.valueOf(nodeId))
                || (voters.size() > 1 && voters.remove(Integer.valueOf(nodeId)));
        return isMember ? Membership.of(voters, learners) : members;
    }

    private static List<Integer> voters(Membership members) {
        List<Integer> voters = new ArrayList<>();
        for (int i = 0; i < members.incomingCount(); i++) {
            voters.add(members.incoming(i));
        }
        return voters;
    }

    private static List<Integer> learners(Membership members) {
        List<Integer> learners = new ArrayList<>();
        for (int i = 0; i < members.learnerCount(); i++) {
            learners.add(members.learner(i));
        }
        return learners;
    }

    @Override
    public String roleName() {
        return "members";
    }
}
