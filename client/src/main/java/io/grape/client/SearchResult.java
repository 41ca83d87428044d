package io.grape.client;

import java.util.List;

/**
 * The result of a nearest-neighbor search.
 *
 * @param hits up to {@code k} hits, best first
 * @param position the last element of {@code positions}
 * @param scanned number of points scanned, summed over all groups
 * @param positions the log position at which each group served the search
 * @param exact whether the hits are guaranteed to be the true nearest neighbors among the points that match the
 *     filter
 * @param ef largest candidate list size used by any group; 0 if no graph index was used
 */
public record SearchResult(
        List<SearchHit> hits, Position position, long scanned, List<Position> positions, boolean exact, int ef) {
    /** Creates a result with unmodifiable copies of the lists. */
    public SearchResult {
        hits = List.copyOf(hits);
        positions = List.copyOf(positions);
    }

    /** Creates the result of an exact search that involved a single group. */
    public SearchResult(List<SearchHit> hits, Position position, long scanned) {
        this(hits, position, scanned, List.of(position), true, 0);
    }
}
