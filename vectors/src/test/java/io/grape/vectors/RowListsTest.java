package io.grape.vectors;

import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.PointReader.IdFilter;
import io.grape.vectors.PointReader.Visit;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that iterating over selected lists returns the same points as a filtered iteration over the whole store. */
class RowListsTest {
    private static final int LISTS = 8;

    @TempDir
    Path directory;

    private static int listOf(long idMost, long idLeast) {
        return (int) (idLeast % LISTS);
    }

    private static IdFilter filter(BitSet wanted) {
        return (most, least) -> wanted.get(listOf(most, least));
    }

    /** Returns the ids of the visited points. The index continues to catch up during the iteration. */
    private static List<Long> visit(PointReader reader, RowLists lists, BitSet wanted, Random random) {
        List<Long> met = new ArrayList<>();
        while (true) {
            Visit visit = reader.next(1 + random.nextInt(20), filter(wanted));
            if (visit == Visit.END) {
                return met;
            }
            if (visit == Visit.POINT) {
                assertThat((long) reader.vector().getFloat(0)).isEqualTo(reader.version());
                met.add(reader.idLeast());
            }
            lists.follow(random.nextInt(30));
        }
    }

    @Test
    void listedRowsAreMetOnceAndThoseThatAreInNoListYetToo() {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            TreeMap<Long, Long> expected = new TreeMap<>();
            try (PointStore store = PointStore.open(config(directory.resolve("s" + seed), 2, Metric.EUCLIDEAN));
                    PointReader reader = store.newReader()) {
                RowLists lists = new RowLists(store, LISTS, RowListsTest::listOf);
                for (int round = 0; round < 8; round++) {
                    for (int i = random.nextInt(80); i > 0; i--) {
                        write(store, random, expected);
                    }
                    lists.follow(random.nextInt(90));
                    BitSet wanted = BitSet.valueOf(new long[] {random.nextInt(1 << LISTS)});
                    reader.rewindTo(lists, wanted);
                    assertThat(visit(reader, lists, wanted, random))
                            .as("seed %d round %d", seed, round)
                            .containsExactlyInAnyOrderElementsOf(expected.keySet().stream()
                                    .filter(id -> wanted.get(listOf(0, id)))
                                    .toList());
                }
            }
        }
    }

    private static void write(PointStore store, Random random, TreeMap<Long, Long> expected) {
        long id = random.nextInt(100);
        long version = expected.size() + random.nextInt(1000);
        if (random.nextInt(4) == 0) {
            store.delete(0, id, version);
            expected.remove(id);
        } else {
            put(store, id, version, version, 1);
            expected.put(id, version);
        }
    }

    /** Once the index has caught up, an iteration examines only the rows of the selected lists. */
    @Test
    void rowsOfOtherListsAreNotLookedAt() {
        int rows = 70_000; // spans several chunks
        PointStoreConfig config =
                PointStoreConfig.of(directory.resolve("many"), new VectorShape(1, Metric.EUCLIDEAN), 1L << 28);
        try (PointStore store = PointStore.open(config);
                PointReader reader = store.newReader()) {
            for (long id = 0; id < rows; id++) {
                put(store, id, id, id);
            }
            RowLists lists = new RowLists(store, LISTS, RowListsTest::listOf);
            lists.follow(rows - 1);
            lists.follow(rows);
            BitSet wanted = new BitSet();
            wanted.set(3);
            reader.rewindTo(lists, wanted);
            long[] looked = {0};
            IdFilter counting = (most, least) -> {
                looked[0]++;
                assertThat(listOf(most, least)).isEqualTo(3);
                return false;
            };
            assertThat(reader.next(rows, counting)).isEqualTo(Visit.END);
            assertThat(looked[0]).isEqualTo(rows / LISTS);
        }
    }
}
