package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Vectors of a batch that are in the file before their rows are filled: written in a few large pieces, which spares the page
 * faults of a store into the mapping for each.
 *
 * <p>Each upsert asks once, so one that failed leaves row and count apart, and those behind it store their vectors themselves. Writer
 * only. Allocates nothing once there was a batch of the usual size.
 */
final class VectorsAhead {
    /** No row was written ahead. */
    static final int NONE = -1;

    /** Below, a call to the system costs more than it saves. */
    private static final int LEAST_BYTES = 16 << 10;

    private static final int MOST_PIECE_BYTES = 1 << 18;

    private final SegmentLayout layout;
    private final int vectorBytes;
    /** Rows as they lie in the file; the padding between them is never written to and stays zero. */
    private ByteBuffer piece = ByteBuffer.allocate(0);

    private int pieceBytes;
    private int nextRow;
    private int endRow;

    VectorsAhead(SegmentLayout layout) {
        this.layout = layout;
        this.vectorBytes = layout.dimension() * Float.BYTES;
    }

    /** Returns whether so many vectors are worth it. */
    @HotPath
    boolean isWorthIt(int count) {
        return (long) count * vectorBytes >= LEAST_BYTES;
    }

    /** Writes vectors that lie one behind the other behind the rows of a segment, as many as it has room for. */
    @HotPath
    void write(Segment segment, int count, DirectBuffer vectors, int offset) {
        int stride = layout.strideBytes();
        int first = segment.rowsAcquire();
        int end = (int) Math.min((long) first + count, layout.rowCapacity());
        int neededBytes = (int) Math.min(MOST_PIECE_BYTES, (long) (end - first) * stride);
        if (pieceBytes < neededBytes) {
            grow(neededBytes);
        }
        nextRow = 0;
        endRow = 0;
        int at = offset;
        for (int row = first; row < end; ) {
            int rows = Math.min(end - row, piece.capacity() / stride);
            for (int i = 0; i < rows; i++) {
                vectors.getBytes(at, piece, i * stride, vectorBytes);
                at += vectorBytes;
            }
            segment.writeVectors(row, piece.clear().limit(rows * stride));
            row += rows;
        }
        nextRow = first;
        endRow = end;
    }

    /** No further than needed: a node may have many stores. */
    private void grow(int neededBytes) {
        pieceBytes = Math.min(MOST_PIECE_BYTES, BitUtil.findNextPositivePowerOfTwo(neededBytes));
        piece = ByteBuffer.allocateDirect(pieceBytes / layout.strideBytes() * layout.strideBytes());
    }

    /** Returns the row that has the vector of the upsert that begins, or {@link #NONE}. */
    @HotPath
    int next() {
        return nextRow < endRow ? nextRow++ : NONE;
    }
}
