package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.Role;
import io.grape.raft.core.RoleReason;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that leadership goes to a node that can serve requests promptly, and does not change unnecessarily. */
class WhoLeadsTest {
    private static final int SLOT = 0;

    @TempDir
    Path directory;

    private GroupCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new GroupCluster(3, 1, GroupNode.TIMING, directory);
        cluster.awaitLeaders(3_000);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private GroupNode leader() throws Exception {
        cluster.awaitLeaders(3_000);
        GroupNode leader = cluster.leaderOf(SLOT);
        assertThat(leader).isNotNull();
        return leader;
    }

    private void preferOnAll(GroupNode wanted) {
        for (GroupNode node : cluster.living()) {
            node.consensus.placement().prefer(GroupNode.groupId(SLOT), wanted.nodeId);
        }
    }

    /** Returns whether the node becomes leader within {@code ms} milliseconds, optionally under write load. */
    private boolean leadsWithin(GroupNode node, int ms, boolean isWritten) throws Exception {
        for (int at = 0; at < ms && !node.leads(SLOT); at++) {
            if (isWritten && at % 50 == 0 && cluster.leaderOf(SLOT) != null) {
                cluster.propose(SLOT, 100);
            }
            cluster.run(1);
        }
        return node.leads(SLOT);
    }

    @Test
    void aGroupIsHandedToTheNodeThatItBelongsToOnceThatOneHasAppliedItsLog() throws Exception {
        GroupNode behind = cluster.node((leader().nodeId + 1) % 3);
        behind.applies = false;
        preferOnAll(behind);
        assertThat(leadsWithin(behind, 10_000, true)).as("while lagging").isFalse();
        assertThat(leadsWithin(behind, 10_000, false))
                .as("while lagging without writes")
                .isFalse();
        behind.applies = true;
        assertThat(leadsWithin(behind, 10_000, true)).as("after catching up").isTrue();
    }

    @Test
    void aNodeWhoseFirstAnswersWouldBeSlowIsGivenNoGroupUntilTheyAreNotButNotForEver() throws Exception {
        int id = (leader().nodeId + 1) % 3;
        for (boolean isWarmInTheEnd : new boolean[] {true, false}) {
            cluster.kill(id);
            leader();
            cluster.start(id);
            GroupNode cold = cluster.node(id);
            AtomicBoolean isWarm = new AtomicBoolean();
            cold.consensus.placement().takeGroupsOnce(isWarm::get);
            preferOnAll(cold);
            assertThat(leadsWithin(cold, 10_000, true)).as("while it is cold").isFalse();
            isWarm.set(isWarmInTheEnd);
            assertThat(leadsWithin(cold, isWarmInTheEnd ? 10_000 : 310_000, true))
                    .as("after warm-up or timeout")
                    .isTrue();
        }
    }

    @Test
    void aNodeThatHasJustStartedIsNotGivenAGroupBeforeItHasAppliedItsLog() throws Exception {
        int id = (leader().nodeId + 1) % 3;
        cluster.kill(id);
        for (int i = 0; i < 100; i++) {
            cluster.propose(SLOT, 100);
            cluster.run(5);
        }
        for (int startedAfterMs = 0; startedAfterMs < 1_000; startedAfterMs += 100) {
            cluster.start(id);
            GroupNode started = cluster.node(id);
            started.applies = false;
            preferOnAll(started);
            assertThat(leadsWithin(started, 3_000 + startedAfterMs, true)).isFalse();
            cluster.kill(id);
        }
    }

    @Test
    void whoIsBehindStandsAfterOneThatIsNot() throws Exception {
        for (int round = 0; round < 5; round++) {
            GroupNode leader = leader();
            GroupNode behind = cluster.node((leader.nodeId + 1) % 3);
            GroupNode current = cluster.node((leader.nodeId + 2) % 3);
            behind.applies = false;
            assertThat(leadsWithin(behind, 300, true)).isFalse();
            cluster.isolate(leader.nodeId, true);
            assertThat(leadsWithin(current, 1_000, false)).as("round " + round).isTrue();
            behind.applies = true;
            cluster.isolate(leader.nodeId, false);
            cluster.run(500);
        }
    }

    @Test
    void aLeaderDoesNotTakeItsOwnPauseForTheSilenceOfOthers() throws Exception {
        for (int round = 0; round < 60; round++) {
            GroupNode leader = leader();
            cluster.run(100 + round);
            leader.pausedUntilNs = cluster.nowNs() + 170 * GroupCluster.MS;
            cluster.run(172);
            boolean gaveUp = leader.groups.at(SLOT).group.role() != Role.LEADER
                    && leader.groups.at(SLOT).group.roleReason() == RoleReason.QUORUM_LOST;
            assertThat(gaveUp).as("round " + round).isFalse();
        }
    }

    @Test
    void aLeaderThatNobodyAnswersGivesUp() throws Exception {
        GroupNode leader = leader();
        cluster.isolate(leader.nodeId, true);
        cluster.run(250);
        assertThat(leader.groups.at(SLOT).group.roleReason()).isEqualTo(RoleReason.QUORUM_LOST);
    }

    /** Runs duty cycles 60 ms apart, as on an overloaded machine. */
    private void runLate(int turns) throws Exception {
        for (int turn = 0; turn < turns; turn++) {
            for (GroupNode node : cluster.living()) {
                node.pausedUntilNs = cluster.nowNs() + 60 * GroupCluster.MS;
            }
            cluster.run(60);
        }
    }

    @Test
    void aLeaderIsMissedAlsoByNodesWhoseEveryTurnIsLate() throws Exception {
        GroupNode leader = leader();
        cluster.isolate(leader.nodeId, true);
        runLate(100);
        assertThat(leader.groups.at(SLOT).group.role()).isNotEqualTo(Role.LEADER);
        assertThat(cluster.leaderOf(SLOT)).isNotNull();
    }
}
