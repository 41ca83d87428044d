package io.grape.simulation.world;

/**
 * The fault rates and latency of a network link.
 *
 * @param lostPerMille packets dropped, per thousand
 * @param duplicatedPerMille packets duplicated, per thousand
 * @param reorderedPerMille packets that may overtake earlier ones, per thousand
 * @param minDelayNs minimum one-way delay
 * @param maxDelayNs maximum one-way delay
 */
public record LinkQuality(
        int lostPerMille, int duplicatedPerMille, int reorderedPerMille, long minDelayNs, long maxDelayNs) {
    /** Lossless, in-order delivery with a delay of 50 to 300 microseconds. */
    public static final LinkQuality HEALTHY = new LinkQuality(0, 0, 0, 50_000, 300_000);

    /** Validates the delay range. */
    public LinkQuality {
        if (minDelayNs < 0 || maxDelayNs < minDelayNs) {
            throw new IllegalArgumentException("invalid delay range: " + minDelayNs + " to " + maxDelayNs + " ns");
        }
    }
}
