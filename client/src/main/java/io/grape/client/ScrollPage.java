package io.grape.client;

import java.util.List;

/**
 * One page returned by {@link CollectionClient#scrollPage}.
 *
 * @param points the points in ascending unsigned id order; may be empty even if more pages follow
 * @param next the cursor for the next page
 * @param isLast whether the scroll is complete
 */
public record ScrollPage(List<StoredPoint> points, ScrollCursor next, boolean isLast) {
    /** Creates a page with an unmodifiable copy of {@code points}. */
    public ScrollPage {
        points = List.copyOf(points);
    }
}
