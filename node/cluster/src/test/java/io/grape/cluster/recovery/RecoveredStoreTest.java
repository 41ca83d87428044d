package io.grape.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.filter.KeyedRows;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveredStoreTest {
    private static final List<Column> COLUMNS = List.of(Column.KEYED_ID, Column.SHARD_KEY);
    private static final StoredIds ACME = new StoredIds(ShardKey.of("acme"));

    @Test
    void purgedKeyRecordOfAnIntactStoreIsNotRebuilt(@TempDir Path directory) {
        Path source = directory.resolve("source");
        StoreImage image;
        try (PointStore store = PointStore.create(PointStoreConfig.of(source, COLUMNS, 8 << 20))) {
            PointId id = PointId.of(1);
            store.put(new Row()
                    .reset(ACME.of(id).high(), id.low(), 2)
                    .putOpaque(Column.KEYED_ID, new KeyedId(ACME.key(), id).toBytes()));
            store.publish();
            image = new StoreImage(source, store.captureManifest(1));
        }

        RecoveredStore recovered = RecoveredStore.create(directory.resolve("target"), COLUMNS, image);
        try (PointStore points = recovered.points()) {
            assertThat(points.size()).isOne();
        }
    }

    @Test
    void damagedKeyRecordIsRebuiltAndALostPointIsNamedWithItsKey(@TempDir Path directory) throws IOException {
        Path source = directory.resolve("source");
        StoreImage image;
        try (PointStore store = PointStore.create(PointStoreConfig.of(source, COLUMNS, 8 << 20))) {
            store.put(new Row()
                    .reset(ACME.keyRecord().high(), 0, 1)
                    .putOpaque(Column.SHARD_KEY, ACME.key().toBytes()));
            for (PointId id : PointId.list(1, 2)) {
                store.put(new Row()
                        .reset(ACME.of(id).high(), id.low(), 2)
                        .putOpaque(Column.KEYED_ID, new KeyedId(ACME.key(), id).toBytes())
                        .putPayload("{\"title\":1}".getBytes(StandardCharsets.UTF_8)));
            }
            store.publish();
            image = new StoreImage(source, store.captureManifest(1));
        }
        try (Stream<Path> files = Files.list(source)) {
            Path blobs = files.filter(file -> file.getFileName().toString().startsWith("payload"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
            String bytes = Files.readString(blobs, StandardCharsets.ISO_8859_1);
            Files.writeString(
                    blobs,
                    bytes.replaceFirst("acme", "acne").replaceFirst("title", "tithe"),
                    StandardCharsets.ISO_8859_1);
        }

        StringWriter report = new StringWriter();
        RecoveredStore recovered = RecoveredStore.create(directory.resolve("target"), COLUMNS, image);
        try (PointStore points = recovered.points()) {
            recovered.finish("c", false, new RecoveryReport(report));
            assertThat(KeyedRows.exists(points.writerView(), ACME, new Row())).isTrue();
            assertThat(KeyedRows.find(points.writerView(), ACME, PointId.of(2), new Row()))
                    .isNotNegative();
        }
        assertThat(report).hasToString("lost\tc\t1 of shard key \"acme\"\n");
    }
}
