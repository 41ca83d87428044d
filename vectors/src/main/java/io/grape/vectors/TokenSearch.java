package io.grape.vectors;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.recall.RecallAudit;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.PrefetchingCursor;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.RowScorer;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchPlanner;
import io.grape.vectors.search.SearchStrategy;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.StoreFiles;
import io.grape.vectors.tokens.BestRows;
import io.grape.vectors.tokens.TokenIndex;
import io.grape.vectors.tokens.TokenScorer;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.function.LongToDoubleFunction;
import org.agrona.concurrent.UnsafeBuffer;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * One search of a multi-vector column. The centroids of the tokens shortlist rows, their signs narrow those to the candidates, and the
 * stored values rank the candidates. Rows whose codes do not describe the snapshot are always read. Not thread-safe.
 */
final class TokenSearch implements Hits {
    /** Signs rank rows worse than a graph's codes do, so this many more are needed for the same recall. */
    private static final int CANDIDATES_PER_EF = 3;

    /** Later results lie closer together, so the default {@code ef} is that of this many times the results. */
    private static final int RANKS_PER_RESULT = 5;

    /** On ColBERTv2 and MiniLM tokens, the centroids need dozens of times as many rows as the signs to keep the same results. */
    private static final int SHORTLIST_PER_CANDIDATE = 64;

    /** Candidates are not read if their estimate is this many standard errors below the last result. */
    private static final double CUTOFF_STANDARD_ERRORS = 3.5;

    /** The number of candidates from which that error is first measured. */
    private static final int MIN_RESCORED_ROWS = 32;

    /** Scoring the centroids costs as much as this many signs, plus an eighth of each token's. */
    private static final int CENTROID_COST_TOKENS = 60_000;

    private static final double CENTROID_COST_PER_TOKEN = 0.125;

    /** What is charged for a row whose value is read, if the index cannot tell. */
    private static final int ASSUMED_TOKENS = 32;

    private final PointStore store;
    private final MappedView view;
    private final Column column;
    private final float[][] query;
    private final WorkMeter meter;
    private final TopK topK;
    private long rowCost;
    private int ef;
    private long scannedRows;
    private long visitedRows;

    TokenSearch(PointStore store, MappedView view, Column column, float[][] query, WorkMeter meter) {
        this.store = store;
        this.view = view;
        this.column = column;
        this.query = query;
        this.meter = meter;
        this.topK = new TopK(view);
    }

    Hits run(TokenIndex index, int k, SearchParameters parameters) {
        RowFilter filter = parameters.filter();
        RoaringBitmap rows = filter == null ? RoaringBitmap.bitmapOfRange(0, view.rowCount()) : filter.rows();
        long matches = Math.min(view.size(), rows.getLongCardinality());
        RecallAudit audit = store.recallAudit(column.id());
        int defaultEf = SearchPlanner.defaultEf(
                Math.min(SearchPlanner.MAX_EF, RANKS_PER_RESULT * k), matches, parameters.share());
        int plannedEf = parameters.ef(k, defaultEf, audit.effort(k, parameters));
        TokenIndex.Coverage coverage = index.coverage();
        long tokensPerRow = Math.max(ASSUMED_TOKENS, coverage.tokens() / Math.max(1, coverage.rows()));
        rowCost = tokensPerRow * column.vectorBytes() * query.length;
        topK.reset(k, Float.POSITIVE_INFINITY);
        try (Arena arena = Arena.ofConfined()) {
            RowScorer exactScorer = MaxSimScorer.of(view, column, query, arena);
            if (!parameters.isExact() && matches > (long) CANDIDATES_PER_EF * plannedEf) {
                ef = plannedEf;
                RoaringBitmap unknown = uncoveredRows(rows, coverage);
                TokenScorer scorer = new TokenScorer(index, query, arena);
                double effort = (double) ef / defaultEf;
                rescore(
                        candidates(index, RoaringBitmap.andNot(rows, unknown), unknown, scorer, effort),
                        effort,
                        exactScorer);
                rows = unknown;
            }
            RowCursor cursor = PrefetchingCursor.of(view, rows, column.id());
            for (int row = cursor.next(); row != StoreView.NO_ROW; row = cursor.next()) {
                if (view.isLive(row)) {
                    collect(row, exactScorer);
                }
            }
        }
        topK.sort();
        view.addRowsRead(visitedRows);
        // A search that only its calibration made exact is audited too, or the effort could never fall again.
        if (!isExact() || (!parameters.isExact() && plannedEf > defaultEf)) {
            UnsafeBuffer bytes = queryBytes();
            audit.offer(bytes, 0, bytes.capacity(), k, defaultEf, parameters, this);
        }
        return this;
    }

    /** Returns the best of some covered rows, and adds to {@code unknown} those whose codes are newer than the snapshot. */
    private List<BestRows.Scored> candidates(
            TokenIndex index, RoaringBitmap rows, RoaringBitmap unknown, TokenScorer scorer, double effort) {
        // Only a hard query reads all candidates, so more of them cost an easy one little.
        int limit = (int) Math.min(rows.getCardinality() + 1.0, CANDIDATES_PER_EF * ef * Math.max(1, effort));
        // The shortlist costs the most, so it shrinks faster than the ef, which a high target keeps at a quarter.
        int shortlist = (int)
                (Math.clamp(SHORTLIST_PER_CANDIDATE * effort, 1, SHORTLIST_PER_CANDIDATE) * CANDIDATES_PER_EF * ef);
        double tokensPerRow = (double) index.coverage().tokens()
                / Math.max(1, index.coverage().rows());
        double savedRows = Math.min(view.size(), rows.getCardinality()) * (1 - CENTROID_COST_PER_TOKEN) - shortlist;
        RoaringBitmap remaining = rows;
        if (index.hasCentroids() && tokensPerRow * savedRows > CENTROID_COST_TOKENS) {
            remaining =
                    RoaringBitmap.bitmapOf(best(index, rows, unknown, scorer::byCentroids, shortlist, Character.BYTES)
                            .toArray());
        }
        return best(index, remaining, unknown, scorer::bySigns, limit, column.dimension() / Byte.SIZE)
                .sorted();
    }

    private BestRows best(
            TokenIndex index,
            RoaringBitmap rows,
            RoaringBitmap unknown,
            LongToDoubleFunction estimate,
            int limit,
            int bytesPerToken) {
        BestRows best = new BestRows(limit);
        for (IntIterator next = rows.getIntIterator(); next.hasNext(); ) {
            int row = next.next();
            long span = index.span(row);
            meter.charge((TokenIndex.tokenCount(span) + 1L) * bytesPerToken * query.length);
            if (index.version(row) > view.sequence()) {
                unknown.add(row);
            } else if (TokenIndex.tokenCount(span) > 0 && view.isLive(row)) {
                best.offer(row, (float) estimate.applyAsDouble(span));
                visitedRows++;
            }
        }
        return best;
    }

    /** Returns those of some rows that were appended or revised since the index was last published. */
    private RoaringBitmap uncoveredRows(RoaringBitmap among, TokenIndex.Coverage coverage) {
        RoaringBitmap rows = RoaringBitmap.bitmapOfRange(coverage.rows(), Math.max(coverage.rows(), among.last() + 1L));
        RecordTable revisions = store.rows().files().revisions();
        int end = revisions.countUpTo(StoreFiles.SEQUENCE, view.sequence());
        for (int revision = coverage.revisions(); revision < end; revision++) {
            meter.charge(Long.SIZE);
            rows.add((int) RecordTable.field(revisions.verify(revision), StoreFiles.ROW));
        }
        return RoaringBitmap.and(rows, among);
    }

    /** Collects candidates for as long as they may be among the results, judging by the errors of their estimates so far. */
    private void rescore(List<BestRows.Scored> candidates, double effort, RowScorer scorer) {
        // The errors have a long tail, so more effort must also widen the margin.
        double standardErrors = CUTOFF_STANDARD_ERRORS * Math.cbrt(Math.max(1, effort));
        double scale = column.metric() == Metric.EUCLIDEAN ? 2 : 1;
        double meanError = 0;
        double squaredErrors = 0;
        boolean isOnDisk = true;
        for (int i = 0; i < candidates.size(); i++) {
            double estimate = scale * candidates.get(i).score();
            double hope = estimate + meanError + standardErrors * Math.sqrt(squaredErrors / i);
            // Copies share an estimate, and are read together.
            if (i >= MIN_RESCORED_ROWS
                    && topK.isFull()
                    && key(hope) > topK.threshold()
                    && candidates.get(i).score() < candidates.get(i - 1).score()) {
                return;
            }
            for (int next = i == 0 ? 0 : i + MIN_RESCORED_ROWS - 1;
                    isOnDisk && next < Math.min(candidates.size(), i + MIN_RESCORED_ROWS);
                    next++) {
                isOnDisk = view.prefetch(candidates.get(next).row(), column.id());
            }
            double error = collect(candidates.get(i).row(), scorer) - estimate;
            double change = error - meanError;
            meanError += change / (i + 1);
            squaredErrors += change * (error - meanError);
        }
    }

    /** Keeps a live row if it is competitive, and returns its similarity, which is NaN if it has no value. */
    private float collect(int row, RowScorer scorer) {
        meter.charge(rowCost);
        scannedRows++;
        float similarity = scorer.similarity(row);
        if (key(similarity) <= topK.threshold()) {
            topK.offer(key(similarity), row);
        }
        return similarity;
    }

    /** As in a dense search, rows are ranked by their reported score. */
    private float key(double similarity) {
        return (float) (column.metric() == Metric.EUCLIDEAN ? Math.sqrt(0 - similarity) : 0 - similarity);
    }

    private UnsafeBuffer queryBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(query.length * column.dimension() * Float.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < query.length; i++) {
            bytes.asFloatBuffer().put(i * column.dimension(), query[i]);
        }
        return new UnsafeBuffer(bytes);
    }

    @Override
    public int count() {
        return topK.count();
    }

    @Override
    public int row(int i) {
        return topK.row(Objects.checkIndex(i, count()));
    }

    @Override
    public float score(int i) {
        float key = topK.key(Objects.checkIndex(i, count()));
        return column.metric().largerIsNearer() ? 0 - key : key;
    }

    @Override
    public boolean isExact() {
        return ef == 0;
    }

    @Override
    public int ef() {
        return ef;
    }

    @Override
    public long scannedRows() {
        return scannedRows;
    }

    @Override
    public SearchStrategy strategy() {
        return isExact() ? SearchStrategy.EXACT_SCAN : SearchStrategy.QUANTIZED_SCAN;
    }

    @Override
    public long visitedRows() {
        return visitedRows;
    }
}
