package io.grape.codecs;

/** Protocol constants for write sequence numbers that the SBE schema cannot express. */
public final class Sequences {
    /**
     * The maximum distance between a write's {@code sequence} and its {@code acknowledgedThrough}. Nodes retain this
     * many outcomes per client for deduplication. Must be a power of two, and identical on all replicas or their
     * state diverges.
     */
    public static final int WINDOW = 1024;

    private Sequences() {}
}
