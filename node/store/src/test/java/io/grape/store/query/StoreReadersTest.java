package io.grape.store.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.FirstTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.Requests;
import io.grape.store.state.Collection;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.NoPoints;
import io.grape.store.state.Replies;
import io.grape.store.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Checks that cached readers, which hold memory proportional to their store's size, do not leak. */
class StoreReadersTest {
    private static final int GROUP = HostedGroups.METADATA;

    private final StateMachine state = new StateMachine((id, dimension, metric) -> new NoPoints(), new Unheard(), 9, 9);
    private final HostedGroups groups = new HostedGroups(
            List.of(new HostedGroup(GROUP, state, () -> 1, new GroupStatus())),
            new ShardRouter(FirstTable.of(16, 1, List.of(0))));
    private final List<CollectionStore> open = new ArrayList<>();
    private final StoreReaders<CollectionStore> readers = new StoreReaders<>(groups, this::open, open::remove);
    private long index;

    private CollectionStore open(CollectionStore store) {
        open.add(store);
        return store;
    }

    private void apply(Requests request) {
        state.apply(++index, EntryType.COMMAND.value(), request.buffer(), 0, request.length());
    }

    private Collection create(String name) {
        apply(new Requests().create(1, index + 1, name, 2, Metric.DOT));
        return Objects.requireNonNull(state.catalog().byName(name));
    }

    @Test
    void whatReadACollectionThatWasDroppedIsClosedWhenTheNextOneIsRead() {
        for (int day = 1; day <= 5; day++) {
            Collection ofToday = create("day-" + day);
            assertThat(readers.of(GROUP, ofToday)).isSameAs(readers.of(GROUP, ofToday));
            assertThat(open).as("day " + day).containsExactly(ofToday.store());
            apply(new Requests().drop(1, index + 1, ofToday.id()));
        }
    }

    @Test
    void whatReadTheStoreBeforeIsClosedAndTheOthersStay() {
        Collection other = create("other");
        readers.of(GROUP, other);
        readers.of(GROUP, create("compacted"));
        state.renew(Objects.requireNonNull(state.catalog().byName("compacted")), new NoPoints());
        Collection renewed = Objects.requireNonNull(state.catalog().byName("compacted"));
        readers.of(GROUP, renewed);
        assertThat(open).containsExactly(other.store(), renewed.store());
    }

    private static final class Unheard implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void refused(long sessionId, long correlationId, ErrorCode code) {}
    }
}
