package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.id.PointKey;
import io.grape.vectors.id.RowEntry;
import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorParams;
import io.grape.vectors.query.SearchParameters;
import io.grape.vectors.segment.Segment;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Scores rows against a query at full precision and collects the top k that pass the filters.
 *
 * <p>Owned by a {@link Searcher}, which holds a reader pin while scoring. Allocates only when k grows. Not
 * thread-safe.
 */
final class ExactScorer implements RowCollector {
    private static final int BLOCK_ROWS = 256;

    /**
     * If a filter allows at most one row in this many, iterating over the filter is used instead of a sequential
     * scan.
     */
    private static final int SPARSE_DIVISOR = 4;

    private final StoreRows rows;
    private final DistanceKernel kernel;
    private final VectorParams vectorParams;
    private final MemorySegment query;
    private final float[] scores = new float[BLOCK_ROWS];
    private final TopK topK = new TopK();
    private final PointKey key = new PointKey();
    private final RowEntry entry = new RowEntry();
    private SearchParameters parameters;
    private boolean acceptsAll = true;
    private boolean complete;
    private long scanned;
    private Segment[] visibleSegments = {};
    private long visibleSequence;

    /**
     * Creates a scorer.
     *
     * @param query off-heap query buffer; for cosine, the caller normalizes it before each search
     */
    ExactScorer(StoreRows rows, VectorParams vectorParams, DistanceKernel kernel, MemorySegment query) {
        this.rows = rows;
        this.vectorParams = vectorParams;
        this.kernel = kernel;
        this.query = query;
        this.parameters = new SearchParameters();
    }

    /** Starts a new search. */
    @HotPath
    void begin(int k, SearchParameters searchParams) {
        parameters = searchParams;
        acceptsAll = searchParams.acceptsAll();
        complete = true;
        scanned = 0;
        topK.reset(k, maxKey(searchParams.scoreLimit()));
    }

    /** Sets the snapshot from which rows are collected. */
    void snapshot(Segment[] segments, long sequence) {
        visibleSegments = segments;
        visibleSequence = sequence;
    }

    @Override
    public boolean isVisible(int row) {
        int index = rows.segment(row);
        return index < visibleSegments.length
                && rows.ordinal(row) < visibleSegments[index].rowsAcquire()
                && isEligible(visibleSegments[index], rows.ordinal(row), visibleSequence);
    }

    @Override
    public float collect(int row) {
        return scoreAndOffer(visibleSegments[rows.segment(row)], rows.ordinal(row));
    }

    @Override
    public void collectRange(int from, int to) {
        scanRange(from, to, visibleSegments, visibleSequence);
    }

    /** Returns the collected results. */
    @HotPath
    TopK topK() {
        return topK;
    }

    /** Returns false if rows were skipped because the deadline expired. */
    @HotPath
    boolean isComplete() {
        return complete;
    }

    /** Returns the number of rows scanned. */
    @HotPath
    long scanned() {
        return scanned;
    }

    /** Adds rows that the caller scored individually to the scanned count. */
    @HotPath
    void addScanned(int count) {
        scanned += count;
    }

    /** Returns whether the deadline has expired and, if so, marks the search incomplete. */
    @HotPath
    boolean stopIfExpired() {
        if (parameters.isExpired()) {
            complete = false;
            return true;
        }
        return false;
    }

    /** Looks up and scores each allowed id. Each lookup sees the latest version of its point. */
    @HotPath
    void scoreAllowedIds(IdMap map, Segment[] initialSegments) {
        Segment[] segments = initialSegments;
        RoaringBitmap allowed = parameters.rows();
        for (int i = 0; i < parameters.ids().size(); i++) {
            key.set(parameters.ids().high(i), parameters.ids().low(i));
            if (!map.get(key, entry)) {
                continue;
            }
            if (entry.segment() >= segments.length) {
                // The segment was created after the array was read, but was published before the id map entry.
                segments = rows.segments();
            }
            if (allowed == null || allowed.contains(rows.row(entry.segment(), entry.ordinal()))) {
                scoreAndOffer(segments[entry.segment()], entry.ordinal());
                scanned++;
            }
        }
    }

    /** Scores all eligible rows, iterating over the row filter if it is sparse. */
    @HotPath
    void scanAll(Segment[] segments, long snapshot, @Nullable RoaringBitmap allowed, long candidateCount) {
        if (allowed == null || candidateCount > rows.rowCount() / SPARSE_DIVISOR) {
            scanRange(0, Integer.MAX_VALUE, segments, snapshot);
            return;
        }
        for (long row = allowed.nextValue(0); row >= 0; row = allowed.nextValue((int) row + 1)) {
            int segmentIndex = rows.segment((int) row);
            if (segmentIndex >= segments.length || ((scanned & (BLOCK_ROWS - 1)) == 0 && stopIfExpired())) {
                return;
            }
            Segment segment = segments[segmentIndex];
            int ordinal = rows.ordinal((int) row);
            if (ordinal < segment.rowsAcquire() && isEligible(segment, ordinal, snapshot)) {
                scoreAndOffer(segment, ordinal);
            }
            scanned++;
        }
    }

    /** Scores the rows from {@code first} (inclusive) to {@code last} (exclusive). */
    @HotPath
    void scanRange(int first, int last, Segment[] segments, long snapshot) {
        int capacity = rows.capacity();
        for (int i = first / capacity; i < segments.length && (long) i * capacity < last && complete; i++) {
            scan(segments[i], Math.max(0, first - i * capacity), last - i * capacity, snapshot);
        }
    }

    @HotPath
    private void scan(Segment segment, int from, int to, long snapshot) {
        int end = Math.min(to, segment.rowsAt(snapshot));
        // The kernel scores aligned groups of rows. Scores of rows before the range are ignored.
        for (int first = from & -DistanceKernel.ROWS_PER_ITERATION; first < end; first += BLOCK_ROWS) {
            if (stopIfExpired()) {
                return;
            }
            int count = Math.min(BLOCK_ROWS, end - first);
            int start = Math.max(0, from - first);
            // Rounding up to a full group stays within the file. The extra scores are also ignored.
            score(segment, first, (count + DistanceKernel.ROWS_PER_ITERATION - 1) & -DistanceKernel.ROWS_PER_ITERATION);
            switch (vectorParams.metric()) {
                case DOT -> offerDot(segment, first, start, count, snapshot);
                case COSINE -> offerCosine(segment, first, start, count, snapshot);
                case EUCLIDEAN, MANHATTAN -> offerEuclidean(segment, first, start, count, snapshot);
            }
        }
        scanned += Math.max(0, end - from);
    }

    @HotPath
    private void score(Segment segment, int first, int count) {
        int stride = segment.layout().strideBytes();
        long offset = segment.vectorOffset(first);
        if (vectorParams.metric() == Metric.EUCLIDEAN) {
            kernel.squaredDistance(query, segment.memory(), offset, stride, count, scores);
        } else {
            kernel.dot(query, segment.memory(), offset, stride, count, scores);
        }
    }

    @HotPath
    private void offerDot(Segment segment, int first, int start, int end, long snapshot) {
        float threshold = topK.threshold();
        for (int i = start; i < end; i++) {
            if (-scores[i] <= threshold) {
                offer(segment, first + i, -scores[i], snapshot);
                threshold = topK.threshold();
            }
        }
    }

    @HotPath
    private void offerCosine(Segment segment, int first, int start, int end, long snapshot) {
        float threshold = topK.threshold();
        for (int i = start; i < end; i++) {
            float key = -scores[i] * segment.inverseNorm(first + i);
            if (key <= threshold) {
                offer(segment, first + i, key, snapshot);
                threshold = topK.threshold();
            }
        }
    }

    @HotPath
    private void offerEuclidean(Segment segment, int first, int start, int end, long snapshot) {
        float threshold = topK.threshold();
        for (int i = start; i < end; i++) {
            if (scores[i] <= threshold) {
                offer(segment, first + i, scores[i], snapshot);
                threshold = topK.threshold();
            }
        }
    }

    @HotPath
    private void offer(Segment segment, int row, float key, long snapshot) {
        if (segment.visibleAt(row, snapshot) && (acceptsAll || accepts(segment, row))) {
            topK.offer(key, segment.idHigh(row), segment.idLow(row), segment.version(row));
        }
    }

    /** Returns whether a row is visible in the snapshot and passes the filters. */
    @HotPath
    boolean isEligible(Segment segment, int ordinal, long snapshot) {
        return segment.createdAt(ordinal) <= snapshot
                && segment.visibleAt(ordinal, snapshot)
                && (acceptsAll || accepts(segment, ordinal));
    }

    @HotPath
    private boolean accepts(Segment segment, int ordinal) {
        return parameters.accepts(rows.row(segment.index(), ordinal), segment.idHigh(ordinal), segment.idLow(ordinal));
    }

    /**
     * Scores one row and collects it if it is competitive. The score is bit-identical to that of a sequential scan.
     *
     * @return the squared distance (between the normalized vectors for cosine), or the negated dot product
     */
    @HotPath
    float scoreAndOffer(Segment segment, int ordinal) {
        float key = key(segment, ordinal, scoreOne(segment, ordinal));
        if (key <= topK.threshold()) {
            topK.offer(key, segment.idHigh(ordinal), segment.idLow(ordinal), segment.version(ordinal));
        }
        return distance(key);
    }

    /**
     * Returns the largest competitive distance, on the same scale as {@link #scoreAndOffer}. Until k rows are
     * collected, only the score limit bounds it.
     */
    @HotPath
    @Override
    public float worstDistance() {
        return distance(topK.threshold());
    }

    @HotPath
    private float distance(float key) {
        return vectorParams.metric() == Metric.COSINE ? 2 + 2 * key : key;
    }

    @HotPath
    private float scoreOne(Segment segment, int ordinal) {
        int stride = segment.layout().strideBytes();
        long offset = segment.vectorOffset(ordinal);
        return vectorParams.metric() == Metric.EUCLIDEAN
                ? kernel.squaredDistance(query, segment.memory(), offset, stride)
                : kernel.dot(query, segment.memory(), offset, stride);
    }

    @HotPath
    private float key(Segment segment, int ordinal, float score) {
        return switch (vectorParams.metric()) {
            case DOT -> -score;
            case COSINE -> -score * segment.inverseNorm(ordinal);
            case EUCLIDEAN, MANHATTAN -> score;
        };
    }

    /** Returns the largest sort key whose score satisfies the limit. */
    @HotPath
    private float maxKey(float scoreLimit) {
        if (Float.isNaN(scoreLimit)) {
            return Float.POSITIVE_INFINITY;
        }
        if (vectorParams.metric() != Metric.EUCLIDEAN) {
            return 0 - scoreLimit;
        }
        if (scoreLimit < 0) {
            return -1;
        }
        // A squared distance slightly above the squared limit can still have a square root that rounds to the limit.
        float maxSquaredDistance = scoreLimit * scoreLimit;
        while (maxSquaredDistance < Float.MAX_VALUE
                && (float) Math.sqrt(Math.nextUp(maxSquaredDistance)) <= scoreLimit) {
            maxSquaredDistance = Math.nextUp(maxSquaredDistance);
        }
        return maxSquaredDistance;
    }
}
