package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.MemorySegment;

/**
 * Rules out rows by their {@link SignBlocks}. Its bound is statistical and assumes a random rotation, so it can err.
 *
 * <p>Not thread-safe. The caller must hold a reader pin, and call {@link #prepare} and {@link #setThreshold} before scoring.
 */
final class SignScorer {
    /** Variance of the product of the signs with a unit vector that is orthogonal to their own (RaBitQ, section 3.2). */
    private static final float BINARY_VARIANCE = (float) (1 - 2 / Math.PI);

    /** Variance of the error from rounding to an integer. */
    private static final float ROUNDING_VARIANCE = 1f / 12;

    /** Exceeds the sine of the angle between a vector and its 4-bit code. */
    private static final float CODE_ERROR = 0.15f;

    private final SignBlocks blocks;
    private final NodeScorer scorer;
    private final int codeBytes;
    private final float[] stepAndOffset = new float[2];
    private MemorySegment table = MemorySegment.NULL;
    private float squaredNorm;
    private float scale;
    private float shift;
    private float margin;
    private float limit;

    SignScorer(SignBlocks blocks, NodeScorer scorer) {
        this.blocks = blocks;
        this.scorer = scorer;
        this.codeBytes = FastScan.codeBytes(scorer.vector().length);
    }

    /** Takes over the query for which the {@link NodeScorer} was last prepared. Allocates the first time. */
    void prepare() {
        float[] query = scorer.vector();
        if (table.byteSize() == 0) {
            table = scorer.arena().allocate(FastScan.tableBytes(query.length), Kernels.ROW_ALIGNMENT_BYTES);
        }
        float total = 0;
        squaredNorm = 0;
        for (float component : query) {
            squaredNorm += component * component;
            total += component;
        }
        FastScan.writeTable(query, table, stepAndOffset);
        // <q, s> is twice the sum of q over the set bits, minus the sum of all of q.
        scale = 2 * stepAndOffset[0];
        shift = 2 * stepAndOffset[1] - total;
    }

    /** Sets the largest competitive distance or negated inner product, and the margin by which an estimate may exceed it. */
    @HotPath
    void setThreshold(float threshold, float standardErrors) {
        float orthogonal = squaredNorm;
        if (!scorer.isInnerProduct()) {
            // Only the part of the query that is orthogonal to a code causes an error, and it is no longer than their
            // distance.
            float reach = (float) (Math.sqrt(Math.abs(threshold)) + CODE_ERROR * Math.sqrt(squaredNorm));
            orthogonal = Math.min(orthogonal, reach * reach);
        }
        float variance = BINARY_VARIANCE * orthogonal + ROUNDING_VARIANCE * 2 * codeBytes * scale * scale;
        margin = standardErrors * (float) Math.sqrt(variance);
        limit = scorer.isInnerProduct() ? threshold : threshold - squaredNorm;
    }

    /** Returns a bit for each row of the block that starts at {@code first}, which is set if the row is ruled out. */
    @HotPath
    long ruleOut(int first) {
        long ruledOut =
                Kernels.fastScan(table.address(), blocks.blockAddress(first), codeBytes, scale, shift + margin, limit);
        // Tested afterwards, because the block may have been discarded meanwhile.
        return first < blocks.from() ? 0 : ruledOut;
    }
}
