package io.grape.store.migration.staged;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.Collection;
import io.grape.store.digest.ShardRowCounter;
import io.grape.store.migration.ShardDigest;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.state.EntryTask;
import io.grape.store.state.StateLimits;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.Quarantine;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the same rows are found whether the shard-to-row index is absent, partial or complete. */
class ShardRowsTest {
    private static final int SHARD_BITS = 4;
    private static final int POINTS = 6000;

    @TempDir
    private Path directory;

    private final ShardRows shardRows = new ShardRows(SHARD_BITS);

    private static final class NoOpReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }

    private DataStateMachine machine() {
        DataStateMachine machine = new DataStateMachine(
                (id, columns) -> new MappedStore(PointStore.open(PointStoreConfig.of(directory, columns, 1L << 28))),
                new NoOpReplies(),
                new StateLimits(1, 1),
                new OwnedShards(1, InitialShardTable.of(1 << SHARD_BITS, 1, List.of(0))));
        ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        int length = new CatalogEntry(1, 2, List.of(CollectionDefinition.of(1, "points", 2, Metric.DOT))).encode(entry);
        machine.apply(1, EntryType.COMMAND.value(), entry, 0, length);
        return machine;
    }

    private static void upsert(CollectionStore store, long id, long version) {
        UnsafeBuffer vector = new UnsafeBuffer(new byte[2 * Float.BYTES]);
        vector.putFloat(0, id, ByteOrder.LITTLE_ENDIAN);
        vector.putFloat(Float.BYTES, version, ByteOrder.LITTLE_ENDIAN);
        ((MappedStore) store).points().upsert(0, id, version, vector, 0, vector, 0, (int) (id % 5));
    }

    private Map<Integer, ContentDigest> digest(Catalog<Collection> catalog, int... shards) {
        Map<Integer, ShardDigest> digests = new HashMap<>();
        for (int shard : shards) {
            digests.put(shard, new ShardDigest());
        }
        run(shardRows.digest(catalog, digests));
        Map<Integer, ContentDigest> results = new HashMap<>();
        digests.forEach((shard, rows) -> results.put(
                shard,
                ShardDigest.partsOf(catalog).stream().map(rows::get).reduce(ContentDigest.EMPTY, ContentDigest::plus)));
        return results;
    }

    @Test
    void shardRowIndexDoesNotAffectDigestsOrDeletes() {
        try (DataStateMachine machine = machine()) {
            Catalog<Collection> catalog = machine.catalog();
            CollectionStore store = catalog.all().getFirst().store();
            for (long id = 0; id < POINTS; id++) {
                upsert(store, id, 1);
            }
            Map<Integer, ContentDigest> before = digest(catalog, 3, 7, 11);
            assertThat(before.get(3).rows()).isPositive();

            ShardRowCounter counter = new ShardRowCounter(1 << SHARD_BITS, () -> catalog, new Quarantine());
            counter.doWork(POINTS / 2, 0);
            assertThat(digest(catalog, 3, 7, 11))
                    .as("half of the rows are indexed")
                    .isEqualTo(before);
            counter.doWork(POINTS, 0);
            assertThat(digest(catalog, 3, 7, 11)).as("all rows are indexed").isEqualTo(before);

            run(shardRows.delete(catalog, Set.of(7)));
            store.publish();
            assertThat(digest(catalog, 7).get(7)).isEqualTo(ContentDigest.EMPTY);
            assertThat(digest(catalog, 3).get(3)).isEqualTo(before.get(3));
            assertThat(store.size()).isEqualTo(POINTS - before.get(7).rows());
            counter.close();
        }
    }

    private static void run(EntryTask task) {
        boolean isFinished;
        do {
            isFinished = task.runSlice();
        } while (!isFinished);
    }
}
