package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.LostNodes;
import io.grape.vectors.segment.Segment;
import io.grape.vectors.unindexed.TailScan;
import java.util.Arrays;

/**
 * The graph's part of a search: rows near the query, nearest first by the graph's estimates, and the exact scores of the best
 * of them.
 *
 * <p>Rows are scored exactly in the order of their estimates, until it is certain enough that none of those that follow belongs
 * to the k best: their estimates exceed the worst of these by more than {@value #ERRORS} times what estimates were seen to err. Where they
 * err by as much as they differ (a tight cluster far from the centre of all codes), that is the whole beam. Owned by one
 * thread, pinned while it searches.
 */
final class GraphQuery implements AutoCloseable {
    /** Standard errors above the worst of the best from where on nothing is looked at. */
    private static final float ERRORS = 3;

    /** Rows that are scored in any case, to know the error. */
    private static final int LEAST = 8;

    /** Rows whose memory is fetched before the first of them is scored. */
    private static final int ROWS_AHEAD = 16;

    private static final int FEW_ROWS_AHEAD = 4;

    private final GraphSearcher searcher;
    private final StoreRows rows;
    private final int dimension;
    private final TailScan tail;
    private long ahead;
    /** Of what the last search of the graph found, how many places were fetched. */
    private int fetched;

    GraphQuery(StoreGraph graph, StoreRows rows) {
        this.searcher = new GraphSearcher(graph.graph());
        this.tail = new TailScan(graph.tail(), searcher);
        this.rows = rows;
        this.dimension = graph.graph().config().dimension();
    }

    /** Rows that the next search covers; call it before the snapshot is taken. */
    @HotPath
    int begin() {
        int linked = searcher.begin();
        tail.begin(linked);
        return linked;
    }

    /** Nodes that the graph has, dead ones included. */
    @HotPath
    long nodeCount() {
        return searcher.nodeCount();
    }

    /**
     * Searches, and offers visible rows that the parameters let through to a scan.
     *
     * @param query as the exact search has it: scaled to length 1 under cosine
     * @param k best that the scan keeps
     * @param nearest nodes that the graph has to find for them
     * @return number of rows scored
     */
    @HotPath
    int search(float[] query, int k, int nearest, int beam, RowScan scan, Segment[] segments, long snapshot) {
        float[] vector = searcher.vector();
        System.arraycopy(query, 0, vector, 0, dimension);
        Arrays.fill(vector, dimension, vector.length, 0);
        searcher.prepare();
        int near = 0;
        // Once as a rule. Whole beams, if too few of what was found may be returned.
        for (int needed = nearest; ; needed = beam) {
            near = searcher.search(beam, needed);
            fetched = 0;
            if (!searcher.endedEarly() || hasVisible(k, near, scan, segments, snapshot)) {
                break;
            }
        }
        LostNodes lost = searcher.lost();
        int least = Math.max(k, LEAST);
        int scored = 0;
        float squaredErrors = 0;
        for (int i = 0; i < near; i++) {
            if (scored >= least && isBeyond(searcher.estimate(i) - scan.worstDistance(), squaredErrors / scored)) {
                break;
            }
            fetchFrom(i, least, near, segments);
            int row = searcher.row(i);
            Segment segment = segments[rows.segment(row)];
            int ordinal = rows.ordinal(row);
            if (!lost.contains(row) && scan.mayFind(segment, ordinal, snapshot)) {
                float error = scan.offerExactly(segment, ordinal) - searcher.estimate(i);
                squaredErrors += error * error;
                scored++;
            }
        }
        return scored;
    }

    /** Compares the rows that the graph has lost, if any, and that {@link #search} therefore left out. */
    @HotPath
    void scanLost(RowScan scan, Segment[] segments, long snapshot) {
        LostNodes lost = searcher.lost();
        int count = lost.count();
        for (int first = 0; first < count && !scan.stopIfExpired(); first += ROWS_AHEAD) {
            int end = Math.min(count, first + ROWS_AHEAD);
            long read = 0;
            for (int i = first; i < end; i++) {
                read += rows.touch(lost.row(i));
            }
            ahead = read;
            for (int i = first; i < end; i++) {
                offer(lost.row(i), scan, segments, snapshot);
            }
            scan.countScanned(end - first);
        }
    }

    /**
     * Compares the rows that are not linked: by their codes first, as far as they have any. After {@link #search}, and only then.
     *
     * @param linked rows below it were searched
     * @param beam   of that search
     */
    @HotPath
    void scanTail(int linked, int beam, RowScan scan, Segment[] segments, long snapshot) {
        int next = linked;
        if (tail.from() < tail.end()) {
            scan.scanRange(linked, tail.from(), segments, snapshot);
            tail.prepare(beam);
            while (tail.hasNext() && !scan.stopIfExpired()) {
                offerPicked(tail.pick(scan.worstDistance()), scan, segments, snapshot);
            }
            next = tail.end();
        }
        scan.scanRange(next, Integer.MAX_VALUE, segments, snapshot);
    }

    /** Compares the rows that are picked and may be found. */
    @HotPath
    private void offerPicked(int count, RowScan scan, Segment[] segments, long snapshot) {
        for (int first = 0; first < count; first += ROWS_AHEAD) {
            int end = Math.min(count, first + ROWS_AHEAD);
            long read = 0;
            for (int i = first; i < end; i++) {
                read += rows.touch(tail.picked(i));
            }
            ahead = read;
            for (int i = first; i < end; i++) {
                offer(tail.picked(i), scan, segments, snapshot);
            }
        }
        scan.countScanned(count);
    }

    @HotPath
    private void offer(int row, RowScan scan, Segment[] segments, long snapshot) {
        Segment segment = segments[rows.segment(row)];
        if (scan.mayFind(segment, rows.ordinal(row), snapshot)) {
            scan.offerExactly(segment, rows.ordinal(row));
        }
    }

    /** Whether k of those found may be returned. */
    @HotPath
    private boolean hasVisible(int k, int near, RowScan scan, Segment[] segments, long snapshot) {
        LostNodes lost = searcher.lost();
        int visible = 0;
        for (int i = 0; i < near && visible < k; i++) {
            fetchFrom(i, Math.max(k, LEAST), near, segments);
            int row = searcher.row(i);
            boolean counts =
                    !lost.contains(row) && scan.mayFind(segments[rows.segment(row)], rows.ordinal(row), snapshot);
            visible += counts ? 1 : 0;
        }
        return visible >= k;
    }

    /** Whether a gap is too wide for errors of a mean square. */
    @HotPath
    private static boolean isBeyond(float gap, float squaredError) {
        return gap > 0 && gap * gap > ERRORS * ERRORS * squaredError;
    }

    /** Fetches the rows of what was found from place {@code i} on, unless they are there: many at a time while they are needed. */
    @HotPath
    private void fetchFrom(int i, int needed, int near, Segment[] segments) {
        if (i < fetched) {
            return;
        }
        int end = Math.min(near, i < needed ? Math.min(needed, i + ROWS_AHEAD) : i + FEW_ROWS_AHEAD);
        long read = 0;
        for (int next = i; next < end; next++) {
            int row = searcher.row(next);
            read += segments[rows.segment(row)].touch(rows.ordinal(row));
        }
        ahead = read;
        fetched = end;
    }

    /** What was read ahead, so that reading it is not left out. */
    long ahead() {
        return ahead;
    }

    @Override
    public void close() {
        searcher.close();
        tail.close();
    }
}
