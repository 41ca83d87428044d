package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.cluster.recovery.ClusterRecovery;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.checkpoint.StateCapture;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.recovery.StoredCheckpoints;
import io.grape.store.state.StateCodec;
import io.grape.store.state.StateLimits;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.IgnoredReplies;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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

    private void checkpoint(int groupId, long index, OwnedShards shards) {
        checkpoint(
                groupId,
                index,
                new DataStateMachine((_, _) -> new EmptyStore(), new IgnoredReplies(), StateLimits.INITIAL, shards)
                        .save());
    }

    private void checkpoint(int groupId, long index, byte[] state) {
        DirectBuffer members = ConfigurationCodec.encode(Membership.ofVoters(List.of(1)));
        byte[] membership = new byte[members.capacity()];
        members.getBytes(0, membership);
        StoredCheckpoints.write(data, new StateCapture(groupId, index, 1, membership, state, List.of()));
    }

    @ParameterizedTest(name = "source has released it: {0}, destination has it: {1}")
    @CsvSource({"false, false, 1, 0", "false, true, 2, 0", "true, true, 2, 0", "true, false, 2, 1"})
    void shardGoesToItsLatestHolderOrIsReportedAsLost(boolean isReleased, boolean isReceived, int owner, int problems) {
        checkpoint(1, 100, new OwnedShards(1, isReleased ? AFTER : BEFORE));
        checkpoint(2, 100, new OwnedShards(2, isReceived ? AFTER : BEFORE));
        Path target = directory.resolve("recovered");

        assertThat(ClusterRecovery.recover(data, Optional.empty(), target, 1)
                        .losses()
                        .problems())
                .hasSize(problems);

        assertThat(ClusterState.decodeShardTable(commands(target, 0)).groupOf(2))
                .isEqualTo(owner);
        for (int groupId = 1; groupId <= 2; groupId++) {
            var shards = new OwnedShards(groupId, BEFORE);
            shards.load(commands(target, groupId));
            assertThat(shards.owns(2)).isEqualTo(groupId == owner);
        }
    }

    private static byte[] commands(Path data, int groupId) {
        return StateCodec.commands(StoredCheckpoints.readManifest(StoredCheckpoints.directories(data, groupId))
                .orElseThrow()
                .state());
    }
}
