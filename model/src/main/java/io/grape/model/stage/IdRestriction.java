package io.grape.model.stage;

import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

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

    /** Returns a restriction that also excludes the given points. */
    public IdRestriction without(List<PointId> excluded) {
        Set<PointId> ids = new LinkedHashSet<>(storedIds);
        excluded.forEach(excludes ? ids::add : ids::remove);
        return new IdRestriction(List.copyOf(ids), excludes);
    }

    /** Returns the filter that is equivalent without custom sharding. */
    public Filter toFilter() {
        return excludes ? Filter.not(Filter.hasId(storedIds)) : Filter.hasId(storedIds);
    }
}
