package io.grape.vectors;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.PrefetchingCursor;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.StoreFiles;
import io.grape.vectors.segment.StoredColumn;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the points of a state by ascending id, even if the store has been compacted since.
 *
 * <p>Compaction keeps the sequence number of each row that it copies. The store therefore still shows which of its rows existed in an
 * earlier state, but lacks those that were deleted, and has the later contents of those that were revised. A {@link RowArchive} has both. Of
 * a point's archived versions, the first to end after the state is the one in it, unless its row did not exist yet.
 *
 * <p>Not thread-safe.
 */
public final class PastRows {
    private final StoreView view;
    private final RowCursor storeRows;
    private final List<Head> heads = new ArrayList<>();
    private final List<Column> denseColumns;
    private final IntHashSet columnIds = new IntHashSet();
    private final Row scratch = new Row();
    private final List<Version> versions = new ArrayList<>();
    private int nextStoreRow;
    private int storeRow = StoreView.NO_ROW;
    private long idHigh;
    private long idLow;

    /** Thrown if an archive, and not the store, is unreadable. */
    public static final class ArchiveException extends RuntimeException {
        private static final long serialVersionUID = 1;

        ArchiveException(VectorsException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private record Version(RowTable table, int record) {
        long field(int field) {
            return table.files().rows().get(record, field);
        }
    }

    private static final class Head {
        final RowTable table;
        final RowCursor records;

        @Nullable
        Version next;

        Head(RowTable table, RowCursor records) {
            this.table = table;
            this.records = records;
            advance();
        }

        void advance() {
            int record = records.next();
            next = record == StoreView.NO_ROW ? null : new Version(table, record);
        }
    }

    /**
     * Reads a state that the store has whole.
     *
     * @param storeRows live rows of the view, by ascending id
     */
    public PastRows(StoreView view, RowCursor storeRows) {
        this.view = view;
        this.storeRows = new PrefetchingCursor(view, storeRows, Row.ALL_VALUES);
        this.nextStoreRow = this.storeRows.next();
        this.denseColumns = view.columns().stream()
                .filter(column -> column.kind() == Column.Kind.DENSE)
                .toList();
        view.columns().forEach(column -> columnIds.add(column.id()));
    }

    /** Adds the points from an id on. Together, the archives must have every write from the view's state to the store's compaction. */
    public void addArchive(RowArchive archive, long fromHigh, long fromLow, WorkMeter meter) {
        inArchives(() ->
                heads.add(new Head(archive.table(), archive.endedAfter(view.sequence(), fromHigh, fromLow, meter))));
    }

    /** Moves to the next point, and returns whether there is one. */
    public boolean next() {
        while (moveToLowestId()) {
            if (versions.isEmpty() || Math.abs(appendedAt(versions.getFirst())) <= view.sequence()) {
                return true;
            }
        }
        return false;
    }

    private boolean moveToLowestId() {
        boolean isFound = nextStoreRow != StoreView.NO_ROW;
        if (isFound) {
            idHigh = view.idHigh(nextStoreRow);
            idLow = view.idLow(nextStoreRow);
        }
        storeRow = nextStoreRow;
        if (!heads.isEmpty()) {
            isFound = inArchives(this::collectVersions);
        }
        if (storeRow != StoreView.NO_ROW) {
            nextStoreRow = storeRows.next();
        }
        return isFound;
    }

    /** Lowers the id if an archive has a lower one, and lists its versions in the order in which they ended. */
    private boolean collectVersions() {
        boolean isFound = storeRow != StoreView.NO_ROW;
        for (Head head : heads) {
            if (head.next != null && (!isFound || compareId(head.next) < 0)) {
                isFound = true;
                idHigh = head.next.field(StoreFiles.ID_HIGH);
                idLow = head.next.field(StoreFiles.ID_LOW);
                storeRow = StoreView.NO_ROW;
            }
        }
        versions.clear();
        for (Head head : heads) {
            for (; head.next != null && compareId(head.next) == 0; head.advance()) {
                versions.add(head.next);
            }
        }
        versions.sort(Comparator.comparingLong(version -> version.field(StoreFiles.SEQUENCE)));
        return isFound;
    }

    private int compareId(Version version) {
        int order = Long.compareUnsigned(version.field(StoreFiles.ID_HIGH), idHigh);
        return order != 0 ? order : Long.compareUnsigned(version.field(StoreFiles.ID_LOW), idLow);
    }

    /** Returns the most significant half of the point's id. */
    public long idHigh() {
        return idHigh;
    }

    /** Returns the least significant half of the point's id. */
    public long idLow() {
        return idLow;
    }

    /** Fills {@code target} with the point, and returns it. */
    public Row read(Row target) {
        if (versions.isEmpty()) {
            return view.read(storeRow, target);
        }
        // An archive has a column of its own, and those that the store has dropped since.
        for (int columnId : read(versions.getFirst(), target).columnIds()) {
            if (columnId != Row.PAYLOAD && !columnIds.contains(columnId)) {
                target.remove(columnId);
            }
        }
        if (!denseColumns.isEmpty() && appendedAt(versions.getFirst()) < 0) {
            Row last = storeRow != StoreView.NO_ROW ? view.read(storeRow, scratch) : read(deletedVersion(), scratch);
            for (Column column : denseColumns) {
                if (last.has(column.id())) {
                    int start = last.offset(column.id());
                    target.putOpaque(column, Arrays.copyOfRange(last.array(), start, start + last.length(column.id())));
                }
            }
        }
        return target;
    }

    private Version deletedVersion() {
        return versions.stream()
                .filter(version -> appendedAt(version) > 0)
                .findFirst()
                .orElseThrow(() -> new ArchiveException(
                        new VectorsException(Reason.CORRUPT_FILE, "no archive has the vectors of a revised point")));
    }

    private Row read(Version version, Row target) {
        RowTable table = version.table();
        return inArchives(() ->
                table.read(version.record(), RowTable.LATEST, table.files().columns(), target));
    }

    private long appendedAt(Version version) {
        RowTable table = version.table();
        int columnId = RowArchive.APPENDED_AT.id();
        StoredColumn column =
                Objects.requireNonNull(StoreFiles.find(table.files().columns(), columnId));
        return inArchives(() -> {
            table.readVector(
                    version.record(),
                    RowTable.LATEST,
                    column,
                    table.readId(version.record(), RowTable.LATEST, scratch));
            return scratch.buffer().getLong(scratch.offset(columnId), ByteOrder.LITTLE_ENDIAN);
        });
    }

    /** Keeps damage in an archive from being taken for damage in the store, which would quarantine the replica. */
    private static <T> T inArchives(Supplier<T> step) {
        try {
            return step.get();
        } catch (VectorsException failure) {
            throw new ArchiveException(failure);
        }
    }
}
