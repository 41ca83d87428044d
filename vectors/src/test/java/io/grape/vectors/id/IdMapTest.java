package io.grape.vectors.id;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdMapTest {
    private final ReaderPins pins = new ReaderPins();
    private final PointKey key = new PointKey();

    @Test
    @Tag("extended")
    void noGrowthCopiesMoreThanASixteenthOfAMillionEntries() {
        int ids = 1_000_000;
        DiskBudget budget = budget(1L << 30);
        try (IdMap map = IdMap.build(new Rows(0), 0, 512, budget, pins)) {
            for (int id = 0; id < ids; id++) {
                write(map, id, id, id);
                write(map, id + 1, id / 2, ids + id);
            }

            assertThat(map.maxCopiedEntries()).isBetween(1L, ids / 16L);
            assertThat(budget.reservedBytes()).isLessThan(120L * ids);
            assertThat(IntStream.range(0, ids).filter(id -> rowOf(map, id) != (id < ids / 2 ? ids + 2 * id + 1 : id)))
                    .isEmpty();
        }
    }

    @Test
    @Tag("extended")
    void readerFindsEveryIdWhileTheMapGrows() {
        int existing = 10_000;
        AtomicBoolean isDone = new AtomicBoolean();
        try (IdMap map = IdMap.build(new Rows(existing / 2), existing / 2, 512, budget(1L << 30), pins)) {
            IntStream.range(existing / 2, existing).forEach(id -> write(map, id, id, id));
            CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
                ReaderPins.Pin pin = pins.newPin();
                for (int id = 0; !isDone.get(); id = (id + 1) % existing) {
                    pin.enter();
                    assertThat(rowOf(map, id)).isEqualTo(id);
                    pin.leave();
                }
            });
            try {
                IntStream.range(existing, 200_000).forEach(id -> write(map, id, id, id));
            } finally {
                isDone.set(true);
                reader.join();
            }
        }
    }

    @ParameterizedTest
    @Tag("extended")
    @ValueSource(ints = {6, 11, 16})
    void admittedIdsFitTheBudgetAlsoAfterARestart(int mib) {
        int batch = 5_000;
        int ids = 0;
        DiskBudget budget = budget((long) mib << 20);
        try (IdMap map = IdMap.build(new Rows(0), 0, 512, budget, pins)) {
            for (; budget.fits(map.growthBytes(ids + batch)); ids += batch) {
                IntStream.range(ids, ids + batch).forEach(id -> write(map, id, id, id));
                assertThat(budget.fits(0)).isTrue();
            }
        }
        DiskBudget restarted = budget(budget.limitBytes());
        try (IdMap map = IdMap.build(new Rows(ids), ids, 512, restarted, pins)) {
            assertThat(restarted.reservedBytes()).isLessThanOrEqualTo(budget.limitBytes());
            assertThat(IntStream.range(0, ids).filter(id -> rowOf(map, id) != id))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 255, 256, 257, 6_000})
    void reopenedMapHasTheLatestRowOfEachIdAndTakesWrites(int rowCount) {
        int ids = Math.ceilDiv(rowCount, 3);
        try (IdMap map = IdMap.build(new RepeatedRows(rowCount, ids), ids, 512, budget(1L << 30), pins)) {
            RowEntry entry = new RowEntry();
            for (int row = rowCount - ids; row < rowCount; row++) {
                assertThat(map.get(key.set(0, row % ids), entry)).isTrue();
                assertThat(entry.row()).isEqualTo(row);
                assertThat(entry.previousRow()).isEqualTo(Math.max(-1, row - ids));
                assertThat(map.get(key.set(1, row % ids), entry)).isFalse();
            }

            write(map, ids, (rowCount - 1) % ids, rowCount);
            IntStream.range(ids, 3 * ids).forEach(id -> write(map, id, id, rowCount + id));

            assertThat(map.get(key.set(0, (rowCount - 1) % ids), entry)).isTrue();
            assertThat(entry.row()).isEqualTo(rowCount);
            assertThat(entry.previousRow()).isEqualTo(rowCount - 1);
            assertThat(IntStream.range(rowCount - ids, rowCount - 1).filter(row -> rowOf(map, row % ids) != row))
                    .isEmpty();
        }
    }

    @Test
    void lookupFailsIfItsRowIsDamagedAfterOpening() {
        AtomicBoolean isDamaged = new AtomicBoolean();
        RowIds rows = new RowIds() {
            @Override
            public long rowCount() {
                return 2;
            }

            @Override
            public void read(long row, PointKey id, RowEntry entry) {
                if (row == 0 && isDamaged.get()) {
                    throw new VectorsException(Reason.CORRUPT_FILE, "row 0 is damaged");
                }
                new Rows(2).read(row, id, entry);
            }
        };
        try (IdMap map = IdMap.build(rows, 2, 512, budget(1L << 30), pins)) {
            isDamaged.set(true);

            assertThatThrownBy(() -> rowOf(map, 0)).hasMessageContaining("row 0 is damaged");
            assertThatThrownBy(() -> map.beginUpdate(key.set(0, 0))).hasMessageContaining("row 0 is damaged");
            write(map, 2, 1, 2);
            assertThat(rowOf(map, 1)).isEqualTo(2);
        }
    }

    @Test
    void budgetCoversTheMemoryOfTheParts() {
        IdTables tables = IdTables.create(20);
        long bytes = tables.parts().stream()
                .mapToLong(table -> table.map().offHeapMemoryUsed())
                .sum();
        tables.close();

        assertThat(bytes).isLessThanOrEqualTo(IdMapSizes.bytes(20));
    }

    private static DiskBudget budget(long bytes) {
        return new DiskBudget(bytes, _ -> Long.MAX_VALUE);
    }

    private void write(IdMap map, int idCount, int id, int row) {
        map.advanceResize(idCount);
        pins.reclaim();
        map.ensureCapacity(idCount);
        map.setRow(row, map.beginUpdate(key.set(0, id)));
        map.endUpdate();
    }

    private static int rowOf(IdMap map, int id) {
        RowEntry entry = new RowEntry();
        return map.get(new PointKey().set(0, id), entry) ? entry.row() : -1;
    }

    /** Writes each of a number of ids in turn, again and again. */
    private record RepeatedRows(long rowCount, int ids) implements RowIds {
        @Override
        public void read(long row, PointKey key, RowEntry entry) {
            key.set(0, row % ids);
            entry.set((int) row, (int) Math.max(-1, row - ids));
        }
    }

    private record Rows(long rowCount) implements RowIds {
        @Override
        public void read(long row, PointKey key, RowEntry entry) {
            key.set(0, row);
            entry.set((int) row, -1);
        }
    }
}
