package io.grape.vectors.segment;

import static io.grape.vectors.segment.RecordTable.field;
import static io.grape.vectors.segment.StoreFiles.BLOB_END;
import static io.grape.vectors.segment.StoreFiles.BLOB_START;
import static io.grape.vectors.segment.StoreFiles.ID_HIGH;
import static io.grape.vectors.segment.StoreFiles.ID_LOW;
import static io.grape.vectors.segment.StoreFiles.PREVIOUS_REVISION;
import static io.grape.vectors.segment.StoreFiles.PREVIOUS_ROW;
import static io.grape.vectors.segment.StoreFiles.ROW;
import static io.grape.vectors.segment.StoreFiles.SEQUENCE;
import static io.grape.vectors.segment.StoreFiles.VERSION;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.platform.RowHash;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.RowSummary;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Multi-version rows on top of {@link StoreFiles}.
 *
 * <p>Every write has a sequence number. A reader takes the published number S as its snapshot, and sees the rows,
 * revisions and deletions up to S. Nothing moves or is overwritten, so a snapshot stays valid without locks.
 *
 * <p>Each row's deletion and latest revision are indexed in native memory. Opening rebuilds these indexes from the
 * verified records up to the checkpoint, which is all that is needed to roll back later writes.
 *
 * <p>Single writer. Readers must hold a pin.
 */
public final class RowTable implements AutoCloseable {
    /** Stands for the latest state, including unpublished writes, and for the deletion time of a live row. */
    public static final long LATEST = Long.MAX_VALUE;

    private static final VarHandle LONGS = ValueLayout.JAVA_LONG.varHandle();
    private static final VarHandle INTS = ValueLayout.JAVA_INT.varHandle();

    private final StoreFiles files;
    private final RecordTable rows;
    private final RecordTable revisions;
    private final BlobLog blobs;
    private final StoreDamage damage;
    private final StoreManifest.Sizes sizes;
    private final long oldestSequence;
    private final Arena arena = Arena.ofShared();
    private final RowPrefetcher writerPrefetcher;
    private final Row comparedRow = new Row();

    /** Per row, the sequence number of its deletion, or 0. */
    private final NativeArray deletedAt = new NativeArray(arena, Long.BYTES);

    /** Per row, the number of its latest revision plus one, or 0. */
    private final NativeArray latestRevisions = new NativeArray(arena, Integer.BYTES);

    private long pointHash;
    private long livePayloadWords;
    private int idCount;
    private volatile int staleChecksumRows;
    private volatile int publishedIds;
    private volatile int publishedRows;
    private volatile long publishedSize;
    private volatile long publishedHash;
    private volatile long publishedSequence;

    private RowTable(Path directory, StoreFiles files, StoreManifest manifest) {
        this.files = files;
        this.rows = files.rows();
        this.revisions = files.revisions();
        this.blobs = files.blobs();
        this.damage = new StoreDamage(directory, rows);
        this.writerPrefetcher = new RowPrefetcher(this);
        this.sizes = manifest.sizes();
        this.oldestSequence = manifest.oldestSequence();
        this.pointHash = manifest.pointHash();
        this.livePayloadWords = manifest.counts().livePayloadWords();
        this.idCount = manifest.counts().ids();
        this.staleChecksumRows = manifest.counts().staleChecksumRows();
    }

    /**
     * Opens the files listed in a checkpoint and deletes the others.
     *
     * @param preallocator preallocates pages in the background; it may delay or drop tasks
     */
    public static RowTable open(Path directory, StoreManifest manifest, DiskBudget budget, Executor preallocator) {
        RowTable table = new RowTable(directory, new StoreFiles(directory, manifest, budget, preallocator), manifest);
        try {
            table.rebuildIndexes();
            new StoreImage(directory, manifest).deleteOtherFiles();
            table.publish(manifest.sequence());
            return table;
        } catch (RuntimeException e) {
            table.close();
            throw e;
        }
    }

    private void rebuildIndexes() {
        deletedAt.ensureCapacity(rows.count());
        latestRevisions.ensureCapacity(rows.count());
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            if (dense != null) {
                dense.loadChecksums();
            }
        }
        files.deletions().array().requireReadable();
        revisions.array().requireReadable();
        for (int i = 0; i < files.deletions().count(); i++) {
            long record = files.deletions().verify(i);
            LONGS.setRelease(AddressSpace.ALL, deletedAt.address((int) field(record, ROW)), field(record, SEQUENCE));
        }
        for (int i = 0; i < revisions.count(); i++) {
            INTS.setRelease(AddressSpace.ALL, latestRevisions.address((int) revisions.get(i, ROW)), i + 1);
        }
    }

    /** Returns the underlying files. */
    @HotPath
    public StoreFiles files() {
        return files;
    }

    /** Returns the prefetcher of the writer's thread. */
    public RowPrefetcher writerPrefetcher() {
        return writerPrefetcher;
    }

    /** Returns the rows with damaged values. */
    @HotPath
    public StoreDamage damage() {
        return damage;
    }

    /** Returns a new array that is freed when this table is closed. */
    public NativeArray newArray(int width) {
        return new NativeArray(arena, width);
    }

    /** Returns the oldest readable snapshot, which is 0 unless the store was created by compaction. */
    @HotPath
    public long oldestSequence() {
        return oldestSequence;
    }

    /** Returns the last published sequence number. */
    @HotPath
    public long publishedAcquire() {
        return publishedSequence;
    }

    /** Returns the number of published rows, including deleted rows. */
    @HotPath
    public int rowCount() {
        return publishedRows;
    }

    /** Returns the number of live rows as of the last publication. */
    @HotPath
    public long size() {
        return publishedSize;
    }

    /** Returns the sum of the digests of the live rows as of the last publication. */
    public long stateHash() {
        return publishedHash;
    }

    /** Returns the number of distinct ids among all rows, including unpublished ones. Writer thread only. */
    @HotPath
    public int idCount() {
        return idCount;
    }

    /** Returns the number of distinct ids among the published rows. */
    @HotPath
    public int publishedIdCount() {
        return publishedIds;
    }

    /** Returns the sequence number at which a row was deleted or replaced, or {@link #LATEST}. */
    @HotPath
    public long deletedAt(int row) {
        long sequence = (long) LONGS.getAcquire(AddressSpace.ALL, deletedAt.address(row));
        return sequence == 0 ? LATEST : sequence;
    }

    @HotPath
    private int latestRevision(int row) {
        return revisions.count() == 0 ? -1 : (int) INTS.getAcquire(AddressSpace.ALL, latestRevisions.address(row)) - 1;
    }

    /** Returns the verified revision or row record that has a row's version and payload in a snapshot. */
    @HotPath
    long recordAt(int row, long sequence) {
        for (int revision = latestRevision(row); revision >= 0; ) {
            long record = revisions.verify(revision);
            if (field(record, SEQUENCE) <= sequence) {
                return record;
            }
            revision = (int) field(record, PREVIOUS_REVISION);
        }
        return rows.verify(row);
    }

    /** Returns the verified revision or row record that has a row's other blobs in a snapshot. */
    @HotPath
    long vectorRecordAt(int row, long sequence) {
        return latestRevision(row) < 0 ? rows.verify(row) : files.vectorRecord(recordAt(row, sequence), row);
    }

    /** Returns the sequence number at which a row got the sparse vectors and multi-vectors that it has in a snapshot. */
    public long blobSequence(int row, long sequence) {
        return field(vectorRecordAt(row, sequence), SEQUENCE);
    }

    /** Returns the version of a row in a snapshot. */
    @HotPath
    public long version(int row, long sequence) {
        return field(recordAt(row, sequence), VERSION);
    }

    /** Returns the recorded sum of the checksums of a row's blobs in a snapshot. It may include dropped columns. */
    @HotPath
    public int blobChecksum(int row, long sequence) {
        return (int) (field(recordAt(row, sequence), StoreFiles.BLOB_CHECKSUM) >>> Integer.SIZE);
    }

    /** Summarizes a row in a snapshot. Reads the headers of its blobs only if their recorded checksum may be stale. */
    public RowSummary summarize(int row, long sequence, StoredColumn[] columns) {
        long latest = recordAt(row, sequence);
        long vectors = files.vectorRecord(latest, row);
        boolean isStale = row < staleChecksumRows;
        int checksum = isStale ? readChecksum(latest, row, Row.PAYLOAD) : blobChecksum(row, sequence);
        long bytes = Math.max(StoreFiles.blobBytes(vectors), StoreFiles.blobBytes(latest));
        for (StoredColumn column : columns) {
            DenseVectors dense = column.dense();
            if (dense == null) {
                checksum += isStale ? readChecksum(vectors, row, column.id()) : 0;
            } else if (dense.has(row)) {
                checksum += checksum(row, dense);
                bytes += column.column().vectorBytes();
            }
        }
        return new RowSummary(checksum, bytes);
    }

    private int readChecksum(long record, int row, int columnId) {
        try {
            long blob = findBlob(record, columnId);
            return blob == BlobLog.NONE ? 0 : blobs.checksum(blob);
        } catch (VectorsException mismatch) {
            throw damage.failure(row, mismatch);
        }
    }

    /** Resets {@code target} to the id and version of a row in a snapshot. */
    @HotPath
    public Row readId(int row, long sequence, Row target) {
        files.readId(row, target);
        return latestRevision(row) < 0 ? target : target.version(version(row, sequence));
    }

    /** Resets {@code target} to the id, version and payload of a row in a snapshot. */
    @HotPath
    public Row readPayload(int row, long sequence, Row target) {
        return readRecord(recordAt(row, sequence), row, target);
    }

    /** Resets {@code target} to what a revision replaces, and returns whether that includes the blobs of all columns. */
    public boolean readRevision(int revision, Row target) {
        long record = revisions.verify(revision);
        int row = (int) field(record, ROW);
        readRecord(record, row, target);
        boolean hasVectors = files.vectorRecord(record, row) == record;
        for (StoredColumn column : files.columns()) {
            if (hasVectors && column.dense() == null) {
                readBlob(record, row, column.id(), target);
            }
        }
        return hasVectors;
    }

    /** Returns the sequence number at which the version began that a revision has replaced. */
    public long sequenceBeforeRevision(int revision) {
        return field(recordBefore(revision), SEQUENCE);
    }

    /** Resets {@code target} to the version that a revision has replaced, without its dense vectors. */
    public void readBeforeRevision(int revision, Row target) {
        int row = (int) revisions.get(revision, ROW);
        long record = recordBefore(revision);
        readRecord(record, row, target);
        for (StoredColumn column : files.columns()) {
            if (column.dense() == null) {
                readBlob(files.vectorRecord(record, row), row, column.id(), target);
            }
        }
    }

    private long recordBefore(int revision) {
        int previous = (int) revisions.get(revision, PREVIOUS_REVISION);
        return previous < 0 ? rows.verify((int) revisions.get(revision, ROW)) : revisions.verify(previous);
    }

    @HotPath
    private Row readRecord(long record, int row, Row target) {
        readBlob(record, row, Row.PAYLOAD, files.readId(row, target));
        return target.version(field(record, VERSION));
    }

    /** Adds a row's value in a column, if it has one, to a target that has the row's id. */
    @HotPath
    public void readVector(int row, long sequence, StoredColumn column, Row target) {
        DenseVectors dense = column.dense();
        if (dense != null) {
            readDense(row, dense, target);
        } else {
            readBlob(vectorRecordAt(row, sequence), row, column.id(), target);
        }
    }

    /** Returns a verified sparse or multi-vector value without copying it, or null if there is none in one piece. */
    public @Nullable MemorySegment mappedBlob(int row, long sequence, int columnId, Row scratch) {
        long record = vectorRecordAt(row, sequence);
        files.readId(row, scratch);
        try {
            long blob = findBlob(record, columnId);
            return blob == BlobLog.NONE ? null : blobs.mapped(blob, scratch);
        } catch (VectorsException mismatch) {
            throw damage.failure(row, mismatch);
        }
    }

    /** Like {@link #readVector}, for a dense column. */
    @HotPath
    public void readDense(int row, DenseVectors dense, Row target) {
        try {
            dense.read(row, target);
        } catch (VectorsException mismatch) {
            throw damage.failure(row, mismatch);
        }
    }

    /** Returns the checksum of an existing dense vector. */
    public int checksum(int row, DenseVectors dense) {
        try {
            return dense.checksum(row);
        } catch (VectorsException mismatch) {
            throw damage.failure(row, mismatch);
        }
    }

    /** Resets {@code target} to a whole row in a snapshot. */
    @HotPath
    public Row read(int row, long sequence, StoredColumn[] columns, Row target) {
        readPayload(row, sequence, target);
        for (StoredColumn column : columns) {
            readVector(row, sequence, column, target);
        }
        return target;
    }

    /** Returns whether a row has a value in a column. */
    public boolean hasVector(int row, long sequence, StoredColumn column) {
        DenseVectors dense = column.dense();
        if (dense == null) {
            long record = vectorRecordAt(row, sequence);
            try {
                return findBlob(record, column.id()) != BlobLog.NONE;
            } catch (VectorsException mismatch) {
                throw damage.failure(row, mismatch);
            }
        }
        if (!dense.has(row)) {
            return false;
        }
        checksum(row, dense); // Fails if the slot is a damaged marker.
        return true;
    }

    /** What a write has to replace. */
    public enum Change {
        /** Only the version and the payload. */
        PAYLOAD,
        /** Also sparse vectors or multi-vectors, while the point has dense vectors and keeps them. */
        BLOBS,
        /** The whole row. */
        ROW
    }

    /**
     * Compares the vectors of a row with those of {@code other}, a row of the same point. Values are read only if their
     * checksums are equal. Writer thread only.
     */
    @HotPath
    public Change changeTo(int row, Row other) {
        boolean hasDenseVector = false;
        boolean hasSameBlobs = true;
        try {
            for (StoredColumn column : files.columns()) {
                Column.Kind kind = column.column().kind();
                hasDenseVector |= kind == Column.Kind.DENSE && other.has(column.id());
                if (kind == Column.Kind.SPARSE || kind == Column.Kind.MULTI) {
                    hasSameBlobs = hasSameBlobs && hasSameVector(row, column, other);
                } else if (!hasSameVector(row, column, other)) {
                    return Change.ROW;
                }
            }
        } catch (VectorsException damaged) {
            // Overwriting is how a damaged vector is repaired, so it must succeed. The scrub reports the old row.
            return Change.ROW;
        }
        if (hasSameBlobs) {
            return Change.PAYLOAD;
        }
        return hasDenseVector ? Change.BLOBS : Change.ROW;
    }

    @HotPath
    private boolean hasSameVector(int row, StoredColumn column, Row other) {
        DenseVectors dense = column.dense();
        long blob = dense == null ? findBlob(vectorRecordAt(row, LATEST), column.id()) : BlobLog.NONE;
        boolean isStored = dense == null ? blob != BlobLog.NONE : dense.has(row);
        if (!isStored || !other.has(column.id())) {
            return isStored == other.has(column.id());
        }
        if (other.checksum(column.id()) != (dense == null ? blobs.checksum(blob) : dense.checksum(row))) {
            return false;
        }
        // The pages of the value are then read together.
        writerPrefetcher.request(row, column.id());
        writerPrefetcher.onRead(row, column.id());
        comparedRow.reset(other.idHigh(), other.idLow(), other.version());
        if (dense == null) {
            blobs.read(blob, comparedRow);
        } else {
            dense.flush();
            dense.read(row, comparedRow);
        }
        boolean isSame = comparedRow.hasSameValue(other, column.id());
        comparedRow.reset(0, 0, 0); // Releases the buffer of a large value.
        return isSame;
    }

    @HotPath
    private long findBlob(long record, int columnId) {
        return blobs.find(field(record, BLOB_START), field(record, BLOB_END), columnId);
    }

    @HotPath
    private void readBlob(long record, int row, int columnId, Row target) {
        try {
            long position = findBlob(record, columnId);
            if (position != BlobLog.NONE) {
                blobs.read(position, target);
            }
        } catch (VectorsException mismatch) {
            throw damage.failure(row, mismatch);
        }
    }

    /**
     * Allocates the space for a row and for its eventual deletion, and returns its number.
     *
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, with no visible change
     */
    @HotPath
    public int allocate(Row row) {
        int count = Math.incrementExact(rows.count());
        rows.array().allocate(count, false);
        files.deletions().array().allocate(count, false);
        deletedAt.ensureCapacity(count);
        latestRevisions.ensureCapacity(count);
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            if (dense != null) {
                dense.allocate();
            }
        }
        blobs.allocate(blobWords(row));
        return count - 1;
    }

    @HotPath
    private long blobWords(Row row) {
        long words = BlobLog.wordsFor(row, Row.PAYLOAD);
        for (StoredColumn column : files.columns()) {
            words += column.dense() == null ? BlobLog.wordsFor(row, column.id()) : 0;
        }
        return words;
    }

    /**
     * Appends a row after {@link #allocate}.
     *
     * @param previousRow the latest row with the same id, which is deleted if it is live, or -1
     */
    @HotPath
    public void append(Row row, int previousRow, long sequence) {
        long blobStart = blobs.end();
        appendPayload(row);
        int blobChecksum = row.checksum(Row.PAYLOAD) + appendVectorBlobs(row);
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            if (dense != null) {
                dense.append(row);
                column.count(row.has(column.id()) ? 1 : 0, row.checksum(column.id()), 0);
            }
        }
        rows.begin()
                .set(SEQUENCE, sequence)
                .set(PREVIOUS_ROW, pack(previousRow, blobChecksum))
                .set(VERSION, row.version())
                .set(BLOB_START, blobStart)
                .set(BLOB_END, blobs.end())
                .set(ID_HIGH, row.idHigh())
                .set(ID_LOW, row.idLow())
                .append();
        if (previousRow < 0) {
            idCount++;
        } else if (deletedAt(previousRow) == LATEST) {
            delete(previousRow, sequence);
        }
    }

    /**
     * Gives a live row the version and payload of {@code source}. Fails like {@link #allocate}.
     *
     * @param withVectors whether the row also gets all other values of the source except dense vectors
     */
    @HotPath
    public void revise(int row, Row source, boolean withVectors, long sequence) {
        revisions.array().allocate(Math.incrementExact(revisions.count()), false);
        blobs.allocate(withVectors ? blobWords(source) : BlobLog.wordsFor(source, Row.PAYLOAD));
        int previous = latestRevision(row);
        int vectorRevision =
                previous < 0 ? -1 : StoreFiles.vectorRevision(revisions.get(previous, StoreFiles.VECTOR_REVISION));
        int oldPayloadChecksum = subtractPayload(row);
        int vectorChecksum = blobChecksum(row, LATEST) - oldPayloadChecksum;
        long blobStart = blobs.end();
        appendPayload(source);
        if (withVectors) {
            for (StoredColumn column : files.columns()) {
                if (column.dense() == null) {
                    subtractVector(row, column);
                }
            }
            vectorChecksum = appendVectorBlobs(source);
            vectorRevision = revisions.count();
        }
        revisions
                .begin()
                .set(SEQUENCE, sequence)
                .set(ROW, pack(row, vectorChecksum + source.checksum(Row.PAYLOAD)))
                .set(VERSION, source.version())
                .set(BLOB_START, blobStart)
                .set(BLOB_END, blobs.end())
                .set(PREVIOUS_REVISION, vectorRevision < 0 ? previous : pack(previous, vectorRevision + 1))
                .append();
        INTS.setRelease(AddressSpace.ALL, latestRevisions.address(row), revisions.count());
    }

    /**
     * Deletes a live row. The space for this was allocated with the row. If the checksum or length of a value is itself
     * damaged, the value cannot be subtracted and stays in the state hash and the totals until compaction.
     */
    @HotPath
    public void delete(int row, long sequence) {
        RecordTable deletions = files.deletions();

        subtractPayload(row);
        for (StoredColumn column : files.columns()) {
            subtractVector(row, column);
        }
        deletions.begin().set(SEQUENCE, sequence).set(ROW, row).append();
        LONGS.setRelease(AddressSpace.ALL, deletedAt.address(row), sequence);
    }

    @HotPath
    private void subtractVector(int row, StoredColumn column) {
        DenseVectors dense = column.dense();
        long record = vectorRecordAt(row, LATEST);
        try {
            long blob = dense == null ? findBlob(record, column.id()) : BlobLog.NONE;
            if (blob != BlobLog.NONE) {
                column.count(-1, blobs.checksum(blob), blobs.next(blob) - blob);
            } else if (dense != null && dense.has(row)) {
                column.count(-1, dense.checksum(row), 0);
            }
        } catch (VectorsException mismatch) {
            damage.tolerate(row, mismatch);
        }
    }

    @HotPath
    private void appendPayload(Row row) {
        blobs.append(row, Row.PAYLOAD);
        livePayloadWords += BlobLog.wordsFor(row, Row.PAYLOAD);
        pointHash += RowHash.ofPoint(row.idHigh(), row.idLow(), row.version(), row.checksum(Row.PAYLOAD));
    }

    /** Appends the blobs of a row other than the payload, and returns the sum of their checksums. */
    @HotPath
    private int appendVectorBlobs(Row row) {
        int checksum = 0;
        for (StoredColumn column : files.columns()) {
            if (column.dense() == null && row.has(column.id())) {
                blobs.append(row, column.id());
                column.count(1, row.checksum(column.id()), BlobLog.wordsFor(row, column.id()));
                checksum += row.checksum(column.id());
            }
        }
        return checksum;
    }

    @HotPath
    private static long pack(int lowerHalf, int upperHalf) {
        return (long) upperHalf << Integer.SIZE | Integer.toUnsignedLong(lowerHalf);
    }

    /** Removes a row's payload from the totals, and returns its checksum. */
    @HotPath
    private int subtractPayload(int row) {
        long original = rows.verify(row);
        long latest = latestRevision(row) < 0 ? original : recordAt(row, LATEST);
        try {
            int checksum;
            if (hasOnlyPayloadBlob(row)) {
                checksum = blobChecksum(row, LATEST);
                livePayloadWords -= field(latest, BLOB_END) - field(latest, BLOB_START);
            } else {
                writerPrefetcher.onRead(row, Row.PAYLOAD);
                long blob = findBlob(latest, Row.PAYLOAD);
                checksum = blob == BlobLog.NONE ? 0 : blobs.checksum(blob);
                livePayloadWords -= blob == BlobLog.NONE ? 0 : blobs.next(blob) - blob;
            }
            pointHash -= RowHash.ofPoint(
                    field(original, ID_HIGH), field(original, ID_LOW), field(latest, VERSION), checksum);
            return checksum;
        } catch (VectorsException mismatch) {
            damage.tolerate(row, mismatch);
            staleChecksumRows = rows.count();
            return 0;
        }
    }

    /** Returns whether the record of a row describes just its payload, so that replacing the row reads no blob. */
    @HotPath
    private boolean hasOnlyPayloadBlob(int row) {
        for (StoredColumn column : files.columns()) {
            if (column.dense() == null) {
                return false;
            }
        }
        return row >= staleChecksumRows;
    }

    /** Adds and drops columns to match the list. */
    public void setColumns(List<Column> columns) {
        flush();
        if (Arrays.stream(files.columns()).anyMatch(old -> old.dense() == null && !columns.contains(old.column()))) {
            staleChecksumRows = rows.count();
        }
        files.setColumns(columns);
    }

    /** Makes the appended rows readable by the writer. */
    @HotPath
    public void flush() {
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            if (dense != null) {
                dense.flush();
            }
        }
    }

    /** Makes all writes, of which the last has the given sequence number, visible to readers. */
    @HotPath
    public void publish(long sequence) {
        flush();
        writerPrefetcher.endRequest();
        long hash = pointHash;
        for (StoredColumn column : files.columns()) {
            hash += column.hash();
        }
        publishedHash = hash;
        publishedIds = idCount;
        publishedSize = (long) rows.count() - files.deletions().count();
        publishedRows = rows.count();
        publishedSequence = sequence;
    }

    /** Chooses the page size for later vectors from the size of the batch that is about to be published. */
    @HotPath
    public void adaptPageSize() {
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            if (dense != null && rows.count() > publishedRows) {
                dense.onBatch(rows.count() - publishedRows);
            }
        }
    }

    /**
     * Returns the size of the new files that writes to {@code points} points may need, if their payloads, sparse
     * vectors and multi-vectors total {@code blobBytes}. Thread-safe.
     */
    @HotPath
    public long newFileBytes(long points, long blobBytes) {
        long bytes = rows.array().newFileBytes(points) + revisions.array().newFileBytes(points);
        long blobCount = points;
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            bytes += dense == null ? 0 : dense.newFileBytes(points);
            blobCount += dense == null ? points : 0;
        }
        return blobBytes == 0 ? bytes : bytes + blobs.newFileBytes(blobBytes + blobCount * BlobLog.MAX_OVERHEAD_BYTES);
    }

    /** Returns the space that derived data must leave for the next file of each kind. Thread-safe. */
    public long nextFileBytes() {
        long bytes = rows.array().nextFileBytes() + revisions.array().nextFileBytes() + blobs.nextFileBytes();
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            bytes += dense == null ? 0 : dense.nextFileBytes();
        }
        return bytes;
    }

    /** Returns the number of bytes that compaction would keep. Writer thread only. */
    public long liveBytes() {
        long bytes = publishedSize * StoreFiles.ROW_BYTES + livePayloadWords * Long.BYTES;
        for (StoredColumn column : files.columns()) {
            bytes += column.liveBytes(publishedSize);
        }
        return bytes;
    }

    /** Estimates the bytes of the live vectors, without padding or indexes. Thread-safe. */
    public long vectorBytes() {
        long liveRows = publishedSize;
        long bytes = 0;
        for (StoredColumn column : files.columns()) {
            bytes += switch (column.column().kind()) {
                case DENSE -> liveRows * column.column().vectorBytes();
                case SPARSE, MULTI -> column.liveBytes(liveRows);
                case OPAQUE -> 0;
            };
        }
        return bytes;
    }

    /** Estimates the bytes of the live payloads. Thread-safe. */
    public long payloadBytes() {
        // The volatile read makes the total at least as recent as the last publication.
        return publishedSize == 0 ? 0 : livePayloadWords * Long.BYTES;
    }

    /** Returns the number of bytes that compaction would free. Writer thread only. */
    public long garbageBytes() {
        return Math.max(0, files.usedBytes() - liveBytes());
    }

    /** Describes the current state, which must be published. Writer thread only. */
    public StoreManifest manifest(long position) {
        StoreManifest.Counts counts = new StoreManifest.Counts(
                rows.count(),
                files.deletions().count(),
                revisions.count(),
                idCount,
                blobs.end(),
                livePayloadWords,
                staleChecksumRows);
        return new StoreManifest(
                position,
                publishedSequence,
                oldestSequence,
                pointHash,
                sizes,
                counts,
                Arrays.stream(files.columns()).map(StoredColumn::state).toList());
    }

    /** Unmaps all files. No reader may hold a pin. */
    @Override
    public void close() {
        files.close();
        arena.close();
    }
}
