package io.grape.vectors;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.DenseVectors;
import io.grape.vectors.segment.NativeArray;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.StoreFiles;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lists the rows of a dense column by the hash of their vector, to find all copies of one. The graph cannot do that,
 * because pruning and the removal of nodes cut the edges between copies.
 *
 * <p>No vector is read. Its stored checksum is a CRC of the point's id and the vector, and a CRC is linear, so removing
 * the contribution of each bit of the id leaves a hash of the vector alone.
 *
 * <p>The searches that need the index build it, so a column without copies pays nothing. It takes 8 bytes of native
 * memory per row. Each bucket is linked from its newest row to its oldest, and includes deleted rows.
 *
 * <p>Thread-safe, and never waits: one search at a time adds rows. Users must hold a pin.
 */
final class CopyIndex {
    static final int END = -1;

    private static final int BUCKETS = 1 << 14;

    /** Cost of hashing a row, in the units of a work meter. */
    static final int HASH_COST = 128;

    private static final VarHandle INTS = ValueLayout.JAVA_INT.varHandle();

    private final RecordTable records;
    private final DenseVectors vectors;

    /** For each bit of an id, low half first, how setting it changes the checksum of a vector. */
    private final int[] idBitChecksums = new int[2 * Long.SIZE];

    /** Per bucket, its newest row plus one, or 0. */
    private final NativeArray heads;

    private final NativeArray previousRows;
    private final NativeArray hashes;
    private final AtomicBoolean isBeingExtended = new AtomicBoolean();
    private volatile int coveredRows;

    CopyIndex(RowTable table, Column column, DenseVectors vectors) {
        this.records = table.files().rows();
        this.vectors = vectors;
        this.heads = table.newArray(Integer.BYTES);
        this.previousRows = table.newArray(Integer.BYTES);
        this.hashes = table.newArray(Integer.BYTES);
        Row row = new Row();
        ByteBuffer zeros = ByteBuffer.allocate(column.vectorBytes());
        int base = row.reset(0, 0, 0).checksumOf(column.id(), zeros);
        for (int bit = 0; bit < Long.SIZE; bit++) {
            idBitChecksums[bit] = base ^ row.reset(0, 1L << bit, 0).checksumOf(column.id(), zeros.clear());
            idBitChecksums[Long.SIZE + bit] = base ^ row.reset(1L << bit, 0, 0).checksumOf(column.id(), zeros.clear());
        }
    }

    /**
     * Adds the rows below {@code rowCount}, unless another search is adding rows. Call it before any lookup.
     *
     * @return the number of leading rows, at most {@code rowCount}, that lookups are certain to cover
     */
    @HotPath
    int extendTo(int rowCount, WorkMeter meter) {
        heads.ensureCapacity(BUCKETS);
        if (coveredRows < rowCount && isBeingExtended.compareAndSet(false, true)) {
            try {
                previousRows.ensureCapacity(rowCount);
                hashes.ensureCapacity(rowCount);
                for (int row = coveredRows; row < rowCount; row++) {
                    add(row);
                    coveredRows = row + 1;
                    meter.charge(HASH_COST);
                }
            } finally {
                isBeingExtended.set(false);
            }
        }
        return Math.min(rowCount, coveredRows);
    }

    @HotPath
    private void add(int row) {
        if (vectors.has(row)) {
            int hash = hashOf(row);
            set(hashes, row, hash);
            set(previousRows, row, get(heads, bucketOf(hash)) - 1);
            set(heads, bucketOf(hash), row + 1);
        }
    }

    /** Returns the hash of a row's vector. The row need not be in the index. */
    @HotPath
    int hashOf(int row) {
        if (!vectors.has(row)) {
            return 0;
        }
        long record = records.verify(row);
        return vectors.unverifiedChecksum(row)
                ^ checksumOfBits(RecordTable.field(record, StoreFiles.ID_LOW), 0)
                ^ checksumOfBits(RecordTable.field(record, StoreFiles.ID_HIGH), Long.SIZE);
    }

    @HotPath
    private int checksumOfBits(long bits, int firstBit) {
        int checksum = 0;
        for (long remaining = bits; remaining != 0; remaining &= remaining - 1) {
            checksum ^= idBitChecksums[firstBit + Long.numberOfTrailingZeros(remaining)];
        }
        return checksum;
    }

    /** Returns the newest row with a hash, or {@link #END}. Different vectors can share a hash. */
    @HotPath
    int newest(int hash) {
        return firstWithHash(get(heads, bucketOf(hash)) - 1, hash);
    }

    /** Returns the next older row with the same hash as one that a lookup returned, or {@link #END}. */
    @HotPath
    int previous(int row) {
        return firstWithHash(get(previousRows, row), get(hashes, row));
    }

    @HotPath
    private int firstWithHash(int from, int hash) {
        int row = from;
        while (row != END && get(hashes, row) != hash) {
            row = get(previousRows, row);
        }
        return row;
    }

    @HotPath
    private static int bucketOf(int hash) {
        return hash & (BUCKETS - 1);
    }

    @HotPath
    private static int get(NativeArray array, int entry) {
        return (int) INTS.getAcquire(AddressSpace.ALL, array.address(entry));
    }

    @HotPath
    private static void set(NativeArray array, int entry, int value) {
        INTS.setRelease(AddressSpace.ALL, array.address(entry), value);
    }
}
