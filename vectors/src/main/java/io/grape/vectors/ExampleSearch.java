package io.grape.vectors;

import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.UnreachableNodes;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.search.ExampleQuery;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchPlanner;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.DenseVectors;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;

/**
 * Runs one {@link ExampleQuery}. Rows are scored at full precision, because a score may jump where two similarities are
 * equal.
 *
 * <p>A traversal takes the results of a nearest search for each origin, and continues best first by the query's guide. It
 * passes through deleted and non-matching rows, but only eligible ones count towards its width, so it goes farther where
 * they are rare. Equal scores count once, so that copies of a vector do not end it early.
 *
 * <p>Rows are ordered by key, the negated score. Not thread-safe. The caller must hold a reader pin.
 */
final class ExampleSearch {
    /** A traversal starts with this fraction of {@code ef} as its width. */
    private static final double INITIAL_WIDTH = 0.125;

    /** Number of visited rows that cost as much as one unit of {@code ef} in a nearest search. */
    private static final double VISITS_PER_EF = 10;

    /** Reading in id order is abandoned after one in this many matches, because a scan is much faster per row. */
    private static final int ID_ORDER_DIVISOR = 16;

    /** The cost of a row apart from its similarities, in the units of {@link WorkMeter}. */
    private static final int ROW_COST = 256;

    /** Copies are looked up once this many tied rows repeat a vector. Fewer do not justify building the index. */
    private static final int MIN_REPEATED_ROWS = 4;

    private final MappedView view;
    private final Column column;
    private final DenseVectors vectors;
    private final ExampleQuery query;
    private final QueryMatrix examples;
    private final @Nullable RowFilter filter;
    private final WorkMeter meter;
    private final long rowCost;
    private final long matches;
    private final SearchPlanner planner;
    private final int[] batch = new int[GraphSearcher.MAX_NEIGHBORS];
    private final TopK topK;
    private final BitSet visited = new BitSet();
    private final PriorityQueue<Candidate> unexpanded = new PriorityQueue<>();
    /** The {@code ef} smallest distinct keys of the eligible expanded rows, ascending and padded with infinity. */
    private float[] bestKeys = {};

    /** The expanded rows that were competitive when they were collected. */
    private final NavigableMap<Float, List<Integer>> rowsByKey = new TreeMap<>();

    private long visitedRows;
    private long scannedRows;

    private record Candidate(float guideKey, float key, int row, boolean isSeed) implements Comparable<Candidate> {
        @Override
        public int compareTo(Candidate other) {
            return Float.compare(guideKey, other.guideKey);
        }
    }

    ExampleSearch(
            MappedView view,
            Column column,
            DenseVectors vectors,
            ExampleQuery query,
            SearchParameters parameters,
            TopK topK,
            Arena arena) {
        this.view = view;
        this.column = column;
        this.vectors = vectors;
        this.query = query;
        this.examples = new QueryMatrix(column, query.examples().toArray(float[][]::new), arena);
        this.filter = parameters.filter();
        this.meter = parameters.meter();
        this.rowCost = ROW_COST + (long) column.vectorBytes() * query.examples().size();
        this.matches = Math.max(1, filter == null ? view.size() : Math.min(view.size(), filter.estimate()));
        this.planner = new SearchPlanner(column.dimension(), false);
        this.topK = topK;
    }

    /**
     * Collects rows in id order until k of them have the maximum score. Ties are ordered by id, so those are the exact
     * result. Returns false if such rows are rare.
     */
    boolean collectFirstIds() {
        if (query.maxScore() == Float.POSITIVE_INFINITY) {
            return false;
        }
        RowCursor cursor = view.hasShardKeys()
                ? view.ascending(RowPosition.Order.ACROSS_KEYS, new RowPosition(), meter)
                : view.ascendingIds(0, 0, meter);
        for (long step = 0; step < matches / ID_ORDER_DIVISOR && topK.threshold() > -query.maxScore(); step++) {
            int row = cursor.next();
            if (row == StoreView.NO_ROW) {
                break;
            }
            scanOnce(row);
        }
        return topK.threshold() <= -query.maxScore();
    }

    /** Collects the best k of the indexed rows. Returns false if they must be scanned instead. */
    boolean traverse(GraphQuery index, int indexedRows, int k, int ef) {
        GraphSearcher graph = index.searcher();
        double rowsPerMatch = Math.max(1, (double) view.size() / matches);
        // A scan, unlike a search, compares a row with several examples at once.
        int searches = Math.ceilDiv(query.origins().size(), Kernels.ROWS_PER_ITERATION);
        if (searches == 0 || !isCheaperThanScan(searches * rowsPerMatch * ef)) {
            return false;
        }
        bestKeys = new float[ef];
        Arrays.fill(bestKeys, Float.POSITIVE_INFINITY);
        boolean isComplete = seed(graph, (int) (k * rowsPerMatch), (int) (ef * rowsPerMatch)) && expand(graph, k, ef);
        // These rows have not been collected, so a scan must not skip them.
        unexpanded.forEach(candidate -> visited.clear(candidate.row()));
        if (!isComplete || !collectTies(index.copies(), indexedRows)) {
            return false;
        }
        UnreachableNodes unreachable = graph.unreachable();
        for (int i = 0; i < unreachable.count(); i++) {
            scanRow(unreachable.row(i));
        }
        return true;
    }

    /**
     * Collects the copies of the results, because the edges may not lead to all of them. Returns false if many rows with
     * different vectors tie, which only a scan finds.
     */
    private boolean collectTies(CopyIndex copies, int indexedRows) {
        for (List<Integer> tied : rowsByKey.headMap(topK.threshold(), true).values()) {
            if (tied.size() <= MIN_REPEATED_ROWS) {
                continue;
            }
            int[] hashes = tied.stream().mapToInt(copies::hashOf).distinct().toArray();
            if (hashes.length > 1 && tied.size() > TieCollector.MAX_LINKED_COPIES) {
                return false;
            }
            if (tied.size() - hashes.length >= MIN_REPEATED_ROWS) {
                collectCopies(copies, hashes, indexedRows);
            }
        }
        return true;
    }

    private void collectCopies(CopyIndex copies, int[] hashes, int indexedRows) {
        int coveredRows = copies.extendTo(indexedRows, meter);
        for (int hash : hashes) {
            for (int row = copies.newest(hash); row != CopyIndex.END; row = copies.previous(row)) {
                if (row < coveredRows) {
                    scanOnce(row);
                }
            }
        }
        Arrays.sort(hashes);
        for (int row = coveredRows; row < indexedRows; row++) {
            meter.charge(CopyIndex.HASH_COST);
            if (Arrays.binarySearch(hashes, copies.hashOf(row)) >= 0) {
                scanOnce(row);
            }
        }
    }

    private boolean isCheaperThanScan(double ef) {
        return planner.isGraphCheaper(ef, matches, view.size(), filter == null || filter.isExact() || !isSelective());
    }

    /** Visits the rows nearest to each origin. Returns false if the graph cannot find them. */
    private boolean seed(GraphSearcher graph, int k, int ef) {
        for (float[] origin : query.origins()) {
            float[] prepared = origin.clone();
            QueryDistance.prepare(column, prepared);
            graph.prepare(prepared);
            graph.search(ef, k, meter);
            if (graph.lacksPositiveProducts()) {
                return false;
            }
            for (int i = 0; i < Math.min(graph.count(), Math.max(k, ef / 2)); i++) {
                visit(graph.row(i), true);
            }
        }
        return true;
    }

    /** Expands the best candidates. Returns false if it runs out of them, or has cost as much as a scan. */
    private boolean expand(GraphSearcher graph, int k, int ef) {
        double width = Math.max(k, ef * INITIAL_WIDTH);
        while (!unexpanded.isEmpty() && isCheaperThanScan(visitedRows / VISITS_PER_EF)) {
            if (unexpanded.element().guideKey() > bestKeys[(int) width - 1]) {
                return true;
            }
            Candidate next = unexpanded.remove();
            // Each result that the nearest searches missed suggests that they missed more.
            if (collect(next) && !next.isSeed() && next.key() == next.guideKey()) {
                width = Math.min(ef, width + (double) ef / k);
            }
            int count = graph.listNeighbors(next.row(), visited, batch);
            boolean isOnDisk = true;
            for (int i = 0; i < count && isOnDisk; i++) {
                isOnDisk = view.prefetch(batch[i], column.id());
            }
            graph.prefetch(batch, count);
            for (int i = 0; i < count; i++) {
                visit(batch[i], false);
            }
        }
        return false;
    }

    private void visit(int row, boolean isSeed) {
        if (visited.get(row)) {
            return;
        }
        visited.set(row);
        visitedRows++;
        float[] similarities = similarities(row);
        float key = key(query.score(), similarities);
        unexpanded.add(new Candidate(Math.min(key, key(query.guide(), similarities)), key, row, isSeed));
    }

    /** Collects a candidate if it is eligible, and returns whether it is among the best k so far. */
    private boolean collect(Candidate candidate) {
        int row = candidate.row();
        float key = candidate.key();
        if (key > bestKeys[bestKeys.length - 1] || !isVisible(row) || (filter != null && !filter.test(row))) {
            return false;
        }
        int position = -Arrays.binarySearch(bestKeys, key) - 1;
        if (position >= 0) {
            System.arraycopy(bestKeys, position, bestKeys, position + 1, bestKeys.length - position - 1);
            bestKeys[position] = key;
        }
        boolean isCompetitive = key <= topK.threshold();
        if (isCompetitive) {
            rowsByKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(row);
            topK.offer(key, row);
        }
        return isCompetitive;
    }

    private boolean isVisible(int row) {
        return view.isLive(row) && vectors.has(row);
    }

    /** Collects the rows from {@code first} onwards that have not been considered yet. */
    void scan(int first) {
        if (filter != null && (first == 0 || filter.isExact()) && isSelective()) {
            PeekableIntIterator rows = filter.rows().getIntIterator();
            rows.advanceIfNeeded(first);
            while (rows.hasNext()) {
                scanRow(rows.next());
            }
            return;
        }
        for (int row = Math.max(first, vectors.firstRow()); row < view.rowCount(); row++) {
            vectors.readAhead(row, 1);
            scanRow(row);
        }
    }

    /** Returns whether a scan should list the matches. Otherwise it tests only the rows with competitive scores. */
    private boolean isSelective() {
        return matches <= view.size() / 2;
    }

    /** Scans a row, and makes later scans skip it. */
    private void scanOnce(int row) {
        scanRow(row);
        visited.set(row);
    }

    private void scanRow(int row) {
        if (visited.get(row) || !isVisible(row)) {
            meter.charge(Long.BYTES);
            return;
        }
        scannedRows++;
        float key = key(query.score(), similarities(row));
        if (key <= topK.threshold() && (filter == null || filter.test(row))) {
            topK.offer(key, row);
        }
    }

    private float[] similarities(int row) {
        meter.charge(rowCost);
        return examples.toDense(vectors.address(row));
    }

    /** Only a damaged vector has a similarity that is not finite. Ranking it first makes the search verify it. */
    private static float key(ExampleQuery.Score score, float[] similarities) {
        float key = 0 - score.of(similarities);
        return Float.isFinite(similarities[0]) && !Float.isNaN(key) ? key : Float.NEGATIVE_INFINITY;
    }

    long visitedRows() {
        return visitedRows;
    }

    long scannedRows() {
        return scannedRows;
    }
}
