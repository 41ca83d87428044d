package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.cluster.recovery.ClusterRecovery;
import io.grape.durability.checkpoint.StateCapture;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.state.StateCodec;
import io.grape.store.state.StateLimits;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.StoreFactory;
import io.grape.store.testing.IgnoredReplies;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests recoveries in which a shard migrated between the checkpoints of different groups. */
class RecoverDuringMigrationTest {
    private static final ShardTable BEFORE = InitialShardTable.of(64, 2, List.of(1));
    /** Shard table after shard 2 migrated from group 1 to group 2. */
    private static final ShardTable AFTER = BEFORE.withOwner(2, 2);

    @TempDir
    Path directory;

    private Path data;

    @BeforeEach
    void checkpointMetadataAfterMigration() {
        data = directory.resolve("data");
        checkpoint(
                0,
                100,
                new MetadataStateMachine(
                                new ClusterState(new ShardRouter(AFTER)), new IgnoredReplies(), StateLimits.INITIAL)
                        .save());
    }

    /** Every group has rows of the shard, as many as its id. They are hidden unless it owns the shard. */
    private void checkpoint(int groupId, long index, OwnedShards shards) {
        Path parent = StoredCheckpoints.directories(data, groupId).collections();
        StoreFactory stores = (id, columns) -> new MappedStore(
                PointStore.create(PointStoreConfig.of(parent.resolve(Integer.toString(id)), columns, 8 << 20)));
        try (var machine = new DataStateMachine(stores, new IgnoredReplies(), StateLimits.INITIAL, shards)) {
            machine.setCatalog(new CatalogEntry(7, 2, List.of(CollectionDefinition.of(1, "points", 2, Metric.DOT))));
            PointStore points = MappedStore.of(
                            machine.catalog().byIdIncludingDropped(1).store())
                    .points();
            LongStream.iterate(0, id -> id + 1)
                    .filter(id -> BEFORE.shardOf(1, 0, id) == 2)
                    .limit(groupId)
                    .forEach(id -> points.put(new Row().reset(0, id, 1)));
            points.publish();
            var section = new StoreSection(1, 0, points.captureManifest(index), new int[0][]);
            checkpoint(groupId, index, machine.save(), section);
        }
    }

    private void checkpoint(int groupId, long index, byte[] state, StoreSection... stores) {
        DirectBuffer members = ConfigurationCodec.encode(Membership.ofVoters(List.of(1)));
        byte[] membership = new byte[members.capacity()];
        members.getBytes(0, membership);
        StoredCheckpoints.write(data, new StateCapture(groupId, index, 1, membership, state, List.of(stores)));
    }

    @ParameterizedTest(name = "source has released it: {0}, destination has it: {1}")
    @CsvSource({"false, false, 1, 0", "false, true, 2, 0", "true, true, 2, 0", "true, false, 2, 1"})
    void shardGoesToItsLatestHolderOrIsReportedAsLost(boolean isReleased, boolean isReceived, int owner, int problems) {
        checkpoint(1, 100, new OwnedShards(1, isReleased ? AFTER : BEFORE));
        checkpoint(2, 100, new OwnedShards(2, isReceived ? AFTER : BEFORE));
        Path target = directory.resolve("recovered");

        ClusterRecovery.Result result = ClusterRecovery.recover(data, Optional.empty(), target, 1);

        assertThat(result.losses().problems()).hasSize(problems);
        assertThat(result.losses().uncertainPoints()).isZero();
        assertThat(ClusterState.decodeShardTable(commands(target, 0)).groupOf(2))
                .isEqualTo(owner);
        for (int groupId = 1; groupId <= 2; groupId++) {
            var shards = new OwnedShards(groupId, BEFORE);
            shards.load(commands(target, groupId));
            assertThat(shards.owns(2)).isEqualTo(groupId == owner);
            assertThat(result.checkpoints().get(groupId).points())
                    .as("hidden rows are not recovered")
                    .isEqualTo(groupId == owner && problems == 0 ? groupId : 0);
        }
    }

    private static byte[] commands(Path data, int groupId) {
        return StateCodec.commands(StoredCheckpoints.readManifest(StoredCheckpoints.directories(data, groupId))
                .orElseThrow()
                .state());
    }
}
