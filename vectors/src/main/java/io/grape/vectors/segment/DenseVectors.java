package io.grape.vectors.segment;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.platform.PageProbe;
import io.grape.platform.RowHash;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.agrona.BitUtil;
import org.jspecify.annotations.Nullable;

/**
 * The values of one dense column, with a slot for every row appended since the column was added.
 *
 * <pre>
 * Slot v2, little-endian
 * array     size  field
 * first        4  checksum of the vector; see Row
 *              4  hash of the row number and the checksum, with the top bit clear
 *                 (both fields together hold a fixed marker if the row has no vector)
 * second  stride  components, padded with zeros to a multiple of 64 bytes
 * </pre>
 *
 * <p>Appended vectors are buffered until {@link #flush}, because one large write is cheaper than a page fault for
 * every few vectors. Single writer; readers must hold a pin.
 */
public final class DenseVectors {
    static final long ABSENT = 0xAB5E_7713_C96D_24F1L;
    private static final int MIN_BULK_BYTES = 16 << 10;
    private static final int MAX_BUFFER_BYTES = 1 << 18;

    private static final int READ_AHEAD_WINDOWS = 8;

    private final Column column;
    private final int firstRow;
    private final MappedArray checksums;
    private final MappedArray vectors;

    /** Has the layout of the file. The padding is never written and stays zero. */
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** While false, {@link #has} need not read a slot. The writer sets it before it publishes a row without a vector. */
    private boolean mayLackVectors;

    private int bufferedRows;
    private boolean isBulkLoading = true;

    DenseVectors(Column column, int firstRow, MappedArray checksums, MappedArray vectors) {
        this.column = column;
        this.firstRow = firstRow;
        this.checksums = checksums;
        this.vectors = vectors;
        this.mayLackVectors = checksums.countAcquire() > 0;
    }

    /** Returns the size of a padded vector. */
    @HotPath
    public static int strideBytes(Column column) {
        return BitUtil.align(column.vectorBytes(), Kernels.ROW_ALIGNMENT_BYTES);
    }

    /** Returns the first row that has a slot. */
    @HotPath
    public int firstRow() {
        return firstRow;
    }

    /** Returns whether a row has a vector. A damaged slot counts as present, so that reading it fails. */
    @HotPath
    public boolean has(int row) {
        return row >= firstRow && (!mayLackVectors || checkWord(row) != ABSENT);
    }

    /** Returns the address of a row's unverified vector in {@code AddressSpace.ALL}. */
    @HotPath
    public long address(int row) {
        return vectors.address(row - firstRow);
    }

    /** Returns the number of slots that are adjacent in memory, starting at a row. */
    @HotPath
    public int contiguousRows(int row) {
        return vectors.contiguousEntries(row - firstRow);
    }

    /** Loads a row's slot into the cache, and returns a value that the caller must consume. */
    @HotPath
    public long prefetch(int row) {
        long address = address(row);
        long sink = checkWord(row);
        for (int offset = 0; offset < vectors.width(); offset += BitUtil.CACHE_LINE_LENGTH) {
            sink += AddressSpace.ALL.get(MappedArray.LONG, address + offset);
        }
        return sink;
    }

    /**
     * Starts reading the vectors that a scan will reach soon. The kernel does not, because they are mapped for random
     * access.
     *
     * @param row the first of the {@code count} rows that the scan is at
     */
    @HotPath
    public void readAhead(int row, int count) {
        readAhead(row, count, null);
    }

    /** Like the other overload, but first probes each range. For cached pages, that costs far less than a request. */
    @HotPath
    public void readAhead(int row, int count, @Nullable PageProbe probe) {
        int window = Math.max(1, Integer.highestOneBit(MappedArray.MAX_REQUEST_BYTES / vectors.width()));
        long from = (long) row - firstRow + (long) READ_AHEAD_WINDOWS * window;
        long to = Math.min(from + count, vectors.countAcquire());
        for (long slot = (Math.max(0, from) + window - 1) & -window; slot < to; slot += window) {
            long entries = Math.min(window, vectors.countAcquire() - slot);
            if (probe == null
                    || entries > vectors.contiguousEntries(slot)
                    || !probe.isCached(vectors.address(slot), entries * vectors.width())) {
                vectors.startReading(slot, slot + entries);
            }
        }
    }

    /** Reads all checksums, and notes whether any row lacks a vector. Call it before readers can see the column. */
    void loadChecksums() {
        checksums.startReading(0, checksums.countAcquire());
        checksums.requireReadable();
        mayLackVectors = IntStream.range(0, (int) checksums.countAcquire())
                .anyMatch(slot -> checkWord(firstRow + slot) == ABSENT);
    }

    @HotPath
    MappedArray checksumArray() {
        return checksums;
    }

    /** Returns the checksum of an existing vector. */
    @HotPath
    public int checksum(int row) {
        long word = checkWord(row);
        if (word != checkWord(row, (int) word)) {
            throw checksums.checksumMismatch(row - firstRow);
        }
        return (int) word;
    }

    /** Like {@link #checksum}, but returns an arbitrary value if the slot is damaged. */
    @HotPath
    public int unverifiedChecksum(int row) {
        return (int) checkWord(row);
    }

    /** Verifies a row's vector, if it has one, and adds it to a row with the id of its point. */
    @HotPath
    public void read(int row, Row target) {
        if (!has(row)) {
            return;
        }
        int length = column.vectorBytes();
        int start = target.reserve(vectors.width());
        byte[] bytes = target.array();
        MemorySegment.copy(AddressSpace.ALL, ValueLayout.JAVA_BYTE, address(row), bytes, start, vectors.width());
        // The padding is not checksummed, but the kernels include it in scores.
        int padding = 0;
        for (int i = start + length; i < start + vectors.width(); i++) {
            padding |= bytes[i];
        }
        if (padding != 0 || !target.accept(column.id(), length, checksum(row))) {
            throw vectors.checksumMismatch(row - firstRow);
        }
    }

    /** Returns whether the slot of a row without a vector is still zero. No checksum covers it. */
    boolean isZero(int row) {
        long bits = 0;
        for (int offset = 0; offset < vectors.width(); offset += Long.BYTES) {
            bits |= AddressSpace.ALL.get(MappedArray.LONG, address(row) + offset);
        }
        return bits == 0;
    }

    @HotPath
    private long checkWord(int row) {
        return AddressSpace.ALL.get(MappedArray.LONG, checksums.address(row - firstRow));
    }

    @HotPath
    static long checkWord(int row, int checksum) {
        return (RowHash.ofVector(row, checksum) << Integer.SIZE & Long.MAX_VALUE) | Integer.toUnsignedLong(checksum);
    }

    @HotPath
    MappedArray array() {
        return vectors;
    }

    long nextFileBytes() {
        return checksums.nextFileBytes();
    }

    @HotPath
    long newFileBytes(long rows) {
        return checksums.newFileBytes(rows);
    }

    /** Does everything for the next {@link #append} that can fail. */
    @HotPath
    void allocate() {
        long slots = checksums.countAcquire() + 1;
        checksums.allocate(slots, false);
        // Small batches are sensitive to latency, and all replicas would stall on a huge page at the same time.
        vectors.allocate(slots, isBulkLoading);
        int neededBytes = (bufferedRows + 1) * vectors.width();
        if (neededBytes > MAX_BUFFER_BYTES || bufferedRows == vectors.contiguousEntries(vectors.countAcquire())) {
            writeBuffer();
        } else if (neededBytes > buffer.capacity()) {
            growBuffer(neededBytes);
        }
    }

    private void growBuffer(int bytes) {
        buffer = ByteBuffer.allocateDirect(BitUtil.findNextPositivePowerOfTwo(bytes))
                .put(buffer.clear())
                .clear();
    }

    @HotPath
    void append(Row row) {
        long slot = checksums.countAcquire();
        int position = bufferedRows++ * vectors.width();
        long word = ABSENT;
        if (row.has(column.id())) {
            buffer.put(position, row.array(), row.offset(column.id()), column.vectorBytes());
            word = checkWord(firstRow + (int) slot, row.checksum(column.id()));
        } else {
            mayLackVectors = true;
            for (int offset = 0; offset < vectors.width(); offset += Long.BYTES) {
                buffer.putLong(position + offset, 0);
            }
        }
        AddressSpace.ALL.set(MappedArray.LONG, checksums.address(slot), word);
        checksums.countRelease(slot + 1);
    }

    /** Makes the appended vectors readable. */
    @HotPath
    void flush() {
        if (bufferedRows > 0) {
            writeBuffer();
        }
    }

    /** Sets whether later vectors are placed in huge pages, from the number of rows in the last batch. */
    @HotPath
    void onBatch(int rows) {
        isBulkLoading = (long) rows * vectors.width() >= MIN_BULK_BYTES;
    }

    @HotPath
    private void writeBuffer() {
        int bytes = bufferedRows * vectors.width();
        vectors.write(vectors.countAcquire(), buffer.clear().limit(bytes), bytes >= MIN_BULK_BYTES);
        buffer.clear();
        vectors.countRelease(checksums.countAcquire());
        bufferedRows = 0;
    }
}
