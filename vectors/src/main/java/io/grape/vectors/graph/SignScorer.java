package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.kernel.SliceScan;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Rules out the rows of {@link SignBlocks} and {@link NeighborBlocks}. Its bound is statistical and assumes a random rotation, so it
 * can err.
 *
 * <p>Not thread-safe. The caller must hold a reader pin, and call {@link #setThreshold} before scoring.
 */
final class SignScorer {
    /** Variance of the product of the signs with a unit vector that is orthogonal to their own (RaBitQ, section 3.2). */
    private static final float BINARY_VARIANCE = (float) (1 - 2 / Math.PI);

    /** Variance of the error from rounding to an integer. */
    private static final float ROUNDING_VARIANCE = 1f / 12;

    /** Exceeds the sine of the angle between a vector and its 4-bit code. */
    private static final float CODE_ERROR = 0.15f;

    private final float[] query;
    private final QuantizedScorer codes;
    private final Arena arena;
    private final boolean innerProduct;
    private final int codeBytes;
    private final float[] stepAndShift = new float[2];
    private MemorySegment table = MemorySegment.NULL;
    private @Nullable SliceScan slices;
    private boolean hasTable;
    private boolean hasSlices;
    private float variance;
    private float standardErrors;
    private float limit;

    /** Creates a scorer of whichever transformed query is in an array, and has been given to {@code codes}. */
    SignScorer(float[] query, QuantizedScorer codes, Arena arena, boolean innerProduct) {
        this.query = query;
        this.codes = codes;
        this.arena = arena;
        this.innerProduct = innerProduct;
        this.codeBytes = FastScan.codeBytes(query.length);
    }

    /** Announces a new query. It is rounded for each kind of block only once that is needed. */
    @HotPath
    void prepare() {
        hasTable = false;
        hasSlices = false;
    }

    /** Sets the largest competitive distance or negated inner product, and the margin by which an estimate may exceed it. */
    @HotPath
    void setThreshold(float threshold, float marginStandardErrors) {
        float squaredNorm = codes.querySquaredNorm();
        float orthogonal = squaredNorm;
        if (!innerProduct) {
            // Only the part of the query that is orthogonal to a code causes an error, and it is no longer than their
            // distance.
            float reach = (float) (Math.sqrt(Math.abs(threshold)) + CODE_ERROR * Math.sqrt(squaredNorm));
            orthogonal = Math.min(orthogonal, reach * reach);
        }
        variance = BINARY_VARIANCE * orthogonal;
        standardErrors = marginStandardErrors;
        limit = innerProduct ? threshold : threshold - squaredNorm;
    }

    /** Returns a bit for each row of a {@link FastScan} block, which is set if the row is ruled out. */
    @HotPath
    int ruleOut(long block) {
        if (!hasTable) {
            writeTable();
        }
        float step = stepAndShift[0];
        float shift = stepAndShift[1] + margin(ROUNDING_VARIANCE * query.length * step * step);
        return Kernels.fastScan(table.address(), block, codeBytes, 2 * step, shift, limit);
    }

    /** Like the other overload, for a {@link SliceScan} block. */
    @HotPath
    void ruleOut(long block, long[] ruledOut) {
        SliceScan scan = slices();
        scan.ruleOut(block, margin(scan.variance()), limit, ruledOut);
    }

    @HotPath
    private float margin(float roundingVariance) {
        return standardErrors * (float) Math.sqrt(variance + roundingVariance);
    }

    /** Allocates the first time. */
    private void writeTable() {
        if (table.byteSize() == 0) {
            table = arena.allocate(FastScan.tableBytes(query.length), Kernels.ROW_ALIGNMENT_BYTES);
        }
        FastScan.writeTable(query, table.address(), stepAndShift);
        hasTable = true;
    }

    /** Allocates the first time. */
    private SliceScan slices() {
        if (slices == null) {
            slices = new SliceScan(query.length);
        }
        if (!hasSlices) {
            slices.prepare(query, codes.quantizedQuery());
            hasSlices = true;
        }
        return slices;
    }
}
