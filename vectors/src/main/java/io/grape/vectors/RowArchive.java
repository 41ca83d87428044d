package io.grape.vectors;

import io.grape.platform.file.DiskSpace;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.RowPrefetcher;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.StoreFiles;
import io.grape.vectors.segment.StoreManifest;
import io.grape.vectors.segment.StoredColumn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The replaced and deleted versions of a store's rows over a range of its sequence numbers, which outlive a compaction. This is an
 * undo log: {@link PastRows} lays it over the compacted store to get an earlier state.
 *
 * <p>The files are those of a store whose columns are all opaque. A record's sequence number is that of the write that <em>ended</em>
 * the version, and one more column has the sequence number at which the row was appended. A version that a revision ended lacks its dense
 * vectors, because the row kept them; its number in that column is negated. In the manifest, {@code oldestSequence} and {@code sequence}
 * are the ends of the range.
 *
 * <p>One thread appends, while any may read. The caller must not close an archive that is in use.
 */
public final class RowArchive implements AutoCloseable {
    static final Column APPENDED_AT = opaque(0x8002);

    /** Small files keep the unused end of an archive small. */
    private static final StoreManifest.Sizes SIZES = new StoreManifest.Sizes(1 << 19, 64 << 20, 16 << 10);

    private final RowTable table;
    private final IdOrder idOrder;
    private final Row row = new Row();

    private RowArchive(RowTable table) {
        this.table = table;
        this.idOrder = new IdOrder(table);
    }

    /** Returns the manifest of an empty archive for the writes after a sequence number. */
    public static StoreManifest emptyManifest(long afterSequence) {
        var counts = new StoreManifest.Counts(0, 0, 0, 0, 0, 0, 0);
        return new StoreManifest(0, afterSequence, afterSequence, 0, SIZES, counts, List.of());
    }

    /** Opens an existing directory at a manifest, and discards what was appended later. */
    public static RowArchive open(Path directory, StoreManifest manifest, DiskSpace space) {
        return new RowArchive(RowTable.open(directory, manifest, new DiskBudget(Long.MAX_VALUE / 2, space), _ -> {}));
    }

    private static Column opaque(int id) {
        return new Column(id, Column.Kind.OPAQUE, 0, Metric.DOT, Datatype.UINT8);
    }

    /**
     * Extends the range by the next writes of a store. After a failure, the archive must be closed.
     *
     * @param through the sequence number at which to stop, at most that of the store
     * @param wanted ascending sequence numbers; a version that none of those states has is left out
     * @param maxBytes roughly how much to append before stopping early
     */
    public void append(PointStore source, long through, long[] wanted, long maxBytes) {
        table.setColumns(Stream.concat(
                        Arrays.stream(table.files().columns()).map(StoredColumn::column),
                        Stream.concat(source.columns().stream(), Stream.of(APPENDED_AT)))
                .map(column -> opaque(column.id()))
                .distinct()
                .toList());
        ReaderPins.Pin pin = source.pins().newPin();
        try {
            source.enter(pin);
            table.publish(copy(source.rows(), through, wanted, maxBytes));
        } finally {
            pin.close();
        }
    }

    /** Returns the sequence number up to which all writes have been handled. */
    private long copy(RowTable source, long through, long[] wanted, long maxBytes) {
        StoreFiles files = source.files();
        RowPrefetcher prefetcher = new RowPrefetcher(source);
        long reached = table.publishedAcquire();
        int revision = files.revisions().countUpTo(StoreFiles.SEQUENCE, reached);
        int deletion = files.deletions().countUpTo(StoreFiles.SEQUENCE, reached);
        for (long bytes = 0; bytes < maxBytes; ) {
            long revisedAt = StoreCompaction.sequenceOf(files.revisions(), revision);
            reached = Math.min(revisedAt, StoreCompaction.sequenceOf(files.deletions(), deletion));
            if (reached > through) {
                return through;
            }
            boolean isRevision = reached == revisedAt;
            int number = (int)
                    (isRevision
                            ? files.revisions().get(revision++, StoreFiles.ROW)
                            : files.deletions().get(deletion++, StoreFiles.ROW));
            long appendedAt = files.rows().get(number, StoreFiles.SEQUENCE);
            // A deleted row is also needed for the dense vectors of its earlier versions.
            long startedAt = isRevision ? source.sequenceBeforeRevision(revision - 1) : appendedAt;
            if (hasAny(wanted, startedAt, reached)) {
                prefetcher.onRead(number, isRevision ? Row.PAYLOAD : Row.ALL_VALUES);
                if (isRevision) {
                    source.readBeforeRevision(revision - 1, row);
                } else {
                    source.read(number, reached, files.columns(), row);
                }
                row.putOpaque(APPENDED_AT, toBytes(isRevision ? -appendedAt : appendedAt));
                table.allocate(row);
                table.append(row, StoreView.NO_ROW, reached);
                bytes += row.encodedLength();
            }
        }
        return reached;
    }

    private static boolean hasAny(long[] ascending, long from, long until) {
        int found = Arrays.binarySearch(ascending, from);
        int first = found >= 0 ? found : -found - 1;
        return first < ascending.length && ascending[first] < until;
    }

    private static byte[] toBytes(long value) {
        return ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(value)
                .array();
    }

    /** Returns the manifest, with a value of the caller's as its position. It is valid once the files are synced. */
    public StoreManifest manifest(long position) {
        return table.manifest(position);
    }

    /** Returns the manifest of this archive with its range cut off at a sequence number. */
    public StoreManifest manifestThrough(long sequence, long position) {
        StoreManifest whole = manifest(position);
        int rows = table.files().rows().countUpTo(StoreFiles.SEQUENCE, sequence);
        long blobWords = whole.counts().blobWords();
        List<StoreManifest.ColumnState> columns = whole.columns().stream()
                .map(state -> new StoreManifest.ColumnState(state.column(), Math.min(state.firstRow(), rows), 0, 0))
                .toList();
        var counts = new StoreManifest.Counts(rows, 0, 0, rows, blobWords, 0, 0);
        return new StoreManifest(position, sequence, whole.oldestSequence(), 0, whole.sizes(), counts, columns);
    }

    /** Returns the records of the versions that ended after a sequence number, by ascending id from the given one. */
    RowCursor endedAfter(long sequence, long fromHigh, long fromLow, WorkMeter meter) {
        int first = table.files().rows().countUpTo(StoreFiles.SEQUENCE, sequence);
        RowCursor all = idOrder.cursor(table.rowCount(), fromHigh, fromLow, meter);
        return () -> {
            int record = all.next();
            while (record != StoreView.NO_ROW && record < first) {
                record = all.next();
            }
            return record;
        };
    }

    RowTable table() {
        return table;
    }

    @Override
    public void close() {
        table.close();
    }
}
