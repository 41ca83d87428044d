package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests creating a group at runtime, where an empty replica becomes the only voter. */
class FoundingTest {
    private static final long DISK = 100;

    private static TestReplica withoutMembers() {
        return new TestReplica(new RaftConfig(
                TestReplica.GROUP,
                0,
                List.of(),
                SimCluster.TIMING,
                SimCluster.LIMITS,
                42,
                new NodeLife(DISK, Incarnation.of(1, 5), Formation.ALL_MEMBERS, false)));
    }

    @Test
    void aReplicaWithoutMembersWaitsAndOneThatIsFoundedLeads() {
        TestReplica replica = withoutMembers();
        for (int i = 0; i < 100; i++) {
            assertThat(replica.tick(10 * MS)).isEmpty();
        }
        assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(replica.group.found(replica.nowNs)).isTrue();
        replica.durable();
        assertThat(replica.log.entryTypeAt(1)).isEqualTo(EntryType.CONFIGURATION.value());
        replica.awaitElection();
        replica.durable();
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
        assertThat(replica.group.commitIndex()).isEqualTo(2);
        assertThat(replica.group.membership()).isEqualTo(Membership.ofVoters(List.of(0)));
        assertThat(replica.group.membership().diskId(0)).isEqualTo(DISK);
        assertThat(replica.propose(8)).isEqualTo(3);
    }

    @Test
    void whatWasFoundedIsThereAfterACrash() {
        TestReplica replica = withoutMembers();
        replica.group.found(replica.nowNs);
        replica.durable();
        replica.restart();
        assertThat(replica.group.membership()).isEqualTo(Membership.ofVoters(List.of(0)));
        assertThat(replica.group.found(replica.nowNs)).as("the log is not empty").isFalse();
        replica.awaitElection();
        replica.durable();
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aFoundingThatWasNotWrittenDidNotHappen() {
        TestReplica replica = withoutMembers();
        replica.group.found(replica.nowNs);
        replica.restart();
        assertThat(replica.group.membership().memberCount()).isZero();
        assertThat(replica.group.found(replica.nowNs)).isTrue();
    }

    @Test
    void aMemberOfAGroupIsNeverFounded() {
        assertThat(new TestReplica(3).group.found(0)).isFalse();
        assertThat(new TestReplica(1).group.found(0)).isFalse();
    }

    @Test
    void aLeaderSaysWhomItHasHeardLately() {
        TestReplica leader = new TestReplica(3).leading();
        assertThat(leader.group.hasHeard(1, 1_000 * MS, leader.nowNs)).isTrue();
        assertThat(leader.group.hasHeard(1, 1_000 * MS, leader.nowNs + 2_000 * MS))
                .isFalse();
        assertThat(leader.group.hasHeard(7, 1_000 * MS, leader.nowNs))
                .as("not a member")
                .isFalse();
        assertThat(new TestReplica(3).group.hasHeard(1, 1_000 * MS, 0))
                .as("not the leader")
                .isFalse();
    }
}
