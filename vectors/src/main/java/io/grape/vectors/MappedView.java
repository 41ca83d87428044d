package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.id.PointKey;
import io.grape.vectors.id.RowEntry;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.RowSummary;
import io.grape.vectors.search.ExampleQuery;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.RowScorer;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.DenseVectors;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.RowPrefetcher;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.StoreFiles;
import io.grape.vectors.segment.StoredColumn;
import io.grape.vectors.tokens.TokenIndex;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The {@link StoreView} of a {@link PointStore}. */
final class MappedView implements StoreView {
    /** Scanning so few rows is cheap, whereas the id map keeps kilobytes of heap for every thread that has used it. */
    private static final int MAX_SCANNED_ROWS = 32;

    private final PointStore store;
    private final RowTable table;
    private final StoreFiles files;
    private final ReaderPins.Pin pin;
    private final RowPrefetcher prefetcher;
    private final PointKey key = new PointKey();
    private final RowEntry entry = new RowEntry();
    private final Int2ObjectHashMap<Searcher> searchers = new Int2ObjectHashMap<>();
    private final LiveIdCursors idCursors = new LiveIdCursors();
    private @Nullable Arena scorerArena;
    private StoredColumn[] columns = {};
    private boolean isActive;
    private long sequence = -1;
    private int rowCount;
    private int deletionCount;
    private long rowsRead;

    MappedView(PointStore store) {
        this(store, new RowPrefetcher(store.rows()));
    }

    MappedView(PointStore store, RowPrefetcher prefetcher) {
        this.store = store;
        this.table = store.rows();
        this.files = table.files();
        this.prefetcher = prefetcher;
        this.pin = store.pins().newPin();
    }

    @Override
    @HotPath
    public MappedView begin() {
        isActive = false;
        rowsRead = 0;
        store.enter(pin);
        try {
            return moveToLatest(table.publishedAcquire());
        } catch (RuntimeException | Error e) {
            end();
            throw e;
        }
    }

    /** Begins at an earlier state, including the columns that have been dropped since. Their files stay mapped. */
    void beginAt(long earlierSequence, StoredColumn[] earlierColumns) {
        begin();
        columns = earlierColumns;
        moveTo(earlierSequence);
    }

    /** Starts a snapshot without a pin, which only the writer may do. */
    @HotPath
    MappedView moveToLatest(long latestSequence) {
        columns = files.columns();
        moveTo(latestSequence);
        isActive = true;
        return this;
    }

    @HotPath
    private void moveTo(long target) {
        if (target != sequence) {
            int rows = files.rows().countUpTo(StoreFiles.SEQUENCE, target);
            deletionCount = files.deletions().countUpTo(StoreFiles.SEQUENCE, target);
            rowCount = rows;
            sequence = target;
        }
    }

    @Override
    public boolean rewindTo(long target) {
        requireActive();
        if (target > sequence || target < table.oldestSequence()) {
            return false;
        }
        moveTo(target);
        return true;
    }

    @Override
    @HotPath
    public void end() {
        isActive = false;
        pin.leave();
        if (scorerArena != null) {
            scorerArena.close();
            scorerArena = null;
        }
    }

    /** Without a pin the files may be unmapped, and reading them would crash the process. */
    private void requireActive() {
        if (!isActive) {
            throw new IllegalStateException("the view has no snapshot; call begin first");
        }
    }

    @HotPath
    private int checked(int row) {
        requireActive();
        return Objects.checkIndex(row, rowCount);
    }

    @Override
    public long sequence() {
        return sequence;
    }

    @Override
    public int rowCount() {
        return rowCount;
    }

    @Override
    public long size() {
        return (long) rowCount - deletionCount;
    }

    @Override
    public List<Column> columns() {
        return Arrays.stream(columns).map(StoredColumn::column).toList();
    }

    @Override
    @HotPath
    public boolean hasShardKeys() {
        return StoreFiles.find(columns, Column.KEYED_ID.id()) != null;
    }

    @Override
    @HotPath
    public boolean isLive(int row) {
        requireActive();
        return row >= 0 && row < rowCount && (deletionCount == 0 || table.deletedAt(row) > sequence);
    }

    @Override
    @HotPath
    public int find(long idHigh, long idLow) {
        requireActive();
        IdMap idMap = store.idMapIfReady();
        if (idMap == null || rowCount <= MAX_SCANNED_ROWS) {
            return findByScan(idHigh, idLow);
        }
        key.set(idHigh, idLow);
        if (!idMap.get(key, entry)) {
            return NO_ROW;
        }
        // The record of the newest row may not be written yet, so the entry has its predecessor too.
        int row = entry.row() < rowCount ? entry.row() : entry.previousRow();
        while (row >= rowCount) {
            row = (int) files.rows().get(row, StoreFiles.PREVIOUS_ROW);
        }
        return isLive(row) ? row : NO_ROW;
    }

    /** Finds a point without the id map. */
    @HotPath
    private int findByScan(long idHigh, long idLow) {
        for (int row = rowCount - 1; row >= 0; row--) {
            if (isLive(row) && idLow(row) == idLow && idHigh(row) == idHigh) {
                return row;
            }
        }
        return NO_ROW;
    }

    @Override
    @HotPath
    public long idHigh(int row) {
        return files.rows().get(checked(row), StoreFiles.ID_HIGH);
    }

    @Override
    @HotPath
    public long idLow(int row) {
        return files.rows().get(checked(row), StoreFiles.ID_LOW);
    }

    @Override
    @HotPath
    public long version(int row) {
        return table.version(checked(row), sequence);
    }

    @Override
    public RowSummary summarize(int row) {
        return table.summarize(checked(row), sequence, columns);
    }

    @Override
    public int blobChecksum(int row) {
        return table.blobChecksum(checked(row), sequence);
    }

    @Override
    public boolean hasVector(int row, int columnId) {
        StoredColumn column = StoreFiles.find(columns, columnId);
        if (column != null && column.dense() == null) {
            prefetcher.onRead(checked(row), columnId);
        }
        return column != null && table.hasVector(checked(row), sequence, column);
    }

    @Override
    @HotPath
    public Row read(int row, Row target) {
        rowsRead++;
        prefetcher.onRead(checked(row), Row.ALL_VALUES);
        return table.read(row, sequence, columns, target);
    }

    @Override
    @HotPath
    public Row read(int row, int columnId, Row target) {
        rowsRead++;
        prefetcher.onRead(checked(row), columnId);
        if (columnId == Row.PAYLOAD) {
            return table.readPayload(row, sequence, target);
        }
        table.readId(row, sequence, target);
        StoredColumn column = StoreFiles.find(columns, columnId);
        if (column != null) {
            table.readVector(row, sequence, column, target);
        }
        return target;
    }

    @Override
    @HotPath
    public boolean prefetch(int row, int columnId) {
        return !isLive(row) || prefetcher.request(row, columnId);
    }

    @Override
    @HotPath
    public long rowsRead() {
        return rowsRead;
    }

    @Override
    @HotPath
    public void addRowsRead(long rows) {
        rowsRead += rows;
    }

    @Override
    public MemorySegment value(int row, int columnId, Row scratch) {
        prefetcher.onRead(checked(row), columnId);
        MemorySegment mapped =
                StoreFiles.find(columns, columnId) == null ? null : table.mappedBlob(row, sequence, columnId, scratch);
        if (mapped == null) {
            return StoreView.super.value(row, columnId, scratch);
        }
        rowsRead++;
        return mapped;
    }

    @Override
    public int deletedRow(int n) {
        requireActive();
        return (int) files.deletions().get(n, StoreFiles.ROW);
    }

    @Override
    public void forEachChangedRow(long afterSequence, LongPredicate ignoresRevision, IntConsumer action) {
        requireActive();
        IntStream.range(files.rows().countUpTo(StoreFiles.SEQUENCE, afterSequence), rowCount)
                .forEach(action);
        forEachChangedRow(files.revisions(), afterSequence, ignoresRevision, action);
        forEachChangedRow(files.deletions(), afterSequence, _ -> false, action);
    }

    private void forEachChangedRow(RecordTable changes, long afterSequence, LongPredicate ignores, IntConsumer action) {
        int end = changes.countUpTo(StoreFiles.SEQUENCE, sequence);
        for (int i = changes.countUpTo(StoreFiles.SEQUENCE, afterSequence); i < end; i++) {
            long change = changes.verify(i);
            if (!ignores.test(RecordTable.field(change, StoreFiles.SEQUENCE))) {
                action.accept((int) RecordTable.field(change, StoreFiles.ROW));
            }
        }
    }

    @Override
    public RowCursor ascendingIds(long fromHigh, long fromLow, long lastHigh, WorkMeter meter) {
        requireActive();
        RowCursor live = idCursors.open(this, store.idOrder(), fromHigh, fromLow, lastHigh, meter);
        return () -> {
            requireActive();
            return live.next();
        };
    }

    @Override
    public RowCursor ascending(RowPosition.Order order, RowPosition from, WorkMeter meter) {
        requireActive();
        Row scratch = new Row();
        RowCursor all = store.idOrder(order)
                .cursor(rowCount, from, (position, row) -> position.read(this, row, order, scratch), meter);
        return () -> {
            requireActive();
            int row = all.next();
            while (row != NO_ROW && !isLive(row)) {
                row = all.next();
            }
            return row;
        };
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // closed by end
    public RowScorer scorer(Column column, float[]... query) {
        if (scorerArena == null) {
            scorerArena = Arena.ofConfined();
        }
        return MaxSimScorer.of(this, column, query, scorerArena);
    }

    @Override
    @HotPath
    public Hits search(Column column, DirectBuffer query, int offset, int k, SearchParameters parameters) {
        Searcher searcher = searcher(column);
        searcher.searchSnapshot(query, offset, k, parameters);
        return searcher;
    }

    @Override
    public Hits searchByExamples(Column column, ExampleQuery query, int k, SearchParameters parameters) {
        Searcher searcher = searcher(column);
        searcher.searchSnapshot(query, k, parameters);
        return searcher;
    }

    @Override
    public @Nullable Hits searchTokens(Column column, float[][] query, int k, SearchParameters parameters) {
        requireActive();
        Searcher.checkLimits(k, parameters.ef());
        try (TokenIndex index = store.retainTokenIndex(column.id())) {
            return index == null
                    ? null
                    : new TokenSearch(store, this, column, query, parameters.meter()).run(index, k, parameters);
        }
    }

    @HotPath
    Searcher searcher(Column column) {
        requireActive();
        Searcher searcher = searchers.get(column.id());
        return searcher == null ? newSearcher(column) : searcher;
    }

    private Searcher newSearcher(Column column) {
        Searcher searcher = new Searcher(store, this, column);
        searchers.put(column.id(), searcher);
        return searcher;
    }

    /** Returns the values of a dense column, or null if the snapshot does not have the column. */
    @HotPath
    @Nullable
    DenseVectors dense(int columnId) {
        StoredColumn column = StoreFiles.find(columns, columnId);
        return column == null ? null : column.dense();
    }

    @Override
    public void close() {
        end();
        pin.close();
        searchers.values().forEach(Searcher::freeBuffers);
        searchers.clear();
    }
}
