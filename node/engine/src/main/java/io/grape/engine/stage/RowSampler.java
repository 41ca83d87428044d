package io.grape.engine.stage;

import io.grape.engine.index.RowSelection;
import io.grape.model.stage.Ranking;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import java.util.SplittableRandom;
import org.roaringbitmap.RoaringBitmap;

/**
 * Returns the selected rows in random order, reading only those that it draws.
 *
 * <p>The result is distributed as if every row had an independent uniform priority and the rows were sorted by it, so
 * merging the samples of any groups by priority gives a uniform sample. The priorities are generated in descending order
 * (Bentley and Saxe, "Generating sorted lists of random numbers", 1980). Not thread-safe.
 */
final class RowSampler implements RowCursor {
    /** After one candidate in this many has been drawn in vain, the filter is evaluated for all of them in row order. */
    private static final int MISS_DIVISOR = 16;

    private final RowSelection selection;
    private final Runnable onDraw;
    private final SplittableRandom random;
    private final RoaringBitmap remaining;
    private int remainingCount;
    private int allowedMisses;
    private double priority = 1;

    RowSampler(StageContext context, RowSelection selection, long seed, Runnable onDraw) {
        this.selection = selection;
        this.onDraw = onDraw;
        this.remaining = selection.candidates();
        this.remainingCount = remaining.getCardinality();
        this.allowedMisses = remainingCount / MISS_DIVISOR;
        // All groups receive the same seed, but must draw independently.
        double salt =
                remaining.isEmpty() ? 0 : Ranking.samplePriority(seed + remainingCount, context.idOf(remaining.last()));
        this.random = new SplittableRandom(Double.doubleToLongBits(salt));
    }

    @Override
    public int next() {
        while (remainingCount > 0) {
            onDraw.run();
            // The largest of n uniform numbers is distributed as the n-th root of one.
            priority *= StrictMath.pow(1 - random.nextDouble(), 1.0 / remainingCount);
            int row = remaining.select(random.nextInt(remainingCount--));
            remaining.remove(row);
            if (selection.test(row)) {
                return row;
            }
            if (allowedMisses-- == 0) {
                remaining.and(selection.rows());
                remainingCount = remaining.getCardinality();
            }
        }
        return StoreView.NO_ROW;
    }

    /** Returns the priority of the last row, on the scale of {@link Ranking#samplePriority}. */
    double priority() {
        return priority;
    }
}
