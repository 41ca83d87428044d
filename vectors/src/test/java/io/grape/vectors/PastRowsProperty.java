package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.SeededTest;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the earlier states of a store that is compacted again and again with copies that were taken at the time. */
class PastRowsProperty {
    private static final Column DENSE = Column.dense(0, 3, Metric.DOT);
    private static final Column SPARSE = Column.sparse(1);
    private static final int IDS = 40;

    @TempDir
    private Path directory;

    private final NavigableMap<Long, List<Row>> states = new TreeMap<>();
    private final List<RowArchive> archives = new ArrayList<>();
    private final List<Column> columns = new ArrayList<>(List.of(DENSE, SPARSE));
    private PointStore store;

    @AfterEach
    void close() {
        archives.forEach(RowArchive::close);
        store.close();
    }

    @SeededTest(cases = 10)
    void everyWantedStateIsReadBack(long seed) throws IOException {
        writeAndCompact(new Random(seed), false);

        assertThat(wrongStates()).isEmpty();
    }

    @Test
    void archiveThatLacksAWantedStateIsNoticed() throws IOException {
        writeAndCompact(new Random(1), true);

        assertThat(wrongStates()).isNotEmpty();
    }

    private void writeAndCompact(Random random, boolean forgetsLastStates) throws IOException {
        store = PointStore.create(config(0));
        for (int generation = 1; generation <= 6; generation++) {
            for (int write = random.nextInt(200); write > 0; write--) {
                write(random);
                if (random.nextInt(25) == 0) {
                    states.put(store.sequence(), read(store.sequence()));
                }
                if (random.nextInt(500) == 0 && !columns.isEmpty()) {
                    drop(columns.get(random.nextInt(columns.size())));
                }
            }
            if (archives.isEmpty() || random.nextBoolean()) {
                Path path = Files.createDirectory(directory.resolve("archive-" + generation));
                archives.add(RowArchive.open(
                        path,
                        RowArchive.emptyManifest(store.oldestSequence()),
                        config(0).diskSpace()));
            }
            long[] wanted = states.keySet().stream()
                    .mapToLong(Long::longValue)
                    .limit(forgetsLastStates ? 1 : states.size())
                    .toArray();
            while (archives.getLast().manifest(0).sequence() < store.sequence()) {
                archives.getLast().append(store, store.sequence(), wanted, 500);
            }
            compact(generation);
        }
    }

    private void drop(Column column) {
        columns.remove(column);
        store.setColumns(columns);
        states.values().forEach(rows -> rows.forEach(row -> row.remove(column.id())));
    }

    private void write(Random random) {
        long id = random.nextInt(IDS) * 0x0777_0000_0000_0001L;
        Row row = new Row().reset(id, 0, store.sequence() + 1).putPayload(new byte[] {(byte) random.nextInt()});
        switch (random.nextInt(4)) {
            case 0 -> store.delete(id, 0);
            case 1 -> store.setPayload(row);
            default -> {
                if (random.nextInt(5) > 0 && columns.contains(DENSE)) {
                    row.putDense(DENSE, new float[] {1, 2, random.nextInt(2)});
                }
                store.put(
                        random.nextBoolean() || !columns.contains(SPARSE)
                                ? row
                                : row.putSparse(SPARSE, new int[] {random.nextInt(3)}, new float[] {1}),
                        true);
            }
        }
        store.publish();
    }

    private PointStoreConfig config(int generation) {
        return PointStoreConfig.of(directory.resolve("store-" + generation), List.copyOf(columns), 1L << 30);
    }

    private void compact(int generation) {
        PointStore target = PointStore.open(config(generation), StoreCompaction.targetManifest(store), Runnable::run);
        StoreCompaction compaction = new StoreCompaction(store, target, false);
        assertThat(compaction.copy(Integer.MAX_VALUE)).isTrue();
        compaction.finish();
        store.close();
        store = target;
    }

    private List<Long> wrongStates() {
        return states.keySet().stream()
                .filter(sequence -> !digests(read(sequence)).equals(digests(states.get(sequence))))
                .toList();
    }

    /** A digest covers the version and every value. */
    private static List<String> digests(List<Row> rows) {
        return rows.stream().map(row -> row.idHigh() + " " + row.digest()).toList();
    }

    private List<Row> read(long sequence) {
        try (StoreView view = store.viewAt(sequence)) {
            PastRows rows = new PastRows(view, view.ascendingIds(0, 0, WorkMeter.UNLIMITED));
            archives.forEach(archive -> rows.addArchive(archive, 0, 0, WorkMeter.UNLIMITED));
            List<Row> points = new ArrayList<>();
            while (rows.next()) {
                points.add(rows.read(new Row()));
            }
            return points;
        }
    }
}
