package io.grape.vectors.segment;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.agrona.DirectBuffer;

/**
 * A fixed-capacity, append-only sequence of rows in one memory-mapped file. See {@link SegmentLayout} for the format.
 *
 * <p>The writer fills row {@code n} and then publishes the count {@code n + 1} with release semantics, so readers see
 * only complete rows. Only {@code deletedAt} changes after publication.
 *
 * <p>Single writer. Readers must hold a pin to keep the file mapped.
 */
public final class Segment implements AutoCloseable {
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG_HANDLE = LONG.varHandle();
    private static final VarHandle ROWS;
    private static final ValueLayout.OfInt UNALIGNED_INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final int PREALLOCATION_BYTES = 1 << 20;
    /**
     * Allocation step until the vector column reaches its first huge page boundary. It is small because a node may
     * have a thousand nearly empty stores.
     */
    private static final int INITIAL_PREALLOCATION_BYTES = 1 << 17;

    /** Allocation step for vectors written in small batches. */
    static final int SMALL_PAGE_BYTES = 1 << 19;

    private static final int CACHE_LINE_BYTES = 64;

    static {
        try {
            ROWS = MethodHandles.lookup().findVarHandle(Segment.class, "rows", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final MappedFile file;
    private final MemorySegment memory;
    private final long address;
    private final SegmentLayout layout;
    private final int index;
    private final long versionOffset;
    private final long createdAtOffset;
    private final long deletedAtOffset;
    private final long vectorOffset;
    private final PagePreallocator preallocator;

    private int allocatedRows;
    /** Offset up to which disk blocks for vectors are allocated. */
    private long allocatedVectorEnd;

    @SuppressWarnings("unused") // accessed through ROWS
    private int rows;

    private Segment(MappedFile file, SegmentLayout layout, int index, Executor preallocationExecutor) {
        this.preallocator = new PagePreallocator(file, preallocationExecutor);
        this.file = file;
        this.memory = file.memory();
        this.address = file.address();
        this.layout = layout;
        this.index = index;
        this.versionOffset = layout.versionOffset();
        this.createdAtOffset = layout.createdAtOffset();
        this.deletedAtOffset = layout.deletedAtOffset();
        this.vectorOffset = layout.vectorOffset();
        this.allocatedVectorEnd = vectorOffset;
    }

    /**
     * Creates an empty segment. The caller must have reserved its size from the disk budget.
     *
     * @param preallocationExecutor preallocates pages in the background; it may delay or drop tasks
     */
    public static Segment create(Path path, SegmentLayout layout, int index, Executor preallocationExecutor) {
        MappedFile file = MappedFile.create(path, layout.fileBytes());
        try {
            file.zeroFill(0, FileHeader.BYTES);
            FileHeader.write(file.memory(), FileHeader.SEGMENT_MAGIC, layout, index);
            return new Segment(file, layout, index, preallocationExecutor);
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Opens a segment and rolls it back to a checkpoint, discarding rows beyond {@code checkpointRows} and undoing
     * deletions after {@code checkpointSequence}.
     */
    public static Segment open(
            Path path,
            SegmentLayout layout,
            int index,
            int checkpointRows,
            long checkpointSequence,
            Executor preallocationExecutor) {
        MappedFile file = MappedFile.open(path, layout.fileBytes());
        try {
            FileHeader.validate(path, file.memory(), FileHeader.SEGMENT_MAGIC, layout, index);
            Segment segment = new Segment(file, layout, index, preallocationExecutor);
            file.requireReadable(
                    layout.deletedAtOffset(), layout.deletedAtOffset() + (long) Long.BYTES * checkpointRows);
            for (int row = 0; row < checkpointRows; row++) {
                if (segment.deletedAtAcquire(row) > checkpointSequence) {
                    segment.deletedAtRelease(row, 0);
                }
            }
            segment.allocatedRows = checkpointRows;
            segment.allocatedVectorEnd = segment.vectorOffset(checkpointRows);
            segment.rowsRelease(checkpointRows);
            return segment;
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Returns the index of this segment within its store. */
    public int index() {
        return index;
    }

    /** Returns the column layout. */
    public SegmentLayout layout() {
        return layout;
    }

    /** Returns the mapping of the whole file, for use by kernels; see {@link #vectorOffset(int)}. */
    public MemorySegment memory() {
        return memory;
    }

    /** Returns the number of published rows. */
    @HotPath
    public int rowsAcquire() {
        return (int) ROWS.getAcquire(this);
    }

    /** Publishes the first {@code count} rows. Writer thread only. */
    @HotPath
    public void rowsRelease(int count) {
        ROWS.setRelease(this, count);
    }

    /**
     * Returns the number of rows appended as of {@code sequence}, by binary search on the ascending {@code createdAt}
     * column.
     */
    @HotPath
    public int rowsAt(long sequence) {
        int high = rowsAcquire();
        if (high == 0 || createdAt(high - 1) <= sequence) {
            return high;
        }
        int low = 0;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (createdAt(middle) <= sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Ensures that disk blocks for {@code row} are allocated, preallocating for later rows too. Writer thread only.
     *
     * @throws io.grape.vectors.model.VectorsException with {@code DISK_FULL}, with no visible change
     */
    @HotPath
    public void allocateRow(int row) {
        if (row >= allocatedRows) {
            allocateColumns(
                    (long) row + Math.max(SegmentLayout.ROW_MULTIPLE, PREALLOCATION_BYTES / layout.strideBytes()));
        }
        allocateVectors(row + 1, MappedFile.HUGE_PAGE_BYTES);
    }

    /**
     * Allocates small pages for a small, latency-sensitive batch. With huge pages, all replicas would stall on
     * clearing a page at the same time. Writer thread only; fails like {@link #allocateRow}.
     */
    @HotPath
    void allocateSmallBatch(int count) {
        allocateVectors(rowsAcquire() + count, SMALL_PAGE_BYTES);
    }

    /**
     * Allocates vector space. Huge pages are preferred: they reduce TLB misses in searches and TLB shootdowns during
     * writeback.
     */
    @HotPath
    private void allocateVectors(int endRow, int pageBytes) {
        // Kernels read a few rows past the end, and a range that is read before it is written is mapped with 4 KiB
        // pages.
        long to = vectorOffset(Math.min(layout.rowCapacity(), endRow + SegmentLayout.ROW_MULTIPLE));
        if (to > allocatedVectorEnd) {
            allocatePages(to, pageBytes);
        }
    }

    private void allocatePages(long to, int pageBytes) {
        allocatedVectorEnd = Math.max(allocatedVectorEnd, preallocator.awaitOrCancel());
        if (to > allocatedVectorEnd) {
            long end = file.endOfPage(to - 1, isInFirstPage(to - 1) ? INITIAL_PREALLOCATION_BYTES : pageBytes);
            file.zeroFill(allocatedVectorEnd, end);
            allocatedVectorEnd = end;
        }
        if (!isInFirstPage(allocatedVectorEnd)) {
            // Allocate the other columns now, so that the writer does not contend with the preallocator for the inode
            // lock.
            allocateColumns((allocatedVectorEnd - vectorOffset) / layout.strideBytes());
            preallocator.request(allocatedVectorEnd, file.endOfPage(allocatedVectorEnd, pageBytes));
        }
    }

    private boolean isInFirstPage(long offset) {
        return offset / MappedFile.HUGE_PAGE_BYTES == vectorOffset / MappedFile.HUGE_PAGE_BYTES;
    }

    private void allocateColumns(long endRow) {
        int row = allocatedRows;
        int end = Math.clamp(endRow, row, layout.rowCapacity());
        zeroColumn(layout.idOffset(), SegmentLayout.ID_BYTES, row, end);
        zeroColumn(versionOffset, Long.BYTES, row, end);
        zeroColumn(createdAtOffset, Long.BYTES, row, end);
        file.zeroFillInPages(deletedAtOffset + (long) Long.BYTES * row, deletedAtOffset + (long) Long.BYTES * end);
        zeroColumn(layout.payloadRefOffset(), Long.BYTES, row, end);
        zeroColumn(layout.payloadBytesOffset(), Integer.BYTES, row, end);
        zeroColumn(layout.inverseNormOffset(), Float.BYTES, row, end);
        allocatedRows = end;
    }

    private void zeroColumn(long offset, int width, int from, int to) {
        file.zeroFill(offset + (long) width * from, offset + (long) width * to);
    }

    /**
     * Writes the vectors of unpublished rows in bulk. Does not require {@link #allocateRow}. Writer thread only.
     *
     * @param rows contiguous padded vectors
     * @throws io.grape.vectors.model.VectorsException with {@code DISK_FULL} if the write fails
     */
    @HotPath
    void writeVectors(int row, ByteBuffer rows) {
        allocateVectors(row + rows.remaining() / layout.strideBytes(), MappedFile.HUGE_PAGE_BYTES);
        if (preallocator.isPending()) {
            file.writeMapped(rows, vectorOffset(row));
        } else {
            file.write(rows, vectorOffset(row));
        }
    }

    /**
     * Writes the id, version and sequence numbers of an unpublished row. Call {@link #allocateRow} first. Writer
     * thread only.
     */
    @HotPath
    public void writePoint(int row, long idHigh, long idLow, long version, long createdAt) {
        long idOffset = FileHeader.BYTES + (long) SegmentLayout.ID_BYTES * row;
        memory.set(LONG, idOffset, idHigh);
        memory.set(LONG, idOffset + Long.BYTES, idLow);
        memory.set(LONG, versionOffset + (long) Long.BYTES * row, version);
        memory.set(LONG, createdAtOffset + (long) Long.BYTES * row, createdAt);
        memory.set(LONG, deletedAtOffset + (long) Long.BYTES * row, 0L);
    }

    /** Sets the payload reference of an unpublished row. Writer thread only. */
    @HotPath
    public void writePayloadRef(int row, long payloadRef, int payloadBytes) {
        memory.set(LONG, layout.payloadRefOffset() + (long) Long.BYTES * row, payloadRef);
        memory.set(INT, layout.payloadBytesOffset() + (long) Integer.BYTES * row, payloadBytes);
    }

    /** Copies {@code dimension} little-endian floats into an unpublished row. Writer thread only. */
    @HotPath
    public void writeVector(int row, DirectBuffer vector, int offset) {
        int bytes = layout.dimension() * Float.BYTES;
        if (vector.byteArray() == null) {
            vector.boundsCheck(offset, bytes);
            MemorySegment.copy(AddressSpace.ALL, vector.addressOffset() + offset, memory, vectorOffset(row), bytes);
        } else {
            copyFromHeap(row, vector, offset, bytes);
        }
    }

    /** Sets the reciprocal of an unpublished row's norm. Writer thread only. */
    @HotPath
    public void writeInverseNorm(int row, float inverseNorm) {
        memory.set(FLOAT, layout.inverseNormOffset() + (long) Float.BYTES * row, inverseNorm);
    }

    @HotPath
    private void copyFromHeap(int row, DirectBuffer vector, int offset, int bytes) {
        long position = vectorOffset(row);
        for (int i = 0; i < bytes; i += Float.BYTES) {
            memory.set(INT, position + i, vector.getInt(offset + i, ByteOrder.LITTLE_ENDIAN));
        }
    }

    /** Returns the offset of a row's vector in {@link #memory()}. */
    @HotPath
    public long vectorOffset(int row) {
        return vectorOffset + (long) layout.strideBytes() * row;
    }

    /** Returns the address of a row's vector in {@link AddressSpace#ALL}. */
    @HotPath
    public long vectorAddress(int row) {
        return address + vectorOffset(row);
    }

    /**
     * Prefetches the data needed to score and return a row, except its payload.
     *
     * @return a value that the caller must store, so that the JIT cannot eliminate the loads
     */
    @HotPath
    public long prefetch(int row) {
        long vector = vectorAddress(row);
        long sink = 0;
        for (int position = 0; position < layout.strideBytes(); position += CACHE_LINE_BYTES) {
            sink += AddressSpace.ALL.get(UNALIGNED_INT, vector + position);
        }
        long columns = address + (long) Long.BYTES * row;
        return sink
                + AddressSpace.ALL.get(UNALIGNED_INT, columns + createdAtOffset)
                + AddressSpace.ALL.get(UNALIGNED_INT, columns + deletedAtOffset)
                + AddressSpace.ALL.get(UNALIGNED_INT, columns + versionOffset)
                + AddressSpace.ALL.get(UNALIGNED_INT, address + FileHeader.BYTES + (long) SegmentLayout.ID_BYTES * row)
                + AddressSpace.ALL.get(UNALIGNED_INT, address + layout.inverseNormOffset() + (long) Float.BYTES * row);
    }

    /** Returns the most significant 64 bits of the id. */
    @HotPath
    public long idHigh(int row) {
        return memory.get(LONG, FileHeader.BYTES + (long) SegmentLayout.ID_BYTES * row);
    }

    /** Returns the least significant 64 bits of the id. */
    @HotPath
    public long idLow(int row) {
        return memory.get(LONG, FileHeader.BYTES + (long) SegmentLayout.ID_BYTES * row + Long.BYTES);
    }

    /** Returns the caller-assigned version of the point. */
    @HotPath
    public long version(int row) {
        return memory.get(LONG, versionOffset + (long) Long.BYTES * row);
    }

    /** Returns the sequence number at which the row was appended. */
    @HotPath
    public long createdAt(int row) {
        return memory.get(LONG, createdAtOffset + (long) Long.BYTES * row);
    }

    /** Returns the sequence number at which the row was replaced or removed, or 0 if it is live. */
    @HotPath
    public long deletedAtAcquire(int row) {
        return (long) LONG_HANDLE.getAcquire(memory, deletedAtOffset + (long) Long.BYTES * row);
    }

    /** Marks the row as deleted at {@code sequence}. Writer thread only. */
    @HotPath
    public void deletedAtRelease(int row, long sequence) {
        LONG_HANDLE.setRelease(memory, deletedAtOffset + (long) Long.BYTES * row, sequence);
    }

    /** Returns whether a row that was appended by {@code sequence} is still live in that snapshot. */
    @HotPath
    public boolean visibleAt(int row, long sequence) {
        long deletedAt = deletedAtAcquire(row);
        return deletedAt == 0 || deletedAt > sequence;
    }

    /** Returns the payload reference, which packs the extent and the offset. */
    @HotPath
    public long payloadRef(int row) {
        return memory.get(LONG, layout.payloadRefOffset() + (long) Long.BYTES * row);
    }

    /** Returns the payload length, or 0 if there is no payload. */
    @HotPath
    public int payloadBytes(int row) {
        return memory.get(INT, layout.payloadBytesOffset() + (long) Integer.BYTES * row);
    }

    /** Returns the reciprocal of the vector's norm. */
    @HotPath
    public float inverseNorm(int row) {
        return memory.get(FLOAT, layout.inverseNormOffset() + (long) Float.BYTES * row);
    }

    /** Syncs the file. Writer thread only. */
    public void sync() {
        file.sync();
    }

    /** Returns the file length. */
    public long bytes() {
        return file.bytes();
    }

    @Override
    public void close() {
        preallocator.awaitOrCancel();
        file.close();
    }
}
