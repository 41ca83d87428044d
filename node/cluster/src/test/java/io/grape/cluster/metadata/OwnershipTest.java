package io.grape.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.model.schema.CollectionDefinition;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Tests that a group decides whether to accept a write from its own log alone. */
class OwnershipTest {
    private static final ShardTable TABLE = InitialShardTable.of(64, 3, List.of(1, 2, 3));

    private final List<String> replies = new ArrayList<>();

    private final Replies recorder = new Replies() {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {
            replies.add(correlationId + ": " + changed);
        }

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {
            replies.add(correlationId + ": " + code);
        }
    };

    private final DataStateMachine machine = TestMachines.data((_, _) -> new EmptyStore(), recorder, 10, 10);
    private long index;

    private void apply(Requests request) {
        machine.apply(++index, EntryType.COMMAND.value(), request.buffer(), 0, request.length());
    }

    private void assignShardTo(int groupId) {
        ShardTable table = ShardTable.of(1, new ShardGroup(groupId, ShardGroup.NO_LEADER, List.of(1)));
        machine.shards().load(new OwnedShards(1, table).save());
        machine.shards().onLoaded();
    }

    private void migrate(GroupMigrationAction action) {
        var buffer = new ExpandableArrayBuffer();
        var command = new GroupMigrationCommandEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .action(action)
                .migrationId(1);
        machine.apply(++index, EntryType.COMMAND.value(), buffer, 0, command.limit());
    }

    private void createCollection() {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = new CatalogEntry(
                        7, 2, List.of(CollectionDefinition.of(1, "points", 1, io.grape.model.schema.Metric.DOT)))
                .encode(buffer);
        machine.apply(++index, EntryType.COMMAND.value(), buffer, 0, length);
    }

    @Test
    void notOwnerOutcomeIsRecordedSoLateDuplicateIsNeverApplied() {
        createCollection();
        assignShardTo(2);
        Requests write = new Requests().delete(9, 1, 1, 4);
        apply(write);
        assignShardTo(1);
        apply(new Requests().delete(9, 1, 1, 4));
        assertThat(replies).containsExactly("1: NOT_OWNER", "1: NOT_OWNER");
    }

    @Test
    void migratingOutcomeIsNotRecordedSoWriteCanBeRetried() {
        migrate(GroupMigrationAction.EXPORT_BEGIN);
        migrate(GroupMigrationAction.SEAL);
        createCollection();
        apply(new Requests().delete(9, 1, 1, 4));
        assignShardTo(2);
        apply(new Requests().delete(9, 1, 1, 4));
        assertThat(replies).containsExactly("1: MIGRATING", "1: NOT_OWNER");
    }

    /**
     * After NOT_OWNER the client would resend the write to the new owner, which has no record of the session either
     * and would apply it twice.
     */
    @Test
    void expiredSessionTakesPrecedenceOverNotOwner() {
        createCollection();
        apply(new Requests().delete(9, 1, 1, 4));
        apply(new Requests().timeAdvance(500, 1000));
        apply(new Requests().timeAdvance(500, 1000));
        assignShardTo(2);
        apply(new Requests().delete(9, 1, 1, 4));
        apply(new Requests().withKnownIndex(index).delete(9, 2, 1, 4));
        assertThat(replies).containsExactly("1: 0", "1: SESSION_EXPIRED", "2: NOT_OWNER");
    }

    @Test
    void shardOwnershipMatchesInitialTable() {
        ShardCoverage combined = ShardCoverage.NONE;
        for (int groupId = 1; groupId <= 3; groupId++) {
            OwnedShards owned = new OwnedShards(groupId, TABLE);
            assertThat(owned.readableShards().coverage()).isEqualTo(ShardCoverage.of(TABLE, groupId));
            for (long id = 0; id < 1000; id++) {
                boolean isOwner = TABLE.groupOf(TABLE.shardOf(5, 0, id)) == groupId;
                assertThat(owned.checkOwnership(5, 0, id)).isEqualTo(isOwner ? ErrorCode.OK : ErrorCode.NOT_OWNER);
            }
            combined = new ShardCoverage(
                    combined.count() + owned.readableShards().coverage().count(),
                    combined.hash() + owned.readableShards().coverage().hash());
        }
        ShardCoverage expected = ShardCoverage.NONE;
        for (int shard = 0; shard < TABLE.shardCount(); shard++) {
            expected = expected.with(shard);
        }
        assertThat(combined).isEqualTo(expected);
    }

    @Test
    void versionsIncreaseAcrossOwnersRegardlessOfLogIndex() {
        assertThat(OwnedShards.versionOf(ShardTable.FIRST_EPOCH, 17)).isEqualTo(17);
        long last = OwnedShards.versionOf(2, 1_000_000_000_000L);
        assertThat(OwnedShards.versionOf(3, 1)).isGreaterThan(last);
        assertThat(OwnedShards.versionOf(3, 2)).isGreaterThan(OwnedShards.versionOf(3, 1));
        assertThat(OwnedShards.versionOf(1 << 19, (1L << 44) - 1)).isPositive();
    }

    @Test
    void shardOwnershipSurvivesSnapshot() {
        OwnedShards second = new OwnedShards(2, TABLE);
        OwnedShards loaded = new OwnedShards(1, TABLE);
        assertThat(loaded.hash()).isNotEqualTo(second.hash());
        loaded.load(second.save());
        assertThat(loaded.hash()).isEqualTo(second.hash());
        assertThat(loaded.readableShards()).isEqualTo(second.readableShards());
        assertThat(loaded.save()).isEqualTo(second.save());
        OwnedShards other = new OwnedShards(1, InitialShardTable.of(32, 3, List.of(1)));
        assertThatThrownBy(() -> other.load(second.save())).hasMessageContaining("64 shards");
    }

    @Test
    void shardTableSurvivesSnapshotAndReachesRouter() {
        ClusterState original = new ClusterState(new ShardRouter(TABLE));
        original.install(TABLE.withOwner(0, 1));
        ShardRouter router = new ShardRouter(TABLE);
        ClusterState loaded = new ClusterState(router);
        loaded.load(original.save());
        assertThat(router.table()).isEqualTo(TABLE.withOwner(0, 1));
        assertThat(loaded.hash()).isEqualTo(original.hash());
        assertThat(loaded.save()).isEqualTo(original.save());
    }

    @Test
    void metadataMembersFollowNodeAdditionsAndRemovals() {
        ShardRouter router = new ShardRouter(TABLE);
        ClusterState cluster = new ClusterState(router);
        assertThat(cluster.changeNode(4, "host:4", false)).isEqualTo(ErrorCode.OK);
        assertThat(cluster.registry().isAdded(4)).isTrue();
        assertThat(router.table().epoch()).isEqualTo(TABLE.epoch() + 1);
        assertThat(cluster.nodes()).containsExactly(1, 2, 3, 4);
        assertThat(router.table().groups().get(1).members())
                .as("data group members are chosen by the planner")
                .containsExactly(1, 2, 3);
        assertThat(cluster.changeNode(4, "host:4", false))
                .as("repeated addition")
                .isEqualTo(ErrorCode.OK);
        assertThat(router.table().epoch()).isEqualTo(TABLE.epoch() + 1);
        assertThat(cluster.changeNode(4, "elsewhere:4", false)).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
        assertThat(cluster.changeNode(1, "", false))
                .as("the node still hosts data replicas")
                .isEqualTo(ErrorCode.NODE_NOT_EMPTY);
        assertThat(cluster.nodes()).contains(1);
        assertThat(cluster.changeNode(1, "", true)).isEqualTo(ErrorCode.OK);
        assertThat(cluster.registry().isRemoved(1)).isTrue();
        assertThat(cluster.nodes()).containsExactly(2, 3, 4);
        ClusterState loaded = new ClusterState(new ShardRouter(TABLE));
        loaded.load(cluster.save());
        assertThat(loaded.registry()).isEqualTo(cluster.registry());
        assertThat(loaded.hash()).isEqualTo(cluster.hash());
        assertThat(loaded.changeNode(1, "back:1", false)).isEqualTo(ErrorCode.OK);
        assertThat(loaded.registry().isRemoved(1)).isFalse();
    }
}
