package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.segment.MismatchHandler;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockChecksumsTest {
    /** The damaged bytes precede the previous checkpoint, but their block has changed since. */
    @ParameterizedTest
    @ValueSource(strings = {"segment-0-0", "rows-0", "payload-0"})
    void damagedRowNeverGetsNewBlockChecksum(String name, @TempDir Path directory) throws IOException {
        Column column = Column.dense(0, 2, Metric.DOT);
        Row row = new Row().putDense(column, new float[] {1, 2}).putPayload(new byte[8]);
        BlockChecksums checksums = new BlockChecksums();
        try (PointStore store = PointStore.create(PointStoreConfig.of(directory, List.of(column), 8 << 20));
                FileChannel file = putAndOpen(store, row, name)) {
            StoreImage first = new StoreImage(directory, store.captureManifest(1));
            StoreSection previous = new StoreSection(
                    1, 0, first.manifest(), checksums.compute(first, null, MismatchHandler.THROW, _ -> {}));
            store.put(row.putDense(column, new float[] {3, 4}));
            StoreImage second = new StoreImage(directory, store.captureManifest(2));

            file.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4}), 64);

            assertThatThrownBy(() -> checksums.compute(second, previous, MismatchHandler.THROW, _ -> {}))
                    .hasMessageContaining(name + " is corrupt");
        }
    }

    private static FileChannel putAndOpen(PointStore store, Row row, String name) throws IOException {
        store.put(row);
        return FileChannel.open(store.directory().resolve(name), StandardOpenOption.WRITE);
    }
}
