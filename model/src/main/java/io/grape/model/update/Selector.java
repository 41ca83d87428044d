package io.grape.model.update;

import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/** The points that an update applies to. */
public sealed interface Selector {
    /** Selects points by id. */
    static Selector ids(long... ids) {
        return new Ids(PointId.list(ids));
    }
    /** Selects points by id. */
    static Selector ids(PointId... ids) {
        return new Ids(List.of(ids));
    }
    /** Selects points by id. */
    static Selector ids(Collection<PointId> ids) {
        return new Ids(List.copyOf(ids));
    }
    /** Selects the points that match {@code filter} when the update is applied. */
    static Selector where(Filter filter) {
        return new Where(filter);
    }

    /** The listed points, without repeats. An unknown id fails every update except a delete. */
    record Ids(List<PointId> ids) implements Selector {
        public Ids {
            ids = List.copyOf(new LinkedHashSet<>(ids));
        }
    }
    /** The matching points, of which there may be none. */
    record Where(Filter filter) implements Selector {}
}
