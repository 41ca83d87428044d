package io.grape.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.metadata.MemberKeeper;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.PlacementPlan;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests group and replica placement as nodes join, drain, leave and fail. */
class PlacementDutyTest {
    private static final long TIMEOUT_NS = 100_000_000;
    private static final PlacementRules EVERYWHERE =
            new PlacementRules(PlacementPlan.EVERY_NODE, true, 5, 0, TIMEOUT_NS);
    private static final PlacementRules THREE = new PlacementRules(3, true, 5, 0, TIMEOUT_NS);

    @TempDir
    private Path directory;

    @Test
    void theLeaderOfGroupZeroMayDieAsSoonAsItCallsAThirdNodeAVoter() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 2, 1, EVERYWHERE)) {
            cluster.changeNode(3, "localhost:3", false);
            PlacementNode leader = cluster.decider();
            Supplier<ReplicaRole> third = () ->
                    MemberKeeper.roles(leader.raft(0), leader.cluster().nodes()).get(3);
            assertThat(third.get()).isEqualTo(ReplicaRole.LEARNER);
            cluster.start(3);
            cluster.run("a third voter", () -> third.get() == ReplicaRole.VOTER);
            cluster.kill(leader.nodeId());
            cluster.assertWorks(0);
        }
    }

    @Test
    void theFounderOfAGroupDoesNotRestBeforeItHasReportedIt() throws Exception {
        // The reconciler could idle only if all its other groups are settled, which depends on the start time.
        for (int lateMs = 0; lateMs < 200; lateMs += 40) {
            try (PlacementCluster cluster = new PlacementCluster(directory.resolve("" + lateMs), 1, 1, EVERYWHERE)) {
                cluster.changeNode(2, "localhost:2", false);
                cluster.pass(lateMs);
                cluster.start(2);
                cluster.run("a leader of the new group", () -> cluster.leader(2) == 2);
                cluster.pass(200);
                assertThat(cluster.told(2).isReported())
                        .as("started %d ms late", lateMs)
                        .isTrue();
            }
        }
    }

    @Test
    void aNodeAloneGrowsToFiveAndEachLeadsAGroupOfItsOwn() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 1, EVERYWHERE)) {
            for (int node = 2; node <= 5; node++) {
                join(cluster, node);
            }
            cluster.run("five groups on five nodes", () -> isFormed(cluster, 5) && cluster.isSettled());
            for (int group = 1; group <= 5; group++) {
                assertThat(cluster.told(group).home()).isEqualTo(group);
                assertThat(cluster.voters(group)).containsExactly(1, 2, 3, 4, 5);
            }
            cluster.run(
                    "each node to lead its home group",
                    () -> IntStream.rangeClosed(1, 5).allMatch(node -> cluster.leader(node) == node));
            assertThat(cluster.decider().cluster().table().groups()).hasSize(6);
            for (int group = 0; group <= 5; group++) {
                cluster.assertWorks(group);
            }
            cluster.assertSameRecord();
        }
    }

    @Test
    void replicasAreSpreadAsNodesJoinAndANodeIsEmptiedAndRemoved() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, THREE)) {
            join(cluster, 4);
            cluster.run("four groups", () -> isFormed(cluster, 4) && cluster.isSettled());
            assertThat(IntStream.rangeClosed(1, 4).map(node -> held(cluster, node)))
                    .containsOnly(3);
            cluster.ask("a drain", commands -> commands.drain(new Drain(1, -1, false)), () -> drains(cluster, 1));
            cluster.run("node 1 to be empty", () -> held(cluster, 1) == 0 && cluster.isSettled());
            assertThat(cluster.told(1).voters()).doesNotContain(1);
            for (int group = 2; group <= 4; group++) {
                assertThat(cluster.told(group).voters()).hasSize(3).doesNotContain(1);
            }
            cluster.run("the shards of group 1 to migrate", () -> phase(cluster, 1) == GroupPhase.PARKED);
            assertThat(cluster.decider().cluster().table().groups()).hasSize(4);
            cluster.changeNode(1, "", false);
            cluster.run(
                    "node 1 to leave the metadata group",
                    () -> !cluster.voters(0).isEmpty() && !cluster.voters(0).contains(1));
            cluster.kill(1);
            for (int group = 0; group <= 4; group++) {
                cluster.assertWorks(group);
            }
            cluster.run("the drain record to be deleted", () -> !drains(cluster, 1));
        }
    }

    @Test
    void theGroupOfANodeThatLeavesIsParkedAndTheNextNodeGetsIt() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 1, EVERYWHERE)) {
            join(cluster, 2);
            cluster.run("two groups", () -> isFormed(cluster, 2) && cluster.isSettled());
            cluster.changeNode(2, "", true);
            cluster.run("group 2 to be parked", () -> phase(cluster, 2) == GroupPhase.PARKED && cluster.isSettled());
            cluster.run("node 2 to have left", () -> cluster.voters(0).equals(List.of(1)));
            assertThat(cluster.told(2).voters()).containsExactly(1);
            assertThat(cluster.decider().cluster().table().groups()).hasSize(2);
            cluster.kill(2);
            join(cluster, 3);
            cluster.run("group 2 to serve again", () -> isFormed(cluster, 2) && cluster.isSettled());
            assertThat(cluster.told(2).home()).isEqualTo(3);
            cluster.assertWorks(2);
        }
    }

    @Test
    void aGroupThatIsMadeGetsItsShareOfTheShardsByItself() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 1, EVERYWHERE, true)) {
            join(cluster, 2);
            cluster.run("two groups", () -> isFormed(cluster, 2) && cluster.isSettled());
            cluster.run("half of the shards", () -> owned(cluster, 2) == PlacementCluster.SHARDS / 2);
            cluster.assertSameRecord();
        }
    }

    private static long owned(PlacementCluster cluster, int groupId) {
        int leader = cluster.leader(0);
        return leader < 0
                ? 0
                : IntStream.range(0, PlacementCluster.SHARDS)
                        .filter(shard -> cluster.at(leader).cluster().table().groupOf(shard) == groupId)
                        .count();
    }

    @Test
    void aDrainThatIsCancelledLetsTheNodeHoldReplicasAgain() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, EVERYWHERE)) {
            cluster.run("the initial placement to settle", cluster::isSettled);
            cluster.ask("a drain", commands -> commands.drain(new Drain(2, -1, false)), () -> drains(cluster, 2));
            cluster.run("node 2 to be empty", () -> held(cluster, 2) == 0 && cluster.isSettled());
            assertThat(cluster.leader(2)).isNotEqualTo(2);
            cluster.ask("drain cancellation", commands -> commands.cancelDrain(2), () -> !drains(cluster, 2));
            cluster.run("node 2 to host all groups again", () -> held(cluster, 2) == 3 && cluster.isSettled());
            cluster.run("group 2 to serve again", () -> phase(cluster, 2) == GroupPhase.SERVING);
        }
    }

    @Test
    void aNodeThatIsDownIsReplacedWithoutItsHelp() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, THREE)) {
            cluster.run("the initial placement to settle", cluster::isSettled);
            cluster.kill(2);
            join(cluster, 4);
            cluster.ask("a replacement", commands -> commands.drain(new Drain(2, 4, false)), () -> drains(cluster, 2));
            cluster.run(
                    "node 4 to replace node 2", () -> held(cluster, 2) == 0 && held(cluster, 4) >= 3 && cluster.isSettled());
            cluster.changeNode(2, "", true);
            cluster.run("node 2 to have left", () -> cluster.voters(0).equals(List.of(1, 3, 4)));
            for (int group = 0; group <= 3; group++) {
                cluster.assertWorks(group);
            }
        }
    }

    @Test
    void aNodeThatIsNotHeardForLongIsEmptiedAndMayComeBack() throws Exception {
        PlacementRules rules = new PlacementRules(3, false, 2, 2_000_000_000L, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 2, rules)) {
            join(cluster, 4);
            cluster.run("the initial placement to settle", cluster::isSettled);
            cluster.run("leaders", () -> cluster.leader(1) > 0 && cluster.leader(2) > 0);
            int down = 2;
            cluster.kill(down);
            cluster.pass(1_000);
            assertThat(drains(cluster, down)).as("after one second").isFalse();
            cluster.run("node 2 to be empty", () -> held(cluster, down) == 0 && cluster.isSettled());
            assertThat(cluster.voters(1)).hasSize(3);
            cluster.start(down);
            cluster.run("the drain to end", () -> !drains(cluster, down));
            cluster.run("the recovered node to receive replicas", () -> held(cluster, down) > 0 && cluster.isSettled());
        }
    }

    /** With one node down, three voters still have a quorum, but the two left after the drain would not. */
    @Test
    void noGroupLosesItsMajorityToADrainWhileAnotherNodeIsDown() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, EVERYWHERE)) {
            cluster.run("the initial placement to settle", cluster::isSettled);
            cluster.kill(2);
            cluster.pass(500);
            cluster.ask("a drain", commands -> commands.drain(new Drain(3, -1, false)), () -> drains(cluster, 3));
            cluster.pass(1_000);
            for (int group = 0; group <= 3; group++) {
                cluster.assertWorks(group);
            }
            cluster.start(2);
            cluster.run("node 3 to be empty", () -> held(cluster, 3) == 0 && cluster.isSettled());
        }
    }

    /** The failed node must be removed first, because the quorum depends on the healthy one. */
    @Test
    void aLivingNodeAndADeadOneAreEmptiedTogether() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, EVERYWHERE)) {
            cluster.run("the initial placement to settle", cluster::isSettled);
            cluster.kill(3);
            cluster.pass(500);
            cluster.decider().commands().drain(new Drain(2, -1, false));
            cluster.decider().commands().drain(new Drain(3, -1, false));
            cluster.run("nodes 2 and 3 to be empty", () -> held(cluster, 2) + held(cluster, 3) == 0);
            cluster.assertWorks(1);
        }
    }

    /** The drain starts when the node's home group has been created but not yet reported. */
    @Test
    void aNodeThatDiesBeforeItFoundsItsGroupIsEmptiedOnceItIsBack() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, EVERYWHERE)) {
            dieBeforeFounding(cluster, 4);
            cluster.ask("a drain", commands -> commands.drain(new Drain(4, -1, false)), () -> drains(cluster, 4));
            cluster.pass(1_000);
            cluster.start(4);
            cluster.run("node 4 to be empty", () -> held(cluster, 4) == 0 && cluster.isSettled());
            cluster.changeNode(4, "", false);
            cluster.run("node 4 to have left", () -> cluster.voters(0).equals(List.of(1, 2, 3)));
            cluster.kill(4);
            join(cluster, 5);
            cluster.run("group 4 to serve", () -> isFormed(cluster, 4) && cluster.isSettled());
            assertThat(cluster.told(4).home()).isEqualTo(5);
            cluster.assertWorks(4);
        }
    }

    @Test
    void aNodeThatDiesForGoodBeforeItFoundsItsGroupIsEmptiedWithoutIt() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, EVERYWHERE)) {
            dieBeforeFounding(cluster, 4);
            cluster.ask("a drain", commands -> commands.drain(new Drain(4, -1, false)), () -> drains(cluster, 4));
            cluster.run("node 4 to be empty", () -> held(cluster, 4) == 0 && cluster.isSettled());
            assertThat(phase(cluster, 4)).isEqualTo(GroupPhase.LOST);
            cluster.changeNode(4, "", false);
            cluster.run("node 4 to have left", () -> cluster.voters(0).equals(List.of(1, 2, 3)));
            join(cluster, 5);
            cluster.run("a group for node 5", () -> isFormed(cluster, 4) && cluster.isSettled());
            assertThat(cluster.told(5).home()).isEqualTo(5);
            cluster.assertWorks(5);
        }
    }

    @Test
    void aNodeThatJoinsGetsAGroupThoughAnotherOneDiedBeforeItFoundedIts() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, EVERYWHERE)) {
            dieBeforeFounding(cluster, 4);
            join(cluster, 5);
            cluster.run("a group for node 5", () -> isFormed(cluster, 4));
            assertThat(cluster.told(5).home()).isEqualTo(5);
            cluster.assertWorks(5);
            cluster.start(4);
            cluster.run("the group of node 4", () -> isFormed(cluster, 5) && cluster.isSettled());
        }
    }

    /** The remaining nodes host a parked group, and one of them may also fail permanently. */
    @Test
    void theDeathOfANodeThatKeepsAParkedGroupHoldsNoReplacementUp() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, EVERYWHERE)) {
            join(cluster, 4);
            cluster.run("four groups", () -> isFormed(cluster, 4) && cluster.isSettled());
            cluster.ask("a drain", commands -> commands.drain(new Drain(4, -1, false)), () -> drains(cluster, 4));
            cluster.run("node 4 to be empty", () -> held(cluster, 4) == 0 && cluster.isSettled());
            cluster.changeNode(4, "", false);
            cluster.run("node 4 to have left", () -> cluster.voters(0).equals(List.of(1, 2, 3)));
            cluster.kill(4);
            cluster.kill(1);
            join(cluster, 5);
            cluster.ask("a replacement", commands -> commands.drain(new Drain(1, 5, false)), () -> drains(cluster, 1));
            cluster.run("node 1 to be empty", () -> held(cluster, 1) == 0 && cluster.isSettled());
            assertThat(groups(cluster)).extracting(GroupReplicas::phase).doesNotContain(GroupPhase.LOST);
        }
    }

    /** Earlier entries refer to the old storage and could make the node bootstrap a group that already exists. */
    @Test
    void aNodeOnAnotherDiskHeedsGroup0OnceTheMembersThatNameTheDiskAreApplied() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, EVERYWHERE)) {
            join(cluster, 4);
            cluster.run("four groups", () -> isFormed(cluster, 4) && cluster.isSettled());
            cluster.kill(4);
            cluster.changeNode(4, "", true);
            cluster.run("node 4 to have left", () -> cluster.voters(0).equals(List.of(1, 2, 3)));
            cluster.replaceDisk(4);
            cluster.changeNode(4, "host:4", false);
            cluster.start(4);
            RaftGroup metadata = cluster.at(4).raft(0);
            assertThat(new DiskOfNode(metadata, () -> Long.MAX_VALUE).getAsBoolean())
                    .as("before the membership contains the new storage id")
                    .isFalse();
            cluster.run("node 4 in group 4", () -> cluster.voters(4).contains(4) && cluster.isSettled());
            long named = metadata.configurationIndex();
            assertThat(new DiskOfNode(metadata, () -> named - 1).getAsBoolean()).isFalse();
            assertThat(new DiskOfNode(metadata, () -> named).getAsBoolean()).isTrue();
            cluster.assertWorks(4);
        }
    }

    private static void dieBeforeFounding(PlacementCluster cluster, int node) throws Exception {
        cluster.changeNode(node, "host:" + node, false);
        cluster.start(node);
        cluster.run("a group for node " + node, () -> groups(cluster).size() == node);
        cluster.kill(node);
        assertThat(cluster.told(node).isReported()).isFalse();
    }

    /** The metadata group cannot tell whether the group's leader has started to add the node. */
    @Test
    void aWishThatIsTakenBackAtOnceLeavesNoNodeNamed() throws Exception {
        PlacementRules rules = new PlacementRules(3, false, 1, 0, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, rules)) {
            join(cluster, 4);
            cluster.run("the initial placement to settle", cluster::isSettled);
            long index = cluster.told(1).configurationIndex();
            cluster.decider().commands().want(new PlacementPlan.Want(1, index, List.of(1, 2, 4)), true);
            cluster.decider().commands().want(new PlacementPlan.Want(1, index, List.of(1, 2, 3)), true);
            cluster.run("both assignments", () -> groups(cluster).getFirst().isPinned());
            assertThat(cluster.told(1).wanted()).containsExactly(1, 2, 3);
            cluster.run("node 4 to be free", () -> held(cluster, 4) == 0 && cluster.isSettled());
            cluster.assertSameRecord();
        }
    }

    @Test
    void aPlanThatLandsBehindAWishOfAPersonDoesNotReplaceIt() throws Exception {
        PlacementRules rules = new PlacementRules(PlacementPlan.EVERY_NODE, false, 1, 0, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, rules)) {
            cluster.run("the initial placement to settle", cluster::isSettled);
            PlacementNode decider = cluster.decider();
            long index = cluster.told(1).configurationIndex();
            decider.aheadOfNextPlan(() ->
                    decider.commands().want(new PlacementPlan.Want(1, index, List.of(1, 2)), true));
            join(cluster, 4);
            cluster.run("the operator's assignment", () -> groups(cluster).getFirst().wanted().size() != 3);
            cluster.pass(1_000);
            cluster.run("replicas to match the target", cluster::isSettled);
            assertThat(cluster.told(1).isPinned()).isTrue();
            assertThat(cluster.told(1).voters()).containsExactly(1, 2);
        }
    }

    private static void join(PlacementCluster cluster, int node) throws Exception {
        cluster.changeNode(node, "host:" + node, false);
        cluster.start(node);
        cluster.run("node " + node + " to become a metadata voter", () -> cluster.voters(0).contains(node));
    }

    private static List<GroupReplicas> groups(PlacementCluster cluster) {
        int leader = cluster.leader(0);
        return leader < 0 ? List.of() : cluster.at(leader).cluster().replicas().groups();
    }

    private static boolean isFormed(PlacementCluster cluster, int count) {
        return groups(cluster).stream()
                        .filter(group -> group.phase() == GroupPhase.SERVING)
                        .count()
                == count;
    }

    private static GroupPhase phase(PlacementCluster cluster, int groupId) {
        return groups(cluster).stream()
                .filter(group -> group.groupId() == groupId)
                .map(GroupReplicas::phase)
                .findFirst()
                .orElse(GroupPhase.FORMING);
    }

    private static int held(PlacementCluster cluster, int node) {
        List<GroupReplicas> groups = groups(cluster);
        return groups.isEmpty()
                ? -1
                : (int) groups.stream().filter(group -> group.names(node)).count();
    }

    private static boolean drains(PlacementCluster cluster, int node) {
        int leader = cluster.leader(0);
        return leader > 0 && cluster.at(leader).cluster().replicas().isDraining(node);
    }
}
