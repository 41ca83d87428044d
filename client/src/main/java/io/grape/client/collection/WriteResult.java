package io.grape.client.collection;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The result of committed write operations. A point counts once for each operation that applied to it; points that a
 * mode or condition skipped are not counted.
 *
 * @param changed points written or deleted, including the inserted and replaced ones
 * @param inserted upserted points that did not exist
 * @param replaced upserted points that existed
 * @param duplicate whether a bulk write had already been applied, so that this is its original result; always false in
 *     the collection API
 * @param positions the last log position in each group involved; pass these to {@link Consistency#atLeast(List)} to
 *     read the changes from any replica
 */
public record WriteResult(long changed, long inserted, long replaced, boolean duplicate, List<Position> positions) {
    /** The result of no operations. */
    public static final WriteResult EMPTY = new WriteResult(0, 0, 0, false, List.of());

    /** Creates a result with an unmodifiable copy of {@code positions}. */
    public WriteResult {
        positions = List.copyOf(positions);
    }

    /** Returns the sum of both results, with the later position in each group. */
    public WriteResult plus(WriteResult other) {
        Map<Integer, Position> latest = new TreeMap<>();
        Stream.concat(positions.stream(), other.positions.stream())
                .forEach(position ->
                        latest.merge(position.groupId(), position, (a, b) -> a.index() > b.index() ? a : b));
        return new WriteResult(
                changed + other.changed,
                inserted + other.inserted,
                replaced + other.replaced,
                duplicate || other.duplicate,
                List.copyOf(latest.values()));
    }

    /** Returns the last of the {@link #positions}, which for a write to one group is the only one. */
    public Position position() {
        return positions.getLast();
    }
}
