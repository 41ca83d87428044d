package io.grape.model.stage;

import io.grape.model.PointId;
import io.grape.model.key.StoredIds;

/**
 * The place of a point in id order, which also breaks ties. Points of different shard keys may share an id. Immutable.
 *
 * @param id the id that the application gave the point
 * @param keyPrefix the prefix of its key's {@linkplain StoredIds stored ids}, unsigned; 0 without custom sharding
 */
public record IdPosition(PointId id, long keyPrefix) implements Comparable<IdPosition> {
    /** Returns the first position that a point with this id can have. */
    public static IdPosition first(PointId id) {
        return new IdPosition(id, 0);
    }

    /** Returns a position after every point with this id, and before every point with a greater one. */
    public static IdPosition after(PointId id) {
        return new IdPosition(id, -1);
    }

    @Override
    public int compareTo(IdPosition other) {
        int order = id.compareTo(other.id);
        return order != 0 ? order : Long.compareUnsigned(keyPrefix, other.keyPrefix);
    }
}
