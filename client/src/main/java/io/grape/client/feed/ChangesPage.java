package io.grape.client.feed;

import io.grape.client.collection.Position;
import java.util.List;

/**
 * One page of a {@link io.grape.client.ChangeFeed}.
 *
 * @param changes the changes in log order; may be empty even if more pages follow
 * @param next position at which the next page starts
 * @param isLast whether the page reaches the last entry that the replica had applied
 */
public record ChangesPage(List<Change> changes, Position next, boolean isLast) {
    /** Creates a page with an unmodifiable copy of {@code changes}. */
    public ChangesPage {
        changes = List.copyOf(changes);
    }
}
