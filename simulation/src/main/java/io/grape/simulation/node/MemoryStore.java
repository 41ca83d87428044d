package io.grape.simulation.node;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.MaxSimScorer;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.RowSummary;
import io.grape.vectors.search.ExampleQuery;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.RowScorer;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchStrategy;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.TieOrder;
import io.grape.vectors.search.WorkMeter;
import java.lang.foreign.Arena;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/** An in-memory collection store with brute-force search, which simulated replicas use instead of mapped files. */
final class MemoryStore implements CollectionStore {
    private record Key(long high, long low) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return high == other.high ? Long.compareUnsigned(low, other.low) : Long.compareUnsigned(high, other.high);
        }
    }

    /** A row with its contents by the sequence number at which they were written. */
    private static final class Slot {
        final TreeMap<Long, Row> revisions = new TreeMap<>();
        long deletedAt = Long.MAX_VALUE;
        int previous = StoreView.NO_ROW;
    }

    /** A write, with the row count and the number of live rows after it. */
    private record Write(int row, int replacedRow, int rowCount, long size) {}

    private final List<Slot> slots = new ArrayList<>();
    private final TreeMap<Key, Integer> latestRows = new TreeMap<>();

    /** Indexed by sequence number. */
    private final List<Write> writes = new ArrayList<>(List.of(new Write(StoreView.NO_ROW, StoreView.NO_ROW, 0, 0)));

    private final List<Integer> deletedRows = new ArrayList<>();
    private final View writerView = new View();
    private List<Column> columns;
    private int published;
    private long hash;
    private long publishedHash;

    MemoryStore(List<Column> columns) {
        this.columns = columns;
    }

    @Override
    public void put(Row row, int featureVersion) {
        int replaced = markDeleted(row.idHigh(), row.idLow());
        Key key = new Key(row.idHigh(), row.idLow());
        Slot slot = new Slot();
        slot.previous = latestRows.getOrDefault(key, StoreView.NO_ROW);
        latestRows.put(key, slots.size());
        slots.add(slot);
        addRevision(slot, copy(row, new Row()));
        log(slots.size() - 1, replaced, replaced == StoreView.NO_ROW ? 1 : 0);
    }

    @Override
    public boolean setPayload(Row row) {
        View view = new View().moveTo(writes.size() - 1);
        int number = view.find(row.idHigh(), row.idLow());
        if (number == StoreView.NO_ROW) {
            return false;
        }
        Row revised = view.read(number, new Row());
        hash -= revised.digest();
        addRevision(slots.get(number), revised.version(row.version()).copyValue(row, Row.PAYLOAD));
        log(number, StoreView.NO_ROW, 0);
        return true;
    }

    @Override
    public boolean delete(long idHigh, long idLow) {
        int row = markDeleted(idHigh, idLow);
        if (row != StoreView.NO_ROW) {
            log(row, StoreView.NO_ROW, -1);
        }
        return row != StoreView.NO_ROW;
    }

    private int markDeleted(long idHigh, long idLow) {
        View view = new View().moveTo(writes.size() - 1);
        int row = view.find(idHigh, idLow);
        if (row != StoreView.NO_ROW) {
            hash -= view.read(row, new Row()).digest();
            slots.get(row).deletedAt = writes.size();
        }
        return row;
    }

    private void addRevision(Slot slot, Row row) {
        slot.revisions.put((long) writes.size(), row);
        hash += row.digest();
    }

    private void log(int row, int replacedRow, int sizeChange) {
        if (sizeChange < 0 || replacedRow != StoreView.NO_ROW) {
            deletedRows.add(replacedRow == StoreView.NO_ROW ? row : replacedRow);
        }
        writes.add(new Write(row, replacedRow, slots.size(), writes.getLast().size() + sizeChange));
    }

    private Row copy(Row source, Row target) {
        target.reset(source.idHigh(), source.idLow(), source.version()).copyValue(source, Row.PAYLOAD);
        columns.forEach(column -> target.copyValue(source, column.id()));
        return target;
    }

    @Override
    public void publish() {
        published = writes.size() - 1;
        publishedHash = hash;
    }

    @Override
    public void setColumns(List<Column> next) {
        columns = next;
        hash = liveRows().stream().mapToLong(Row::digest).sum();
        publish();
    }

    private List<Row> liveRows() {
        View view = new View().moveTo(writes.size() - 1);
        return IntStream.range(0, slots.size())
                .filter(view::isLive)
                .mapToObj(row -> view.read(row, new Row()))
                .toList();
    }

    @Override
    public ErrorCode checkCapacity(long points, long payloadBytes) {
        return ErrorCode.OK;
    }

    @Override
    public long sequence() {
        return published;
    }

    @Override
    public long size() {
        return writes.get(published).size();
    }

    @Override
    public long stateHash() {
        return publishedHash;
    }

    @Override
    public StoreView writerView() {
        return writerView.moveTo(writes.size() - 1);
    }

    @Override
    public StoreView newView() {
        return new View();
    }

    @Override
    public void close() {}

    private final class View implements StoreView {
        private int sequence;
        private long rowsRead;

        View moveTo(int target) {
            sequence = target;
            return this;
        }

        private Row stored(int row) {
            return Objects.requireNonNull(slots.get(row).revisions.floorEntry((long) sequence))
                    .getValue();
        }

        @Override
        public StoreView begin() {
            rowsRead = 0;
            return moveTo(published);
        }

        @Override
        public boolean rewindTo(long target) {
            boolean isAvailable = target >= 0 && target <= sequence;
            sequence = isAvailable ? (int) target : sequence;
            return isAvailable;
        }

        @Override
        public void end() {}

        @Override
        public long sequence() {
            return sequence;
        }

        @Override
        public int rowCount() {
            return writes.get(sequence).rowCount();
        }

        @Override
        public long size() {
            return writes.get(sequence).size();
        }

        @Override
        public List<Column> columns() {
            return columns;
        }

        @Override
        public boolean isLive(int row) {
            return row >= 0 && row < rowCount() && slots.get(row).deletedAt > sequence;
        }

        @Override
        public int find(long idHigh, long idLow) {
            int row = latestRows.getOrDefault(new Key(idHigh, idLow), NO_ROW);
            while (row >= rowCount()) {
                row = slots.get(row).previous;
            }
            return isLive(row) ? row : NO_ROW;
        }

        @Override
        public long idHigh(int row) {
            return stored(row).idHigh();
        }

        @Override
        public long idLow(int row) {
            return stored(row).idLow();
        }

        @Override
        public long version(int row) {
            return stored(row).version();
        }

        @Override
        public RowSummary summarize(int row) {
            Row values = read(row, new Row());
            int vectors = columns().stream()
                    .mapToInt(column -> values.checksum(column.id()))
                    .sum();
            return new RowSummary(values.checksum(Row.PAYLOAD) + vectors, values.valueBytes());
        }

        @Override
        public int blobChecksum(int row) {
            return summarize(row).checksum();
        }

        @Override
        public boolean hasVector(int row, int columnId) {
            return stored(row).has(columnId) && columns.stream().anyMatch(column -> column.id() == columnId);
        }

        @Override
        public Row read(int row, Row target) {
            rowsRead++;
            return copy(stored(row), target);
        }

        @Override
        public Row read(int row, int columnId, Row target) {
            rowsRead++;
            target.reset(idHigh(row), idLow(row), version(row));
            return columnId == Row.PAYLOAD || hasVector(row, columnId)
                    ? target.copyValue(stored(row), columnId)
                    : target;
        }

        @Override
        public long rowsRead() {
            return rowsRead;
        }

        @Override
        public void addRowsRead(long rows) {
            rowsRead += rows;
        }

        @Override
        public int deletedRow(int n) {
            return deletedRows.get(n);
        }

        @Override
        public void forEachChangedRow(long afterSequence, LongPredicate ignoresRevision, IntConsumer action) {
            IntStream.rangeClosed((int) afterSequence + 1, sequence)
                    .mapToObj(writes::get)
                    .flatMapToInt(write -> IntStream.of(write.row(), write.replacedRow()))
                    .filter(row -> row != NO_ROW)
                    .forEach(action);
        }

        private IntStream rowsFrom(long fromHigh, long fromLow) {
            return List.copyOf(latestRows.tailMap(new Key(fromHigh, fromLow)).keySet()).stream()
                    .mapToInt(key -> find(key.high(), key.low()))
                    .filter(row -> row != NO_ROW);
        }

        @Override
        public RowCursor ascendingIds(long fromHigh, long fromLow, long lastHigh, WorkMeter meter) {
            PrimitiveIterator.OfInt rows = rowsFrom(fromHigh, fromLow)
                    .takeWhile(row -> Long.compareUnsigned(idHigh(row), lastHigh) <= 0)
                    .iterator();
            return () -> rows.hasNext() ? rows.nextInt() : NO_ROW;
        }

        @Override
        public RowCursor ascending(RowPosition.Order order, RowPosition from, WorkMeter meter) {
            TreeMap<RowPosition, Integer> sorted = new TreeMap<>(RowPosition::compare);
            rowsFrom(0, 0).forEach(row -> sorted.put(new RowPosition().read(this, row, order, new Row()), row));
            sorted.keySet().removeIf(position -> position.section() != from.section());
            Iterator<Integer> rows = sorted.tailMap(from).values().iterator();
            return () -> rows.hasNext() ? rows.next() : NO_ROW;
        }

        private Comparator<Hit> tieOrder() {
            return Comparator.comparing(Hit::row, new TieOrder(this)::compare);
        }

        @Override
        public RowScorer scorer(Column column, float[]... query) {
            return MaxSimScorer.of(this, column, query, Arena.ofAuto());
        }

        @Override
        public Hits search(Column column, DirectBuffer query, int offset, int k, SearchParameters parameters) {
            float[] values = new float[column.dimension()];
            for (int i = 0; i < values.length; i++) {
                values[i] = query.getFloat(offset + i * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
            }
            RowScorer scorer = scorer(column, values);
            RowFilter filter = parameters.filter();
            float sign = column.metric().largerIsNearer() ? -1 : 1;
            // The sort is stable, so ties stay in order of id.
            List<Hit> hits = rowsFrom(0, 0)
                    .filter(row -> hasVector(row, column.id()) && (filter == null || filter.test(row)))
                    .mapToObj(row -> new Hit(row, score(column, scorer.similarity(row))))
                    .filter(hit -> !(sign * hit.score() > sign * parameters.scoreLimit()))
                    .sorted(Comparator.<Hit>comparingDouble(hit -> sign * hit.score())
                            .thenComparing(tieOrder()))
                    .limit(k)
                    .toList();
            return new ExactHits(hits, rowCount());
        }

        @Override
        public Hits searchByExamples(Column column, ExampleQuery query, int k, SearchParameters parameters) {
            List<RowScorer> scorers = query.examples().stream()
                    .map(example -> scorer(column, example))
                    .toList();
            RowFilter filter = parameters.filter();
            List<Hit> hits = rowsFrom(0, 0)
                    .filter(row -> hasVector(row, column.id()) && (filter == null || filter.test(row)))
                    .mapToObj(row -> new Hit(row, query.score().of(scorers, row)))
                    .sorted(Comparator.<Hit>comparingDouble(hit -> 0 - hit.score())
                            .thenComparing(tieOrder()))
                    .limit(k)
                    .toList();
            return new ExactHits(hits, rowCount());
        }

        private static float score(Column column, float similarity) {
            return switch (column.metric()) {
                case DOT, COSINE -> similarity;
                case EUCLIDEAN -> (float) Math.sqrt(0 - similarity);
                case MANHATTAN -> 0 - similarity;
            };
        }

        @Override
        public void close() {}
    }

    private record Hit(int row, float score) {}

    private record ExactHits(List<Hit> hits, long scannedRows) implements Hits {
        @Override
        public int count() {
            return hits.size();
        }

        @Override
        public int row(int i) {
            return hits.get(i).row();
        }

        @Override
        public float score(int i) {
            return hits.get(i).score();
        }

        @Override
        public boolean isExact() {
            return true;
        }

        @Override
        public int ef() {
            return 0;
        }

        @Override
        public SearchStrategy strategy() {
            return SearchStrategy.EXACT_SCAN;
        }

        @Override
        public long visitedRows() {
            return 0;
        }
    }
}
