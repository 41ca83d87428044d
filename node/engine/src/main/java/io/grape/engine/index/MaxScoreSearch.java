package io.grape.engine.index;

import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.lucene.index.FreqAndNormBuffer;
import org.apache.lucene.index.Impacts;
import org.apache.lucene.index.ImpactsEnum;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents of a segment whose dot product can reach a rising threshold, with MaxScore (Turtle and Flood, 1995)
 * and bounds per block (Ding and Suel, 2011). Not thread-safe.
 *
 * <p>In each window of documents, posting lists whose bounds add up to less than the threshold are <em>optional</em>: a
 * result must also occur in one of the other, <em>essential</em> lists. Only those are read in full.
 */
final class MaxScoreSearch {
    /** Each open posting list occupies several kilobytes, so a longer query reads the stored values. */
    static final int MAX_POSTING_LISTS = 2048;

    /** Keeps the windows small until there is a threshold. */
    private static final int FIRST_WINDOW = 128;

    /** Looking a candidate up in a list costs about as much as adding this many of its postings. */
    private static final int POSTINGS_PER_LOOKUP = 8;

    /** Rounded magnitudes are used once the threshold is this many times their error, which one huge weight can prevent. */
    private static final int THRESHOLD_PER_ROUNDING_ERROR = 16;

    /** If a filter leaves at most one document in this many, only their scores are compared with the threshold. */
    private static final int DOCS_PER_WANTED_DOC = 8;

    private static final double SHARE_STEP = 1.25;

    private static final Comparator<Postings> BY_BOUND_PER_POSTING =
            Comparator.comparingDouble(list -> list.bound / list.length);

    private final WorkMeter meter;
    private final ScoreWindow window = new ScoreWindow();
    private int windowSize = FIRST_WINDOW;

    /** How much of the threshold the optional lists may use. Loose bounds that use all of it leave most documents as candidates. */
    private double optionalShare = 1;

    /** Receives documents in ascending order. */
    interface Collector {
        /** Returns a score below which no document is wanted. It never falls. */
        double threshold();

        /** Receives a score that is within {@code error} of the sum of its products in any order. */
        void collect(int doc, double score, double error) throws IOException;

        /** Returns a superset of the wanted documents in ascending order, or null if it would exceed a size or be slow to list. */
        int @Nullable [] wantedDocs(long maxCount) throws IOException;
    }

    /** Decodes term frequencies into values that are not negative. */
    interface Magnitudes {
        double of(int frequency);

        /** Returns an upper bound for the segment. */
        double max();

        /** Returns an upper bound for the postings that have the given skip data. */
        double max(FreqAndNormBuffer impacts);
    }

    /** One posting list, with the factor for its magnitudes. */
    static final class Postings {
        private final ImpactsEnum docs;
        private final double weight;
        private final Magnitudes magnitudes;
        private final long length;
        private @Nullable DenseLevels levels;

        /** The most that the list adds to a score, up to document {@link #boundThrough}. */
        private double bound;

        private int boundThrough = -1;

        Postings(ImpactsEnum docs, double weight, Magnitudes magnitudes) {
            this.docs = docs;
            this.weight = weight;
            this.magnitudes = magnitudes;
            this.length = docs.cost();
        }

        /** Lets the search read rounded magnitudes if the list has them, which gives its scores a larger error. */
        void allowRounding() {
            DenseLevels found = docs instanceof SparsePostings sparse ? sparse.levels() : null;
            levels = found != null && found.suit(weight) ? found : null;
        }

        private double product(int frequency) {
            return weight * magnitudes.of(frequency);
        }

        private double largestProduct() {
            return Math.abs(weight) * magnitudes.max();
        }

        private int advance(int target) throws IOException {
            return docs.docID() < target ? docs.advance(target) : docs.docID();
        }

        private double roundingError() {
            return levels == null ? 0 : levels.error(weight);
        }

        private void updateBound(int start, int end) throws IOException {
            if (weight <= 0 || docs.docID() >= end) {
                bound = 0;
                boundThrough = -1;
            } else if (boundThrough < end - 1) {
                bound = weight * readMaxMagnitude(start, end);
            }
        }

        private double readMaxMagnitude(int start, int end) throws IOException {
            docs.advanceShallow(Math.max(start, docs.docID()));
            Impacts impacts = docs.getImpacts();
            for (int level = 0; level < impacts.numLevels(); level++) {
                boundThrough = impacts.getDocIdUpTo(level);
                if (boundThrough >= end - 1) {
                    return magnitudes.max(impacts.getImpacts(level));
                }
            }
            return magnitudes.max();
        }
    }

    MaxScoreSearch(WorkMeter meter) {
        this.meter = meter;
    }

    void search(List<Postings> postings, int maxDoc, Collector collector) throws IOException {
        Postings[] lists = postings.toArray(Postings[]::new);
        double exactError = maxError(postings);
        double roundingError =
                postings.stream().mapToDouble(Postings::roundingError).sum();
        double boundOfLevels = postings.stream()
                .filter(list -> list.levels != null)
                .mapToDouble(Postings::largestProduct)
                .sum();
        int[] wanted = collector.wantedDocs(Math.min(countPostings(postings), maxDoc / DOCS_PER_WANTED_DOC));
        double[] boundSums = new double[lists.length + 1];
        for (int start = 0; start < maxDoc; ) {
            window.moveTo(start, Math.min(windowSize, maxDoc - start));
            int end = window.end();
            windowSize = Math.min(ScoreWindow.MAX_SIZE, 2 * windowSize);
            boolean rounds = roundingPays(collector.threshold(), exactError + roundingError, boundOfLevels);
            double error = exactError + (rounds ? roundingError : 0);
            double threshold = collector.threshold() - error;
            int optional = rounds ? 0 : partition(lists, boundSums, Math.min(threshold, optionalShare * threshold));
            long added = 0;
            for (int i = optional; i < lists.length; i++) {
                int count = addEssential(lists[i], rounds);
                meter.charge((long) count * IndexSegment.DOCUMENT_COST);
                added += count;
            }
            int count = window.findCandidates(threshold - boundSums[optional], added, wanted);
            if (optional > 0) {
                boolean areTooMany =
                        (long) count * POSTINGS_PER_LOOKUP * maxDoc > lists[optional - 1].length * (end - start);
                optionalShare = areTooMany ? optionalShare / SHARE_STEP : Math.min(1, optionalShare * SHARE_STEP);
            }
            for (int i = optional - 1; i >= 0 && count > 0; i--) {
                count = addOptional(lists[i], count, threshold - boundSums[i]);
            }
            for (int i = 0; i < count; i++) {
                collector.collect(window.doc(i), window.score(i), error);
            }
            start = end;
        }
    }

    static long countPostings(List<Postings> lists) {
        return lists.stream().mapToLong(list -> list.length).sum();
    }

    /**
     * Levels pay if their lists weigh too much to be optional, in which case no other pruning does. The threshold is then positive,
     * which matters because levels do not tell whether a document is in their list.
     */
    private static boolean roundingPays(double threshold, double error, double boundOfLevels) {
        return threshold > THRESHOLD_PER_ROUNDING_ERROR * error && boundOfLevels > threshold / 2;
    }

    /** Collects those of a few documents, in ascending order, that are in some list and can reach the threshold. */
    static void searchAmong(List<Postings> lists, int[] docs, Collector collector) throws IOException {
        double error = maxError(lists);
        // Common tokens have low weights and are the slowest to look up, so they come last and are often skipped.
        lists.sort(Comparator.comparingDouble(Postings::largestProduct).reversed());
        double[] remaining = new double[lists.size() + 1];
        for (int i = lists.size() - 1; i >= 0; i--) {
            remaining[i] = remaining[i + 1] + lists.get(i).largestProduct();
        }
        for (int doc : docs) {
            double threshold = collector.threshold() - error;
            double score = 0;
            boolean isListed = false;
            for (int i = 0; i < lists.size() && score + remaining[i] >= threshold; i++) {
                Postings list = lists.get(i);
                if (list.advance(doc) == doc) {
                    score += list.product(list.docs.freq());
                    isListed = true;
                }
            }
            if (isListed && score >= threshold) {
                collector.collect(doc, score, error);
            }
        }
    }

    /** The products do not depend on the order, and each addition errs by at most half an ulp of the largest sum. */
    private static double maxError(List<Postings> lists) {
        double largestSum = 0;
        for (Postings list : lists) {
            largestSum += list.largestProduct();
        }
        return 4.0 * lists.size() * Math.ulp(largestSum);
    }

    /** Moves the optional lists to the front, preferring long ones, sums their bounds, and returns their number. */
    private int partition(Postings[] lists, double[] boundSums, double threshold) throws IOException {
        for (Postings list : lists) {
            list.updateBound(window.start(), window.end());
        }
        meter.charge((long) lists.length * IndexSegment.DOCUMENT_COST);
        Arrays.sort(lists, BY_BOUND_PER_POSTING);
        int optional = 0;
        while (optional < lists.length && boundSums[optional] + lists[optional].bound < threshold) {
            boundSums[optional + 1] = boundSums[optional] + lists[optional].bound;
            optional++;
        }
        return optional;
    }

    /** Adds all of a list's postings or levels in the window, and returns their number. */
    private int addEssential(Postings list, boolean rounds) throws IOException {
        if (rounds && list.levels != null) {
            list.levels.addProducts(list.weight, window);
            return window.end() - window.start();
        }
        int doc = list.advance(window.start());
        if (list.docs instanceof SparsePostings weights) {
            return weights.addProducts(list.weight, window);
        }
        int count = 0;
        for (; doc < window.end(); doc = list.docs.nextDoc()) {
            window.add(doc - window.start(), list.product(list.docs.freq()));
            count++;
        }
        return count;
    }

    /** Adds a list to the scores of the candidates, and returns how many remain. */
    private int addOptional(Postings list, int count, double minScore) throws IOException {
        meter.charge((long) count * IndexSegment.DOCUMENT_COST);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int doc = window.doc(i);
            double score = window.score(i) + (list.advance(doc) == doc ? list.product(list.docs.freq()) : 0);
            if (score >= minScore) {
                window.setCandidate(kept++, doc, score);
            }
        }
        return kept;
    }
}
