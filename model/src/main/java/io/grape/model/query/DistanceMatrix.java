package io.grape.model.query;

import io.grape.model.PointId;
import java.util.List;

/**
 * The result of a {@link MatrixRequest}.
 *
 * @param ids the sampled points, in ascending order
 * @param pairs the neighbours of each sampled point in turn, nearest first
 */
public record DistanceMatrix(List<PointId> ids, List<Pair> pairs) {
    public DistanceMatrix {
        ids = List.copyOf(ids);
        pairs = List.copyOf(pairs);
    }
    /** A point {@code a}, its neighbour {@code b} and their score. */
    public record Pair(PointId a, PointId b, float score) {}
}
