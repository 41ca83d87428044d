package io.grape.engine.index;

import io.grape.engine.filter.CompiledFilter;
import io.grape.model.filter.Filter;
import io.grape.model.stage.StagePlan;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.PrefetchingCursor;
import io.grape.vectors.search.RowFilter;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The visible rows of a store view that match a filter. Rows on which the indexes cannot decide are evaluated on demand.
 * Valid until the view ends, and not thread-safe.
 */
public final class RowSelection implements RowFilter {
    /** Up to this many undecided rows are evaluated instead of sampled. */
    private static final int MAX_EAGER_ROWS = 2048;

    /** The same for a selective filter that reads no payload, and so takes a small part of the time per row. */
    private static final int MAX_EAGER_ROWS_WITHOUT_PAYLOADS = 1 << 17;

    /** A search that tests its candidates needs this many times as many if one row in this many matches. */
    private static final int SELECTIVE_DIVISOR = 4;

    private static final int MAX_SAMPLES = 512;

    /** Sampling stops after this many matches, when the relative standard error is below 18 %. */
    private static final int SUFFICIENT_MATCHES = 32;

    private final IndexView view;
    private final Filter filter;
    private final List<String> indexes;
    private final Consumer<RoaringBitmap> onResolved;
    private RoaringBitmap certain;
    private RoaringBitmap undecided;
    private @Nullable CompiledFilter evaluator;
    private boolean all;
    private long estimate = -1;
    private LongConsumer onEvaluated = _ -> {};

    /**
     * @param certain live rows that match
     * @param undecided other rows that may match
     * @param onResolved receives all matches once the undecided rows have been evaluated
     */
    RowSelection(
            IndexView view,
            Filter filter,
            RoaringBitmap certain,
            RoaringBitmap undecided,
            List<String> indexes,
            Consumer<RoaringBitmap> onResolved) {
        this.view = view;
        this.filter = filter;
        this.certain = certain;
        this.undecided = undecided;
        this.indexes = indexes;
        this.onResolved = onResolved;
    }

    /** Selects all visible rows. */
    static RowSelection of(IndexView view, VisibleRows visible) {
        RoaringBitmap certain = visible.isEveryRow() ? new RoaringBitmap() : visible.rows();
        RoaringBitmap undecided = visible.isEveryRow() ? view.allRows() : new RoaringBitmap();
        RowSelection selection = new RowSelection(view, Filter.all(), certain, undecided, List.of(), _ -> {});
        selection.all = visible.isEveryPoint();
        selection.estimate = visible.count();
        return selection;
    }

    /** Sets the receiver of the numbers of rows that are evaluated, and returns this selection. */
    RowSelection countEvaluations(LongConsumer counter) {
        onEvaluated = counter;
        return this;
    }

    /** Returns whether there is no filter or restriction, so that every live row but key records is selected. */
    public boolean isAll() {
        return all;
    }

    /** Returns the paths of the payload indexes that were used. */
    public List<String> indexes() {
        return indexes;
    }

    /** Returns the filter with which a dense search finds only these rows, or null if it needs none. */
    public @Nullable RowFilter searchFilter() {
        if (all) {
            return null;
        }
        if (!isExact()
                && !undecided.cardinalityExceeds(MAX_EAGER_ROWS_WITHOUT_PAYLOADS)
                && !readsPayloads(filter)
                && undecided.cardinalityExceeds(SELECTIVE_DIVISOR * estimate())) {
            resolve();
        }
        return this;
    }

    private static boolean readsPayloads(Filter filter) {
        return filter instanceof Filter.OnField || filter.children().stream().anyMatch(RowSelection::readsPayloads);
    }

    /** Describes a dense search of these rows. Call it before the view's next search. */
    public StagePlan planOf(Hits hits) {
        String strategy = hits.strategy().name().toLowerCase(Locale.ROOT);
        return new StagePlan(
                strategy, hits.isExact(), estimate(), indexes, hits.ef(), hits.scannedRows(), hits.visitedRows());
    }

    /** Returns a new superset of the matches without reading any row. It may include rows that are not live. */
    public RoaringBitmap candidates() {
        return RoaringBitmap.or(certain, undecided);
    }

    /** Returns the {@link #candidates} to a caller that evaluates all of them itself, which counts as a scan. */
    public RoaringBitmap scanCandidates() {
        onEvaluated.accept(undecided.getLongCardinality());
        return candidates();
    }

    @Override
    public boolean test(int row) {
        return certain.contains(row) || (undecided.contains(row) && view.store().isLive(row) && evaluate(row));
    }

    @Override
    public boolean isExact() {
        if (!undecided.cardinalityExceeds(MAX_EAGER_ROWS)) {
            resolve();
        }
        return undecided.isEmpty();
    }

    @Override
    public long estimate() {
        if (estimate < 0) {
            estimate = isExact() ? certain.getLongCardinality() : sample();
        }
        return estimate;
    }

    @Override
    public RoaringBitmap rows() {
        resolve();
        return certain;
    }

    /** Returns the part of this selection that is within {@code rows}. */
    public RowSelection restrict(RoaringBitmap rows) {
        RowSelection part = new RowSelection(
                view, filter, RoaringBitmap.and(certain, rows), RoaringBitmap.and(undecided, rows), indexes, _ -> {});
        return part.countEvaluations(onEvaluated);
    }

    private void resolve() {
        if (undecided.isEmpty()) {
            return;
        }
        RoaringBitmap matches = new RoaringBitmap();
        view.forEachLive(undecided, readsPayloads(filter) ? Row.PAYLOAD : PrefetchingCursor.NO_VALUE, row -> {
            if (evaluate(row)) {
                matches.add(row);
            }
        });
        certain = RoaringBitmap.or(certain, matches);
        undecided = new RoaringBitmap();
        estimate = -1;
        onResolved.accept(certain);
    }

    private long sample() {
        int population = undecided.getCardinality();
        SplittableRandom random = new SplittableRandom(population);
        int samples = 0;
        long matches = 0;
        for (; samples < MAX_SAMPLES && matches < SUFFICIENT_MATCHES; samples++) {
            matches += test(undecided.select(random.nextInt(population))) ? 1 : 0;
        }
        return Math.min(view.store().size(), certain.getLongCardinality() + matches * population / samples);
    }

    private boolean evaluate(int row) {
        if (filter.isAll()) {
            return true;
        }
        onEvaluated.accept(1);
        if (evaluator == null) {
            evaluator = CompiledFilter.compiler(view.schema(), view.featureVersion())
                    .apply(filter);
        }
        return evaluator.test(view.store(), row, view.meter());
    }
}
