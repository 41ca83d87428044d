package io.grape.cluster;

import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.quorum.Quorum;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the repair of a group's members on its leader. A member that is quarantined or has returned with new storage is
 * removed, and the group's reconciler then adds it as a learner and promotes it like any other new member.
 *
 * <p>Committing the removal proves that a majority of the remaining voters holds every committed entry, so the member
 * may then discard its copy. Confined to the group's pipeline thread.
 */
public final class MemberRepair {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRepair.class);
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final RaftGroup group;
    private final IntPredicate isQuarantined;
    private long nextWarningNs = Long.MIN_VALUE;

    /** @param isQuarantined tests the group's replica on a node, which may be this one */
    public MemberRepair(RaftGroup group, IntPredicate isQuarantined) {
        this.group = group;
        this.isQuarantined = isQuarantined;
    }

    /** Returns whether this node leads the group and a member needs repair. Does not allocate. */
    public boolean isNeeded(long nowNs) {
        Membership members = group.membership();
        for (int i = 0; group.role() == Role.LEADER && i < members.memberCount(); i++) {
            if (isDamaged(members.member(i), nowNs)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Removes one damaged member. A voter must wait until a majority of the voters is healthy and any previous repair
     * has finished.
     *
     * @param wanted the nodes that should be voters
     * @return whether a membership change has started
     */
    public boolean tryRemove(List<Integer> wanted, long nowNs) {
        if (group.isMembershipChanging() || isDamaged(group.config().nodeId(), nowNs)) {
            return false;
        }
        Membership members = group.membership();
        List<Integer> voters = members.incomingVoters();
        List<Integer> learners = members.learners();
        int nodeId = Stream.concat(learners.stream(), voters.stream())
                .filter(node -> isDamaged(node, nowNs))
                .findFirst()
                .orElse(RaftGroup.NO_NODE);
        if (nodeId == RaftGroup.NO_NODE
                || (members.isVoter(nodeId)
                        && (!hasHealthyMajority(voters, nodeId, nowNs) || isRepairing(wanted, nowNs)))) {
            return false;
        }
        voters.removeIf(node -> node == nodeId);
        learners.removeIf(node -> node == nodeId);
        Membership target = Membership.of(voters, learners);
        if (group.changeMembership(target, group.configurationIndex(), nowNs) < 0) {
            return false;
        }
        LOG.warn(
                "Repair started, removing the member to add it again as a learner: group={} member={} reason={}",
                group.config().groupId(),
                nodeId,
                isQuarantined.test(nodeId) ? "quarantined" : "new-storage");
        return true;
    }

    private boolean hasHealthyMajority(List<Integer> voters, int damagedNodeId, long nowNs) {
        List<Integer> healthy =
                voters.stream().filter(node -> isHealthy(node, nowNs)).toList();
        boolean isMajority = healthy.size() >= Quorum.majority(voters.size());
        if (!isMajority && nowNs >= nextWarningNs) {
            nextWarningNs = nowNs + WARNING_INTERVAL_NS;
            LOG.error(
                    "Repair is waiting for a healthy majority: group={} member={} voters={} healthy={}."
                            + " Start the other members, or see docs/how-to/troubleshooting.md",
                    group.config().groupId(),
                    damagedNodeId,
                    voters,
                    healthy);
        }
        return isMajority;
    }

    /** Returns whether a missing voter is about to be added or promoted. An unreachable learner is not awaited. */
    private boolean isRepairing(List<Integer> wanted, long nowNs) {
        Membership members = group.membership();
        return members.incomingCount() < wanted.size()
                && wanted.stream()
                        .anyMatch(
                                node -> !members.isMember(node) || (!members.isVoter(node) && isHealthy(node, nowNs)));
    }

    private boolean isHealthy(int nodeId, long nowNs) {
        return !isDamaged(nodeId, nowNs)
                && (nodeId == group.config().nodeId()
                        || group.isRecentlyActive(
                                nodeId, group.config().timing().electionTimeoutNs(), nowNs));
    }

    private boolean isDamaged(int nodeId, long nowNs) {
        return isQuarantined.test(nodeId) || group.hasLostStorage(nodeId, nowNs);
    }
}
