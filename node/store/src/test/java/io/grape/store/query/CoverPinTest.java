package io.grape.store.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.shards.ShardCover;
import io.grape.shards.ShardTable;
import io.grape.shards.table.FirstTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.OwnedShards;
import io.grape.store.request.Requests;
import io.grape.store.state.NoPoints;
import io.grape.store.state.NoStore;
import io.grape.store.state.Replies;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StoreFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the shard coverage of reads that race with snapshot installation. */
class CoverPinTest {
    private static final ShardTable TABLE = FirstTable.of(16, 2, List.of(0));

    private final List<ErrorCode> searched = new ArrayList<>();
    private final OwnedShards owned = new OwnedShards(1, TABLE);
    private final StateMachine state = machine((id, dimension, metric) -> new Closing(this::search), owned);
    private final HostedGroup group = new HostedGroup(1, state, () -> 1, new GroupStatus());

    private static StateMachine machine(StoreFactory stores, OwnedShards owned) {
        Replies unheard = new Replies() {
            @Override
            public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

            @Override
            public void refused(long sessionId, long correlationId, ErrorCode code) {}
        };
        StateMachine machine = new StateMachine(stores, unheard, 10, 10, owned);
        Requests create = new Requests().create(1, 1, "points", 2, Metric.DOT);
        machine.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        return machine;
    }

    /** Simulates a search that looked up the old store before the snapshot and starts just before that store closes. */
    private void search() {
        CoverPin pin = new CoverPin(group);
        pin.begin(group);
        searched.add(pin.end());
    }

    @Test
    void rowsOfAStoreThatASnapshotReplacesAreNoAnswerForTheShardsOfTheSnapshot() {
        // The snapshot owns a different set of shards.
        byte[] snapshot = machine(NoStore::create, new OwnedShards(2, TABLE)).save();
        state.load(9, snapshot, id -> NoStore.INSTANCE);
        assertThat(searched).containsExactly(ErrorCode.MIGRATING);
        CoverPin pin = new CoverPin(group);
        pin.begin(group);
        assertThat(pin.end()).isEqualTo(ErrorCode.OK);
        assertThat(pin.cover()).isEqualTo(ShardCover.of(TABLE, 2));
    }

    /** Runs a callback when closed. */
    private static final class Closing extends NoPoints {
        private final Runnable closes;

        Closing(Runnable closes) {
            this.closes = closes;
        }

        @Override
        public void close() {
            closes.run();
        }
    }
}
