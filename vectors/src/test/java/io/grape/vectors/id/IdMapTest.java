package io.grape.vectors.id;

import static org.assertj.core.api.Assertions.assertThat;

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
        try (IdMap map = IdMap.build(new Rows(existing), existing, 512, budget(1L << 30), pins)) {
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

    private record Rows(long rowCount) implements RowIds {
        @Override
        public void read(long row, PointKey key, RowEntry entry) {
            key.set(0, row);
            entry.set((int) row, -1);
        }
    }
}
