package io.grape.vectors;

import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.PointReader.IdFilter;
import io.grape.vectors.PointReader.IterationResult;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that iterating over selected lists returns the same points as a filtered iteration over the whole store. */
class ShardRowIndexTest {
    private static final int LISTS = 8;

    @TempDir
    Path directory;

    private static int listFor(long idHigh, long idLow) {
        return (int) (idLow % LISTS);
    }

    private static IdFilter filter(BitSet selectedLists) {
        return (high, low) -> selectedLists.get(listFor(high, low));
    }

    /** Returns the ids of the visited points. The index continues to catch up during the iteration. */
    private static List<Long> collectIds(
            PointReader reader, ShardRowIndex rowIndex, BitSet selectedLists, Random random) {
        List<Long> visitedIds = new ArrayList<>();
        while (true) {
            IterationResult result = reader.next(1 + random.nextInt(20), filter(selectedLists));
            if (result == IterationResult.END) {
                return visitedIds;
            }
            if (result == IterationResult.POINT) {
                assertThat((long) new UnsafeBuffer(
                                        reader.row().buffer(),
                                        reader.row().offset(0),
                                        reader.row().length(0))
                                .getFloat(0))
                        .isEqualTo(reader.row().version());
                visitedIds.add(reader.row().idLow());
            }
            rowIndex.catchUp(random.nextInt(30));
        }
    }

    @Test
    void reportsStoreThatWasClosedBeforeIndexing() {
        PointStore store = TestStores.open(config(directory, 2, Metric.EUCLIDEAN));
        store.close();

        assertThatThrownBy(() -> new ShardRowIndex(store, LISTS, ShardRowIndexTest::listFor))
                .isInstanceOfSatisfying(
                        VectorsException.class, e -> assertThat(e.reason()).isEqualTo(Reason.STORE_CLOSED));
    }

    @Test
    void visitsListedAndUnlistedRowsExactlyOnce() {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            TreeMap<Long, Long> expected = new TreeMap<>();
            try (PointStore store = TestStores.open(config(directory.resolve("s" + seed), 2, Metric.EUCLIDEAN));
                    PointReader reader = new PointReader(store.newView())) {
                ShardRowIndex rowIndex = new ShardRowIndex(store, LISTS, ShardRowIndexTest::listFor);
                for (int round = 0; round < 8; round++) {
                    for (int i = random.nextInt(80); i > 0; i--) {
                        write(store, random, expected);
                    }
                    rowIndex.catchUp(random.nextInt(90));
                    BitSet selectedLists = BitSet.valueOf(new long[] {random.nextInt(1 << LISTS)});
                    reader.rewindTo(rowIndex, selectedLists);
                    assertThat(collectIds(reader, rowIndex, selectedLists, random))
                            .as("seed %d round %d", seed, round)
                            .containsExactlyInAnyOrderElementsOf(expected.keySet().stream()
                                    .filter(id -> selectedLists.get(listFor(0, id)))
                                    .toList());
                }
            }
        }
    }

    private static void write(PointStore store, Random random, TreeMap<Long, Long> expected) {
        long id = random.nextInt(100);
        long version = expected.size() + random.nextInt(1000);
        if (random.nextInt(4) == 0) {
            TestStores.remove(store, 0, id);
            expected.remove(id);
        } else {
            put(store, id, version, version, 1);
            expected.put(id, version);
        }
    }

    /** Once the index has caught up, an iteration examines only the rows of the selected lists. */
    @Test
    void rowsOfOtherListsAreNotExamined() {
        int rows = 70_000; // spans several chunks
        PointStoreConfig config =
                PointStoreConfig.of(directory.resolve("many"), List.of(Column.dense(0, 1, Metric.EUCLIDEAN)), 1L << 28);
        try (PointStore store = TestStores.open(config);
                PointReader reader = new PointReader(store.newView())) {
            for (long id = 0; id < rows; id++) {
                put(store, id, id, id);
            }
            ShardRowIndex rowIndex = new ShardRowIndex(store, LISTS, ShardRowIndexTest::listFor);
            rowIndex.catchUp(rows - 1);
            rowIndex.catchUp(rows);
            BitSet selectedLists = new BitSet();
            selectedLists.set(3);
            reader.rewindTo(rowIndex, selectedLists);
            long[] examinedRows = {0};
            IdFilter countingFilter = (high, low) -> {
                examinedRows[0]++;
                assertThat(listFor(high, low)).isEqualTo(3);
                return false;
            };
            assertThat(reader.next(rows, countingFilter)).isEqualTo(IterationResult.END);
            assertThat(examinedRows[0]).isEqualTo(rows / LISTS);
        }
    }
}
