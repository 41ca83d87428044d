package io.grape.store.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.Metric;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Collection;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.storage.CollectionStore;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Checks that cached readers, which hold memory proportional to their store's size, do not leak. */
class StoreReaderCacheTest {
    private static final int GROUP = HostedGroups.METADATA;

    private final DataStateMachine state =
            TestMachines.data((id, columns) -> new EmptyStore(), new NoOpReplies(), 9, 9);
    private final HostedGroups groups = new HostedGroups(
            List.of(new HostedGroup(GROUP, state, () -> 1, new GroupStatus())),
            new ShardRouter(InitialShardTable.of(16, 1, List.of(0))));
    private final List<CollectionStore> openReaders = new ArrayList<>();
    private final StoreReaderCache<CollectionStore> readers =
            new StoreReaderCache<>(groups, this::open, openReaders::remove);
    private long index;

    private CollectionStore open(CollectionStore store) {
        openReaders.add(store);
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
    void readerOfDroppedCollectionIsClosedOnNextOpen() {
        for (int day = 1; day <= 5; day++) {
            Collection collection = create("day-" + day);
            assertThat(readers.get(GROUP, collection)).isSameAs(readers.get(GROUP, collection));
            assertThat(openReaders).as("day " + day).containsExactly(collection.store());
            apply(new Requests().drop(1, index + 1, collection.id()));
        }
    }

    @Test
    void replacingStoreClosesOnlyItsReader() {
        Collection other = create("other");
        readers.get(GROUP, other);
        readers.get(GROUP, create("compacted"));
        state.stores().replace(Objects.requireNonNull(state.catalog().byName("compacted")), new EmptyStore());
        Collection compacted = Objects.requireNonNull(state.catalog().byName("compacted"));
        readers.get(GROUP, compacted);
        assertThat(openReaders).containsExactly(other.store(), compacted.store());
    }

    private static final class NoOpReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }
}
