package io.grape.ingest.remote;

/** Chooses how many points to request, from the size of the previous ones. */
final class PageSize {
    static final int FIRST = 16;
    static final int MAX = 4096;

    /** Holds the largest point that Grape can store, even as JSON. */
    static final int MAX_RESPONSE_BYTES = 48 << 20;

    private static final long TARGET_BYTES = 4 << 20;
    private static final long MAX_GROWTH = 4;

    private PageSize() {}

    static int after(int points, long bytes) {
        return Math.clamp(Math.min(MAX_GROWTH * points, points * TARGET_BYTES / Math.max(1, bytes)), 1, MAX);
    }
}
