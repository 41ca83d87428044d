package io.grape.engine.index;

import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The selected rows with the highest scores so far, which it rounds to floats. Not thread-safe. */
final class TopScores {
    private final IndexView view;
    private final RowSelection selection;
    private final TopRows top;

    /** Rows whose scores are known only within an error. Most drop out before {@link #resolve}, and are then never read. */
    private final List<Estimate> estimates = new ArrayList<>();

    /** The best of their lowest possible scores. */
    private final TopRows lowerBounds;

    private record Estimate(int row, long highest) {}

    TopScores(IndexView view, int k, RowSelection selection) {
        this.view = view;
        this.selection = selection;
        this.top = new TopRows(view.store(), k, true);
        this.lowerBounds = new TopRows(view.store(), k, true);
    }

    void offer(int row, double score) {
        top.offer(row, key(score), 0L, selection);
    }

    /**
     * Returns a collector that offers those of the candidates that are current. Call {@link #resolve} afterwards.
     *
     * @param isBound whether the postings give only an upper bound on a score
     * @param offerStored offers a row with the score of its stored values
     */
    MaxScoreSearch.Collector collector(
            IndexSegment segment, RoaringBitmap candidates, boolean isBound, IntConsumer offerStored) {
        IndexSegment.RowLookup lookup = segment.rowLookup();
        return new MaxScoreSearch.Collector() {
            @Override
            public double threshold() {
                // A slightly lower score can round to a tie, and win it by its id.
                return Math.nextDown(Math.max(worstScore(top), worstScore(lowerBounds)));
            }

            @Override
            public int @Nullable [] wantedDocs(long maxCount) throws IOException {
                long first = segment.firstRow();
                boolean areFew = first >= 0
                        && candidates.rangeCardinality(
                                        first, first + segment.reader().maxDoc())
                                <= maxCount;
                return areFew ? segment.docsOf(candidates) : null;
            }

            @Override
            public void collect(int doc, double score, double error) throws IOException {
                long highest = key(score + error);
                int row = isCompetitive(highest) ? lookup.row(doc) : StoreView.NO_ROW;
                if (row == StoreView.NO_ROW
                        || !candidates.contains(row)
                        || view.staleRows().contains(row)) {
                    return;
                }
                // Rounded weights, or only the order of the additions, could change the score.
                long lowest = key(score - error);
                if (isBound) {
                    offerStored.accept(row);
                } else if (lowest != highest) {
                    estimates.add(new Estimate(row, highest));
                    lowerBounds.offer(row, lowest, 0L, selection);
                } else {
                    top.offer(row, highest, 0L, selection);
                }
            }
        };
    }

    /** Offers the collected rows that may be among the best with the scores of their stored values. */
    void resolve(IntConsumer offerStored) {
        estimates.removeIf(estimate -> !isCompetitive(estimate.highest()));
        estimates.sort(Comparator.comparingLong(Estimate::highest).reversed());
        for (Estimate estimate : estimates) {
            if (top.isCompetitive(estimate.highest())) {
                offerStored.accept(estimate.row());
            }
        }
    }

    private boolean isCompetitive(long key) {
        return top.isCompetitive(key) && lowerBounds.isCompetitive(key);
    }

    private static float worstScore(TopRows rows) {
        TopRows.Entry worst = rows.worst();
        return score(worst == null ? key(Double.NEGATIVE_INFINITY) : worst.key());
    }

    List<ScoredRow> bestFirst() {
        return top.bestFirst()
                .map(entry -> new ScoredRow(entry.row(), score(entry.key())))
                .toList();
    }

    /** Rounds a score to a finite float other than negative zero, and returns a key with the same order. */
    private static long key(double score) {
        return NumericUtils.floatToSortableInt(Math.clamp((float) score, -Float.MAX_VALUE, Float.MAX_VALUE) + 0f);
    }

    private static float score(long key) {
        return NumericUtils.sortableIntToFloat((int) key);
    }
}
