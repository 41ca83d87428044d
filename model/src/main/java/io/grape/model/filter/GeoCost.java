package io.grape.model.filter;

import io.grape.model.GeoPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;

/** Estimates the work of geographic conditions. Stateless. */
public final class GeoCost {
    private GeoCost() {}

    /**
     * Returns an upper bound on the rings and edges that are examined for one location. A polygon is indexed by
     * latitude, so only the edges at the location's latitude count, however many vertices it has.
     */
    public static int testsPerLocation(Filter.OnField condition) {
        if (!(condition instanceof Filter.GeoPolygon polygon)) {
            return 1;
        }
        List<List<GeoPoint>> rings = new ArrayList<>(polygon.interiors());
        rings.add(polygon.exterior());
        double[] starts = sortedEdgeLatitudes(rings, Math::min);
        double[] ends = sortedEdgeLatitudes(rings, Math::max);
        int maxEdges = 0;
        int ended = 0;
        for (int started = 1; started <= starts.length; started++) {
            while (ends[ended] < starts[started - 1]) {
                ended++;
            }
            maxEdges = Math.max(maxEdges, started - ended);
        }
        return rings.size() + maxEdges;
    }

    private static double[] sortedEdgeLatitudes(List<List<GeoPoint>> rings, DoubleBinaryOperator endpoint) {
        return rings.stream()
                .flatMapToDouble(ring -> IntStream.range(1, ring.size())
                        .mapToDouble(i -> endpoint.applyAsDouble(
                                ring.get(i - 1).lat(), ring.get(i).lat())))
                .sorted()
                .toArray();
    }
}
