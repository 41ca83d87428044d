package io.grape.model.stage;

import io.grape.model.schema.MeasuredRecall;
import java.util.List;
import java.util.stream.Stream;

/**
 * What some data groups hold of a collection.
 *
 * @param bytes 0 only if they store no points, even expired ones
 * @param automaticIndexes the paths that any of them has indexed automatically
 * @param recall the worst that any of them has measured
 */
public record CollectionCounts(
        long points,
        long bytes,
        long unindexedVectors,
        long unindexedPayloads,
        List<String> automaticIndexes,
        List<MeasuredRecall> recall) {
    /** The counts of a group that lacks the collection. */
    public static final CollectionCounts NONE = new CollectionCounts(0, 0, 0, 0, List.of(), List.of());

    /** Returns the counts of these groups and others. */
    public CollectionCounts plus(CollectionCounts other) {
        return new CollectionCounts(
                points + other.points,
                bytes + other.bytes,
                unindexedVectors + other.unindexedVectors,
                unindexedPayloads + other.unindexedPayloads,
                Stream.concat(automaticIndexes.stream(), other.automaticIndexes.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                MeasuredRecall.worstOf(recall, other.recall));
    }
}
