package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.vectors.model.Metric;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** One-dimensional test rows. Row i has the value i and sequence number i, and is never deleted. */
class CollinearRows implements RowVectors {
    private static final int STRIDE = 64;

    private final MemorySegment memory;
    private final int rows;

    CollinearRows(Arena arena, int rows) {
        this.rows = rows;
        this.memory = arena.allocate((long) rows * STRIDE, 64);
        for (int row = 0; row < rows; row++) {
            memory.set(ValueLayout.JAVA_FLOAT, (long) row * STRIDE, row);
        }
    }

    @Override
    public long rowCount() {
        return rows;
    }

    @Override
    public long address(int row) {
        return memory.address() + (long) row * STRIDE - AddressSpace.ALL.address();
    }

    @Override
    public Metric metric() {
        return Metric.EUCLIDEAN;
    }

    @Override
    public int strideBytes() {
        return STRIDE;
    }

    @Override
    public long sequence() {
        return rows;
    }

    @Override
    public long prefetch(int row) {
        return 0;
    }

    @Override
    public boolean isLiveAt(int row, long sequence) {
        return deletedAt(row) > sequence;
    }

    @Override
    public long deletedAt(int row) {
        return LATEST;
    }

    @Override
    public int deletionCount(long sequence) {
        return 0;
    }

    @Override
    public int deletedRow(int index) {
        throw new IndexOutOfBoundsException(index);
    }

    @Override
    public long createdAt(int row) {
        return row;
    }

    @Override
    public long fingerprint(int row) {
        return row;
    }
}
