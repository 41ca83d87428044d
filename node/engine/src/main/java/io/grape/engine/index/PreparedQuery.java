package io.grape.engine.index;

import io.grape.model.stage.StageResult;

/** A query by vectors or text, which may need statistics of the whole collection before it can score rows. Not thread-safe. */
public interface PreparedQuery {
    /** Returns whether {@link #applyIdf} must precede the search. */
    boolean needsStatistics();

    /** Returns this group's share of the statistics. */
    StageResult.Statistics localStatistics();

    /** Weights the query by the statistics of all groups. */
    void applyIdf(StageResult.Statistics statistics);
}
