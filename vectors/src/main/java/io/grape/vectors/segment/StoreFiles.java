package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The mapped files of a store. All are append-only, so a {@link StoreManifest} describes an earlier state by their
 * lengths alone.
 *
 * <pre>
 * Records v3: little-endian 64-bit fields, followed by the check word of RecordTable
 * field  row                       revision                       deletion
 *     0  sequence                  sequence                       sequence
 *     1  previous row of the id    row                            row
 *     2  version                   version
 *     3  first blob position       first blob position
 *     4  end blob position         end blob position
 *     5  id, high half             previous revision of the row
 *     6  id, low half
 * </pre>
 *
 * <p>The upper half of field 1 of a row or revision is the sum of the checksums of the blobs that the point then has, so
 * points can be compared without reading the blob log.
 *
 * <p>A revision replaces the version and payload of a row, and may also replace all its other blobs. The upper half of its
 * field 5 is the number, plus one, of the latest such revision of the row, or at most 0 if there is none. Replacing a whole row appends a row and a deletion with
 * the same sequence number. Single writer; readers must hold a pin.
 */
public final class StoreFiles implements AutoCloseable {
    /** Field of every record: the sequence number of the write. */
    public static final int SEQUENCE = 0;

    /** Field of a revision or deletion: the row that it applies to. */
    public static final int ROW = 1;

    /** Field of a row: the previous row with the same id, or -1. */
    public static final int PREVIOUS_ROW = 1;

    /** Field of a row: the most significant half of the id. */
    public static final int ID_HIGH = 5;

    /** Field of a row: the least significant half of the id. */
    public static final int ID_LOW = 6;

    static final int BLOB_CHECKSUM = 1;
    static final int VERSION = 2;
    static final int BLOB_START = 3;
    static final int BLOB_END = 4;
    static final int PREVIOUS_REVISION = 5;
    static final int VECTOR_REVISION = 5;
    static final int ROW_BYTES = 64;
    static final int REVISION_BYTES = 56;
    static final int DELETION_BYTES = 24;

    private final Path directory;
    private final StoreManifest.Sizes sizes;
    private final DiskBudget budget;
    private final Executor preallocator;

    /** Includes the files of dropped columns, which readers and the last checkpoint may still use. */
    private final List<SegmentFiles> series = new CopyOnWriteArrayList<>();

    private final List<MappedArray> arrays = new CopyOnWriteArrayList<>();
    private final RecordTable rows;
    private final RecordTable deletions;
    private final RecordTable revisions;
    private final BlobLog blobs;
    private volatile StoredColumn[] columns;

    /** Maps the files as of a manifest, without modifying them. */
    StoreFiles(Path directory, StoreManifest manifest, DiskBudget budget, Executor preallocator) {
        this.directory = directory;
        this.sizes = manifest.sizes();
        this.budget = budget;
        this.preallocator = preallocator;
        StoreManifest.Counts counts = manifest.counts();
        try {
            SegmentFiles rowFiles = open(SegmentLayout.ofRows(sizes), counts.rows());
            rows = new RecordTable(array(rowFiles, 0, counts.rows()));
            deletions = new RecordTable(array(rowFiles, 1, counts.deletions()));
            deletions.array().assumeAllocated(counts.rows());
            revisions = new RecordTable(
                    array(open(SegmentLayout.ofRevisions(sizes), counts.revisions()), 0, counts.revisions()));
            blobs = new BlobLog(array(open(SegmentLayout.ofBlobs(sizes), counts.blobWords()), 0, counts.blobWords()));
            columns = manifest.columns().stream().map(this::openColumn).toArray(StoredColumn[]::new);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private SegmentFiles open(SegmentLayout layout, long entries) {
        SegmentFiles files = new SegmentFiles(directory, layout, budget);
        series.add(files);
        files.open(entries);
        return files;
    }

    private MappedArray array(SegmentFiles files, int index, long entries) {
        MappedArray array = new MappedArray(files, index, entries, preallocator);
        arrays.add(array);
        return array;
    }

    private StoredColumn openColumn(StoreManifest.ColumnState state) {
        if (state.column().kind() != Column.Kind.DENSE) {
            return new StoredColumn(state, null);
        }
        int slots = rows.count() - state.firstRow();
        SegmentFiles files = open(SegmentLayout.ofVectors(sizes, state.column()), slots);
        return new StoredColumn(
                state,
                new DenseVectors(state.column(), state.firstRow(), array(files, 0, slots), array(files, 1, slots)));
    }

    /** Returns the rows, in the order in which they were written. */
    @HotPath
    public RecordTable rows() {
        return rows;
    }

    /** Returns the deletions, in order of sequence number. */
    @HotPath
    public RecordTable deletions() {
        return deletions;
    }

    /** Returns the revisions, in order of sequence number. */
    @HotPath
    public RecordTable revisions() {
        return revisions;
    }

    @HotPath
    BlobLog blobs() {
        return blobs;
    }

    /** Returns the current columns. The array is copy-on-write. */
    @HotPath
    public StoredColumn[] columns() {
        return columns;
    }

    /** Returns the column with an id, or null. */
    @HotPath
    public static @Nullable StoredColumn find(StoredColumn[] columns, int columnId) {
        for (StoredColumn column : columns) {
            if (column.id() == columnId) {
                return column;
            }
        }
        return null;
    }

    void setColumns(List<Column> definitions) {
        StoredColumn[] next = new StoredColumn[definitions.size()];
        for (int i = 0; i < next.length; i++) {
            StoredColumn existing = find(columns, definitions.get(i).id());
            next[i] = existing != null
                    ? existing
                    : openColumn(new StoreManifest.ColumnState(definitions.get(i), rows.count(), 0, 0));
        }
        columns = next;
    }

    /** Returns the number of mapped files. */
    public int fileCount() {
        return series.stream().mapToInt(SegmentFiles::count).sum();
    }

    /** Returns the number of bytes in use, live or not. */
    long usedBytes() {
        long bytes = 0;
        for (int i = 0; i < arrays.size(); i++) {
            bytes += arrays.get(i).countAcquire() * arrays.get(i).width();
        }
        return bytes;
    }

    /** Returns the number of bytes in the files that hold no data. */
    public long unusedBytes() {
        return series.stream()
                        .mapToLong(files -> files.layout().totalBytes(files.count()))
                        .sum()
                - usedBytes();
    }

    /** Starts a row with the id and the original version of a stored row. */
    @HotPath
    Row readId(int row, Row target) {
        long record = rows.verify(row);
        return target.reset(
                RecordTable.field(record, ID_HIGH),
                RecordTable.field(record, ID_LOW),
                RecordTable.field(record, VERSION));
    }

    /** Returns the revision that holds the sparse vectors and multi-vectors, or a negative number if the row does. */
    @HotPath
    static int vectorRevision(long field) {
        return (int) (field >> Integer.SIZE) - 1;
    }

    /** Given a verified row or revision record, returns the one that holds the point's blobs other than the payload. */
    @HotPath
    long vectorRecord(long record, int row) {
        long original = rows.verify(row);
        int revision = record == original ? -1 : vectorRevision(RecordTable.field(record, VECTOR_REVISION));
        return revision < 0 ? original : revisions.verify(revision);
    }

    /** Returns the size of the blobs of a verified row or revision record. */
    static long blobBytes(long record) {
        return (RecordTable.field(record, BLOB_END) - RecordTable.field(record, BLOB_START)) * Long.BYTES;
    }

    /** Verifies the headers of all files. */
    void verifyHeaders() {
        series.forEach(SegmentFiles::verifyHeaders);
    }

    /** Verifies the blobs of a row or revision record, and returns whether they and their padding are intact. */
    boolean verifyBlobs(long record, int row, Row scratch, MismatchHandler handler) {
        long start = RecordTable.field(record, BLOB_START);
        long end = RecordTable.field(record, BLOB_END);
        readId(row, scratch);
        try {
            boolean hasZeroPadding = true;
            int checksum = 0;
            for (long position = start; position < end; position = blobs.next(position)) {
                blobs.read(position, scratch);
                checksum += blobs.checksum(position);
                hasZeroPadding &= blobs.hasZeroPadding(position);
            }
            // Finds valid blobs of another history. The sum of a payload revision also covers blobs that are stored
            // elsewhere.
            if (record == vectorRecord(record, row)
                    && checksum != (int) (RecordTable.field(record, BLOB_CHECKSUM) >>> Integer.SIZE)) {
                throw blobs.array().checksumMismatch(start);
            }
            return hasZeroPadding;
        } catch (VectorsException mismatch) {
            handler.onMismatch(row, mismatch);
            return false;
        }
    }

    /** Verifies a row's vector in a dense column, if it has one, and leaves it in {@code scratch}. */
    void verifyVector(DenseVectors dense, int row, Row scratch, MismatchHandler handler) {
        readId(row, scratch);
        try {
            dense.read(row, scratch);
        } catch (VectorsException mismatch) {
            handler.onMismatch(row, mismatch);
        }
    }

    /** Unmaps all files. No reader may hold a pin. */
    @Override
    public void close() {
        arrays.forEach(MappedArray::stopPreallocation);
        series.forEach(SegmentFiles::close);
    }
}
