package io.grape.model.stage;

import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import java.util.List;

/**
 * Limits a stage by stored id. A {@code has_id} filter cannot do that under custom sharding, because it matches an id
 * under every key. Immutable.
 *
 * @param storedIds the points
 * @param excludes whether the stage ranks all other points, instead of only these
 */
public record IdRestriction(List<PointId> storedIds, boolean excludes) {
    public IdRestriction {
        storedIds = List.copyOf(storedIds);
    }

    /** Returns the filter that is equivalent without custom sharding. */
    public Filter toFilter() {
        return excludes ? Filter.not(Filter.hasId(storedIds)) : Filter.hasId(storedIds);
    }
}
