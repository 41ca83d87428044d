package io.grape.store.config;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.graph.GraphConfig;

/**
 * Graphs of the collections. Nodes of a cluster may differ in it.
 *
 * @param enabled    whether there are any; without one every search is exact
 * @param minRows    rows of a collection from which it has a graph
 * @param maxTailMib MiB of vectors that may wait to be linked; beyond them the leader asks writers to wait
 * @param builders   threads that link, 1 to {@value #MOST_BUILDERS}
 * @param tails      how much of it waits for better times
 */
public record IndexSettings(boolean enabled, int minRows, int maxTailMib, int builders, Tails tails) {
    private static final int MOST_BUILDERS = 64;

    /**
     * What may wait to be linked while there are bulk writes.
     *
     * @param deferredMib MiB of vectors of a collection in a group, while nobody searches; 0 links at once
     * @param searchedKib KiB of the same while there are searches; beyond twice as much bulk writes are let in more slowly than rows are linked
     */
    public record Tails(int deferredMib, int searchedKib) {
        /** The usual ones: what arrives beside searches is compared row by row, by each of them. */
        public static final Tails DEFAULT = new Tails(128, 256);

        /** Checks the values. */
        public Tails {
            if (deferredMib < 0 || searchedKib < 1) {
                throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, 
                        "index.deferred-tail-mib must be at least 0, index.searched-tail-kib at least 1");
            }
        }
    }

    /** Checks the values. */
    public IndexSettings {
        if (minRows < 1 || maxTailMib < 1) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "index.min-rows and index.max-tail-mib must be at least 1");
        }
        if (builders < 1 || builders > MOST_BUILDERS) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "index.builders must be within 1.." + MOST_BUILDERS);
        }
    }

    /** Returns a graph from 2,000 rows on a tail of 256 MiB and one thread. */
    public static IndexSettings defaults() {
        return new IndexSettings(
                true, IndexConfig.DEFAULT_MIN_ROWS, (int) (IndexConfig.DEFAULT_MAX_TAIL_BYTES >> 20), 1, Tails.DEFAULT);
    }

    /** Returns the same for a collection. */
    public IndexConfig forDimension(int dimension) {
        return new IndexConfig(enabled, minRows, (long) maxTailMib << 20, GraphConfig.of(dimension));
    }
}
