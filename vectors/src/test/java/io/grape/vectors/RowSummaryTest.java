package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowSummaryTest {
    private static final Column DENSE = Column.dense(0, 1, Metric.DOT);
    private static final Column KEPT = Column.sparse(1);
    private static final Column DROPPED = Column.sparse(2);

    @Test
    void checksumDependsOnlyOnTheCurrentValues(@TempDir Path directory) {
        PointStoreConfig config = PointStoreConfig.of(directory, List.of(DENSE, KEPT, DROPPED), 1L << 30);
        Random random = new Random(1);
        for (int round = 0; round < 3; round++) {
            try (PointStore store = TestStores.open(config)) {
                if (round == 1) {
                    store.setColumns(List.of(DENSE, KEPT));
                }
                for (int i = 0; i < 100; i++) {
                    Row row = new Row().reset(0, random.nextInt(60), i);
                    if (random.nextBoolean()) {
                        row.putPayload(new byte[] {(byte) i});
                    }
                    if (random.nextBoolean()) {
                        store.setPayload(row);
                    } else {
                        float[] values = {random.nextInt(2)};
                        store.put(row.putDense(DENSE, values)
                                .putSparse(KEPT, new int[1], values)
                                .putSparse(DROPPED, new int[1], values));
                    }
                }
                TestStores.checkpoint(store, round);
                assertSummaries(store);
            }
        }
    }

    @Test
    void scrubFindsAValidPayloadOfAnotherHistory(@TempDir Path directory) throws IOException {
        for (String history : List.of("a", "b")) {
            try (PointStore store =
                    TestStores.open(PointStoreConfig.of(directory.resolve(history), List.of(), 1L << 30))) {
                store.put(new Row().reset(0, 1, 1).putPayload(history.getBytes(StandardCharsets.UTF_8)));
                TestStores.checkpoint(store, 1);
            }
        }
        Files.write(directory.resolve("a/payload-0"), Files.readAllBytes(directory.resolve("b/payload-0")));

        try (PointStore store = TestStores.open(PointStoreConfig.of(directory.resolve("a"), List.of(), 1L << 30))) {
            assertThatThrownBy(() -> store.scrub(Long.MAX_VALUE)).hasMessageContaining("payload-0");
        }
    }

    private static void assertSummaries(PointStore store) {
        try (StoreView view = store.newView().begin()) {
            for (int row = 0; row < view.rowCount(); row++) {
                Row values = view.read(row, new Row());
                assertThat(view.summarize(row).checksum())
                        .isEqualTo(IntStream.rangeClosed(Row.PAYLOAD, DROPPED.id())
                                .map(values::checksum)
                                .sum());
            }
        }
    }
}
