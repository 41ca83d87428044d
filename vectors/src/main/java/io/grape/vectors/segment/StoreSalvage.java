package io.grape.vectors.segment;

import static io.grape.vectors.segment.SegmentLayout.BLOB_WORDS;
import static io.grape.vectors.segment.SegmentLayout.CHECK_WORDS;
import static io.grape.vectors.segment.SegmentLayout.DELETIONS;
import static io.grape.vectors.segment.SegmentLayout.REVISIONS;
import static io.grape.vectors.segment.SegmentLayout.ROWS;
import static io.grape.vectors.segment.SegmentLayout.VECTORS;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.agrona.CloseHelper;
import org.agrona.collections.Int2IntHashMap;

/**
 * Reads the points of a store whose files may be corrupt, truncated or missing. It trusts only the check word of each
 * record and the checksum of each value, and modifies no file.
 *
 * <p>Methods throw {@code VectorsException} with {@code IO_FAILED} if a file cannot be opened. Not thread-safe.
 */
public final class StoreSalvage implements AutoCloseable {
    private static final int NO_REVISION = -1;

    private final StoreManifest manifest;
    private final SalvagedSeries rows;
    private final SalvagedSeries revisions;
    private final SalvagedSeries blobs;
    private final Map<StoreManifest.ColumnState, SalvagedSeries> denseColumns = new LinkedHashMap<>();
    private final Set<Integer> blobColumns = new TreeSet<>();

    /**
     * What could not be read.
     *
     * @param points live points with a damaged payload or vector
     * @param rows rows that may be live, and whose ids are unknown
     * @param deletions deletions of unknown rows, which therefore appear to be live
     * @param revisions revisions of unknown rows, which may therefore have earlier values other than dense vectors
     */
    public record Losses(int points, int rows, int deletions, int revisions) {
        /** Returns the sum of all counts. */
        public long total() {
            return (long) points + rows + deletions + revisions;
        }
    }

    /** Prepares to read the state that a manifest describes. */
    public StoreSalvage(Path directory, StoreManifest manifest) {
        this.manifest = manifest;
        StoreManifest.Sizes sizes = manifest.sizes();
        rows = new SalvagedSeries(directory, SegmentLayout.ofRows(sizes));
        revisions = new SalvagedSeries(directory, SegmentLayout.ofRevisions(sizes));
        blobs = new SalvagedSeries(directory, SegmentLayout.ofBlobs(sizes));
        for (StoreManifest.ColumnState state : manifest.columns()) {
            if (state.column().kind() == Column.Kind.DENSE) {
                denseColumns.put(state, new SalvagedSeries(directory, SegmentLayout.ofVectors(sizes, state.column())));
            } else {
                blobColumns.add(state.column().id());
            }
        }
    }

    /**
     * Reads every live point.
     *
     * @param action receives a reused row with the verified values, and the column ids of the others
     */
    public Losses forEachPoint(BiConsumer<Row, Set<Integer>> action) {
        StoreManifest.Counts counts = manifest.counts();
        BitSet deleted = findDeletedRows();
        Int2IntHashMap latestRevisions = new Int2IntHashMap(NO_REVISION);
        int lostRevisions = 0;
        for (int i = 0; i < counts.revisions(); i++) {
            long[] revision = revisions.record(REVISIONS, i);
            if (revision == null) {
                lostRevisions++;
            } else {
                latestRevisions.put((int) revision[StoreFiles.ROW], i);
            }
        }
        Row point = new Row();
        int damagedPoints = 0;
        int lostRows = 0;
        for (int row = deleted.nextClearBit(0); row < counts.rows(); row = deleted.nextClearBit(row + 1)) {
            long[] record = rows.record(ROWS, row);
            int revision = latestRevisions.get(row);
            long[] latest = revision == NO_REVISION ? record : revisions.record(REVISIONS, revision);
            if (record == null || latest == null) {
                lostRows++;
            } else {
                Set<Integer> damaged = readValues(row, record, latest, point);
                damagedPoints += damaged.isEmpty() ? 0 : 1;
                action.accept(point, damaged);
            }
        }
        return new Losses(
                damagedPoints, lostRows, Math.max(0, counts.deletions() - deleted.cardinality()), lostRevisions);
    }

    /** Returns the maximum of a function of the id and version of every write, even of deleted points, or 0. */
    public long maxOverWrites(ToLongFunction<Row> function) {
        Row point = new Row();
        long max = 0;
        for (int i = 0; i < manifest.counts().rows(); i++) {
            long[] record = rows.record(ROWS, i);
            if (record != null) {
                max = Math.max(max, function.applyAsLong(identify(record, record, point)));
            }
        }
        for (int i = 0; i < manifest.counts().revisions(); i++) {
            long[] revision = revisions.record(REVISIONS, i);
            long[] record = revision == null ? null : rows.record(ROWS, (int) revision[StoreFiles.ROW]);
            if (revision != null && record != null) {
                max = Math.max(max, function.applyAsLong(identify(record, revision, point)));
            }
        }
        return max;
    }

    private BitSet findDeletedRows() {
        BitSet deleted = new BitSet();
        for (int i = 0; i < manifest.counts().deletions(); i++) {
            long[] deletion = rows.record(DELETIONS, i);
            if (deletion != null) {
                deleted.set((int) deletion[StoreFiles.ROW]);
            }
        }
        // A row that has a successor is deleted, even if the record of that is lost.
        for (int i = 0; i < manifest.counts().rows(); i++) {
            long[] record = rows.record(ROWS, i);
            if (record != null && (int) record[StoreFiles.PREVIOUS_ROW] >= 0) {
                deleted.set((int) record[StoreFiles.PREVIOUS_ROW]);
            }
        }
        return deleted;
    }

    private static Row identify(long[] record, long[] latest, Row point) {
        return point.reset(record[StoreFiles.ID_HIGH], record[StoreFiles.ID_LOW], latest[StoreFiles.VERSION]);
    }

    private Set<Integer> readValues(int row, long[] record, long[] latest, Row point) {
        identify(record, latest, point);
        Set<Integer> damaged = new TreeSet<>();
        if (!readBlob(latest, Row.PAYLOAD, point)) {
            damaged.add(Row.PAYLOAD);
        }
        int revision =
                Arrays.equals(record, latest) ? -1 : StoreFiles.vectorRevision(latest[StoreFiles.VECTOR_REVISION]);
        long[] vectors = revision < 0 ? record : revisions.record(REVISIONS, revision);
        for (int columnId : blobColumns) {
            if (vectors == null || !readBlob(vectors, columnId, point)) {
                damaged.add(columnId);
            }
        }
        denseColumns.forEach((state, files) -> {
            if (row >= state.firstRow() && !readDense(files, state.column(), row - state.firstRow(), point)) {
                damaged.add(state.column().id());
            }
        });
        return damaged;
    }

    /** Returns whether the value was added to the point or is known not to exist. */
    private boolean readBlob(long[] record, int columnId, Row point) {
        for (long position = record[StoreFiles.BLOB_START]; position < record[StoreFiles.BLOB_END]; ) {
            long[] header = blobs.words(BLOB_WORDS, position, BlobLog.HEADER_WORDS);
            int length = (int) header[0];
            int checksum = (int) header[1];
            if (header[1] == 0 || header[1] != BlobLog.checkWord(position, header[0], checksum)) {
                return false;
            }
            if ((int) (header[0] >> Integer.SIZE) == columnId) {
                int start = point.reserve(length);
                blobs.read(BLOB_WORDS, position + BlobLog.HEADER_WORDS, point.array(), start, length);
                return point.accept(columnId, length, checksum);
            }
            position += BlobLog.wordsFor(length);
        }
        return true;
    }

    /** Returns the same as {@link #readBlob}. */
    private static boolean readDense(SalvagedSeries files, Column column, int slot, Row point) {
        long checkWord = files.words(CHECK_WORDS, slot, 1)[0];
        if (Long.bitCount(checkWord ^ DenseVectors.ABSENT) <= 1) {
            return true;
        }
        int start = point.reserve(column.vectorBytes());
        files.read(VECTORS, slot, point.array(), start, column.vectorBytes());
        return point.accept(column.id(), column.vectorBytes(), (int) checkWord);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(rows, revisions, blobs);
        CloseHelper.closeAll(denseColumns.values());
    }
}
