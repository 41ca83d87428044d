package io.grape.reads.points;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.state.StateLimits;
import io.grape.store.storage.StoreFactory;
import io.grape.store.testing.EmptyStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the shard coverage of reads that race with snapshot installation. */
class ShardOwnershipGuardTest {
    private static final ShardTable TABLE = InitialShardTable.of(16, 2, List.of(0));

    private final List<ErrorCode> results = new ArrayList<>();
    private final OwnedShards owned = new OwnedShards(1, TABLE);
    private final DataStateMachine state = machine((id, columns) -> new CloseHookStore(this::search), owned);
    private final HostedGroup group = new HostedGroup(1, state, () -> 1, new GroupStatus());

    private static DataStateMachine machine(StoreFactory stores, OwnedShards owned) {
        Replies noOpReplies = new Replies() {
            @Override
            public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

            @Override
            public void rejected(long sessionId, long correlationId, ErrorCode code) {}
        };
        DataStateMachine machine = new DataStateMachine(stores, noOpReplies, new StateLimits(10, 10), owned);
        Requests create = new Requests().create(1, 1, "points", 2, Metric.DOT);
        machine.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        return machine;
    }

    /** Simulates a search that looked up the old store before the snapshot and starts just before that store closes. */
    private void search() {
        ShardOwnershipGuard guard = new ShardOwnershipGuard();
        guard.begin(group);
        results.add(guard.end());
    }

    @Test
    void readOfStoreReplacedBySnapshotIsRejected() {
        // The snapshot owns a different set of shards.
        byte[] snapshot =
                machine((_, _) -> new EmptyStore(), new OwnedShards(2, TABLE)).save();
        state.load(9, snapshot, id -> new EmptyStore());
        assertThat(results).containsExactly(ErrorCode.MIGRATING);
        ShardOwnershipGuard guard = new ShardOwnershipGuard();
        guard.begin(group);
        assertThat(guard.end()).isEqualTo(ErrorCode.OK);
        assertThat(guard.coverage()).isEqualTo(ShardCoverage.of(TABLE, 2));
    }

    @Test
    void onlyCollectionsWithoutShardKeysCountAsSpreadAtRandom() {
        ShardOwnershipGuard guard = new ShardOwnershipGuard();
        guard.begin(group);
        CollectionSchema keyed = CollectionSchema.empty().sharding(Sharding.BY_KEY);
        assertThat(guard.share(CollectionSchema.empty())).isEqualTo(0.5);
        assertThat(guard.share(keyed)).isEqualTo(1);
    }

    /** Runs a callback when closed. */
    private static final class CloseHookStore extends EmptyStore {
        private final Runnable onClose;

        CloseHookStore(Runnable onClose) {
            this.onClose = onClose;
        }

        @Override
        public void close() {
            onClose.run();
        }
    }
}
