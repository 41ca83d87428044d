package io.grape.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataMembershipReconciler;
import io.grape.cluster.rebalance.RebalanceSettings;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.ShardGroup;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaPlanner;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests group and replica placement as nodes join, drain, leave and fail. */
class PlacementControllerTest {
    private static final long TIMEOUT_NS = 100_000_000;
    private static final PlacementPolicy FULL_REPLICATION =
            new PlacementPolicy(ReplicaPlanner.ALL_NODES, Layout.PARTITIONED, 5, 0, TIMEOUT_NS);
    private static final PlacementPolicy THREE_REPLICAS = new PlacementPolicy(3, Layout.PARTITIONED, 5, 0, TIMEOUT_NS);

    @TempDir
    private Path directory;

    @Test
    void metadataGroupSurvivesLeaderCrashOnceThirdNodeIsReportedAsVoter() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 2, 1, FULL_REPLICATION)) {
            cluster.changeNode(3, "localhost:3", false);
            PlacementNode leader = cluster.metadataLeader();
            Supplier<ReplicaRole> thirdNodeRole = () -> MetadataMembershipReconciler.roles(
                            leader.raft(0), leader.cluster().nodes())
                    .get(3);
            assertThat(thirdNodeRole.get()).isEqualTo(ReplicaRole.LEARNER);
            cluster.start(3);
            cluster.runUntil("a third voter", () -> thirdNodeRole.get() == ReplicaRole.VOTER);
            cluster.kill(leader.nodeId());
            cluster.assertCommits(0);
        }
    }

    @Test
    void placementIsNotReportedAsSettledWhileAGroupLacksAReplica() throws Exception {
        // A group that is still changing when the third node joins gets its third replica in a later assignment.
        for (int delayMs = 0; delayMs < 1_000; delayMs += 100) {
            try (PlacementCluster cluster =
                    new PlacementCluster(directory.resolve("" + delayMs), 1, 1, THREE_REPLICAS)) {
                cluster.changeNode(2, "host:2", false);
                cluster.start(2);
                cluster.advance(delayMs);
                cluster.start(3);
                cluster.changeNode(3, "host:3", false);
                PlacementNode leader = cluster.metadataLeader();
                Supplier<List<GroupReplicas>> reported = () -> THREE_REPLICAS
                        .plannedView(leader.raft(0), leader.cluster(), cluster.nowNs())
                        .groups();

                cluster.runUntil(
                        "a settled report",
                        () -> cluster.voters(0).contains(3)
                                && reported.get().stream().allMatch(GroupReplicas::isConverged));

                assertThat(reported.get())
                        .as("joined %d ms later", delayMs)
                        .allSatisfy(group -> assertThat(group.voters()).containsExactly(1, 2, 3));
            }
        }
    }

    @Test
    void homeNodeReportsNewGroupBeforeIdling() throws Exception {
        // The reconciler could idle only if all its other groups are settled, which depends on the start time.
        for (int delayMs = 0; delayMs < 200; delayMs += 40) {
            try (PlacementCluster cluster =
                    new PlacementCluster(directory.resolve("" + delayMs), 1, 1, FULL_REPLICATION)) {
                cluster.changeNode(2, "localhost:2", false);
                cluster.advance(delayMs);
                cluster.start(2);
                cluster.runUntil("a leader of the new group", () -> cluster.leader(2) == 2);
                cluster.advance(200);
                assertThat(cluster.placement(2).isReported())
                        .as("started %d ms late", delayMs)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1", "3", "5"})
    void oneGroupIsKeptUntilNodesOutnumberReplicas(int replicas) throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 1, automatic(replicas), true)) {
            for (int node = 2; node <= replicas; node++) {
                join(cluster, node);
            }
            cluster.advance(3_000);
            assertThat(groups(cluster)).hasSize(1);
            assertThat(cluster.voters(1)).hasSize(replicas);

            int nodes = replicas + 1;
            join(cluster, nodes);
            ClusterState state = cluster.node(1).cluster();
            cluster.runUntil(
                    "shards in the last group",
                    () -> shardCount(cluster, nodes) > 0 && !state.rebalance().isRunning());
            assertThat(state.rebalance().runId()).as("no shard migrates twice").isOne();
            assertThat(IntStream.rangeClosed(1, nodes).map(node -> replicaCount(cluster, node)))
                    .containsOnly(replicas);
        }
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void replacingAFailedNodeKeepsTheNumberOfGroups(int groups) throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, groups, automatic(3))) {
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            cluster.kill(1);
            cluster.advance(500);
            join(cluster, 4);
            int leader = cluster.metadataLeader().nodeId();
            cluster.kill(leader);
            cluster.start(leader);
            cluster.advance(3_000);
            cluster.proposeUntil(
                    "a replacement", commands -> commands.drain(new Drain(1, 4, false)), () -> isDraining(cluster, 1));
            cluster.runUntil("node 1 to be empty", () -> replicaCount(cluster, 1) == 0 && cluster.isSettled());

            assertThat(groups(cluster))
                    .filteredOn(group -> group.phase() == GroupPhase.SERVING)
                    .extracting(GroupReplicas::homeNodeId)
                    .hasSize(groups)
                    .doesNotContain(1);
        }
    }

    @Test
    void joiningNodesTakeFullCopiesUntilTheClusterIsPartitionedAndAgainAfterwards() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, manual(0), true)) {
            join(cluster, 4);
            join(cluster, 5);
            awaitFullCopies(cluster, 5);
            assertThat(groups(cluster)).hasSize(1);
            assertThat(cluster.voters(1)).containsExactlyInAnyOrder(1, 2, 3);

            setLayout(cluster, Layout.PARTITIONED);
            cluster.runUntil("shards in the last group", () -> shardCount(cluster, 5) > 0 && cluster.isSettled());
            assertThat(groups(cluster))
                    .allMatch(group ->
                            group.voters().size() == 3 && group.learners().isEmpty());

            setLayout(cluster, Layout.FULL_COPIES);
            awaitFullCopies(cluster, 5);
            cluster.assertMetadataConverges();
        }
    }

    @ParameterizedTest
    @CsvSource({"1", "4"})
    void failedVoterOrNonVoterIsDrainedAndGetsACopyWhenItReturns(int failed) throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, manual(2_000_000_000L), true)) {
            join(cluster, 4);
            awaitFullCopies(cluster, 4);

            cluster.kill(failed);
            cluster.runUntil(
                    "the failed node to be empty", () -> replicaCount(cluster, failed) == 0 && cluster.isSettled());
            assertThat(cluster.voters(1)).hasSize(3).doesNotContain(failed);

            cluster.start(failed);
            awaitFullCopies(cluster, 4);
            assertThat(groups(cluster)).hasSize(1);
        }
    }

    @Test
    void mergedGroupWithoutAQuorumDoesNotBlockADrain() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 5, 5, manual(0), true)) {
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            cluster.advance(3_000);
            setLayout(cluster, Layout.FULL_COPIES);
            awaitFullCopies(cluster, 5);
            GroupReplicas serving = groups(cluster).stream()
                    .filter(group -> group.phase() == GroupPhase.SERVING)
                    .findAny()
                    .orElseThrow();
            List<Integer> failed = serving.nonVoters();
            assertThat(groups(cluster)).anyMatch(group -> group.voters().containsAll(failed));

            failed.forEach(cluster::kill);
            int drained = failed.getFirst();
            cluster.proposeUntil(
                    "a drain",
                    commands -> commands.drain(new Drain(drained, -1, false)),
                    () -> isDraining(cluster, drained));
            cluster.runUntil("the drained node to be empty", () -> replicaCount(cluster, drained) == 0);
        }
    }

    @Test
    void clusterOfAnEarlierReleaseIsStillDividedByItsFourthNode() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, manual(0), true)) {
            awaitFullCopies(cluster, 3);
            setLayout(cluster, Layout.AUTOMATIC);
            join(cluster, 4);
            cluster.runUntil("a group per node", () -> hasServingGroups(cluster, 4));
        }
    }

    @ParameterizedTest
    @CsvSource({"PARTITIONED", "AUTOMATIC", "FIXED"})
    void settingsOfTheLeaderDoNotOverrideTheCommittedLayout(Layout initial) throws Exception {
        var policy = new PlacementPolicy(3, initial, 6, 0, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, policy, true)) {
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            cluster.advance(3_000);
            setLayout(cluster, Layout.FULL_COPIES);
            cluster.advance(3_000);
            assertThat(cluster.node(1).cluster().layout()).isEqualTo(Layout.FULL_COPIES);
            awaitFullCopies(cluster, 3);
        }
    }

    private static void setLayout(PlacementCluster cluster, Layout layout) throws Exception {
        ClusterState state = cluster.node(1).cluster();
        cluster.proposeUntil(
                "the layout " + layout, commands -> commands.setLayout(layout), () -> state.layout() == layout);
    }

    private static void awaitFullCopies(PlacementCluster cluster, int nodes) throws Exception {
        cluster.runUntil(nodes + " full copies", () -> {
            int leader = cluster.leader(0);
            if (leader < 0 || !cluster.isSettled()) {
                return false;
            }
            List<ShardGroup> listed = cluster.node(leader).cluster().table().groups();
            return listed.size() == 2
                    && listed.getLast().members().size() == nodes
                    && listed.getLast().voters().size() == 3;
        });
    }

    private static PlacementPolicy manual(long replaceAfterNs) {
        return new PlacementPolicy(3, Layout.FULL_COPIES, 6, replaceAfterNs, TIMEOUT_NS);
    }

    private static PlacementPolicy automatic(int replicas) {
        return new PlacementPolicy(replicas, Layout.AUTOMATIC, 6, 0, TIMEOUT_NS);
    }

    @Test
    void everyNodeOfTwelveHasOneGroupAndThreeReplicas() throws Exception {
        PlacementPolicy policy = new PlacementPolicy(3, Layout.PARTITIONED, 12, 0, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 4, policy, true)) {
            for (int node = 2; node <= 12; node++) {
                cluster.start(node);
                cluster.changeNode(node, "host:" + node, false);
            }
            ClusterState state = cluster.node(1).cluster();
            cluster.runUntil(
                    "shards in twelve groups",
                    () -> IntStream.range(0, PlacementCluster.SHARDS)
                                    .map(state.table()::groupOf)
                                    .distinct()
                                    .count()
                            == 12);
            assertThat(cluster.nowNs()).as("no cool-down after a join").isLessThan(PlannerLimits.DEFAULT.coolDownNs());
            List<GroupReplicas> groups = state.replicas().groups();
            assertThat(groups).extracting(GroupReplicas::homeNodeId).hasSize(12).doesNotHaveDuplicates();
            assertThat(state.nodes())
                    .allSatisfy(node -> assertThat(groups)
                            .filteredOn(group -> group.voters().contains(node))
                            .hasSize(3));
        }
    }

    @Test
    void largeGroupsAreSeparatedOnceMeasurementsHaveSettled() throws Exception {
        var settings = new RebalanceSettings(new PlannerLimits(0.1, 0.05, 0.05, 3 * TIMEOUT_NS), true);
        PlacementPolicy policy = new PlacementPolicy(1, Layout.FIXED, 4, 0, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 2, 4, policy, settings)) {
            long[] bytes = new long[PlacementCluster.SHARDS];
            Arrays.setAll(bytes, shard -> cluster.initialTable().groupOf(shard) % 2 == 1 ? 1 << 30 : 1 << 20);
            cluster.setStats(new UnitStats(new double[bytes.length], bytes));
            cluster.advance(4_500);
            assertThat(cluster.voters(1)).containsExactly(1).isEqualTo(cluster.voters(3));
            cluster.advance(8_000);
            assertThat(List.of(cluster.voters(1), cluster.voters(3))).containsExactlyInAnyOrder(List.of(1), List.of(2));
        }
    }

    @Test
    void automaticRunNeedsDeviationHealthyReplicasAndSettledLoad() throws Exception {
        var settings = new RebalanceSettings(new PlannerLimits(0.1, 0.05, 0.05, 5 * TIMEOUT_NS), true);
        PlacementPolicy policy = new PlacementPolicy(1, Layout.FIXED, 2, 0, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 2, policy, settings)) {
            ClusterState state = cluster.node(1).cluster();
            overloadFirstGroup(cluster, 0.09);
            cluster.advance(12_000);
            assertThat(state.rebalance().runId()).as("below the threshold").isZero();
            overloadFirstGroup(cluster, 0.11);
            cluster.setUnderReplicated(1);
            cluster.advance(3_000);
            assertThat(state.rebalance().runId()).as("a replica is down").isZero();
            cluster.setUnderReplicated(0);
            cluster.runUntil(
                    "a finished run",
                    () -> state.rebalance().runId() == 1 && !state.rebalance().isRunning());
            overloadFirstGroup(cluster, 0.5);
            cluster.advance(6_000);
            assertThat(state.rebalance().runId()).as("shards have just moved").isOne();
            cluster.runUntil("a second run", () -> state.rebalance().runId() == 2);
        }
    }

    private static void overloadFirstGroup(PlacementCluster cluster, double excess) {
        double[] loads = new double[PlacementCluster.SHARDS];
        Arrays.setAll(loads, shard -> cluster.node(1).cluster().table().groupOf(shard) == 1 ? 1 + excess : 1 - excess);
        cluster.setStats(new UnitStats(loads, new long[loads.length]));
    }

    @Test
    void initialMembersBeyondVoterLimitAreAdded() throws Exception {
        try (PlacementCluster cluster =
                new PlacementCluster(directory, 11, 1, new PlacementPolicy(3, Layout.FIXED, 1, 0, TIMEOUT_NS))) {
            cluster.runUntil(
                    "the last member to be added",
                    () -> cluster.node(11).cluster().nodes().size() == 11);
            cluster.assertMetadataConverges();
        }
    }

    @Test
    void singleNodeGrowsToFiveAndEachLeadsItsHomeGroup() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 1, FULL_REPLICATION)) {
            for (int node = 2; node <= 5; node++) {
                join(cluster, node);
            }
            cluster.runUntil("five groups on five nodes", () -> hasServingGroups(cluster, 5) && cluster.isSettled());
            for (int group = 1; group <= 5; group++) {
                assertThat(cluster.placement(group).homeNodeId()).isEqualTo(group);
                assertThat(cluster.voters(group)).containsExactly(1, 2, 3, 4, 5);
            }
            cluster.runUntil(
                    "each node to lead its home group",
                    () -> IntStream.rangeClosed(1, 5).allMatch(node -> cluster.leader(node) == node));
            assertThat(cluster.metadataLeader().cluster().table().groups()).hasSize(6);
            for (int group = 0; group <= 5; group++) {
                cluster.assertCommits(group);
            }
            cluster.assertMetadataConverges();
        }
    }

    @Test
    void redistributesReplicasOnJoinDrainAndRemoval() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, THREE_REPLICAS)) {
            join(cluster, 4);
            cluster.runUntil("four groups", () -> hasServingGroups(cluster, 4) && cluster.isSettled());
            assertThat(IntStream.rangeClosed(1, 4).map(node -> replicaCount(cluster, node)))
                    .containsOnly(3);
            cluster.proposeUntil(
                    "a drain", commands -> commands.drain(new Drain(1, -1, false)), () -> isDraining(cluster, 1));
            cluster.runUntil("node 1 to be empty", () -> replicaCount(cluster, 1) == 0 && cluster.isSettled());
            assertThat(cluster.placement(1).voters()).doesNotContain(1);
            for (int group = 2; group <= 4; group++) {
                assertThat(cluster.placement(group).voters()).hasSize(3).doesNotContain(1);
            }
            cluster.runUntil("the shards of group 1 to migrate", () -> phase(cluster, 1) == GroupPhase.PARKED);
            assertThat(cluster.metadataLeader().cluster().table().groups()).hasSize(4);
            cluster.changeNode(1, "", false);
            cluster.runUntil(
                    "node 1 to leave the metadata group",
                    () -> !cluster.voters(0).isEmpty() && !cluster.voters(0).contains(1));
            cluster.kill(1);
            for (int group = 0; group <= 4; group++) {
                cluster.assertCommits(group);
            }
            cluster.runUntil("the drain record to be deleted", () -> !isDraining(cluster, 1));
        }
    }

    @Test
    void groupOfRemovedNodeIsParkedAndReusedByNextNode() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 1, FULL_REPLICATION)) {
            join(cluster, 2);
            cluster.runUntil("two groups", () -> hasServingGroups(cluster, 2) && cluster.isSettled());
            cluster.changeNode(2, "", true);
            cluster.runUntil(
                    "group 2 to be parked", () -> phase(cluster, 2) == GroupPhase.PARKED && cluster.isSettled());
            cluster.runUntil("node 2 to have left", () -> cluster.voters(0).equals(List.of(1)));
            assertThat(cluster.placement(2).voters()).containsExactly(1);
            assertThat(cluster.metadataLeader().cluster().table().groups()).hasSize(2);
            cluster.kill(2);
            join(cluster, 3);
            cluster.runUntil("group 2 to serve again", () -> hasServingGroups(cluster, 2) && cluster.isSettled());
            assertThat(cluster.placement(2).homeNodeId()).isEqualTo(3);
            cluster.assertCommits(2);
        }
    }

    @Test
    void newGroupReceivesShardsAutomatically() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 1, 1, FULL_REPLICATION, true)) {
            join(cluster, 2);
            cluster.runUntil("two groups", () -> hasServingGroups(cluster, 2) && cluster.isSettled());
            cluster.runUntil("half of the shards", () -> shardCount(cluster, 2) == PlacementCluster.SHARDS / 2);
            cluster.assertMetadataConverges();
        }
    }

    private static long shardCount(PlacementCluster cluster, int groupId) {
        int leader = cluster.leader(0);
        return leader < 0
                ? 0
                : IntStream.range(0, PlacementCluster.SHARDS)
                        .filter(shard -> cluster.node(leader).cluster().table().groupOf(shard) == groupId)
                        .count();
    }

    @Test
    void cancelledDrainRestoresReplicas() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, FULL_REPLICATION)) {
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            cluster.proposeUntil(
                    "a drain", commands -> commands.drain(new Drain(2, -1, false)), () -> isDraining(cluster, 2));
            cluster.runUntil("node 2 to be empty", () -> replicaCount(cluster, 2) == 0 && cluster.isSettled());
            assertThat(cluster.leader(2)).isNotEqualTo(2);
            cluster.proposeUntil(
                    "drain cancellation", commands -> commands.cancelDrain(2), () -> !isDraining(cluster, 2));
            cluster.runUntil(
                    "node 2 to host all groups again", () -> replicaCount(cluster, 2) == 3 && cluster.isSettled());
            cluster.runUntil("group 2 to serve again", () -> phase(cluster, 2) == GroupPhase.SERVING);
        }
    }

    @Test
    void replacesFailedNode() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, THREE_REPLICAS)) {
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            cluster.kill(2);
            join(cluster, 4);
            cluster.proposeUntil(
                    "a replacement", commands -> commands.drain(new Drain(2, 4, false)), () -> isDraining(cluster, 2));
            cluster.runUntil(
                    "node 4 to replace node 2",
                    () -> replicaCount(cluster, 2) == 0 && replicaCount(cluster, 4) >= 3 && cluster.isSettled());
            cluster.changeNode(2, "", true);
            cluster.runUntil("node 2 to have left", () -> cluster.voters(0).equals(List.of(1, 3, 4)));
            for (int group = 0; group <= 3; group++) {
                cluster.assertCommits(group);
            }
        }
    }

    @Test
    void unreachableNodeIsDrainedAndCanRecover() throws Exception {
        PlacementPolicy policy = new PlacementPolicy(3, Layout.FIXED, 2, 2_000_000_000L, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 2, policy)) {
            join(cluster, 4);
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            cluster.runUntil("leaders", () -> cluster.leader(1) > 0 && cluster.leader(2) > 0);
            int failedNode = 2;
            cluster.kill(failedNode);
            cluster.advance(1_000);
            assertThat(isDraining(cluster, failedNode)).as("after one second").isFalse();
            cluster.runUntil("node 2 to be empty", () -> replicaCount(cluster, failedNode) == 0 && cluster.isSettled());
            assertThat(cluster.voters(1)).hasSize(3);
            cluster.start(failedNode);
            cluster.runUntil("the drain to end", () -> !isDraining(cluster, failedNode));
            cluster.runUntil(
                    "the recovered node to receive replicas",
                    () -> replicaCount(cluster, failedNode) > 0 && cluster.isSettled());
        }
    }

    /** The later failures hit voters of the group that was parked after the first one. */
    @Test
    void survivorsOfPermanentFailuresHoldEqualShares() throws Exception {
        PlacementPolicy policy = new PlacementPolicy(3, Layout.PARTITIONED, 12, 2_000_000_000L, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 7, 7, policy, true)) {
            List<Integer> running = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6, 7));
            awaitEqualShares(cluster, running);
            for (int failures = 0; failures < 3; failures++) {
                int failed = failures == 0 ? 7 : cluster.placement(7).voters().getFirst();
                cluster.kill(failed);
                running.remove(Integer.valueOf(failed));
                cluster.runUntil("node " + failed + " to be empty", () -> replicaCount(cluster, failed) == 0);
                awaitEqualShares(cluster, running);
            }
            assertThat(cluster.voters(7)).hasSize(3);

            cluster.start(7);
            running.add(7);
            awaitEqualShares(cluster, running);
        }
    }

    private static void awaitEqualShares(PlacementCluster cluster, List<Integer> nodes) throws Exception {
        cluster.runUntil(
                "one group and three replicas with shards for each of " + nodes,
                () -> hasServingGroups(cluster, nodes.size())
                        && cluster.isSettled()
                        && nodes.stream()
                                .allMatch(node -> groups(cluster).stream()
                                                .filter(group -> group.voters().contains(node)
                                                        && shardCount(cluster, group.groupId()) > 0)
                                                .count()
                                        == 3));
    }

    /** With one node down, three voters still have a quorum, but the two left after the drain would not. */
    @Test
    void drainPreservesQuorumWhileAnotherNodeIsDown() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, FULL_REPLICATION)) {
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            cluster.kill(2);
            cluster.advance(500);
            cluster.proposeUntil(
                    "a drain", commands -> commands.drain(new Drain(3, -1, false)), () -> isDraining(cluster, 3));
            cluster.advance(1_000);
            for (int group = 0; group <= 3; group++) {
                cluster.assertCommits(group);
            }
            cluster.start(2);
            cluster.runUntil("node 3 to be empty", () -> replicaCount(cluster, 3) == 0 && cluster.isSettled());
        }
    }

    /** The failed node must be removed first, because the quorum depends on the healthy one. */
    @Test
    void drainsHealthyAndFailedNodeTogether() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, FULL_REPLICATION)) {
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            cluster.kill(3);
            cluster.advance(500);
            cluster.metadataLeader().commands().drain(new Drain(2, -1, false));
            cluster.metadataLeader().commands().drain(new Drain(3, -1, false));
            cluster.runUntil(
                    "nodes 2 and 3 to be empty", () -> replicaCount(cluster, 2) + replicaCount(cluster, 3) == 0);
            cluster.assertCommits(1);
        }
    }

    /** The drain starts when the node's home group has been created but not yet reported. */
    @Test
    void nodeThatCrashesBeforeGroupBootstrapIsDrainedAfterRestart() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, FULL_REPLICATION)) {
            crashBeforeBootstrap(cluster, 4);
            cluster.proposeUntil(
                    "a drain", commands -> commands.drain(new Drain(4, -1, false)), () -> isDraining(cluster, 4));
            cluster.advance(1_000);
            cluster.start(4);
            cluster.runUntil("node 4 to be empty", () -> replicaCount(cluster, 4) == 0 && cluster.isSettled());
            cluster.changeNode(4, "", false);
            cluster.runUntil("node 4 to have left", () -> cluster.voters(0).equals(List.of(1, 2, 3)));
            cluster.kill(4);
            join(cluster, 5);
            cluster.runUntil("group 4 to serve", () -> hasServingGroups(cluster, 4) && cluster.isSettled());
            assertThat(cluster.placement(4).homeNodeId()).isEqualTo(5);
            cluster.assertCommits(4);
        }
    }

    @Test
    void nodeThatFailsPermanentlyBeforeGroupBootstrapIsDrained() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, FULL_REPLICATION)) {
            crashBeforeBootstrap(cluster, 4);
            cluster.proposeUntil(
                    "a drain", commands -> commands.drain(new Drain(4, -1, false)), () -> isDraining(cluster, 4));
            cluster.runUntil("node 4 to be empty", () -> replicaCount(cluster, 4) == 0 && cluster.isSettled());
            assertThat(phase(cluster, 4)).isEqualTo(GroupPhase.LOST);
            cluster.changeNode(4, "", false);
            cluster.runUntil("node 4 to have left", () -> cluster.voters(0).equals(List.of(1, 2, 3)));
            join(cluster, 5);
            cluster.runUntil("a group for node 5", () -> hasServingGroups(cluster, 4) && cluster.isSettled());
            assertThat(cluster.placement(5).homeNodeId()).isEqualTo(5);
            cluster.assertCommits(5);
        }
    }

    @Test
    void stalledGroupBootstrapDoesNotBlockNextGroup() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, FULL_REPLICATION)) {
            crashBeforeBootstrap(cluster, 4);
            join(cluster, 5);
            cluster.runUntil("a group for node 5", () -> hasServingGroups(cluster, 4));
            assertThat(cluster.placement(5).homeNodeId()).isEqualTo(5);
            cluster.assertCommits(5);
            cluster.start(4);
            cluster.runUntil("the group of node 4", () -> hasServingGroups(cluster, 5) && cluster.isSettled());
        }
    }

    /** The remaining nodes host a parked group, and one of them may also fail permanently. */
    @Test
    void parkedGroupDoesNotBlockReplacementOfFailedNode() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, FULL_REPLICATION)) {
            join(cluster, 4);
            cluster.runUntil("four groups", () -> hasServingGroups(cluster, 4) && cluster.isSettled());
            cluster.proposeUntil(
                    "a drain", commands -> commands.drain(new Drain(4, -1, false)), () -> isDraining(cluster, 4));
            cluster.runUntil("node 4 to be empty", () -> replicaCount(cluster, 4) == 0 && cluster.isSettled());
            cluster.changeNode(4, "", false);
            cluster.runUntil("node 4 to have left", () -> cluster.voters(0).equals(List.of(1, 2, 3)));
            cluster.kill(4);
            cluster.kill(1);
            join(cluster, 5);
            cluster.proposeUntil(
                    "a replacement", commands -> commands.drain(new Drain(1, 5, false)), () -> isDraining(cluster, 1));
            cluster.runUntil("node 1 to be empty", () -> replicaCount(cluster, 1) == 0 && cluster.isSettled());
            assertThat(groups(cluster)).extracting(GroupReplicas::phase).doesNotContain(GroupPhase.LOST);
        }
    }

    /** Earlier entries refer to the old storage and could make the node bootstrap a group that already exists. */
    @Test
    void wipedNodeActsOnMetadataOnlyAfterItsStorageIdIsApplied() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 3, FULL_REPLICATION)) {
            join(cluster, 4);
            cluster.runUntil("four groups", () -> hasServingGroups(cluster, 4) && cluster.isSettled());
            cluster.kill(4);
            cluster.changeNode(4, "", true);
            cluster.runUntil("node 4 to have left", () -> cluster.voters(0).equals(List.of(1, 2, 3)));
            cluster.replaceStorage(4);
            cluster.changeNode(4, "host:4", false);
            cluster.start(4);
            RaftGroup metadata = cluster.node(4).raft(0);
            assertThat(new StorageIdentityCheck(metadata, () -> Long.MAX_VALUE).getAsBoolean())
                    .as("before the membership contains the new storage id")
                    .isFalse();
            cluster.runUntil("node 4 in group 4", () -> cluster.voters(4).contains(4) && cluster.isSettled());
            long configurationIndex = metadata.configurationIndex();
            assertThat(new StorageIdentityCheck(metadata, () -> configurationIndex - 1).getAsBoolean())
                    .isFalse();
            assertThat(new StorageIdentityCheck(metadata, () -> configurationIndex).getAsBoolean())
                    .isTrue();
            cluster.assertCommits(4);
        }
    }

    @Test
    void nodeKeepsItsAssignmentsWhileItIsAddedToTheMetadataGroupAgain() throws Exception {
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, FULL_REPLICATION)) {
            cluster.changeNode(4, "host:4", false);
            cluster.advance(600);
            RaftGroup metadata = cluster.metadataLeader().raft(0);
            // Remove the node as a repair does, at every phase of the planner's 200 ms cycle.
            for (int removal = 0; removal < 200; removal++) {
                metadata.changeMembership(
                        Membership.of(List.of(1, 2, 3), List.of()), metadata.configurationIndex(), cluster.nowNs());
                cluster.advance(100);
                assertThat(cluster.placement(1).desiredVoters()).contains(4);
                cluster.advance(101);
            }
        }
    }

    private static void crashBeforeBootstrap(PlacementCluster cluster, int node) throws Exception {
        cluster.changeNode(node, "host:" + node, false);
        cluster.start(node);
        cluster.runUntil("a group for node " + node, () -> groups(cluster).size() == node);
        cluster.kill(node);
        assertThat(cluster.placement(node).isReported()).isFalse();
    }

    /** The metadata group cannot tell whether the group's leader has started to add the node. */
    @Test
    void revertedAssignmentReleasesNode() throws Exception {
        PlacementPolicy policy = new PlacementPolicy(3, Layout.FIXED, 1, 0, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, policy)) {
            join(cluster, 4);
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            long index = cluster.placement(1).configurationIndex();
            cluster.metadataLeader().commands().assign(new ReplicaPlanner.Assignment(1, index, List.of(1, 2, 4)), true);
            cluster.metadataLeader().commands().assign(new ReplicaPlanner.Assignment(1, index, List.of(1, 2, 3)), true);
            cluster.runUntil(
                    "both assignments", () -> groups(cluster).getFirst().isPinned());
            assertThat(cluster.placement(1).desiredVoters()).containsExactly(1, 2, 3);
            cluster.runUntil("node 4 to be free", () -> replicaCount(cluster, 4) == 0 && cluster.isSettled());
            cluster.assertMetadataConverges();
        }
    }

    @Test
    void stalePlanDoesNotOverrideOperatorAssignment() throws Exception {
        PlacementPolicy policy = new PlacementPolicy(ReplicaPlanner.ALL_NODES, Layout.FIXED, 1, 0, TIMEOUT_NS);
        try (PlacementCluster cluster = new PlacementCluster(directory, 3, 1, policy)) {
            cluster.runUntil("the initial placement to settle", cluster::isSettled);
            PlacementNode leader = cluster.metadataLeader();
            long index = cluster.placement(1).configurationIndex();
            leader.runBeforeNextPlan(() ->
                    leader.commands().assign(new ReplicaPlanner.Assignment(1, index, List.of(1, 2)), true));
            join(cluster, 4);
            cluster.runUntil(
                    "the operator's assignment",
                    () -> groups(cluster).getFirst().desiredVoters().size() != 3);
            cluster.advance(1_000);
            cluster.runUntil("replicas to match the target", cluster::isSettled);
            assertThat(cluster.placement(1).isPinned()).isTrue();
            assertThat(cluster.placement(1).voters()).containsExactly(1, 2);
        }
    }

    private static void join(PlacementCluster cluster, int node) throws Exception {
        cluster.changeNode(node, "host:" + node, false);
        cluster.start(node);
        cluster.runUntil(
                "node " + node + " to become a metadata voter",
                () -> cluster.voters(0).contains(node));
    }

    private static List<GroupReplicas> groups(PlacementCluster cluster) {
        int leader = cluster.leader(0);
        return leader < 0
                ? List.of()
                : cluster.node(leader).cluster().replicas().groups();
    }

    private static boolean hasServingGroups(PlacementCluster cluster, int count) {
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

    private static int replicaCount(PlacementCluster cluster, int node) {
        List<GroupReplicas> groups = groups(cluster);
        return groups.isEmpty()
                ? -1
                : (int) groups.stream().filter(group -> group.references(node)).count();
    }

    private static boolean isDraining(PlacementCluster cluster, int node) {
        int leader = cluster.leader(0);
        return leader > 0 && cluster.node(leader).cluster().replicas().isDraining(node);
    }
}
