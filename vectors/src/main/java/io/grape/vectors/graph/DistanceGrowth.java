package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * How distances grow with the rank: the squared distance of the r-th neighbour is about that of the n-th times {@code (r / n)^e}, and
 * e, which is two over the intrinsic dimension of the data (Levina and Bickel, NIPS 2004), is what is kept here as a mean over the
 * rows that were linked. Updated under the graph's lock; any thread reads.
 */
final class DistanceGrowth {
    /** Fewer samples say nothing. */
    private static final long LEAST_SAMPLES = 64;

    /** Ranks that are compared. */
    private static final int NEAR = 10;

    private static final int LEAST_DIVISOR = 4;
    private static final float SHARE = 0.85f;

    private double sum;
    private long samples;
    private volatile float exponent;

    /** What a sample is if it tells nothing. */
    static final double NO_SAMPLE = Double.NaN;

    /** The exponent that a sorted beam shows, or {@link #NO_SAMPLE}. */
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

    /** Takes over what a checkpoint kept. */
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

    /** The rank from whose distance on it is told how far a search looks: the last that is needed, but no rank that says little. */
    @HotPath
    static int anchor(int nearest) {
        return Math.max(nearest, NEAR);
    }

    /** Nodes that a search expands in any case. */
    @HotPath
    static int least(int beam, int anchor) {
        return Math.max(anchor, beam / LEAST_DIVISOR);
    }

    /**
     * How much farther than the anchor a search looks, which is as far as {@value #SHARE} of the beam reaches on average: a factor of
     * squared distances, infinite while that is not known.
     */
    @HotPath
    float factor(int beam, int anchor) {
        float known = exponent;
        return known > 0 ? (float) Math.pow(Math.max(1, SHARE * beam / anchor), known) : Float.POSITIVE_INFINITY;
    }
}
