package io.grape.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.codecs.sbe.PlacementCommandEncoder;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.Replies;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Tests the effect of placement commands on the metadata state and the shard table. */
class ClusterReplicasTest {
    private static final ShardTable TABLE = InitialShardTable.of(8, 2, List.of(1, 2, 3));

    private final ShardRouter router = new ShardRouter(TABLE);
    private final ClusterState cluster = new ClusterState(router);
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private long index;

    private void apply(
            PlacementAction action,
            int groupId,
            int nodeId,
            long configurationIndex,
            List<Integer> nodes,
            ReplicaRole role) {
        PlacementCommandEncoder command = new PlacementCommandEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .action(action)
                .isPinned(BooleanType.FALSE)
                .groupId(groupId)
                .nodeId(nodeId)
                .toNodeId(-1)
                .configurationIndex(configurationIndex);
        PlacementCommandEncoder.NodesEncoder nodesEncoder = command.nodesCount(nodes.size());
        nodes.forEach(node -> nodesEncoder.next().nodeId(node).role(role));
        int length = MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength();
        assertThat(cluster.apply(PlacementCommandDecoder.TEMPLATE_ID, ++index, buffer, 0, length))
                .isTrue();
    }

    private void report(int groupId, long configurationIndex, Integer... voters) {
        apply(PlacementAction.REPORT, groupId, -1, configurationIndex, List.of(voters), ReplicaRole.VOTER);
    }

    private GroupReplicas group(int groupId) {
        return Objects.requireNonNull(cluster.replicas().group(groupId));
    }

    private List<Integer> members(int groupId) {
        return router.table().groups().stream()
                .filter(group -> group.groupId() == groupId)
                .map(ShardGroup::members)
                .findFirst()
                .orElse(List.of());
    }

    @Test
    void tableEpochAdvancesOnlyWhenVotersChange() {
        report(1, 5, 3, 2, 1);
        assertThat(router.table().epoch()).isEqualTo(TABLE.epoch());
        apply(PlacementAction.ASSIGN, 1, -1, 5, List.of(1, 2, 4), ReplicaRole.WANTED);
        assertThat(router.table().epoch())
                .as("a new target alone does not change the table")
                .isEqualTo(TABLE.epoch());
        report(1, 6, 1, 2, 4);
        assertThat(members(1)).containsExactly(1, 2, 4);
        assertThat(router.table().epoch()).isEqualTo(TABLE.epoch() + 1);
        assertThat(group(1).isConverged()).isTrue();
    }

    @Test
    void restoreResetsReportedMembersAndKeepsReachableTargets() {
        report(1, 50, 1, 2, 3);
        apply(PlacementAction.ASSIGN, 1, -1, 50, List.of(2), ReplicaRole.WANTED);
        apply(PlacementAction.CREATE_GROUP, 3, 3, 0, List.of(3), ReplicaRole.WANTED);

        cluster.restorePlacement(List.of(1, 2), Map.of(1, 40L, 2, 30L));

        assertThat(members(1)).containsExactly(1, 2);
        assertThat(group(1).configurationIndex()).isEqualTo(40);
        assertThat(group(1).desiredVoters()).containsExactly(2);
        assertThat(group(2).desiredVoters()).containsExactly(1, 2);
        assertThat(group(3).phase()).isEqualTo(GroupPhase.LOST);
    }

    @Test
    void groupIsInTableFromServingUntilParked() {
        apply(PlacementAction.CREATE_GROUP, 3, 3, 0, List.of(3), ReplicaRole.WANTED);
        assertThat(members(3)).isEmpty();
        report(3, 1, 3);
        assertThat(members(3)).containsExactly(3);
        apply(PlacementAction.RETIRE_GROUP, 3, -1, 0, List.of(), ReplicaRole.WANTED);
        assertThat(members(3)).containsExactly(3);
        apply(PlacementAction.PARK_GROUP, 3, -1, 0, List.of(), ReplicaRole.WANTED);
        assertThat(members(3)).isEmpty();
    }

    @Test
    void groupThatOwnsShardsIsNotParked() {
        apply(PlacementAction.RETIRE_GROUP, 2, -1, 0, List.of(), ReplicaRole.WANTED);
        apply(PlacementAction.PARK_GROUP, 2, -1, 0, List.of(), ReplicaRole.WANTED);
        assertThat(group(2).phase()).isEqualTo(GroupPhase.RETIRING);
        apply(PlacementAction.RESUME_GROUP, 2, -1, 0, List.of(), ReplicaRole.WANTED);
        assertThat(group(2).phase()).isEqualTo(GroupPhase.SERVING);
    }

    @Test
    void drainsAndReplicasSurviveMetadataSnapshot() {
        report(1, 5, 1, 2, 3);
        apply(PlacementAction.DRAIN, 0, 2, 0, List.of(), ReplicaRole.WANTED);
        assertThat(cluster.replicas().isDraining(2)).isTrue();
        assertThat(cluster.replicas().usesNode(3)).isTrue();
        ClusterState loaded = new ClusterState(new ShardRouter(TABLE));
        assertThat(loaded.hash()).isNotEqualTo(cluster.hash());
        loaded.load(cluster.save());
        assertThat(loaded.replicas()).isEqualTo(cluster.replicas());
        assertThat(loaded.hash()).isEqualTo(cluster.hash());
        apply(PlacementAction.CANCEL_DRAIN, 0, 2, 0, List.of(), ReplicaRole.WANTED);
        assertThat(cluster.replicas().drains()).isEmpty();
    }

    @Test
    void rejoiningClearsDrainOfRemovedNode() {
        apply(PlacementAction.DRAIN, 0, 2, 0, List.of(), ReplicaRole.WANTED);
        assertThat(cluster.changeNode(2, "host:2", false)).isEqualTo(ErrorCode.OK);
        assertThat(cluster.replicas().isDraining(2))
                .as("the node was never removed")
                .isTrue();
        assertThat(cluster.changeNode(2, "", true)).isEqualTo(ErrorCode.OK);
        assertThat(cluster.replicas().isDraining(2)).isTrue();
        assertThat(cluster.changeNode(2, "host:2", false)).isEqualTo(ErrorCode.OK);
        assertThat(cluster.replicas().isDraining(2)).isFalse();
    }

    @Test
    void nodeHostsGroupsInWhichTableListsItAsVoter() {
        HostedGroups hosted = new HostedGroups(List.of(hosted(0), hosted(1), hosted(2), hosted(3)), router, 3);
        assertThat(hosted.mayServe(1)).isTrue();
        assertThat(hosted.isMember(1)).isTrue();
        assertThat(hosted.isMember(3)).as("not created yet").isFalse();
        assertThat(hosted.mayServe(3)).isTrue();
        report(1, 5, 1, 2);
        assertThat(hosted.mayServe(1)).isFalse();
        assertThat(hosted.isMember(1)).isFalse();
        assertThat(hosted.mayServe(0)).isTrue();
        assertThat(hosted.isMember(0)).isTrue();
        assertThat(hosted.mayServe(99)).isTrue();
        assertThat(hosted.isMember(99)).isFalse();
        HostedGroups fullyReplicated = new HostedGroups(List.of(hosted(0), hosted(1)), router);
        assertThat(fullyReplicated.mayServe(1)).isTrue();
        assertThat(fullyReplicated.isMember(1)).isTrue();
    }

    private static HostedGroup hosted(int groupId) {
        Replies noOpReplies = new Replies() {
            @Override
            public void written(long sessionId, long correlationId, long logIndex, int changed, boolean duplicate) {}

            @Override
            public void rejected(long sessionId, long correlationId, ErrorCode code) {}
        };
        return new HostedGroup(
                groupId,
                TestMachines.data((_, _) -> new EmptyStore(), noOpReplies, 10, 10),
                () -> 0,
                new GroupStatus());
    }
}
