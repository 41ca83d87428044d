package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * Models how neighbor distance grows with rank, for early termination of searches.
 *
 * <p>The squared distance of the r-th neighbor is about {@code (r / n)^e} times that of the n-th, where e is 2
 * divided by the intrinsic dimension of the data (Levina and Bickel, NIPS 2004). This class averages e over the
 * inserted rows. It is updated under the graph's lock and may be read by any thread.
 *
 * <p>The average includes the larger exponents of the graph's early, sparse stages, and the cutoff is calibrated to that.
 * Rows that only replace others may therefore raise the estimate, but not lower it.
 *
 * <p>Those stages also leave longer edges. Once they are replaced, neighbor lists overlap more and each expansion finds
 * fewer new nodes, so the cutoff widens with the share of the nodes that were removed or replaced.
 */
final class DistanceGrowth {
    /** Minimum number of samples for a usable estimate. */
    private static final long MIN_SAMPLES = 64;

    /** Rank whose distance is compared with that of the last result. */
    private static final int REFERENCE_RANK = 10;

    private static final int MIN_EXPANSION_DIVISOR = 4;
    private static final float EF_FRACTION = 0.85f;

    private double sum;
    /** Exceeds the node count by about the number of removed nodes. Replacements add to it until it is twice that count. */
    private volatile long samples;

    private double replacementSum;
    private long replacementSamples;
    private volatile float exponent;

    /** Indicates that a search yielded no usable sample. */
    static final double NO_SAMPLE = Double.NaN;

    /** Returns the exponent observed in a search's results, or {@link #NO_SAMPLE}. */
    @HotPath
    static double sample(Beam beam) {
        int resultCount = beam.count();
        if (resultCount <= 2 * REFERENCE_RANK) {
            return NO_SAMPLE;
        }
        float near = beam.distance(REFERENCE_RANK - 1);
        float far = beam.distance(resultCount - 1);
        return near > 0 && far < Float.POSITIVE_INFINITY
                ? Math.log(far / near) / Math.log((double) resultCount / REFERENCE_RANK)
                : NO_SAMPLE;
    }

    /** Records the sample of an insertion that brought the graph to {@code nodeCount} nodes. */
    @HotPath
    void add(double sample, long nodeCount) {
        long oldSamples = samples;
        if (sample >= 0 && oldSamples < nodeCount) {
            sum += sample;
            samples = oldSamples + 1;
        } else if (sample >= 0) {
            replacementSum += sample;
            if (++replacementSamples >= Math.max(MIN_SAMPLES, nodeCount / 2)) {
                samples = Math.max(oldSamples, Math.min(2 * nodeCount, oldSamples + replacementSamples));
                sum = Math.max(sum / Math.max(1, oldSamples), replacementSum / replacementSamples) * samples;
                replacementSum = 0;
                replacementSamples = 0;
            }
        }
        publish();
    }

    /** Restores the state saved in a checkpoint. */
    void restore(double savedSum, long savedSamples) {
        sum = savedSum;
        samples = savedSamples;
        publish();
    }

    private void publish() {
        exponent = samples < MIN_SAMPLES ? 0 : (float) (sum / samples);
    }

    double sum() {
        return sum;
    }

    long samples() {
        return samples;
    }

    /**
     * Returns the rank whose distance determines the termination cutoff: {@code k}, raised to a minimum because the
     * first few ranks are noisy.
     */
    @HotPath
    static int anchorRank(int k) {
        return Math.max(k, REFERENCE_RANK);
    }

    /** Returns the number of nodes that a search must expand before it can terminate early. */
    @HotPath
    static int minExpansions(int ef, int anchorRank) {
        return Math.max(anchorRank, ef / MIN_EXPANSION_DIVISOR);
    }

    /**
     * Returns the cutoff as a multiple of the anchor's squared distance, chosen so that an average search expands
     * {@value #EF_FRACTION} of its beam, or all of it after a full turnover. Returns infinity until
     * there are enough samples.
     */
    @HotPath
    float terminationFactor(int ef, int anchorRank, long nodeCount) {
        float currentExponent = exponent;
        float turnover = Math.clamp((float) samples / Math.max(1, nodeCount) - 1, 0, 1);
        float fraction = EF_FRACTION + (1 - EF_FRACTION) * turnover;
        return currentExponent > 0
                ? (float) Math.pow(Math.max(1, fraction * ef / anchorRank), currentExponent)
                : Float.POSITIVE_INFINITY;
    }
}
