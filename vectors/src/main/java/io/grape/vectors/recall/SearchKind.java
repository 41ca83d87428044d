package io.grape.vectors.recall;

import io.grape.platform.HotPath;

/** The searches that are calibrated apart, because they need different efforts for one recall. */
public enum SearchKind {
    PLAIN,
    FILTERED,
    LARGE,
    FILTERED_LARGE;

    /** The largest number of results that is not large. */
    public static final int MAX_SMALL_K = 32;

    @HotPath
    static SearchKind of(int k, boolean isFiltered) {
        if (k > MAX_SMALL_K) {
            return isFiltered ? FILTERED_LARGE : LARGE;
        }
        return isFiltered ? FILTERED : PLAIN;
    }
}
