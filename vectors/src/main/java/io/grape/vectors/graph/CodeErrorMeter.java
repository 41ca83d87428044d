package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Metric;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/** Compares a block of codes with their rows, for {@link CodeBounds}. Not thread-safe; the caller must hold a reader pin. */
final class CodeErrorMeter {
    private static final ValueLayout.OfShort WORD = ValueLayout.JAVA_SHORT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final NodeFiles nodes;
    private final RowVectors rows;
    private final RowSpace space;
    private final QuantizationTransform transform;

    /** A copy, so that the checksum and the errors describe the same bytes. */
    private final MemorySegment codes;

    private final long[] checksumLanes = Kernels.newChecksumLanes();
    private final short[] words;
    private final float[] levels;
    private final float[] vector;
    private int firstRow;
    private float scale;
    private float squaredLevels;
    private float error;

    CodeErrorMeter(VectorGraph graph, int blockRows) {
        this.nodes = graph.nodes();
        this.rows = graph.rows();
        this.space = new RowSpace(rows);
        this.transform = graph.transform();
        NodeLayout layout = nodes.layout();
        this.codes = Arena.ofAuto().allocate((long) blockRows * layout.codeStride(), NodeLayout.CACHE_LINE_BYTES);
        this.words = new short[layout.words()];
        this.levels = new float[layout.paddedDimension()];
        this.vector = new float[layout.paddedDimension()];
    }

    /** Moves to the block that starts at a row, and returns the checksum of its codes. */
    long loadCodes(int first) {
        firstRow = first;
        long source = nodes.codeAddress(nodes.baseAddressesAcquire(), first);
        MemorySegment.copy(AddressSpace.ALL, source, codes, 0, codes.byteSize());
        return Kernels.checksum(codes.address(), (int) codes.byteSize(), checksumLanes);
    }

    /** Measures one row of the block. */
    void measure(int index) {
        int row = firstRow + index;
        if (!rows.hasVector(row)) {
            error = Float.POSITIVE_INFINITY;
            return;
        }
        rows.readAhead(row);
        space.copyScored(row, vector);
        double squaredNorm = BoundedScorer.dot(vector, vector);
        transform.apply(vector);
        readLevels(index);

        // This scale minimizes the error.
        squaredLevels = (float) BoundedScorer.dot(levels, levels);
        scale = (float) (BoundedScorer.dot(vector, levels) / squaredLevels);
        double bound = BoundedScorer.approximationError(vector, scale, levels, squaredNorm);
        if (rows.metric() == Metric.DOT) {
            bound += BoundedScorer.summationError(vector.length) * Math.sqrt(squaredNorm);
        }
        boolean isTooLong = rows.metric() == Metric.COSINE && squaredNorm > BoundedScorer.MAX_SQUARED_UNIT;
        error = isTooLong ? Float.POSITIVE_INFINITY : Math.nextUp((float) bound);
    }

    private void readLevels(int index) {
        NodeLayout layout = nodes.layout();
        long offset = (long) index * layout.codeStride() + layout.quantizedOffset();
        MemorySegment.copy(codes, WORD, offset, words, 0, words.length);
        for (int nibble = 0; nibble < 4; nibble++) {
            for (int word = 0; word < words.length; word++) {
                int level = (words[word] >> (4 * nibble)) & (RaBitQEncoder.LEVELS - 1);
                levels[nibble * words.length + word] = level - RaBitQEncoder.ZERO_POINT;
            }
        }
    }

    float scale() {
        return scale;
    }

    float squaredLevels() {
        return squaredLevels;
    }

    float error() {
        return error;
    }
}
