package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static io.grape.raft.core.TestReplica.single;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendOutcome;
import io.grape.raft.core.membership.Membership;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the statements of "In Search of an Understandable Consensus Algorithm" (extended version), section by
 * section.
 */
class RaftPaperTest {
    private static final int ACCEPTED = AppendOutcome.ACCEPTED.value();
    private static final int CONFLICT = AppendOutcome.CONFLICT.value();

    @Nested
    @DisplayName("5.1 Raft basics")
    class Section51 {
        @Test
        void serverAdoptsHigherTerm() {
            TestReplica replica = new TestReplica(3);
            replica.append(1, 5, 0, 0, 0);
            assertThat(replica.group.term()).isEqualTo(5);
            replica.nowNs += 150 * MS;
            replica.voteRequest(2, 8, 0, 0, false, false);
            assertThat(replica.group.term()).isEqualTo(8);
        }

        @Test
        void candidateOrLeaderWithStaleTermRevertsToFollower() {
            TestReplica leader = new TestReplica(3).becomeLeader();
            leader.reply(1, 9, AppendOutcome.STALE_TERM, 0, 1, 0, -1, 0);
            assertThat(leader.group.role()).isEqualTo(Role.FOLLOWER);
            assertThat(leader.group.term()).isEqualTo(9);
            TestReplica candidate = new TestReplica(3);
            candidate.awaitElection();
            candidate.voteReply(1, 1, true, true);
            candidate.voteReply(1, 4, false, false);
            assertThat(candidate.group.role()).isEqualTo(Role.FOLLOWER);
            assertThat(candidate.group.votedFor()).isEqualTo(RaftGroup.NO_NODE);
        }

        @Test
        void serverRejectsRequestWithStaleTerm() {
            TestReplica replica = new TestReplica(3).withLog(new HardState(5, -1, 0));
            assertThat(single(replica.voteRequest(1, 4, 9, 4, false, false), SentMessage.VoteReply.class)
                            .granted())
                    .isFalse();
            assertThat(single(replica.append(1, 4, 0, 0, 0, 4), SentMessage.AppendReply.class)
                            .outcome())
                    .isEqualTo(AppendOutcome.STALE_TERM.value());
            assertThat(replica.group.lastIndex()).isZero();
        }
    }

    @Nested
    @DisplayName("5.2 Leader election")
    class Section52 {
        @Test
        void serverRemainsFollowerWhileReceivingHeartbeats() {
            TestReplica replica = new TestReplica(3);
            assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
            for (int i = 0; i < 50; i++) {
                replica.append(1, 1, 0, 0, 0);
                replica.tick(90 * MS);
                assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
            }
        }

        @Test
        void serverVotesOnlyForFirstCandidateInTerm() {
            TestReplica replica = new TestReplica(3);
            assertThat(single(replica.voteRequest(2, 1, 0, 0, false, false), SentMessage.VoteReply.class)
                            .granted())
                    .isTrue();
            assertThat(single(replica.voteRequest(1, 1, 0, 0, false, false), SentMessage.VoteReply.class)
                            .granted())
                    .isFalse();
            assertThat(single(replica.voteRequest(2, 1, 0, 0, false, false), SentMessage.VoteReply.class)
                            .granted())
                    .as("repeated request")
                    .isTrue();
        }

        @Test
        void candidateRevertsToFollowerOnAppendFromCurrentLeader() {
            TestReplica candidate = new TestReplica(3);
            candidate.awaitElection();
            candidate.voteReply(1, 1, true, true);
            candidate.append(2, 1, 0, 0, 0);
            assertThat(candidate.group.role()).isEqualTo(Role.FOLLOWER);
            assertThat(candidate.group.leaderNodeId()).isEqualTo(2);
            assertThat(candidate.group.votedFor())
                    .as("the vote is kept within the term")
                    .isZero();
        }

        @Test
        void candidateIgnoresLeaderWithStaleTerm() {
            TestReplica candidate = new TestReplica(3).withLog(new HardState(4, -1, 0));
            candidate.awaitElection();
            candidate.voteReply(1, 5, true, true);
            candidate.append(2, 4, 0, 0, 0);
            assertThat(candidate.group.role()).isEqualTo(Role.CANDIDATE);
        }

        @Test
        void splitVoteTimesOutAndStartsNewElection() {
            TestReplica candidate = new TestReplica(5);
            candidate.awaitElection();
            candidate.voteReply(1, 1, true, true);
            candidate.voteReply(2, 1, true, true);
            candidate.sync();
            candidate.voteReply(1, 1, true, false);
            candidate.voteReply(3, 1, false, false);
            assertThat(candidate.group.role()).isEqualTo(Role.CANDIDATE);
            candidate.tick(250 * MS);
            assertThat(candidate.group.role()).isEqualTo(Role.PRE_CANDIDATE);
            candidate.voteReply(1, 2, true, true);
            candidate.voteReply(2, 2, true, true);
            assertThat(candidate.group.term()).isEqualTo(2);
        }
    }

    @Nested
    @DisplayName("5.3 Log replication")
    class Section53 {
        @Test
        void entryOnMajorityCommitsWithAllPrecedingEntries() {
            TestReplica leader =
                    new TestReplica(5).withLog(new HardState(2, -1, 0), 1, 2).becomeLeader();
            leader.appendAccepted(1, 3, 1);
            assertThat(leader.group.commitIndex()).isZero();
            leader.appendAccepted(2, 3, 1);
            assertThat(leader.group.commitIndex()).isEqualTo(3);
        }

        @ParameterizedTest(name = "figure 7 ({0}): previous {1}@{2} -> outcome {3}")
        @CsvSource({
            "a, '1 1 1 4 4 5 5 6 6', 10, 6, 1",
            "b, '1 1 1 4', 10, 6, 1",
            "c, '1 1 1 4 4 5 5 6 6 6 6', 10, 6, 0",
            "d, '1 1 1 4 4 5 5 6 6 6 7 7', 10, 6, 0",
            "e, '1 1 1 4 4 4 4', 10, 6, 1",
            "f, '1 1 1 2 2 2 3 3 3 3 3', 10, 6, 1",
        })
        void consistencyCheckMatchesFigure7(String name, String terms, long prev, long prevTerm, int outcome) {
            long[] log = java.util.Arrays.stream(terms.split(" "))
                    .mapToLong(Long::parseLong)
                    .toArray();
            TestReplica follower = new TestReplica(3).withLog(new HardState(7, -1, 0), log);
            SentMessage.AppendReply reply =
                    single(follower.append(1, 8, prev, prevTerm, 0, 8), SentMessage.AppendReply.class);
            assertThat(reply.outcome()).isEqualTo(outcome == 0 ? ACCEPTED : CONFLICT);
            assertThat(follower.group.lastIndex())
                    .as("an accepted append overwrites conflicts; a rejected one removes nothing")
                    .isEqualTo(outcome == 0 ? 11 : log.length);
        }

        @Test
        void leaderNeverOverwritesItsLog() {
            TestReplica leader =
                    new TestReplica(3).withLog(new HardState(1, -1, 0), 1, 1).becomeLeader();
            long last = leader.group.lastIndex();
            leader.append(1, leader.group.term(), 0, 0, 0, 2);
            assertThat(leader.group.lastIndex()).isEqualTo(last);
            assertThat(leader.group.counters().foreign).isEqualTo(1);
        }

        @Test
        void appendIsIdempotent() {
            TestReplica follower = new TestReplica(3);
            follower.append(1, 1, 0, 0, 0, 1, 1);
            int staged = follower.log.stagedCount();
            assertThat(single(follower.append(1, 1, 0, 0, 0, 1, 1), SentMessage.AppendReply.class)
                            .matchIndex())
                    .isEqualTo(2);
            assertThat(follower.log.stagedCount()).isEqualTo(staged);
        }
    }

    @Nested
    @DisplayName("5.4 Safety")
    class Section54 {
        @Test
        void figure8OlderTermEntryCommitsOnlyWithCurrentTermEntry() {
            TestReplica leader =
                    new TestReplica(5).withLog(new HardState(3, -1, 1), 1, 2).becomeLeader();
            leader.appendAccepted(1, 2, 1);
            leader.appendAccepted(2, 2, 1);
            assertThat(leader.group.commitIndex()).isEqualTo(1);
            leader.appendAccepted(1, 3, 1);
            leader.appendAccepted(2, 3, 1);
            assertThat(leader.group.commitIndex()).isEqualTo(3);
        }
    }

    @Nested
    @DisplayName("6 Cluster membership changes")
    class Section6 {
        @Test
        void jointConsensusRequiresOldAndNewMajorities() {
            TestReplica leader = new TestReplica(3).becomeLeader();
            leader.appendAccepted(1, 1, 1);
            leader.appendAccepted(2, 1, 1);
            leader.group.changeMembership(Membership.of(List.of(0, 1, 2), List.of(3, 4)), leader.nowNs);
            leader.sync();
            leader.appendAccepted(1, 2, 2);
            leader.appendAccepted(3, 2, 1);
            leader.appendAccepted(4, 2, 1);
            assertThat(leader.group.changeMembership(Membership.ofVoters(List.of(0, 3, 4)), leader.nowNs))
                    .isEqualTo(3);
            leader.sync();
            leader.appendAccepted(3, 3, 2);
            leader.appendAccepted(4, 3, 2);
            assertThat(leader.group.commitIndex())
                    .as("a majority of the new voters is not enough")
                    .isEqualTo(2);
            leader.appendAccepted(1, 3, 3);
            assertThat(leader.group.commitIndex()).isEqualTo(3);
            assertThat(leader.group.membership()).isEqualTo(Membership.ofVoters(List.of(0, 3, 4)));
        }

        @Test
        void newLeaderLeavesInheritedJointConfiguration() {
            TestReplica newLeader = new TestReplica(3);
            newLeader.append(1, 1, 0, 0, 1, 1);
            Membership joint = Membership.ofVoters(List.of(0, 1, 2)).transitionTo(Membership.ofVoters(List.of(0, 1)));
            newLeader.appendConfiguration(1, 1, 1, 1, joint);
            newLeader.sync();
            newLeader.becomeLeader();
            newLeader.appendAccepted(1, 3, 1);
            assertThat(newLeader.group.commitIndex()).isEqualTo(3);
            assertThat(newLeader.group.membership()).isEqualTo(Membership.ofVoters(List.of(0, 1)));
        }
    }

    @Nested
    @DisplayName("7 Log compaction")
    class Section7 {
        @Test
        void snapshotMatchingLogRetainsLaterEntries() {
            TestReplica follower = new TestReplica(3).withLog(new HardState(1, -1, 0), 1, 1, 1, 1, 1);
            follower.chunk(1, 1, 3, 1, 10, 0, 10);
            assertThat(follower.log.firstIndex()).isEqualTo(4);
            assertThat(follower.group.lastIndex()).isEqualTo(5);
            assertThat(follower.group.durableIndex()).isEqualTo(5);
            assertThat(follower.group.commitIndex()).isEqualTo(3);
        }

        @Test
        void snapshotConflictingWithLogDiscardsEntireLog() {
            TestReplica follower = new TestReplica(3).withLog(new HardState(2, -1, 0), 1, 1, 1, 1, 1);
            follower.chunk(1, 2, 3, 2, 10, 0, 10);
            assertThat(follower.log.firstIndex()).isEqualTo(4);
            assertThat(follower.group.lastIndex()).isEqualTo(3);
        }
    }

    @Nested
    @DisplayName("Thesis 3.10 Leadership transfer")
    class Thesis310 {
        @Test
        void caughtUpTargetReceivesTimeoutNowAndSkipsPreVote() {
            TestReplica leader = new TestReplica(3).becomeLeader();
            leader.appendAccepted(1, 1, 1);
            leader.propose(1);
            assertThat(leader.group.transferLeadership(0, leader.nowNs)).isFalse();
            assertThat(leader.group.transferLeadership(9, leader.nowNs)).isFalse();
            assertThat(leader.group.transferLeadership(RaftGroup.NO_NODE, leader.nowNs))
                    .isTrue();
            assertThat(ofType(leader.endBatch(), SentMessage.TimeoutNow.class)).isEmpty();
            assertThat(leader.propose(1)).isEqualTo(RaftGroup.NOT_READY);
            assertThat(leader.group.changeMembership(Membership.ofVoters(List.of(0)), 0))
                    .isEqualTo(RaftGroup.NOT_READY);
            List<SentMessage> sent = leader.appendAccepted(1, 2, 3);
            assertThat(single(sent, SentMessage.TimeoutNow.class)).isEqualTo(new SentMessage.TimeoutNow(1, false, 1));
            TestReplica target = new TestReplica(3);
            target.append(1, 1, 0, 0, 0, 1, 1);
            assertThat(target.timeoutNow(2, 1))
                    .as("the sender is not the leader")
                    .isEmpty();
            List<SentMessage.VoteRequest> requests = ofType(target.timeoutNow(1, 1), SentMessage.VoteRequest.class);
            assertThat(requests).hasSize(2).allMatch(r -> r.transfer() && !r.preVote() && r.onceDurable());
            assertThat(target.group.roleReason()).isEqualTo(RoleReason.TRANSFER);
        }

        @Test
        void transferIsAbortedAfterElectionTimeout() {
            TestReplica leader = new TestReplica(3).becomeLeader();
            leader.appendAccepted(1, 1, 1);
            leader.group.transferLeadership(2, leader.nowNs);
            leader.endBatch();
            leader.nowNs += 100 * MS;
            leader.appendAccepted(1, 1, 1);
            assertThat(leader.propose(1)).isPositive();
        }
    }
}
