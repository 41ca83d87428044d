package io.grape.client;

import java.util.List;

/**
 * The result of retrieving points by id.
 *
 * @param points one entry per requested id, in request order; see {@link StoredPoint#isPresent()}
 * @param position the last element of {@code positions}
 * @param positions the log position at which each group served the read
 */
public record GetResult(List<StoredPoint> points, Position position, List<Position> positions) {
    /** Creates a result with unmodifiable copies of the lists. */
    public GetResult {
        points = List.copyOf(points);
        positions = List.copyOf(positions);
    }

    /** Creates the result of a read that involved a single group. */
    public GetResult(List<StoredPoint> points, Position position) {
        this(points, position, List.of(position));
    }

    /** Returns the number of requested points that exist. */
    public int presentCount() {
        int count = 0;
        for (StoredPoint point : points) {
            if (point.isPresent()) {
                count++;
            }
        }
        return count;
    }
}
