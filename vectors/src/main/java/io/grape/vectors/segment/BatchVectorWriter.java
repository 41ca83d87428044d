package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Writes the vectors of a batch in a few large writes before their rows are appended, avoiding the page faults of
 * writing each through the mapping.
 *
 * <p>Each upsert calls {@link #next} once. After a failed upsert the returned rows no longer match the row count, so
 * the remaining upserts write their own vectors. Writer thread only. Does not allocate once the buffer has grown to
 * the batch size.
 */
final class BatchVectorWriter {
    /** Indicates that no prewritten row remains. */
    static final int NONE = -1;

    /** For smaller batches, the system call costs more than it saves. */
    private static final int MIN_BATCH_BYTES = 16 << 10;

    private static final int MAX_BUFFER_BYTES = 1 << 18;

    private final SegmentLayout layout;
    private final int vectorBytes;
    /** Staging buffer in the file's row layout. The padding is never written and stays zero. */
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    private int bufferBytes;
    private int nextRow;
    private int endRow;

    BatchVectorWriter(SegmentLayout layout) {
        this.layout = layout;
        this.vectorBytes = layout.dimension() * Float.BYTES;
    }

    /** Returns whether {@code count} vectors are enough to benefit from a bulk write. */
    @HotPath
    boolean shouldBatch(int count) {
        return (long) count * vectorBytes >= MIN_BATCH_BYTES;
    }

    /** Writes contiguous vectors after the segment's last row, up to its capacity. */
    @HotPath
    void write(Segment segment, int count, DirectBuffer vectors, int offset) {
        int stride = layout.strideBytes();
        int first = segment.rowsAcquire();
        int end = (int) Math.min((long) first + count, layout.rowCapacity());
        int neededBytes = (int) Math.min(MAX_BUFFER_BYTES, (long) (end - first) * stride);
        if (bufferBytes < neededBytes) {
            grow(neededBytes);
        }
        nextRow = 0;
        endRow = 0;
        int sourceOffset = offset;
        for (int row = first; row < end; ) {
            int rows = Math.min(end - row, buffer.capacity() / stride);
            for (int i = 0; i < rows; i++) {
                vectors.getBytes(sourceOffset, buffer, i * stride, vectorBytes);
                sourceOffset += vectorBytes;
            }
            segment.writeVectors(row, buffer.clear().limit(rows * stride));
            row += rows;
        }
        nextRow = first;
        endRow = end;
    }

    /** Grows the buffer on demand, because a node may have many stores. */
    private void grow(int neededBytes) {
        bufferBytes = Math.min(MAX_BUFFER_BYTES, BitUtil.findNextPositivePowerOfTwo(neededBytes));
        buffer = ByteBuffer.allocateDirect(bufferBytes / layout.strideBytes() * layout.strideBytes());
    }

    /** Returns the row that holds the next upsert's vector, or {@link #NONE}. */
    @HotPath
    int next() {
        return nextRow < endRow ? nextRow++ : NONE;
    }
}
