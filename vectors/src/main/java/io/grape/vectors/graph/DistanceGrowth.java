package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * Models how neighbor distance grows with rank, for early termination of searches.
 *
 * <p>The squared distance of the r-th neighbor is about {@code (r / n)^e} times that of the n-th, where e is 2
 * divided by the intrinsic dimension of the data (Levina and Bickel, NIPS 2004). This class averages e over the
 * inserted rows. It is updated under the graph's lock and may be read by any thread.
 */
final class DistanceGrowth {
    /** Minimum number of samples for a usable estimate. */
    private static final long LEAST_SAMPLES = 64;

    /** Rank whose distance is compared with that of the last result. */
    private static final int NEAR = 10;

    private static final int LEAST_DIVISOR = 4;
    private static final float SHARE = 0.85f;

    private double sum;
    private long samples;
    private volatile float exponent;

    /** Indicates that a search yielded no usable sample. */
    static final double NO_SAMPLE = Double.NaN;

    /** Returns the exponent observed in a search's results, or {@link #NO_SAMPLE}. */
    @HotPath
    static double sample(BeamSearch search, int found) {
        if (found <= 2 * NEAR) {
            return NO_SAMPLE;
        }
        float near = search.estimate(NEAR - 1);
        float far = search.estimate(found - 1);
        return near > 0 && far < Float.POSITIVE_INFINITY
                ? Math.log(far / near) / Math.log((double) found / NEAR)
                : NO_SAMPLE;
    }

    @HotPath
    void add(double sample) {
        if (sample >= 0) {
            sum += sample;
            samples++;
            publish();
        }
    }

    /** Restores the state saved in a checkpoint. */
    void restore(double keptSum, long keptSamples) {
        sum = keptSum;
        samples = keptSamples;
        publish();
    }

    private void publish() {
        exponent = samples < LEAST_SAMPLES ? 0 : (float) (sum / samples);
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
    static int anchor(int nearest) {
        return Math.max(nearest, NEAR);
    }

    /** Returns the number of nodes that a search must expand before it can terminate early. */
    @HotPath
    static int least(int beam, int anchor) {
        return Math.max(anchor, beam / LEAST_DIVISOR);
    }

    /**
     * Returns the cutoff as a multiple of the anchor's squared distance, chosen so that an average search expands
     * {@value #SHARE} of its beam. Returns infinity until there are enough samples.
     */
    @HotPath
    float factor(int beam, int anchor) {
        float known = exponent;
        return known > 0 ? (float) Math.pow(Math.max(1, SHARE * beam / anchor), known) : Float.POSITIVE_INFINITY;
    }
}
