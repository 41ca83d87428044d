package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.ManifestInference;
import io.grape.vectors.segment.StoreManifest;
import io.grape.vectors.segment.StoreSalvage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreSalvageTest {
    private static final Column DENSE = Column.dense(0, 2, Metric.DOT);
    private static final Column SPARSE = Column.sparse(1);
    private static final Column LATE = Column.dense(2, 2, Metric.DOT);
    private static final List<Column> COLUMNS = List.of(DENSE, SPARSE, LATE);

    @TempDir
    Path directory;

    private final Map<Long, Long> expected = new HashMap<>();
    private final Map<Long, Long> salvaged = new HashMap<>();
    private StoreManifest manifest;

    @BeforeEach
    void writeStore() {
        var config = new PointStoreConfig(
                directory,
                List.of(DENSE, SPARSE),
                new StoreManifest.Sizes(16, 1024, Integer.MAX_VALUE),
                1L << 30,
                64,
                _ -> Long.MAX_VALUE,
                _ -> {});
        try (PointStore store = TestStores.open(config)) {
            for (int id = 0; id < 20; id++) {
                store.put(point(id, 1));
            }
            store.setColumns(COLUMNS);
            store.put(point(0, 2));
            store.put(point(20, 2).putDense(LATE, new float[] {3, 4}));
            store.setPayload(point(1, 3));
            store.put(point(3, 1).version(3).putSparse(SPARSE, new int[] {7}, new float[] {2}), true);
            store.put(point(4, 1).version(3).remove(SPARSE.id()), true);
            store.setPayload(point(4, 3));
            store.delete(0, 2);
            manifest = store.captureManifest(3);
            StoreView view = store.writerView();
            IntStream.range(0, view.rowCount())
                    .filter(view::isLive)
                    .forEach(row -> expected.put(
                            view.idLow(row), view.read(row, new Row()).digest()));
        }
    }

    @ParameterizedTest
    @CsvSource({"rows-0, 0", "revisions-0, 0", "payload-0, 1", "segment-0-0, 1", "segment-2-0, 1"})
    void flippedBitCostsAtMostOnePoint(String name, int maxLost) throws IOException {
        byte[] bytes = Files.readAllBytes(directory.resolve(name));
        for (int offset = 0; offset < bytes.length; offset += 13) {
            byte[] flipped = bytes.clone();
            flipped[offset] ^= (byte) (1 << (offset % 8));
            Files.write(directory.resolve(name), flipped);

            StoreSalvage.Losses losses = salvage(manifest);

            assertThat(losses.total()).as("offset %d", offset).isLessThanOrEqualTo(maxLost);
            assertThat(expected).containsAllEntriesOf(salvaged).hasSize(salvaged.size() + losses.points());
        }
    }

    @Test
    void lostRecordsAreCounted() throws IOException {
        Path rows = directory.resolve("rows-0");
        Files.write(rows, Arrays.copyOf(Files.readAllBytes(rows), 64 + 10 * 64));
        Files.delete(directory.resolve("revisions-0"));

        assertThat(salvage(manifest)).isEqualTo(new StoreSalvage.Losses(0, 6, 1, 4));
        assertThat(salvaged).containsEntry(0L, expected.get(0L)).containsKey(2L);
    }

    @Test
    void manifestIsInferredFromTheFiles() {
        var sizes = ManifestInference.sizes(
                directory, COLUMNS, List.of(new StoreManifest.Sizes(32, 2048, Integer.MAX_VALUE), manifest.sizes()));
        StoreManifest inferred = ManifestInference.extend(directory, StoreManifest.empty(sizes, List.of(), 0), COLUMNS);

        assertThat(salvage(inferred).total()).isZero();
        assertThat(salvaged).isEqualTo(expected);
        assertThat(inferred.sequence()).isEqualTo(manifest.sequence());
        try (var salvage = new StoreSalvage(directory, inferred)) {
            assertThat(salvage.maxOverWrites(Row::version)).isEqualTo(3);
        }
    }

    private StoreSalvage.Losses salvage(StoreManifest state) {
        salvaged.clear();
        try (var salvage = new StoreSalvage(directory, state)) {
            return salvage.forEachPoint((row, damaged) -> {
                if (damaged.isEmpty()) {
                    salvaged.put(row.idLow(), row.digest());
                }
            });
        }
    }

    private static Row point(int id, int version) {
        return new Row()
                .reset(0, id, version)
                .putDense(DENSE, new float[] {id, version})
                .putSparse(SPARSE, new int[] {id}, new float[] {1})
                .putPayload(("version " + version).repeat(5).getBytes(StandardCharsets.UTF_8));
    }
}
