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
    private final VectorsAhead ahead;
    private final Executor helper;

    private volatile Segment[] segments = {};
    private volatile PayloadExtent[] extents = {};
    private volatile long published;
    private long oldest;

    /**
     * Creates a table with no open files.
     *
     * @param helper preallocates pages in the background; it may delay or drop tasks
     */
    public RowTable(Path directory, SegmentLayout layout, long extentBytes, DiskBudget budget, Executor helper) {
        this.helper = helper;
        this.directory = directory;
        this.layout = layout;
        this.extentBytes = extentBytes;
        this.budget = budget;
        this.ahead = new VectorsAhead(layout);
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
                    "store " + directory + " has " + sizes.segmentRows() + " rows per segment and payload files of " + sizes.extentBytes() + " bytes, but the configuration specifies " + layout.rowCapacity() + " and " + extentBytes);
        }
        deleteAfter(sizes.segments(), manifest.extentUsed().length);
        long left = manifest.rows();
        for (int i = 0; i < sizes.segments(); i++) {
            int rows = (int) Math.min(left, layout.rowCapacity());
            left -= rows;
            Segment segment = Segment.open(segmentPath(i), layout, i, rows, manifest.sequence(), helper);
            addSegment(segment);
            budget.adopt(segment.bytes());
        }
        for (int i = 0; i < manifest.extentUsed().length; i++) {
            PayloadExtent extent = PayloadExtent.open(extentPath(i), extentBytes, i, manifest.extentUsed()[i]);
            addExtent(extent);
            budget.adopt(extent.bytes());
        }
        oldest = manifest.oldest();
        published = manifest.sequence();
    }

    /** Returns the segments in creation order. The array is copy-on-write. */
    @HotPath
    public Segment[] segmentsAcquire() {
        return segments;
    }

    /** Returns the oldest readable snapshot sequence number, which is 0 unless the store was created by compaction. */
    @HotPath
    public long oldest() {
        return oldest;
    }

    /** Returns the last published sequence number. */
    @HotPath
    public long publishedAcquire() {
        return published;
    }

    /** Makes all operations up to {@code sequence} visible to readers. Writer thread only. */
    @HotPath
    public void publish(long sequence) {
        published = sequence;
    }

    /**
     * Returns the segment for the next row, with space for that row allocated. Writer thread only.
     *
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, with no visible change
     */
    @HotPath
    public Segment openSegment() {
        Segment last = lastSegment();
        last.prepareRow(last.rowsAcquire());
        return last;
    }

    @HotPath
    private Segment lastSegment() {
        Segment[] all = segments;
        Segment last = all.length == 0 ? null : all[all.length - 1];
        return last == null || last.rowsAcquire() == layout.rowCapacity() ? newSegment(all.length) : last;
    }

    /**
     * Writes the vectors of a large batch in bulk before its rows are appended. For a small batch, only allocates
     * space, in small pages. Writer thread only.
     *
     * @param vectors contiguous vectors starting at {@code offset}
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, with no visible change
     */
    @HotPath
    public void writeAhead(int count, DirectBuffer vectors, int offset) {
        if (ahead.isWorthIt(count)) {
            ahead.write(lastSegment(), count, vectors, offset);
        } else if (count > 0) {
            lastSegment().prepareFewVectors(count);
        }
    }

    /**
     * Returns the row that holds the prewritten vector of the next upsert, or -1. The writer calls this once per
     * upsert.
     */
    @HotPath
    public int nextAhead() {
        return ahead.next();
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
        PayloadExtent[] all = extents;
        PayloadExtent last = all.length == 0 ? null : all[all.length - 1];
        if (last == null || !last.fits(length)) {
            last = newExtent(all.length);
        }
        last.prepare(length);
        int at = last.append(payload, offset, length);
        return (long) (extents.length - 1) << Integer.SIZE | at;
    }

    /** Copies a payload to {@code target}. Readers must hold a pin. */
    @HotPath
    public void readPayload(long payloadRef, int length, ExpandableArrayBuffer target) {
        extents[(int) (payloadRef >>> Integer.SIZE)].read((int) payloadRef, length, target);
    }

    /** Returns the number of rows, including deleted rows. */
    public long rowCount() {
        Segment[] all = segments;
        return all.length == 0 ? 0 : (long) (all.length - 1) * layout.rowCapacity() + all[all.length - 1].rowsAcquire();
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
    public void force() {
        for (Segment segment : segments) {
            segment.force();
        }
        for (PayloadExtent extent : extents) {
            extent.force();
        }
    }

    /** Returns the bytes in use in each payload file. Writer thread only. */
    public long[] extentUsed() {
        PayloadExtent[] all = extents;
        long[] used = new long[all.length];
        for (int i = 0; i < all.length; i++) {
            used[i] = all[i].used();
        }
        return used;
    }

    /**
     * Returns the size of the new files needed for {@code points} more points whose payloads total
     * {@code payloadBytes}. Thread-safe.
     */
    public long newFileBytes(long points, long payloadBytes) {
        Segment[] all = segments;
        long freeRows = all.length == 0 ? 0 : layout.rowCapacity() - all[all.length - 1].rowsAcquire();
        long moreSegments = ceilDiv(Math.max(0, points - freeRows), layout.rowCapacity());
        PayloadExtent[] files = extents;
        long freePayload = files.length == 0 ? 0 : extentBytes - files[files.length - 1].used();
        // Allow for up to 7 bytes of padding per payload, and for unused space at the end of each file.
        long needed = payloadBytes == 0 ? 0 : payloadBytes + Long.BYTES * points;
        long moreExtents = ceilDiv(Math.max(0, needed - freePayload), extentBytes / 2);
        return moreSegments * layout.fileBytes() + moreExtents * extentBytes;
    }

    private static long ceilDiv(long amount, long unit) {
        return (amount + unit - 1) / unit;
    }

    private Segment newSegment(int index) {
        Path path = segmentPath(index);
        budget.reserve(path, layout.fileBytes());
        try {
            Segment segment = Segment.create(path, layout, index, helper);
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
        Segment[] more = Arrays.copyOf(segments, segments.length + 1);
        more[more.length - 1] = segment;
        segments = more;
    }

    private void addExtent(PayloadExtent extent) {
        PayloadExtent[] more = Arrays.copyOf(extents, extents.length + 1);
        more[more.length - 1] = extent;
        extents = more;
    }

    private void deleteAfter(int segmentCount, int extentCount) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "{segment,payload}-*")) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                int index = Integer.parseInt(name.substring(name.indexOf('-') + 1));
                int kept = name.startsWith("segment") ? segmentCount : extentCount;
                if (index >= kept) {
                    Files.delete(file);
                }
            }
        } catch (IOException | NumberFormatException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot delete files created after the checkpoint in " + directory, e);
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
