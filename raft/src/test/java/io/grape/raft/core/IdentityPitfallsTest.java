package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static io.grape.raft.core.TestReplica.single;
import static io.grape.raft.core.TestReplica.singleTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendOutcome;
import io.grape.codecs.sbe.IdentityVerdict;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests pitfalls 28 and 31: corrupt, wiped and rolled-back storage. Node 0 has storage id 100; its peers have 101 and
 * 102.
 */
class IdentityPitfallsTest extends PitfallTests {
    private static final long STORAGE_ID = 100;
    private static final long INCARNATION = Incarnation.of(1, 5);

    private TestReplica withEmptyStorage(int size) {
        return new TestReplica(configOf(size, BootstrapPolicy.ALL_MEMBERS), rules);
    }

    private static RaftConfig configOf(int size, BootstrapPolicy bootstrapPolicy) {
        return new RaftConfig(
                TestReplica.GROUP,
                0,
                IntStream.range(0, size).boxed().toList(),
                SimCluster.TIMING,
                SimCluster.LIMITS,
                42,
                new NodeIncarnation(STORAGE_ID, INCARNATION, bootstrapPolicy, false));
    }

    /** Creates a replica that has completed the identity handshake with all peers. */
    private TestReplica bootstrappedReplica(int size) {
        TestReplica replica = withEmptyStorage(size);
        for (int peer = 1; peer < size; peer++) {
            confirm(replica, peer);
        }
        replica.tick(MS);
        replica.sync();
        return replica;
    }

    private static List<SentMessage> confirm(TestReplica replica, int peer) {
        setSender(replica, peer);
        return replica.identityExchange(peer, IdentityVerdict.KNOWN, STORAGE_ID, INCARNATION);
    }

    /** Makes subsequent messages carry this peer's storage id and incarnation. */
    private static void setSender(TestReplica replica, int peer) {
        replica.storageId = STORAGE_ID + peer;
        replica.incarnation = Incarnation.of(1, peer);
    }

    /** Creates the leader of three members whose bindings to storage ids 100, 101 and 102 are committed. */
    private TestReplica boundLeader() {
        TestReplica leader = bootstrappedReplica(3);
        leader.awaitElection();
        grantAllVotes(leader, true);
        leader.sync();
        grantAllVotes(leader, false);
        leader.sync();
        assertThat(leader.group.role()).isEqualTo(Role.LEADER);
        acknowledgeFromAll(leader, 1);
        assertThat(leader.group.lastIndex()).as("the storage ids are bound").isEqualTo(2);
        leader.sync();
        acknowledgeFromAll(leader, 2);
        assertThat(leader.group.commitIndex()).isEqualTo(2);
        return leader;
    }

    private static void grantAllVotes(TestReplica leader, boolean preVote) {
        long term = preVote ? leader.group.term() + 1 : leader.group.term();
        for (int peer = 1; peer < 3; peer++) {
            setSender(leader, peer);
            leader.voteReply(peer, term, true, preVote);
        }
    }

    private static void acknowledgeFromAll(TestReplica leader, long index) {
        for (int peer = 1; peer < 3; peer++) {
            setSender(leader, peer);
            leader.appendAccepted(
                    peer, index, leader.group.state().peers.find(peer).lastRequestId());
        }
    }

    @Test
    void pitfall31EmptyReplicaNeitherVotesNorCampaigns() {
        TestReplica replica = withEmptyStorage(3);
        setSender(replica, 1);
        replica.identityExchange(1, IdentityVerdict.REQUEST, 0, 0);
        replica.sync();
        assertThat(ofType(replica.voteRequest(1, 1, 0, 0, true, false), SentMessage.VoteReply.class))
                .isEmpty();
        assertThat(ofType(replica.voteRequest(1, 1, 0, 0, false, false), SentMessage.VoteReply.class))
                .isEmpty();
        assertThat(replica.group.term()).isZero();
        assertThat(replica.group.counters().votesWithheld).isEqualTo(2);
        for (int i = 0; i < 100; i++) {
            replica.tick(10 * MS);
        }
        assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void pitfall31BootstrapRequiresAllInitialMembers() {
        TestReplica replica = withEmptyStorage(3);
        assertThat(ofType(replica.tick(0), SentMessage.IdentityExchange.class)).hasSize(2);
        confirm(replica, 1);
        replica.tick(MS);
        assertThat(replica.group.state().incarnations.isJoined())
                .as("a majority is not enough")
                .isFalse();
        confirm(replica, 2);
        replica.tick(MS);
        assertThat(replica.group.state().incarnations.isJoined()).isTrue();
        replica.sync();
        replica.restart();
        assertThat(replica.group.state().incarnations.isJoined())
                .as("the bootstrap survives a restart")
                .isTrue();
    }

    @Test
    void pitfall31ConfirmationIsInvalidatedWhenPeerIsWiped() {
        TestReplica replica = withEmptyStorage(3);
        confirm(replica, 1);
        replica.storageId = 201;
        replica.identityExchange(1, IdentityVerdict.REQUEST, 0, 0);
        confirm(replica, 2);
        replica.tick(MS);
        assertThat(replica.group.state().incarnations.isJoined()).isFalse();
    }

    @Test
    void pitfall31WipedNodeDoesNotBootstrap() {
        TestReplica wiped = withEmptyStorage(3);
        confirm(wiped, 1);
        setSender(wiped, 2);
        wiped.identityExchange(2, IdentityVerdict.STORAGE_MISMATCH, STORAGE_ID, INCARNATION);
        confirm(wiped, 2);
        wiped.tick(MS);
        assertThat(wiped.group.state().incarnations.isJoined()).isFalse();
    }

    @Test
    void pitfall31SingleMemberBootstrapsImmediatelyAndUnsafeQuorumAfterTimeout() {
        TestReplica singleMember = withEmptyStorage(1);
        singleMember.tick(0);
        assertThat(singleMember.group.state().incarnations.isJoined()).isTrue();
        TestReplica replica = new TestReplica(configOf(3, BootstrapPolicy.UNSAFE_QUORUM), rules);
        confirm(replica, 1);
        replica.tick(MS);
        assertThat(replica.group.state().incarnations.isJoined())
                .as("the absent member has an election timeout to respond")
                .isFalse();
        replica.tick(100 * MS);
        assertThat(replica.group.state().incarnations.isJoined()).isTrue();
    }

    @Test
    void pitfall31IncarnationIsAcceptedOnlyOnceDurable() {
        TestReplica replica = bootstrappedReplica(3);
        setSender(replica, 1);
        replica.incarnation = Incarnation.of(2, 9);
        assertThat(replica.append(1, 1, 0, 0, 0))
                .as("the first message is dropped")
                .isEmpty();
        replica.sync();
        assertThat(ofType(replica.append(1, 1, 0, 0, 0), SentMessage.AppendReply.class))
                .hasSize(1);
        replica.restart();
        setSender(replica, 1);
        assertThat(replica.append(1, 1, 0, 0, 0))
                .as("an earlier incarnation is rejected after a local restart")
                .isEmpty();
        assertThat(replica.group.counters().staleIncarnations).isEqualTo(1);
    }

    @Test
    void pitfall31HandshakeResponseWaitsUntilIncarnationIsDurable() {
        TestReplica replica = bootstrappedReplica(3);
        setSender(replica, 1);
        replica.incarnation = Incarnation.of(2, 9);
        SentMessage.IdentityExchange response =
                single(replica.identityExchange(1, IdentityVerdict.REQUEST, 0, 0), SentMessage.IdentityExchange.class);
        assertThat(response)
                .isEqualTo(new SentMessage.IdentityExchange(
                        1, true, IdentityVerdict.KNOWN, STORAGE_ID + 1, replica.incarnation));
    }

    @Test
    void pitfall31RolledBackStorageWithSameStartCountIsRejected() {
        TestReplica replica = bootstrappedReplica(3);
        setSender(replica, 1);
        replica.incarnation = Incarnation.of(1, 77);
        assertThat(replica.append(1, 1, 0, 0, 0)).isEmpty();
        SentMessage.IdentityExchange response =
                single(replica.identityExchange(1, IdentityVerdict.REQUEST, 0, 0), SentMessage.IdentityExchange.class);
        assertThat(response.verdict()).isEqualTo(IdentityVerdict.STALE_INCARNATION);
    }

    @Test
    void pitfall31StorageMismatchIsRejectedAfterRestart() {
        TestReplica replica = bootstrappedReplica(3);
        replica.restart();
        replica.storageId = 201;
        replica.incarnation = Incarnation.of(9, 9);
        replica.awaitElection();
        replica.voteReply(1, 1, true, true);
        assertThat(replica.group.role()).as("the pre-vote is not counted").isEqualTo(Role.PRE_CANDIDATE);
        replica.tick(300 * MS);
        assertThat(replica.voteRequest(1, 1, 0, 0, false, false)).isEmpty();
        assertThat(replica.group.counters().storageMismatches).isEqualTo(2);
        SentMessage.IdentityExchange response =
                single(replica.identityExchange(1, IdentityVerdict.REQUEST, 0, 0), SentMessage.IdentityExchange.class);
        assertThat(response.verdict()).isEqualTo(IdentityVerdict.STORAGE_MISMATCH);
    }

    @Test
    void pitfall31VoteIsBoundToStorageId() {
        TestReplica replica = bootstrappedReplica(3);
        setSender(replica, 1);
        assertThat(single(replica.voteRequest(1, 1, 5, 1, false, false), SentMessage.VoteReply.class)
                        .granted())
                .isTrue();
        replica.storageId = 201;
        assertThat(single(replica.voteRequest(1, 1, 9, 1, false, false), SentMessage.VoteReply.class)
                        .granted())
                .as("same node id and term, different storage id")
                .isFalse();
    }

    @Test
    void pitfall31LaggingReplicaFollowsLeaderWithReplacedStorage() {
        TestReplica lagging = bootstrappedReplica(3);
        lagging.storageId = 201;
        lagging.incarnation = Incarnation.of(1, 9);
        assertThat(ofType(lagging.append(1, 4, 0, 0, 0, 1), SentMessage.AppendReply.class))
                .hasSize(1);
        assertThat(single(lagging.voteRequest(1, 5, 9, 4, false, true), SentMessage.VoteReply.class)
                        .granted())
                .as("a newer log may contain a newer configuration")
                .isTrue();
    }

    @Test
    void pitfall31LogBindsMembersToStorageIds() {
        TestReplica leader = boundLeader();
        Membership membership = leader.group.membership();
        assertThat(membership.isBound()).isTrue();
        assertThat(membership.storageId(0)).isEqualTo(STORAGE_ID);
        assertThat(membership.storageId(2)).isEqualTo(STORAGE_ID + 2);
        leader.storageId = 201;
        leader.appendAccepted(1, 3, 1);
        assertThat(leader.group.counters().storageMismatches).isEqualTo(1);
    }

    @Test
    void pitfall31ReplicaBoundToDifferentStorageDoesNotVote() {
        TestReplica wiped = withEmptyStorage(3);
        setSender(wiped, 1);
        wiped.identityExchange(1, IdentityVerdict.REQUEST, 0, 0);
        wiped.sync();
        Membership bound = Membership.ofVoters(List.of(0, 1, 2)).withStorageId(0, 999);
        wiped.appendConfiguration(1, 1, 0, 0, bound);
        assertThat(wiped.group.state().incarnations.isJoined()).isFalse();
        TestReplica added = withEmptyStorage(3);
        setSender(added, 1);
        added.identityExchange(1, IdentityVerdict.REQUEST, 0, 0);
        added.sync();
        added.appendConfiguration(1, 1, 0, 0, bound.withStorageId(0, STORAGE_ID));
        assertThat(added.group.state().incarnations.isJoined())
                .as("admitted by a configuration entry")
                .isTrue();
    }

    @Test
    void pitfall31RemovedMemberCanRejoinWithNewStorage() {
        TestReplica leader = boundLeader();
        assertThat(leader.group.changeMembership(Membership.ofVoters(List.of(0, 1)), leader.nowNs))
                .isEqualTo(3);
        leader.sync();
        setSender(leader, 1);
        leader.appendAccepted(1, 3, leader.group.state().peers.find(1).lastRequestId());
        leader.sync();
        leader.appendAccepted(1, 4, leader.group.state().peers.find(1).lastRequestId());
        assertThat(leader.group.membership()).isEqualTo(Membership.ofVoters(List.of(0, 1)));
        leader.group.changeMembership(Membership.of(List.of(0, 1), List.of(2)), leader.nowNs);
        leader.sync();
        setSender(leader, 1);
        leader.appendAccepted(1, 5, leader.group.state().peers.find(1).lastRequestId());
        leader.storageId = 202;
        leader.incarnation = Incarnation.of(1, 3);
        leader.identityExchange(2, IdentityVerdict.REQUEST, 0, 0);
        leader.sync();
        leader.appendAccepted(2, 5, leader.group.state().peers.find(2).lastRequestId());
        assertThat(leader.group.membership().storageId(2)).isEqualTo(202);
    }

    @Test
    void pitfall31PeerThatLostAcknowledgedEntriesIsExcludedAndNotified() {
        TestReplica leader = boundLeader();
        setSender(leader, 1);
        leader.incarnation = Incarnation.of(2, 9);
        leader.identityExchange(1, IdentityVerdict.REQUEST, 0, 0);
        leader.sync();
        List<SentMessage> response = leader.reply(1, leader.group.term(), AppendOutcome.STALE_TERM, 0, 0, 0, -1, 0);
        long probe = singleTo(response, 1, SentMessage.Append.class).requestId();
        List<SentMessage> sent = leader.appendConflict(1, probe, -1, 1);
        assertThat(single(sent, SentMessage.IdentityExchange.class).verdict())
                .isEqualTo(IdentityVerdict.LOST_ACKNOWLEDGED);
        leader.sync();
        leader.propose(8);
        leader.sync();
        leader.appendAccepted(1, 3, leader.group.state().peers.find(1).lastRequestId());
        assertThat(leader.group.commitIndex())
                .as("the excluded peer does not count towards the quorum")
                .isEqualTo(2);
    }

    @Test
    void pitfall31RolledBackReplicaNeverVotesAgain() {
        TestReplica rolledBack = bootstrappedReplica(3);
        setSender(rolledBack, 1);
        rolledBack.identityExchange(1, IdentityVerdict.STALE_INCARNATION, STORAGE_ID, INCARNATION);
        rolledBack.sync();
        assertThat(rolledBack.voteRequest(1, 1, 0, 0, false, false)).isEmpty();
        rolledBack.restart();
        assertThat(rolledBack.group.state().incarnations.isJoined()).isFalse();
    }

    @Test
    void pitfall28ReplicaNeitherVotesNorCampaignsUntilRepaired() {
        TestReplica replica = replica(3).withLog(new HardState(2, -1, 1), 1, 1, 2, 2);
        replica.log.corruptFrom(3);
        replica.restart();
        assertThat(replica.log.isUnderRepair()).isTrue();
        replica.nowNs += 500 * MS;
        assertThat(replica.voteRequest(1, 3, 9, 2, true, false)).isEmpty();
        assertThat(replica.voteRequest(1, 3, 9, 2, false, false)).isEmpty();
        for (int i = 0; i < 100; i++) {
            replica.tick(10 * MS);
        }
        assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(replica.timeoutNow(1, 2)).isEmpty();
        replica.append(1, 3, 2, 1, 3, 2);
        assertThat(replica.group.commitIndex()).isEqualTo(3);
        assertThat(replica.log.isUnderRepair()).as("one entry is still missing").isTrue();
        SentMessage.AppendReply reply = single(replica.append(1, 3, 3, 2, 5, 2, 3), SentMessage.AppendReply.class);
        assertThat(reply.matchIndex()).isEqualTo(5);
        assertThat(replica.log.isUnderRepair()).isFalse();
        replica.sync();
        replica.nowNs += 500 * MS;
        assertThat(single(replica.voteRequest(1, 4, 9, 3, false, false), SentMessage.VoteReply.class)
                        .granted())
                .isTrue();
    }

    @Test
    void replicaReportsItsRepairUntilItEnds() {
        TestReplica replica = replica(3).withLog(new HardState(2, -1, 1), 1, 1, 2, 2);
        replica.log.corruptFrom(3);
        replica.restart();
        SentMessage.AppendReply during = single(replica.append(1, 3, 2, 1, 3, 2), SentMessage.AppendReply.class);
        assertThat(during.isUnderRepair()).isOne();
        replica.append(1, 3, 3, 2, 5, 2, 3);
        replica.sync();
        SentMessage.AppendReply after = single(replica.append(1, 3, 5, 3, 5), SentMessage.AppendReply.class);
        assertThat(after.isUnderRepair()).isZero();
    }

    @Test
    void pitfall28RepairWaitsForALeaderBecauseTheLastEntriesMayBeLostWithoutTrace() {
        TestReplica replica = replicaWithUnknownLossAfterIndex2();
        replica.tick(500 * MS);
        assertThat(replica.voteRequest(2, 3, 2, 2, false, false)).isEmpty();
        assertThat(replica.log.isUnderRepair()).isTrue();
    }

    @Test
    void pitfall28RepairCoversEntriesThatTheLeaderMayStillCommitWithTheLostAcknowledgement() {
        TestReplica replica = replicaWithUnknownLossAfterIndex2();
        replica.append(1, 2, 4, 2, 2);
        replica.append(1, 2, 2, 2, 3, 2);
        assertThat(replica.log.isUnderRepair()).as("entry 4 is missing").isTrue();
        replica.append(1, 2, 3, 2, 9, 2);
        assertThat(replica.log.isUnderRepair())
                .as("later entries are not awaited")
                .isFalse();
    }

    @Test
    void pitfall28RepairDoesNotTrustTheCommitIndexOfANewLeader() {
        TestReplica replica = replicaWithUnknownLossAfterIndex2();
        replica.append(1, 3, 2, 2, 2);
        assertThat(replica.log.isUnderRepair()).isTrue();
        replica.append(1, 3, 2, 2, 4, 2, 3);
        assertThat(replica.log.isUnderRepair()).isFalse();
    }

    @Test
    void pitfall28RepairDoesNotAwaitEntriesOfADeposedLeader() {
        TestReplica replica = replicaWithUnknownLossAfterIndex2();
        replica.append(1, 2, 9, 2, 2);
        replica.append(2, 3, 2, 2, 3, 3);
        assertThat(replica.log.isUnderRepair()).isFalse();
    }

    /** Returns a replica under repair whose remaining entries are all committed. */
    private TestReplica replicaWithUnknownLossAfterIndex2() {
        TestReplica replica = replica(3).withLog(new HardState(2, -1, 2), 1, 2);
        replica.log.corruptFrom(3);
        replica.restart();
        return replica;
    }

    @Test
    void pitfall28ReplicaUnderRepairReportsLossAndIsNotExcluded() {
        TestReplica leader = boundLeader();
        setSender(leader, 1);
        leader.incarnation = Incarnation.of(2, 9);
        leader.identityExchange(1, IdentityVerdict.REQUEST, 0, 0);
        leader.sync();
        List<SentMessage> response = leader.reply(1, leader.group.term(), AppendOutcome.STALE_TERM, 0, 0, 0, -1, 0);
        long probe = singleTo(response, 1, SentMessage.Append.class).requestId();
        leader.mayHaveLostEntries = 1;
        List<SentMessage> sent = leader.appendConflict(1, probe, -1, 1);
        assertThat(singleTo(sent, 1, SentMessage.Append.class).prevLogIndex())
                .as("replication restarts at the first entry")
                .isZero();
        TestReplica corrupt = replica(3).withLog(new HardState(2, -1, 0), 1, 1);
        corrupt.log.corruptFrom(1);
        corrupt.restart();
        assertThat(single(corrupt.append(1, 2, 2, 1, 0), SentMessage.AppendReply.class)
                        .mayHaveLostEntries())
                .isEqualTo(1);
    }
}
