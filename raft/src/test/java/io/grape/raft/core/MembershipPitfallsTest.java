package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.membership.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests pitfalls of membership changes. See {@link InjectedBug} for the numbering. */
class MembershipPitfallsTest extends PitfallTests {
    private static final Membership WITH_LEARNER = Membership.of(List.of(0, 1, 2), List.of(3));

    @Test
    void pitfall13ChangeWaitsForFirstCommitOfTerm() {
        TestReplica leader = replica(3).becomeLeader();
        assertThat(leader.group.changeMembership(WITH_LEARNER, leader.nowNs)).isEqualTo(RaftGroup.NOT_READY);
        leader.appendAccepted(1, 1, 1);
        assertThat(leader.group.changeMembership(WITH_LEARNER, leader.nowNs)).isEqualTo(2);
    }

    @Test
    void pitfall13VoterChangeUsesJointConfiguration() {
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.group.changeMembership(Membership.ofVoters(List.of(0, 1)), leader.nowNs);
        assertThat(leader.group.membership().isJoint()).isTrue();
        leader.sync();
        assertThat(leader.group.commitIndex())
                .as("only one old voter has the entry")
                .isEqualTo(1);
    }

    @Test
    void pitfall14ChangesAreSerializedAndJointConfigurationIsLeft() {
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        Membership shrunk = Membership.ofVoters(List.of(0, 1));
        assertThat(leader.group.changeMembership(shrunk, leader.nowNs)).isEqualTo(2);
        assertThat(leader.group.changeMembership(WITH_LEARNER, leader.nowNs)).isEqualTo(RaftGroup.NOT_READY);
        leader.sync();
        leader.appendAccepted(1, 2, 2);
        assertThat(leader.group.membership()).isEqualTo(shrunk);
        assertThat(leader.group.lastIndex()).isEqualTo(3);
        assertThat(leader.group.changeMembership(WITH_LEARNER, leader.nowNs)).isEqualTo(RaftGroup.NOT_READY);
        leader.sync();
        leader.appendAccepted(1, 3, 3);
        assertThat(leader.group.changeMembership(WITH_LEARNER, leader.nowNs)).isEqualTo(RaftGroup.NOT_CAUGHT_UP);
    }

    /**
     * With two concurrent controllers, a change based on an outdated configuration must not undo the other
     * controller's change.
     */
    @Test
    void rejectsChangeBasedOnStaleConfiguration() {
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        long observedIndex = leader.group.configurationIndex();
        assertThat(leader.group.changeMembership(WITH_LEARNER, observedIndex, leader.nowNs))
                .isEqualTo(2);
        assertThat(leader.group.isMembershipChanging()).isTrue();
        leader.sync();
        leader.appendAccepted(1, 2, 2);
        assertThat(leader.group.isMembershipChanging()).isFalse();
        assertThat(leader.group.isPromotable(3))
                .as("the learner has not caught up")
                .isFalse();
        Membership stale = Membership.ofVoters(List.of(0, 1));
        assertThat(leader.group.changeMembership(stale, observedIndex, leader.nowNs))
                .isEqualTo(RaftGroup.CONFIGURATION_CHANGED);
        assertThat(leader.group.membership()).isEqualTo(WITH_LEARNER);
        leader.appendAccepted(3, 2, 2);
        assertThat(leader.group.isPromotable(3)).isTrue();
        assertThat(leader.group.changeMembership(
                        Membership.ofVoters(List.of(1, 2, 3)), leader.group.configurationIndex(), leader.nowNs))
                .isEqualTo(3);
    }

    @Test
    void pitfall15ConfigurationAppliesOnAppendAndRevertsOnTruncation() {
        TestReplica follower = replica(3);
        follower.append(1, 1, 0, 0, 0, 1);
        follower.appendConfiguration(1, 1, 1, 1, WITH_LEARNER);
        assertThat(follower.group.membership()).isEqualTo(WITH_LEARNER);
        follower.sync();
        follower.restart();
        assertThat(follower.group.membership()).isEqualTo(WITH_LEARNER);
        follower.append(2, 2, 1, 1, 0, 2);
        assertThat(follower.group.membership()).isEqualTo(Membership.ofVoters(List.of(0, 1, 2)));
    }

    @Test
    void pitfall16NonVoterNeitherCampaignsNorCountsTowardsQuorum() {
        TestReplica learner = replica(3);
        learner.append(1, 1, 0, 0, 0, 1);
        learner.appendConfiguration(1, 1, 1, 1, Membership.of(List.of(1, 2), List.of(0)));
        learner.append(1, 1, 2, 1, 2);
        for (int i = 0; i < 100; i++) {
            assertThat(ofType(learner.tick(50 * MS), SentMessage.VoteRequest.class))
                    .isEmpty();
        }
        learner.append(1, 1, 2, 1, 2);
        assertThat(ofType(learner.timeoutNow(1, 1), SentMessage.VoteRequest.class))
                .isEmpty();
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.group.changeMembership(WITH_LEARNER, leader.nowNs);
        leader.sync();
        leader.appendAccepted(3, 2, 1);
        assertThat(leader.group.commitIndex()).isEqualTo(1);
    }

    @Test
    void pitfall16VoterWithUncommittedRemovalCampaignsWithoutOwnVote() {
        TestReplica removed = replica(3);
        removed.append(1, 1, 0, 0, 1, 1);
        removed.appendConfiguration(1, 1, 1, 1, Membership.ofVoters(List.of(1, 2)));
        assertThat(ofType(removed.awaitElection(), SentMessage.VoteRequest.class))
                .hasSize(2);
        removed.voteReply(1, 2, true, true);
        assertThat(removed.group.role()).as("one of two voters").isEqualTo(Role.PRE_CANDIDATE);
        removed.voteReply(2, 2, true, true);
        assertThat(removed.group.role()).isEqualTo(Role.CANDIDATE);
    }

    @Test
    void pitfall17RemovedLeaderExcludesItselfFromQuorumAndStepsDownOnCommit() {
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        assertThat(leader.group.changeMembership(Membership.ofVoters(List.of(1, 2)), leader.nowNs))
                .isEqualTo(2);
        leader.sync();
        leader.appendAccepted(1, 2, 2);
        assertThat(leader.group.commitIndex()).as("one of two new voters").isEqualTo(1);
        leader.appendAccepted(2, 2, 2);
        leader.sync();
        assertThat(leader.group.lastIndex()).isEqualTo(3);
        leader.appendAccepted(1, 3, 3);
        assertThat(leader.group.role()).isEqualTo(Role.LEADER);
        List<SentMessage> sent = leader.appendAccepted(2, 3, 3);
        assertThat(leader.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(leader.group.roleReason()).isEqualTo(RoleReason.REMOVED);
        assertThat(ofType(sent, SentMessage.TimeoutNow.class)).hasSize(1);
    }

    @Test
    void laterConfigurationOutweighsRemovalOnlyInLogThatContainsTheRemoval() {
        TestReplica deposed = replica(3);
        deposed.append(1, 1, 0, 0, 0, 1, 1);
        deposed.appendConfiguration(1, 1, 2, 1, WITH_LEARNER);
        assertThat(deposed.group.configurationIndex()).isEqualTo(3);
        assertThat(deposed.group.mayBeMemberAfter(2)).isFalse();

        TestReplica added = replica(3);
        added.appendConfiguration(1, 1, 0, 0, Membership.ofVoters(List.of(1, 2)));
        assertThat(added.group.mayBeMemberAfter(1)).isFalse();
        added.appendConfiguration(1, 1, 1, 1, Membership.of(List.of(1, 2), List.of(0)));
        assertThat(added.group.mayBeMemberAfter(1)).isTrue();
    }
}
