package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests creating a group at runtime, where an empty replica becomes the only voter. */
class GroupBootstrapTest {
    private static final long STORAGE_ID = 100;

    private static TestReplica withoutMembers() {
        return new TestReplica(new RaftConfig(
                TestReplica.GROUP,
                0,
                List.of(),
                SimCluster.TIMING,
                SimCluster.LIMITS,
                42,
                new NodeIncarnation(STORAGE_ID, Incarnation.of(1, 5), BootstrapPolicy.ALL_MEMBERS, false)));
    }

    @Test
    void emptyReplicaStaysPassiveUntilBootstrapped() {
        TestReplica replica = withoutMembers();
        for (int i = 0; i < 100; i++) {
            assertThat(replica.tick(10 * MS)).isEmpty();
        }
        assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(replica.group.bootstrap(replica.nowNs)).isTrue();
        replica.sync();
        assertThat(replica.log.entryTypeAt(1)).isEqualTo(EntryType.CONFIGURATION.value());
        replica.awaitElection();
        replica.sync();
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
        replica.sync();
        assertThat(replica.group.commitIndex()).isEqualTo(2);
        assertThat(replica.group.membership()).isEqualTo(Membership.ofVoters(List.of(0)));
        assertThat(replica.group.membership().storageId(0)).isEqualTo(STORAGE_ID);
        assertThat(replica.propose(8)).isEqualTo(3);
    }

    @Test
    void durableBootstrapSurvivesCrash() {
        TestReplica replica = withoutMembers();
        replica.group.bootstrap(replica.nowNs);
        replica.sync();
        replica.restart();
        assertThat(replica.group.membership()).isEqualTo(Membership.ofVoters(List.of(0)));
        assertThat(replica.group.bootstrap(replica.nowNs))
                .as("the log is not empty")
                .isFalse();
        replica.awaitElection();
        replica.sync();
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void unsyncedBootstrapIsLostOnCrash() {
        TestReplica replica = withoutMembers();
        replica.group.bootstrap(replica.nowNs);
        replica.restart();
        assertThat(replica.group.membership().memberCount()).isZero();
        assertThat(replica.group.bootstrap(replica.nowNs)).isTrue();
    }

    @Test
    void existingMemberCannotBootstrap() {
        assertThat(new TestReplica(3).group.bootstrap(0)).isFalse();
        assertThat(new TestReplica(1).group.bootstrap(0)).isFalse();
    }

    @Test
    void leaderReportsRecentlyActivePeers() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        assertThat(leader.group.isRecentlyActive(1, 1_000 * MS, leader.nowNs)).isTrue();
        assertThat(leader.group.isRecentlyActive(1, 1_000 * MS, leader.nowNs + 2_000 * MS))
                .isFalse();
        assertThat(leader.group.isRecentlyActive(7, 1_000 * MS, leader.nowNs))
                .as("not a member")
                .isFalse();
        assertThat(new TestReplica(3).group.isRecentlyActive(1, 1_000 * MS, 0))
                .as("not the leader")
                .isFalse();
    }
}
