package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static io.grape.raft.core.TestReplica.single;
import static io.grape.raft.core.TestReplica.singleTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendOutcome;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.progress.Progress;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the core against known bugs of other Raft implementations. See {@link InjectedBug} for the numbering and
 * {@link MembershipPitfallsTest} for membership changes.
 */
class RaftPitfallsTest extends PitfallTests {
    private static final RaftTiming LEASES = new RaftTiming(100 * MS, 20 * MS, 10 * MS, 4).withLease(80);
    private static final Membership WITH_LEARNER = Membership.of(List.of(0, 1, 2), List.of(3));

    private TestReplica leaseholder() {
        TestReplica leader = new TestReplica(TestReplica.configOf(3, LEASES), rules).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        return leader;
    }

    @Test
    void pitfall01VoteReplyWaitsUntilTermAndVoteAreDurable() {
        TestReplica replica = replica(3);
        SentMessage.VoteReply reply =
                single(replica.voteRequest(1, 1, 0, 0, false, false), SentMessage.VoteReply.class);
        assertThat(reply.granted()).isTrue();
        assertThat(reply.onceDurable()).isTrue();
        assertThat(replica.log.recovered()).isEqualTo(new HardState(1, 1, 0));
    }

    @Test
    void pitfall02VoteRequestsWaitUntilOwnVoteIsDurable() {
        TestReplica replica = replica(3);
        replica.awaitElection();
        List<SentMessage> sent = replica.voteReply(1, 1, true, true);
        assertThat(ofType(sent, SentMessage.VoteRequest.class)).hasSize(2).allMatch(SentMessage::onceDurable);
    }

    /** The other members may have a later configuration, in which they can elect another leader of the same term. */
    @Test
    void pitfall02SoleVoterThatCrashesBeforeItsVoteIsDurableNeverLedTheTerm() {
        TestReplica replica = replica(1);
        replica.awaitElection();
        long term = replica.group.term();
        boolean hasLed = replica.group.role() == Role.LEADER;

        replica.restart();
        List<SentMessage> sent = replica.voteRequest(1, term, 9, term, false, false);

        assertThat(single(sent, SentMessage.VoteReply.class).granted()).isTrue();
        assertThat(hasLed)
                .as("led term %d, and then voted for node 1 in it", term)
                .isFalse();
    }

    @Test
    void pitfall03AcksWaitUntilEntriesAreDurable() {
        TestReplica replica = replica(3);
        assertThat(single(replica.append(1, 1, 0, 0, 0, 1), SentMessage.AppendReply.class)
                        .onceDurable())
                .isTrue();
        // The response to an empty append acknowledges the preceding entries, so it must wait too.
        assertThat(single(replica.append(1, 1, 1, 1, 0), SentMessage.AppendReply.class)
                        .onceDurable())
                .isTrue();
    }

    @Test
    void pitfall04LeaderCountsItsOwnEntriesOnlyOnceDurable() {
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        long index = leader.propose(1);
        leader.endBatch();
        leader.appendAccepted(1, index, 3);
        assertThat(leader.group.commitIndex()).isEqualTo(1);
        leader.sync();
        assertThat(leader.group.commitIndex()).isEqualTo(index);
    }

    @Test
    void pitfall05OlderTermEntriesAreNotCommittedByCountingReplicas() {
        // Figure 8: the leader of term 3 has an entry from term 1 that is stored on a majority.
        TestReplica leader = replica(3).withLog(new HardState(2, -1, 0), 1, 1).becomeLeader();
        leader.appendAccepted(1, 2, 1);
        assertThat(leader.group.commitIndex()).isZero();
        leader.appendAccepted(1, 3, 1);
        assertThat(leader.group.commitIndex()).isEqualTo(3);
    }

    @Test
    void pitfall06TermStartsWithNoOp() {
        TestReplica leader = replica(3).withLog(new HardState(2, -1, 0), 1, 1).becomeLeader();
        assertThat(leader.log.entryTypeAt(3)).isZero();
        assertThat(leader.log.payloadLengthAt(3)).isZero();
        assertThat(leader.log.termAt(3)).isEqualTo(3);
    }

    @Test
    void pitfall07ReadsWaitForFirstCommitOfTerm() {
        TestReplica leader = replica(3).withLog(new HardState(2, -1, 1), 1, 1).becomeLeader();
        leader.group.readIndex(5, leader.nowNs, leader.out);
        long round = singleTo(leader.endBatch(), 1, SentMessage.Append.class).readId();
        leader.reply(1, 3, AppendOutcome.CONFLICT, 0, 0, round, -1, 1);
        assertThat(leader.group.state().reads.count()).isEqualTo(1);
        long requestId = leader.group.state().peers.find(1).lastRequestId();
        leader.group.step(leader.buffer(), 0, 0, leader.nowNs, leader.out);
        leader.reply(1, 3, AppendOutcome.ACCEPTED, 3, requestId, round, -1, 0);
        assertThat(leader.group.commitIndex()).isEqualTo(3);
        assertThat(leader.group.state().reads.count()).isZero();
    }

    @Test
    void pitfall10TimerIsResetOnlyByGrantedVoteOrCurrentLeader() {
        TestReplica replica = replica(3).withLog(new HardState(5, -1, 0), 5, 5);
        long deadline = replica.group.state().electionDeadlineNs;
        replica.nowNs += 50 * MS;
        replica.append(1, 4, 0, 0, 0);
        replica.voteRequest(1, 6, 1, 5, false, false);
        replica.voteRequest(1, 7, 9, 9, true, false);
        replica.voteReply(2, 7, false, false);
        assertThat(replica.group.term()).isEqualTo(6);
        assertThat(replica.group.state().electionDeadlineNs).isEqualTo(deadline);
        replica.voteRequest(1, 8, 9, 5, false, false);
        assertThat(replica.group.state().electionDeadlineNs)
                .isNotEqualTo(deadline)
                .isBetween(replica.nowNs + 100 * MS, replica.nowNs + 200 * MS);
    }

    @Test
    void pitfall11RejoiningServerDoesNotDisruptLeader() {
        TestReplica follower = replica(3);
        follower.append(1, 1, 0, 0, 0);
        assertThat(follower.voteRequest(2, 9, 9, 8, false, false)).isEmpty();
        assertThat(follower.voteRequest(2, 9, 9, 8, true, false)).isEmpty();
        assertThat(follower.group.term()).isEqualTo(1);
        TestReplica leader = replica(3).becomeLeader();
        assertThat(leader.voteRequest(2, 9, 9, 8, false, false)).isEmpty();
        assertThat(leader.group.role()).isEqualTo(Role.LEADER);
        assertThat(leader.group.counters().ignoredVoteRequests).isEqualTo(1);
    }

    @Test
    void pitfall12PreVotesChangeNothingAndMixedTermsDoNotDeadlock() {
        TestReplica replica = replica(3).withLog(new HardState(5, -1, 0), 5);
        SentMessage.VoteReply granted =
                single(replica.voteRequest(1, 6, 1, 5, true, false), SentMessage.VoteReply.class);
        assertThat(granted).isEqualTo(new SentMessage.VoteReply(1, false, 6, true, true));
        SentMessage.VoteReply rejected =
                single(replica.voteRequest(1, 4, 9, 3, true, false), SentMessage.VoteReply.class);
        assertThat(rejected).isEqualTo(new SentMessage.VoteReply(1, false, 5, false, true));
        assertThat(replica.log.stagedCount()).isZero();
        assertThat(replica.group.term()).isEqualTo(5);
    }

    @Test
    void pitfall18AppendTruncatesNeitherMatchingNorCommittedEntries() {
        TestReplica replica = replica(3);
        replica.append(1, 2, 0, 0, 2, 1, 2, 2, 2);
        replica.append(1, 2, 0, 0, 0, 1);
        assertThat(replica.group.lastIndex()).isEqualTo(4);
        replica.append(1, 2, 1, 1, 0, 2);
        assertThat(replica.group.lastIndex()).isEqualTo(4);
        assertThat(replica.append(2, 3, 0, 0, 0, 3)).isEmpty();
        assertThat(replica.group.lastIndex()).isEqualTo(4);
        assertThat(replica.group.counters().commitConflicts()).isEqualTo(1);
        replica.append(2, 3, 2, 2, 0, 3);
        assertThat(replica.group.lastIndex()).isEqualTo(3);
        assertThat(replica.log.termAt(3)).isEqualTo(3);
    }

    @Test
    void pitfall19MatchIndexIsPrevLogIndexPlusEntryCount() {
        long[][] cases = {{0, 0, 2, 2}, {1, 1, 0, 1}, {2, 1, 1, 3}, {3, 1, 0, 3}, {5, 1, 2, 7}};
        for (long[] c : cases) {
            TestReplica replica = replica(3).withLog(new HardState(1, -1, 0), 1, 1, 1, 1, 1);
            long[] terms = new long[(int) c[2]];
            java.util.Arrays.fill(terms, 1);
            SentMessage.AppendReply reply =
                    single(replica.append(1, 1, c[0], c[1], 9, terms), SentMessage.AppendReply.class);
            assertThat(reply.matchIndex()).isEqualTo(c[3]);
            assertThat(replica.group.commitIndex())
                    .as("min(leaderCommit, last new)")
                    .isEqualTo(c[3]);
        }
    }

    @Test
    void pitfall20ReorderedRepliesNeverLowerMatchOrNextIndex() {
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        Progress peer = leader.group.state().peers.find(1);
        leader.propose(1);
        leader.endBatch();
        long secondRequestId = peer.lastRequestId();
        leader.propose(1);
        leader.endBatch();
        leader.propose(1);
        leader.endBatch();
        leader.appendConflict(1, peer.lastRequestId(), -1, 4);
        assertThat(peer.next()).isEqualTo(4);
        leader.appendConflict(1, secondRequestId, -1, 2);
        assertThat(peer.next()).as("the stale rejection is ignored").isEqualTo(4);
        leader.appendAccepted(1, 4, peer.lastRequestId());
        leader.appendAccepted(1, 2, secondRequestId);
        assertThat(peer.match()).isEqualTo(4);
        assertThat(peer.next()).isEqualTo(5);
    }

    @Test
    void pitfall21AcksFromOtherTermsAreIgnored() {
        TestReplica leader = replica(3).withLog(new HardState(2, -1, 0), 1).becomeLeader();
        leader.reply(1, 2, AppendOutcome.ACCEPTED, 2, 1, 0, -1, 0);
        assertThat(leader.group.commitIndex()).isZero();
        assertThat(leader.group.counters().stale).isPositive();
    }

    @Test
    void pitfall22CommitIndexNeverExceedsLastNewEntry() {
        TestReplica replica = replica(3);
        replica.append(1, 1, 0, 0, 100, 1, 1);
        assertThat(replica.group.commitIndex()).isEqualTo(2);
        TestReplica longer = replica(3).withLog(new HardState(2, -1, 0), 1, 2, 2, 2);
        longer.append(1, 3, 1, 1, 4);
        assertThat(longer.group.commitIndex())
                .as("later entries may be from another leader")
                .isEqualTo(1);
    }

    @Test
    void pitfall23DurableAckForOverwrittenEntriesIsIgnored() {
        TestReplica replica = replica(3);
        replica.append(1, 1, 0, 0, 0, 1, 1, 1);
        replica.append(2, 2, 1, 1, 0, 2, 2);
        replica.group.onDurable(1, 3, replica.nowNs, replica.out);
        assertThat(replica.group.durableIndex()).isZero();
        assertThat(replica.group.counters().staleDurableAcks).isEqualTo(1);
        replica.group.onDurable(2, 3, replica.nowNs, replica.out);
        assertThat(replica.group.durableIndex()).isEqualTo(3);
    }

    @Test
    void pitfall23TruncationLowersDurableIndex() {
        TestReplica replica = replica(3);
        replica.append(1, 1, 0, 0, 0, 1, 1, 1);
        replica.sync();
        assertThat(replica.group.durableIndex()).isEqualTo(3);
        replica.append(2, 2, 1, 1, 0, 2);
        assertThat(replica.group.durableIndex()).isEqualTo(1);
    }

    @Test
    void pitfall33LeaderProbesAfterSessionLoss() {
        // Appends were lost with the old session, so the follower rejects the next one and the leader backtracks.
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.propose(1);
        leader.endBatch();
        leader.propose(1);
        leader.endBatch();
        SentMessage.Append probe = singleTo(leader.appendConflict(1, 4, -1, 2), 1, SentMessage.Append.class);
        assertThat(probe.prevLogIndex()).isEqualTo(1);
        assertThat(probe.entries()).isEqualTo(2);
    }

    @Test
    void pitfall34MessagesForOtherGroupsAreRejected() {
        TestReplica replica = replica(3);
        replica.groupId = 8;
        assertThat(replica.append(1, 1, 0, 0, 0, 1)).isEmpty();
        assertThat(replica.voteRequest(1, 1, 0, 0, false, false)).isEmpty();
        assertThat(replica.voteReply(1, 1, true, false)).isEmpty();
        assertThat(replica.appendAccepted(1, 1, 1)).isEmpty();
        assertThat(replica.group.counters().foreign).isEqualTo(4);
        assertThat(replica.group.term()).isZero();
    }

    @Test
    void pitfall36UncommittedBytesAreBoundedAndReleasedOnCommit() {
        TestReplica leader = replica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        long index = 0;
        long last = 0;
        // Cap the loop so that a broken limit cannot exhaust the test runner's heap.
        while (last < 200 && (index = leader.propose(1000)) > 0) {
            last = index;
        }
        assertThat(index).isEqualTo(RaftGroup.BACK_PRESSURE);
        assertThat(leader.group.state().uncommittedBytes).isBetween(60_000L, 65_536L);
        leader.sync();
        leader.appendAccepted(1, last, 2);
        assertThat(leader.group.state().uncommittedBytes).isZero();
        assertThat(leader.propose(1000)).isEqualTo(last + 1);
    }

    @Test
    void pitfall08LeaseStartsAtSendTimeAndExpiresDuringPause() {
        TestReplica leader = leaseholder();
        assertThat(leader.group.leaseReadIndex(leader.nowNs)).isEqualTo(1);
        assertThat(leader.group.holdsLease(leader.nowNs + 80 * MS)).isFalse();
        long requestId =
                singleTo(leader.tick(30 * MS), 1, SentMessage.Append.class).requestId();
        leader.nowNs += 70 * MS;
        leader.appendAccepted(1, 1, requestId);
        assertThat(leader.group.holdsLease(leader.nowNs)).isTrue();
        assertThat(leader.group.holdsLease(leader.nowNs + 9 * MS)).isTrue();
        assertThat(leader.group.leaseReadIndex(leader.nowNs + 10 * MS)).isEqualTo(RaftGroup.NO_LEASE);
        assertThat(replica(3).becomeLeader().group.holdsLease(0))
                .as("leases are disabled by default")
                .isFalse();
    }

    @Test
    void pitfall08LeaseStaysExpiredWhenVoterRestartsAndCampaigns() {
        TestReplica leader = leaseholder();
        leader.nowNs += 90 * MS;
        assertThat(leader.group.holdsLease(leader.nowNs)).isFalse();
        leader.incarnation = 2;
        leader.voteRequest(1, 2, 1, 1, false, false);
        assertThat(leader.group.role()).isEqualTo(Role.LEADER);
        assertThat(leader.group.leaseReadIndex(leader.nowNs)).isEqualTo(RaftGroup.NO_LEASE);
    }

    @Test
    void pitfall08RestartedVoterHonorsLease() {
        TestReplica voter = new TestReplica(TestReplica.configOf(3, LEASES), rules).withLog(new HardState(1, -1, 0), 1);
        assertThat(voter.voteRequest(1, 2, 5, 1, false, false)).isEmpty();
        voter.nowNs += 100 * MS;
        assertThat(single(voter.voteRequest(1, 2, 5, 1, false, false), SentMessage.VoteReply.class)
                        .granted())
                .isTrue();
    }

    @Test
    void pitfall08LateRejectionDoesNotMakeFollowerViolateLease() {
        TestReplica follower = replica(3);
        follower.append(1, 1, 0, 0, 0);
        follower.voteReply(2, 6, false, false);
        follower.reply(2, 6, AppendOutcome.STALE_TERM, 0, 1, 0, -1, 0);
        assertThat(follower.group.term()).isEqualTo(1);
        assertThat(follower.group.leaderNodeId()).isEqualTo(1);
    }

    @Test
    void pitfall09TransferOrMembershipChangeRevokesLease() {
        TestReplica leader = leaseholder();
        assertThat(leader.group.changeMembership(WITH_LEARNER, leader.nowNs)).isEqualTo(2);
        assertThat(leader.group.holdsLease(leader.nowNs)).isFalse();
        TestReplica other = leaseholder();
        assertThat(other.group.transferLeadership(1, other.nowNs)).isTrue();
        assertThat(other.group.holdsLease(other.nowNs)).isFalse();
        long requestId =
                singleTo(other.tick(60 * MS), 1, SentMessage.Append.class).requestId();
        assertThat(other.propose(1)).isEqualTo(RaftGroup.NOT_READY);
        other.appendAccepted(1, 1, requestId);
        requestId = singleTo(other.tick(50 * MS), 1, SentMessage.Append.class).requestId();
        other.appendAccepted(1, 1, requestId);
        assertThat(other.propose(1)).as("the transfer is aborted").isPositive();
        assertThat(other.group.holdsLease(other.nowNs))
                .as("the target may still campaign")
                .isFalse();
    }

    @Test
    void pitfall24SnapshotInstallAndLogResetAreAtomic() {
        TestReplica follower = replica(3);
        follower.append(1, 2, 0, 0, 0, 1, 1, 1);
        SentMessage.ChunkReply reply = single(follower.chunk(1, 2, 10, 2, 100, 0, 100), SentMessage.ChunkReply.class);
        assertThat(reply).isEqualTo(new SentMessage.ChunkReply(1, true, 10, 100, true));
        assertThat(follower.log.firstIndex()).isEqualTo(11);
        assertThat(follower.group.lastIndex()).isEqualTo(10);
        assertThat(follower.group.commitIndex()).isEqualTo(10);
        // Crash before the batch is durable. The snapshot survives, and recovery resets the log.
        follower.restart();
        assertThat(follower.group.lastIndex()).isEqualTo(10);
        assertThat(follower.group.commitIndex()).isEqualTo(10);
        assertThat(follower.group.term()).isEqualTo(2);
    }

    @Test
    void pitfall25StaleSnapshotIsIgnoredAndNewerSnapshotSetsMembership() {
        TestReplica follower = replica(3);
        follower.append(1, 1, 0, 0, 3, 1, 1, 1);
        SentMessage.ChunkReply reply = single(follower.chunk(1, 1, 2, 1, 100, 0, 100), SentMessage.ChunkReply.class);
        assertThat(reply.installed()).isTrue();
        assertThat(follower.snapshots.index()).isZero();
        assertThat(follower.group.lastIndex()).isEqualTo(3);
        TestReplica newMember = new TestReplica(
                new RaftConfig(7, 0, List.of(), SimCluster.TIMING, SimCluster.LIMITS, 1, TestGroups.untracked(1)),
                rules);
        assertThat(single(newMember.chunk(1, 1, 9, 1, 100, 0, 60), SentMessage.ChunkReply.class))
                .isEqualTo(new SentMessage.ChunkReply(1, false, 9, 60, false));
        assertThat(single(newMember.chunk(1, 1, 9, 1, 100, 30, 70), SentMessage.ChunkReply.class)
                        .nextOffset())
                .as("not contiguous")
                .isEqualTo(60);
        newMember.chunk(1, 1, 9, 1, 100, 60, 40);
        assertThat(newMember.group.membership()).isEqualTo(Membership.ofVoters(List.of(0, 1, 2)));
    }

    @Test
    void pitfall26EntriesAreRetainedDuringSnapshotTransfer() {
        TestReplica leader =
                replica(3).withLog(new HardState(1, -1, 5), 1, 1, 1, 1, 1).becomeLeader();
        leader.appendAccepted(1, 6, 1);
        Membership members = leader.group.membership();
        leader.snapshots.save(new MemorySnapshots.Snapshot(4, 1, members, new byte[5000]));
        assertThat(leader.group.compactTo(4, leader.nowNs)).isTrue();
        SentMessage.Chunk first = singleTo(leader.appendConflict(2, 1, -1, 1), 2, SentMessage.Chunk.class);
        assertThat(first).isEqualTo(new SentMessage.Chunk(2, false, 2, 4, 5000, 0, 4096));
        assertThat(leader.group.streamedSnapshotIndex(leader.nowNs)).isEqualTo(4);
        leader.snapshots.save(new MemorySnapshots.Snapshot(6, 2, members, new byte[10]));
        assertThat(leader.group.compactTo(6, leader.nowNs)).isFalse();
        leader.nowNs += 500 * MS;
        assertThat(leader.group.streamedSnapshotIndex(leader.nowNs))
                .as("an unreachable peer does not block compaction")
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void pitfall31StaleIncarnationIsIgnoredAndNewIncarnationResetsMatchIndex() {
        TestReplica leader = replica(3).becomeLeader();
        leader.incarnation = 5;
        leader.appendAccepted(1, 1, 1);
        assertThat(leader.group.state().peers.find(1).match()).isEqualTo(1);
        leader.incarnation = 4;
        long last = leader.propose(1);
        leader.sync();
        leader.appendAccepted(1, last, 2);
        assertThat(leader.group.commitIndex()).isEqualTo(1);
        assertThat(leader.group.counters().staleIncarnations).isEqualTo(1);
        leader.incarnation = 6;
        leader.voteRequest(1, 9, 9, 9, false, false);
        assertThat(leader.group.state().peers.find(1).match()).isZero();
    }

    @Test
    void regressionVoteIsKeptWithinTerm() {
        TestReplica replica = replica(3);
        replica.voteRequest(1, 1, 0, 0, false, false);
        assertThat(single(replica.voteRequest(2, 1, 9, 1, false, false), SentMessage.VoteReply.class)
                        .granted())
                .isFalse();
    }

    @Test
    void regressionVoteIsNotGrantedToShorterLog() {
        TestReplica replica = replica(3).withLog(new HardState(1, -1, 0), 1, 1);
        assertThat(single(replica.voteRequest(1, 2, 1, 1, false, false), SentMessage.VoteReply.class)
                        .granted())
                .isFalse();
    }
}
