package io.grape.client.callback;

import io.grape.model.PointId;
import java.util.UUID;
import org.agrona.collections.LongArrayList;

/** A reusable list of the numbers and UUIDs to look up. Allocates only to grow. Not thread-safe. */
public final class IdList {
    /** The high and the low half of each id's stored form, alternating. */
    private final LongArrayList halves = new LongArrayList();

    /** Adds an unsigned numeric id, and returns this list. */
    public IdList add(long id) {
        return addStored(0, id);
    }

    /** Adds a UUID, and returns this list. */
    public IdList add(UUID id) {
        return addUuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** Adds the id of a cursor's current point, and returns this list. */
    public IdList add(ReplyCursor point) {
        return addStored(point.idHigh(), point.id());
    }

    /** Adds the UUID with these most and least significant bits, and returns this list. */
    public IdList addUuid(long high, long low) {
        return addStored(PointId.highOf(high, low), low);
    }

    private IdList addStored(long idHigh, long idLow) {
        halves.addLong(idHigh);
        halves.addLong(idLow);
        return this;
    }

    /** Removes all ids, and returns this list. */
    public IdList clear() {
        halves.clear();
        return this;
    }

    /** Returns the number of ids. */
    public int size() {
        return halves.size() / 2;
    }

    /** Returns {@link PointId#high()} of the id at an index. */
    public long idHigh(int index) {
        return halves.getLong(2 * index);
    }

    /** Returns {@link PointId#low()} of the id at an index. */
    public long id(int index) {
        return halves.getLong(2 * index + 1);
    }
}
