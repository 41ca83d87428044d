package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Executor;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Holds a store's segments and payload files, and the sequence number visible to readers.
 *
 * <h2>Visibility</h2>
 *
 * <p>Reads use lock-free multi-version concurrency control. The writer records each operation's sequence number as
 * {@code createdAt} of the appended row and as {@code deletedAt} of the row that it replaces or removes, and then
 * publishes the number. A reader takes the published sequence number S as its snapshot, and sees a row if
 * {@code createdAt <= S} and the row was not deleted at or before S. Exactly one of a row and its replacement is
 * therefore visible. Rows never move and deleted rows remain until compaction, so a snapshot stays valid for slow
 * readers.
 *
 * <p>Single writer. Readers hold a pin and use the acquire accessors.
 */
public final class RowTable implements AutoCloseable {
    private final Path directory;
    private final SegmentLayout layout;
    private final long extentBytes;
    private final DiskBudget budget;
    private final BatchVectorWriter batchWriter;
    private final Executor preallocationExecutor;

    private volatile Segment[] segments = {};
    private volatile PayloadExtent[] extents = {};
    private volatile long publishedSequence;
    private long oldestSequence;

    /**
     * Creates a table with no open files.
     *
     * @param preallocationExecutor preallocates pages in the background; it may delay or drop tasks
     */
    public RowTable(
            Path directory, SegmentLayout layout, long extentBytes, DiskBudget budget, Executor preallocationExecutor) {
        this.preallocationExecutor = preallocationExecutor;
        this.directory = directory;
        this.layout = layout;
        this.extentBytes = extentBytes;
        this.budget = budget;
        this.batchWriter = new BatchVectorWriter(layout);
    }

    /**
     * Opens the files listed in a checkpoint and deletes those created after it. Must be called before any reader
     * exists.
     */
    public void open(StoreManifest manifest) {
        StoreManifest.Sizes sizes = manifest.sizes();
        if (sizes.segmentRows() != layout.rowCapacity() || sizes.extentBytes() != extentBytes) {
            throw new VectorsException(
                    Reason.SHAPE_MISMATCH,
                    "store " + directory + " has " + sizes.segmentRows() + " rows per segment and payload files of "
                            + sizes.extentBytes() + " bytes, but the configuration specifies " + layout.rowCapacity()
                            + " and " + extentBytes);
        }
        deleteFilesAfterCheckpoint(sizes.segments(), manifest.extentUsed().length);
        long remainingRows = manifest.rows();
        for (int i = 0; i < sizes.segments(); i++) {
            int rows = (int) Math.min(remainingRows, layout.rowCapacity());
            remainingRows -= rows;
            Segment segment = Segment.open(segmentPath(i), layout, i, rows, manifest.sequence(), preallocationExecutor);
            addSegment(segment);
            budget.reserveUnchecked(segment.bytes());
        }
        for (int i = 0; i < manifest.extentUsed().length; i++) {
            PayloadExtent extent = PayloadExtent.open(extentPath(i), extentBytes, i, manifest.extentUsed()[i]);
            addExtent(extent);
            budget.reserveUnchecked(extent.bytes());
        }
        oldestSequence = manifest.oldestSequence();
        publishedSequence = manifest.sequence();
    }

    /** Returns the segments in creation order. The array is copy-on-write. */
    @HotPath
    public Segment[] segmentsAcquire() {
        return segments;
    }

    /** Returns the oldest readable snapshot sequence number, which is 0 unless the store was created by compaction. */
    @HotPath
    public long oldestSequence() {
        return oldestSequence;
    }

    /** Returns the last published sequence number. */
    @HotPath
    public long publishedAcquire() {
        return publishedSequence;
    }

    /** Makes all operations up to {@code sequence} visible to readers. Writer thread only. */
    @HotPath
    public void publish(long sequence) {
        publishedSequence = sequence;
    }

    /**
     * Returns the segment for the next row, with space for that row allocated. Writer thread only.
     *
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, with no visible change
     */
    @HotPath
    public Segment segmentForAppend() {
        Segment last = lastSegment();
        last.allocateRow(last.rowsAcquire());
        return last;
    }

    @HotPath
    private Segment lastSegment() {
        Segment[] current = segments;
        Segment last = current.length == 0 ? null : current[current.length - 1];
        return last == null || last.rowsAcquire() == layout.rowCapacity() ? newSegment(current.length) : last;
    }

    /**
     * Writes the vectors of a large batch in bulk before its rows are appended. For a small batch, only allocates
     * space, in small pages. Writer thread only.
     *
     * @param vectors contiguous vectors starting at {@code offset}
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, with no visible change
     */
    @HotPath
    public void prewriteVectors(int count, DirectBuffer vectors, int offset) {
        if (batchWriter.shouldBatch(count)) {
            batchWriter.write(lastSegment(), count, vectors, offset);
        } else if (count > 0) {
            lastSegment().allocateSmallBatch(count);
        }
    }

    /**
     * Returns the row that holds the prewritten vector of the next upsert, or -1. The writer calls this once per
     * upsert.
     */
    @HotPath
    public int nextPrewrittenRow() {
        return batchWriter.next();
    }

    /**
     * Appends a payload and returns its reference, or 0 if it is empty. Writer thread only.
     *
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, with no visible change
     */
    @HotPath
    public long appendPayload(DirectBuffer payload, int offset, int length) {
        if (length == 0) {
            return 0;
        }
        PayloadExtent[] current = extents;
        PayloadExtent last = current.length == 0 ? null : current[current.length - 1];
        if (last == null || !last.fits(length)) {
            last = newExtent(current.length);
        }
        last.allocate(length);
        int extentOffset = last.append(payload, offset, length);
        return (long) (extents.length - 1) << Integer.SIZE | extentOffset;
    }

    /** Copies a payload to {@code target}. Readers must hold a pin. */
    @HotPath
    public void readPayload(long payloadRef, int length, ExpandableArrayBuffer target) {
        extents[(int) (payloadRef >>> Integer.SIZE)].read((int) payloadRef, length, target);
    }

    /** Returns the number of rows, including deleted rows. */
    public long rowCount() {
        Segment[] current = segments;
        return current.length == 0
                ? 0
                : (long) (current.length - 1) * layout.rowCapacity() + current[current.length - 1].rowsAcquire();
    }

    /** Returns the length of a segment file. */
    public long segmentBytes() {
        return layout.fileBytes();
    }

    /** Returns the number of payload files. */
    public int extentCount() {
        return extents.length;
    }

    /** Syncs all files. Writer thread only. */
    public void sync() {
        for (Segment segment : segments) {
            segment.sync();
        }
        for (PayloadExtent extent : extents) {
            extent.sync();
        }
    }

    /** Returns the bytes in use in each payload file. Writer thread only. */
    public long[] extentUsed() {
        PayloadExtent[] current = extents;
        long[] used = new long[current.length];
        for (int i = 0; i < current.length; i++) {
            used[i] = current[i].usedBytes();
        }
        return used;
    }

    /**
     * Returns the size of the new files needed for {@code points} more points whose payloads total
     * {@code payloadBytes}. Thread-safe.
     */
    public long newFileBytes(long points, long payloadBytes) {
        Segment[] current = segments;
        long freeRows = current.length == 0 ? 0 : layout.rowCapacity() - current[current.length - 1].rowsAcquire();
        long newSegments = ceilDiv(Math.max(0, points - freeRows), layout.rowCapacity());
        PayloadExtent[] files = extents;
        long freePayload = files.length == 0 ? 0 : extentBytes - files[files.length - 1].usedBytes();
        // Allow for up to 7 bytes of padding per payload, and for unused space at the end of each file.
        long needed = payloadBytes == 0 ? 0 : payloadBytes + Long.BYTES * points;
        long newExtents = ceilDiv(Math.max(0, needed - freePayload), extentBytes / 2);
        return newSegments * layout.fileBytes() + newExtents * extentBytes;
    }

    private static long ceilDiv(long amount, long unit) {
        return (amount + unit - 1) / unit;
    }

    private Segment newSegment(int index) {
        Path path = segmentPath(index);
        budget.reserve(path, layout.fileBytes());
        try {
            Segment segment = Segment.create(path, layout, index, preallocationExecutor);
            addSegment(segment);
            return segment;
        } catch (RuntimeException e) {
            budget.release(layout.fileBytes());
            deleteQuietly(path, e);
            throw e;
        }
    }

    private PayloadExtent newExtent(int index) {
        Path path = extentPath(index);
        budget.reserve(path, extentBytes);
        try {
            PayloadExtent extent = PayloadExtent.create(path, extentBytes, index);
            addExtent(extent);
            return extent;
        } catch (RuntimeException e) {
            budget.release(extentBytes);
            deleteQuietly(path, e);
            throw e;
        }
    }

    private void addSegment(Segment segment) {
        Segment[] grown = Arrays.copyOf(segments, segments.length + 1);
        grown[grown.length - 1] = segment;
        segments = grown;
    }

    private void addExtent(PayloadExtent extent) {
        PayloadExtent[] grown = Arrays.copyOf(extents, extents.length + 1);
        grown[grown.length - 1] = extent;
        extents = grown;
    }

    private void deleteFilesAfterCheckpoint(int segmentCount, int extentCount) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "{segment,payload}-*")) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                int index = Integer.parseInt(name.substring(name.indexOf('-') + 1));
                int retainedCount = name.startsWith("segment") ? segmentCount : extentCount;
                if (index >= retainedCount) {
                    Files.delete(file);
                }
            }
        } catch (IOException | NumberFormatException e) {
            throw new VectorsException(
                    Reason.IO_FAILED, "cannot delete files created after the checkpoint in " + directory, e);
        }
    }

    private static void deleteQuietly(Path path, RuntimeException failure) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private Path segmentPath(int index) {
        return directory.resolve(segmentName(index));
    }

    private Path extentPath(int index) {
        return directory.resolve(extentName(index));
    }

    static String segmentName(int index) {
        return "segment-" + index;
    }

    static String extentName(int index) {
        return "payload-" + index;
    }

    /** Unmaps all files. No reader may hold a pin. */
    @Override
    public void close() {
        for (Segment segment : segments) {
            segment.close();
        }
        for (PayloadExtent extent : extents) {
            extent.close();
        }
    }
}
