package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdOrderTest {
    /** Enough for runs at every level. */
    private static final int ROWS = (1 << 18) + 5_000;

    @Test
    void deletingARangeFromItsStartSkipsEachDeletedRowOnce(@TempDir Path directory) {
        int step = 2_000;
        int rows = 5 * step;
        PointStoreConfig config = new PointStoreConfig(
                directory,
                List.of(),
                new StoreManifest.Sizes(1 << 17, 1 << 20, Integer.MAX_VALUE),
                1L << 30,
                2 * ROWS,
                _ -> Long.MAX_VALUE,
                _ -> {});
        try (PointStore store = TestStores.open(config)) {
            Row row = new Row();
            for (int id = 0; id <= rows; id++) {
                store.put(row.reset(0, id, 1));
            }
            long beforeDeletes = store.writerView().sequence();
            assertThat(firstId(store.writerView(), WorkMeter.UNLIMITED)).isZero();
            for (int end = step; end <= rows; end += step) {
                for (int id = end - step; id < end; id++) {
                    store.delete(0, id);
                }
                int[] steps = {0};
                assertThat(firstId(store.writerView(), _ -> steps[0]++)).isEqualTo(end);
                assertThat(steps[0]).isLessThan(step + 200);
            }

            StoreView earlier = store.writerView();
            assertThat(earlier.rewindTo(beforeDeletes)).isTrue();
            assertThat(firstId(earlier, WorkMeter.UNLIMITED)).isZero();
            store.put(row.reset(0, 7, 2));
            assertThat(firstId(store.writerView(), WorkMeter.UNLIMITED)).isEqualTo(7);
        }
    }

    private static long firstId(StoreView view, WorkMeter meter) {
        return view.idLow(view.ascendingIds(0, 0, meter).next());
    }

    @Test
    @Tag("extended")
    void pageCostsLittleOnceRunsAreBuiltDespiteCancellation(@TempDir Path directory) {
        long[] ids = new Random(1).longs(ROWS, 0, Long.MAX_VALUE).toArray();
        PointStoreConfig config = new PointStoreConfig(
                directory,
                List.of(),
                new StoreManifest.Sizes(1 << 17, 1 << 20, Integer.MAX_VALUE),
                1L << 30,
                2 * ROWS,
                _ -> Long.MAX_VALUE,
                _ -> {});
        try (PointStore store = TestStores.open(config)) {
            Row row = new Row();
            for (long id : ids) {
                store.put(row.reset(id << 1, ~id, 1));
            }
            Arrays.sort(ids);
            StoreView view = store.writerView();
            int[] steps = {0};
            assertThatThrownBy(() -> view.ascendingIds(0, 0, _ -> Objects.checkIndex(steps[0]++, 10_000)))
                    .isInstanceOf(IndexOutOfBoundsException.class);
            view.ascendingIds(0, 0, WorkMeter.UNLIMITED);

            for (int first : new int[] {0, ROWS / 2 - 50, ROWS - 100}) {
                steps[0] = 0;
                RowCursor cursor = view.ascendingIds(ids[first] << 1, ~ids[first], _ -> steps[0]++);
                for (int i = first; i < first + 100; i++) {
                    assertThat(~view.idLow(cursor.next())).isEqualTo(ids[i]);
                }
                assertThat(steps[0]).isLessThan(200);
            }
        }
    }
}
