package io.grape.client.collection;

import java.util.List;

/**
 * The result of {@link io.grape.client.CollectionClient#count}.
 *
 * @param points total number of points across all groups
 * @param positions the log position at which each group was counted, ordered by group id
 */
public record CountResult(long points, List<Position> positions) {
    /** Creates a result with an unmodifiable copy of {@code positions}. */
    public CountResult {
        positions = List.copyOf(positions);
    }
}
