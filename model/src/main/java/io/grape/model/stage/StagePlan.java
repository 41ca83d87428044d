package io.grape.model.stage;

import java.util.List;

/**
 * How one group executed a stage.
 *
 * @param strategy the access path, such as {@code exact_scan} or {@code acorn}; see docs/reference/queries.md
 * @param exact whether the hits are guaranteed to be the best ones
 * @param estimatedMatches the planner's estimate of the points that match the filter
 * @param indexes the payload indexes that the filter used; the path of an automatic one is followed by {@code (automatic)}
 * @param ef candidate list size of a graph search; otherwise 0
 * @param scanned rows scanned at full precision
 * @param visited rows that a dense search considered
 */
public record StagePlan(
        String strategy,
        boolean exact,
        long estimatedMatches,
        List<String> indexes,
        int ef,
        long scanned,
        long visited) {
    @Override
    public String toString() {
        return strategy + " exact=" + exact + " estimatedMatches=" + estimatedMatches + " indexes=" + indexes + " ef="
                + ef + " scanned=" + scanned + " visited=" + visited;
    }
}
