package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares random writes, schema changes, crashes and compactions with a sorted map. */
@Tag("extended")
class StoreModelTest {
    private static final int IDS = 40;

    @TempDir
    Path directory;

    private Random random;
    private PointStore store;
    private List<Column> columns = TestRows.COLUMNS;
    private TreeMap<Long, Row> model = new TreeMap<>(Long::compareUnsigned);
    private int version;

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void storeMatchesModel(int seed) {
        random = new Random(seed);
        store = TestStores.open(TestRows.config(directory.resolve("initial"), columns));
        for (int step = 0; step < 60; step++) {
            switch (random.nextInt(10)) {
                case 0 -> crash();
                case 1 -> compact(directory.resolve("compacted-" + step));
                case 2 -> replaceColumn();
                default -> writeBesideReaders();
            }
            try (StoreView view = store.newView().begin()) {
                assertContents(view, model);
                columns.stream()
                        .filter(column -> column.kind() == Column.Kind.DENSE)
                        .forEach(column -> assertSearch(view, column));
            }
            assertThat(store.stateHash())
                    .isEqualTo(model.values().stream().mapToLong(Row::digest).sum());
        }
        assertThat(store.scrub(Long.MAX_VALUE)).isPositive();
        assertThat(store.scrub(Long.MAX_VALUE)).isZero();
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            long id = random.nextLong(-IDS / 2, IDS / 2);
            Row row = TestRows.random(random, id, ++version, columns);
            switch (random.nextInt(5)) {
                case 0 -> assertThat(store.delete(0, id)).isEqualTo(model.remove(id) != null);
                case 1 -> {
                    int number = store.writerView().find(0, id);
                    assertThat(store.setPayload(row)).isEqualTo(model.containsKey(id));
                    assertThat(store.writerView().find(0, id)).isEqualTo(number);
                    model.computeIfPresent(
                            id,
                            (_, old) ->
                                    TestRows.copy(old, columns).version(version).copyValue(row, Row.PAYLOAD));
                }
                case 2 -> {
                    // Repeats the point's vectors, except for at most one.
                    int changed = random.nextInt(2 * columns.size());
                    for (Column column : columns) {
                        if (model.containsKey(id) && columns.indexOf(column) != changed) {
                            row.copyValue(model.get(id), column.id());
                        }
                    }
                    store.put(row, random.nextInt(4) > 0);
                    model.put(id, row);
                }
                default -> {
                    store.put(row);
                    model.put(id, row);
                }
            }
        }
    }

    private void writeBesideReaders() {
        TreeMap<Long, Row> before = new TreeMap<>(model);
        write(random.nextInt(60));
        assertContents(store.writerView(), model);
        try (StoreView old = store.newView().begin();
                StoreView latest = store.newView()) {
            store.publish();
            assertContents(old, before);
            Set<Integer> changed = new HashSet<>();
            latest.begin().forEachChangedRow(old.sequence(), changed::add);
            assertThat(changed)
                    .isEqualTo(IntStream.range(0, latest.rowCount())
                            .filter(row -> row >= old.rowCount()
                                    || old.isLive(row) != latest.isLive(row)
                                    || old.version(row) != latest.version(row))
                            .boxed()
                            .collect(Collectors.toSet()));
        }
    }

    private void replaceColumn() {
        List<Column> next = new ArrayList<>(columns);
        Column dropped = next.remove(random.nextInt(next.size()));
        next.add(new Column(
                columns.getLast().id() + 1, dropped.kind(), dropped.dimension(), dropped.metric(), dropped.datatype()));
        columns = next;
        store.setColumns(columns);
        model.replaceAll((_, row) -> TestRows.copy(row, columns));
    }

    private void crash() {
        Path path = store.directory();
        StoreManifest checkpoint =
                StoreManifest.decode(store.captureManifest(version).encode(), path);
        TreeMap<Long, Row> savedModel = new TreeMap<>(model);
        List<Column> savedColumns = columns;
        replaceColumn();
        write(50);
        store.publish();
        store.close();
        model = savedModel;
        columns = savedColumns;
        store = PointStore.open(TestRows.config(path, columns), checkpoint, _ -> {});
    }

    private void compact(Path path) {
        PointStore target =
                PointStore.open(TestRows.config(path, columns), StoreCompaction.targetManifest(store), Runnable::run);
        StoreCompaction compaction = new StoreCompaction(store, target, false);
        while (!compaction.copy(5 * StoreCompaction.COPY_COST)) {
            write(random.nextInt(5));
            store.publish();
            if (random.nextInt(10) == 0) {
                replaceColumn();
            }
        }
        compaction.finish();
        store.close();
        store = target;
    }

    private void assertContents(StoreView view, TreeMap<Long, Row> expected) {
        assertThat(view.columns()).isEqualTo(columns);
        assertThat(view.size()).isEqualTo(expected.size());
        for (long id = -IDS / 2; id < IDS / 2; id++) {
            int row = view.find(0, id);
            Row point = expected.get(id);
            assertThat(row == StoreView.NO_ROW).isEqualTo(point == null);
            if (point != null) {
                assertThat(TestRows.bytes(view.read(row, new Row()), columns))
                        .isEqualTo(TestRows.bytes(point, columns));
                assertThat(view.read(row, Row.PAYLOAD, new Row()).payload()).isEqualTo(point.payload());
                assertThat(columns).allMatch(column -> view.hasVector(row, column.id()) == point.has(column.id()));
            }
        }
        long from = random.nextLong(-IDS / 2, IDS / 2);
        RowCursor cursor = view.ascendingIds(0, from, WorkMeter.UNLIMITED);
        expected.tailMap(from)
                .keySet()
                .forEach(id -> assertThat(view.idLow(cursor.next())).isEqualTo(id));
        assertThat(cursor.next()).isEqualTo(StoreView.NO_ROW);
    }

    private void assertSearch(StoreView view, Column column) {
        float[] query = TestRows.vector(random, column);
        double[] scores = model.values().stream()
                .filter(row -> row.has(column.id()))
                .mapToDouble(row -> TestVectors.score(column.metric(), query, row.dense(column)))
                .sorted()
                .toArray();
        Hits hits = view.search(column, query, IDS, new SearchParameters());
        assertThat(hits.count()).isEqualTo(scores.length);
        for (int i = 0; i < scores.length; i++) {
            double expected = scores[column.metric().largerIsNearer() ? scores.length - 1 - i : i];
            assertThat((double) hits.score(i)).isCloseTo(expected, within(1e-5 * expected));
        }
    }
}
