package io.grape.store.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.StorageColumns;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.PointReader;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.StoreCompaction;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExportDigestTest {
    private static final ShardScope SCOPE = new ShardScope(1, 2);
    private static final CollectionDefinition DEFINITION = CollectionDefinition.of(1, "points", 1, Metric.DOT);
    private static final List<Column> COLUMNS = StorageColumns.columns(DEFINITION.schema());

    private final Random random = new Random(1);
    private MappedStore store;

    private Catalog<Collection> catalog() {
        return Catalog.<Collection>empty()
                .apply(new CatalogEntry(1, 2, List.of(DEFINITION)), definition -> new Collection(definition, store));
    }

    @Test
    void equalsAFullScanThroughWritesAndCompactions(@TempDir Path directory) {
        store = new MappedStore(PointStore.create(PointStoreConfig.of(directory.resolve("first"), COLUMNS, 1L << 28)));
        write(2_000);
        try (ExportDigest digest = new ExportDigest(SCOPE, this::catalog)) {
            assertThat(digest.advance()).isFalse();
            for (int round = 0; round < 6; round++) {
                // In odd rounds, the compacted store lacks history that the digest has not read.
                write(round % 2 * 100);
                PointStore source = store.points();
                var config = PointStoreConfig.of(directory.resolve("copy-" + round), COLUMNS, 1L << 28);
                PointStore target = PointStore.open(config, StoreCompaction.targetManifest(source), Runnable::run);
                StoreCompaction compaction = new StoreCompaction(source, target, false);
                write(round % 2 == 0 ? 3_000 : 0);
                if (round % 2 == 0) {
                    assertThat(digest.advance()).isFalse();
                }
                assertThat(compaction.copy(Integer.MAX_VALUE)).isTrue();
                compaction.finish();
                store.close();
                store = new MappedStore(target);
                while (!digest.advance()) {
                    write(10);
                }
                assertThat(scan().isMatchedBy(digest.result(), ShardDigest.partsOf(catalog())))
                        .as("round %d", round)
                        .isTrue();
            }
        } finally {
            store.close();
        }
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            Row row = new Row()
                    .reset(0, random.nextInt(2_000), random.nextInt(1 << 30))
                    .putPayload(new byte[random.nextInt(2_000)]);
            switch (random.nextInt(4)) {
                case 0 -> store.delete(0, row.idLow());
                case 1 -> store.setPayload(row);
                default -> store.put(row.putDense(COLUMNS.getFirst(), new float[] {random.nextInt(3)}));
            }
        }
        store.publish();
    }

    private ShardDigest scan() {
        ShardDigest digest = new ShardDigest();
        try (PointReader reader = SCOPE.scan(store)) {
            while (reader.next(Integer.MAX_VALUE, SCOPE.filter(1)) == PointReader.IterationResult.POINT) {
                digest.add(1, reader.row());
            }
        }
        return digest;
    }
}
