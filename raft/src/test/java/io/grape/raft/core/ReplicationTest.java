package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static io.grape.raft.core.TestReplica.single;
import static io.grape.raft.core.TestReplica.singleTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendOutcome;
import io.grape.raft.core.membership.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationTest {
    private static final int ACCEPTED = AppendOutcome.ACCEPTED.value();
    private static final int CONFLICT = AppendOutcome.CONFLICT.value();
    private static final int STALE_TERM = AppendOutcome.STALE_TERM.value();

    @Test
    void followerAcknowledgesEntriesOnceDurable() {
        TestReplica replica = new TestReplica(3);
        SentMessage.AppendReply reply = single(replica.append(1, 1, 0, 0, 1, 1, 1), SentMessage.AppendReply.class);
        assertThat(reply).isEqualTo(new SentMessage.AppendReply(1, true, 1, ACCEPTED, 2, 1, -1, 0, 0, 0));
        assertThat(replica.group.lastIndex()).isEqualTo(2);
        assertThat(replica.group.commitIndex()).isEqualTo(1);
        assertThat(replica.group.leaderNodeId()).isEqualTo(1);
    }

    @Test
    void staleAppendIsRejectedWithCurrentTerm() {
        TestReplica replica = new TestReplica(3).withLog(new HardState(5, RaftGroup.NO_NODE, 0));
        SentMessage.AppendReply reply = single(replica.append(1, 4, 0, 0, 0), SentMessage.AppendReply.class);
        assertThat(reply.outcome()).isEqualTo(STALE_TERM);
        assertThat(reply.term()).isEqualTo(5);
        assertThat(replica.group.leaderNodeId()).isEqualTo(RaftGroup.NO_NODE);
    }

    @Test
    void rejectionReportsConflictingTermAndItsFirstIndex() {
        long[][] cases = {
            // prevLogIndex, prevLogTerm, hintTerm, hintIndex
            {7, 4, -1, 7}, {6, 4, 3, 4}, {4, 2, 3, 4}, {3, 3, 2, 2}, {9, 3, -1, 7},
        };
        for (long[] c : cases) {
            TestReplica replica = new TestReplica(3).withLog(new HardState(3, -1, 0), 1, 2, 2, 3, 3, 3);
            SentMessage.AppendReply reply = single(replica.append(1, 4, c[0], c[1], 0), SentMessage.AppendReply.class);
            assertThat(reply)
                    .as("prev=%d@%d", c[0], c[1])
                    .isEqualTo(new SentMessage.AppendReply(1, false, 4, CONFLICT, 0, 1, c[2], c[3], 0, 0));
        }
    }

    @Test
    void backtrackingTakesOneRoundTripPerTerm() {
        TestReplica leader = new TestReplica(3).withLog(new HardState(6, -1, 0), 1, 1, 1, 4, 4, 5, 5, 6, 6, 6);
        leader.becomeLeader();
        // The follower of figure 7 (f): terms 1 1 1 2 2 2 3 3 3 3 3.
        TestReplica follower = new TestReplica(3).withLog(new HardState(3, -1, 0), 1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3);
        long prev = 10;
        int rounds = 0;
        while (true) {
            rounds++;
            SentMessage.AppendReply reply =
                    single(follower.append(1, 7, prev, leader.log.termAt(prev), 0), SentMessage.AppendReply.class);
            if (reply.outcome() == ACCEPTED) {
                break;
            }
            List<SentMessage> sent = leader.appendConflict(1, rounds, reply.hintTerm(), reply.hintIndex());
            prev = singleTo(sent, 1, SentMessage.Append.class).prevLogIndex();
        }
        assertThat(prev).isEqualTo(3);
        assertThat(rounds).isLessThanOrEqualTo(4);
    }

    @Test
    void acceptedProbeStartsPipeliningUpToInflightLimit() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        for (int i = 0; i < 100; i++) {
            leader.propose(100);
        }
        List<SentMessage.Append> sent = ofType(leader.endBatch(), SentMessage.Append.class).stream()
                .filter(a -> a.to() == 1)
                .toList();
        assertThat(sent).hasSize(4).allMatch(a -> a.entries() == 8);
        assertThat(sent).extracting(SentMessage.Append::prevLogIndex).containsExactly(1L, 9L, 17L, 25L);
        assertThat(sent).extracting(SentMessage.Append::requestId).isSorted().doesNotHaveDuplicates();
        assertThat(ofType(leader.endBatch(), SentMessage.Append.class)).isEmpty();
        List<SentMessage.Append> next =
                ofType(leader.appendAccepted(1, 17, sent.get(1).requestId()), SentMessage.Append.class);
        assertThat(next).hasSize(2).allMatch(a -> a.to() == 1);
    }

    @Test
    void inflightWindowIsBoundedByBytes() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        for (int i = 0; i < 5; i++) {
            leader.propose(3000);
        }
        assertThat(ofType(leader.endBatch(), SentMessage.Append.class).stream().filter(a -> a.to() == 1))
                .hasSize(2)
                .allMatch(a -> a.entries() == 1);
    }

    @Test
    void overdueAppendIsProbedAndResentOnlyIfMissing() {
        TestReplica leader = leaderWithMeasuredRoundTrip();
        long index = leader.propose(1);
        assertThat(ofType(leader.endBatch(), SentMessage.Append.class)).hasSize(2);
        assertThat(ofType(leader.tick(9 * MS), SentMessage.Append.class)).isEmpty();
        List<SentMessage.Append> probes = ofType(leader.tick(4 * MS), SentMessage.Append.class);
        assertThat(probes).hasSize(2).allMatch(a -> a.entries() == 0 && a.prevLogIndex() == index);
        assertThat(leader.group.counters().retransmits).isEqualTo(2);
        assertThat(ofType(leader.appendAccepted(1, index, probes.get(0).requestId()), SentMessage.Append.class))
                .noneMatch(a -> a.entries() > 0);
        List<SentMessage> resent = leader.appendConflict(2, probes.get(1).requestId(), -1, index);
        assertThat(singleTo(resent, 2, SentMessage.Append.class).prevLogIndex()).isEqualTo(index - 1);
        assertThat(singleTo(resent, 2, SentMessage.Append.class).entries()).isEqualTo(1);
    }

    @Test
    void unresponsivePeerFallsBackToProbing() {
        TestReplica leader = leaderWithMeasuredRoundTrip();
        leader.propose(1);
        leader.endBatch();
        for (int ms = 0; ms < 60; ms++) {
            leader.tick(MS);
        }
        leader.propose(1);
        assertThat(ofType(leader.endBatch(), SentMessage.Append.class)).noneMatch(a -> a.entries() > 0);
    }

    private static TestReplica leaderWithMeasuredRoundTrip() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        for (int i = 0; i < 60; i++) {
            leader.propose(1);
            for (SentMessage.Append append : ofType(leader.endBatch(), SentMessage.Append.class)) {
                leader.nowNs += MS;
                leader.appendAccepted(append.to(), append.prevLogIndex() + append.entries(), append.requestId());
            }
        }
        return leader;
    }

    @Test
    void unreachablePeerReceivesEmptyProbesAtHeartbeatRate() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        int probes = 0;
        for (int ms = 0; ms < 1_000; ms++) {
            List<SentMessage> sent = leader.tick(MS);
            for (SentMessage.Append append : ofType(sent, SentMessage.Append.class)) {
                if (append.to() == 1) {
                    leader.appendAccepted(1, 1, append.requestId());
                } else {
                    assertThat(append.entries()).isZero();
                    probes++;
                }
            }
        }
        assertThat(probes).isBetween(40, 60);
    }

    @Test
    void idleLeaderSendsHeartbeats() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        leader.endBatch();
        assertThat(ofType(leader.tick(10 * MS), SentMessage.Append.class)).isEmpty();
        List<SentMessage.Append> heartbeats = ofType(leader.tick(10 * MS), SentMessage.Append.class);
        assertThat(heartbeats).hasSize(2).allMatch(a -> a.entries() == 0 && a.leaderCommit() == 1);
    }

    @Test
    void commitIndexIsSentBeforeNextHeartbeat() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        List<SentMessage> sent = leader.appendAccepted(1, 1, 1);
        assertThat(leader.group.commitIndex()).isEqualTo(1);
        assertThat(singleTo(sent, 1, SentMessage.Append.class).leaderCommit()).isEqualTo(1);
    }

    @Test
    void commitIndexIsPiggybackedOrSentAfterDelay() {
        TestReplica leader =
                new TestReplica(TestReplica.configOf(3, SimCluster.TIMING.withCommitDelay(3 * MS))).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        leader.tick(5 * MS);
        long index = leader.propose(1);
        leader.endBatch();
        leader.sync();
        assertThat(leader.appendAccepted(1, index, 2)).isEmpty();
        assertThat(leader.group.commitIndex()).isEqualTo(index);
        assertThat(leader.group.nextDueNs()).isEqualTo(leader.nowNs + 3 * MS);

        leader.propose(1);
        List<SentMessage.Append> appends = ofType(leader.endBatch(), SentMessage.Append.class);
        assertThat(appends).hasSize(2).allMatch(a -> a.entries() == 1 && a.leaderCommit() == index);

        leader.sync();
        leader.appendAccepted(1, index + 1, 3);
        assertThat(leader.tick(3 * MS - 1)).isEmpty();
        assertThat(ofType(leader.tick(1), SentMessage.Append.class))
                .hasSize(2)
                .allMatch(a -> a.entries() == 0 && a.leaderCommit() == index + 1);
    }

    @Test
    void rejectsProposalOnFollowerOrIfTooLarge() {
        TestReplica replica = new TestReplica(3);
        assertThat(replica.propose(1)).isEqualTo(RaftGroup.NOT_LEADER);
        replica.becomeLeader();
        assertThat(replica.propose(4097)).isEqualTo(RaftGroup.TOO_LARGE);
        assertThat(replica.propose(4096)).isEqualTo(2);
    }

    @Test
    void readIsConfirmedOnlyByLaterRound() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        assertThat(leader.group.readIndex(11, leader.nowNs, leader.out)).isTrue();
        assertThat(leader.group.readIndex(12, leader.nowNs, leader.out)).isTrue();
        List<SentMessage> sent = leader.endBatch();
        long round = singleTo(sent, 1, SentMessage.Append.class).readId();
        assertThat(round).isPositive();
        leader.group.readIndex(13, leader.nowNs, leader.out);
        leader.reply(2, leader.group.term(), AppendOutcome.ACCEPTED, 1, 2, round - 1, -1, 0);
        assertThat(leader.group.state().reads.count()).isEqualTo(3);
        leader.reply(2, leader.group.term(), AppendOutcome.ACCEPTED, 1, 2, round, -1, 0);
        assertThat(leader.group.state().reads.count()).isEqualTo(1);
    }

    @Test
    void readsFailWhenLeadershipEnds() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.group.readIndex(11, leader.nowNs, leader.out);
        leader.group.step(leader.buffer(), 0, leader.encodeAppend(1, 9, 0, 0, 0), leader.nowNs, leader.out);
        assertThat(leader.out.reads().failedCount()).isEqualTo(1);
        assertThat(leader.out.reads().failedToken(0)).isEqualTo(11);
        assertThat(leader.group.readIndex(12, leader.nowNs, leader.out)).isFalse();
    }

    @Test
    void pendingReadsAreBounded() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        for (int i = 0; i < 64; i++) {
            assertThat(leader.group.readIndex(i, leader.nowNs, leader.out)).isTrue();
        }
        assertThat(leader.group.readIndex(64, leader.nowNs, leader.out)).isFalse();
    }

    @Test
    void invalidMessagesAreCountedAndIgnored() {
        TestReplica replica = new TestReplica(3);
        int length = replica.encodeAppend(1, 3, 0, 0, 0, 1, 2, 3);
        byte[] validMessage = new byte[length];
        replica.buffer().getBytes(0, validMessage);
        ReplicaView before = ReplicaView.of(replica.group);
        for (int truncatedLength = 0; truncatedLength < length; truncatedLength++) {
            replica.step(truncatedLength);
        }
        assertThat(replica.group.counters().malformed).isEqualTo(length);
        java.util.Random random = new java.util.Random(1);
        for (int i = 0; i < 20_000; i++) {
            replica.buffer().putBytes(0, validMessage);
            for (int flips = random.nextInt(4); flips >= 0; flips--) {
                replica.buffer().putByte(random.nextInt(16), (byte) random.nextInt(256));
            }
            replica.buffer().putInt(8, 99);
            replica.step(length);
        }
        assertThat(ReplicaView.of(replica.group)).isEqualTo(before);
        replica.buffer().putBytes(0, validMessage);
        replica.step(length);
        assertThat(replica.group.lastIndex()).isEqualTo(3);
    }

    @Test
    void leaderResendsTheLogThatPeerDiscardedWithoutRestarting() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.propose(8);
        long requestId = TestReplica.singleTo(leader.endBatch(), 1, SentMessage.Append.class)
                .requestId();
        leader.mayHaveLostEntries = 1;
        assertThat(TestReplica.singleTo(leader.appendConflict(1, requestId, -1, 1), 1, SentMessage.Append.class)
                        .prevLogIndex())
                .isZero();
    }

    @Test
    void resignedOnlyVoterIsElectedSoThatClientsReachIt() {
        TestReplica replica = new TestReplica(1);
        replica.group.resign(replica.nowNs, replica.out);
        replica.becomeLeader();
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void resignedFollowerStopsStoringEntriesAtItsLimit() {
        TestReplica replica = new TestReplica(3);
        replica.append(1, 1, 0, 0, 0, 1);
        replica.group.resign(replica.nowNs, replica.out);
        long limit = Math.ceilDiv(4 * SimCluster.LIMITS.maxUncommittedBytes(), RaftGroup.ENTRY_OVERHEAD_BYTES + 8);
        for (int i = 0; i < limit + 10; i++) {
            replica.append(1, 1, replica.group.lastIndex(), 1, 0, 1);
        }
        assertThat(replica.group.lastIndex()).isEqualTo(1 + limit);
    }

    @Test
    void memberHasLostItsStorageOnlyOnceTheOriginalIsSilent() {
        TestReplica leader = new TestReplica(3);
        leader.storageId = 5;
        leader.becomeLeader();
        leader.storageId = 6;
        leader.appendConflict(1, 1, -1, 1);
        long laterNs = leader.nowNs + 2 * leader.config.timing().electionTimeoutNs();
        assertThat(leader.group.hasLostStorage(1, leader.nowNs)).isFalse();
        assertThat(leader.group.hasLostStorage(1, laterNs)).isTrue();
        leader.storageId = 5;
        leader.appendAccepted(1, 1, 1);
        assertThat(leader.group.hasLostStorage(1, laterNs)).isFalse();
    }

    @Test
    void groupDoesNotShrinkToAQuorumThatNeedsAWipedMember() {
        TestReplica leader = new TestReplica(3);
        leader.storageId = 5;
        leader.becomeLeader();
        leader.sync();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        leader.storageId = 6;
        leader.appendConflict(1, 1, -1, 1);
        long index = leader.group.configurationIndex();

        assertThat(leader.group.changeMembership(Membership.ofVoters(List.of(0, 1)), index, leader.nowNs))
                .isEqualTo(RaftGroup.NOT_READY);
        assertThat(leader.group.changeMembership(Membership.ofVoters(List.of(0, 2)), index, leader.nowNs))
                .isPositive();
    }

    @Test
    void replicaThatFormedItsOwnGroupIgnoresOtherLeaders() {
        var identity = new NodeIncarnation(5, 1, BootstrapPolicy.ALL_MEMBERS, false);
        var replica = new TestReplica(new RaftConfig(
                        TestReplica.GROUP, 0, List.of(0), SimCluster.TIMING, SimCluster.LIMITS, 1, identity))
                .becomeLeader();
        replica.sync();
        assertThat(replica.append(1, 9, 1, 1, 0)).isEmpty();
        assertThat(replica.group.term()).isOne();
    }
}
