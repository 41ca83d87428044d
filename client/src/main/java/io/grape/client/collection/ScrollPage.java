package io.grape.client.collection;

import io.grape.model.PointId;
import io.grape.model.query.Hit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page returned by {@link io.grape.client.CollectionClient#scroll}.
 *
 * @param points the points, in the order of the request
 * @param nextOffset the first id of the next page; null after the last page, and for a page ordered by a field
 * @param positions for each group, a log position up to which the page reflects all writes
 */
public record ScrollPage(List<Hit> points, @Nullable PointId nextOffset, List<Position> positions) {
    /** Creates a page with unmodifiable copies of the lists. */
    public ScrollPage {
        points = List.copyOf(points);
        positions = List.copyOf(positions);
    }
}
