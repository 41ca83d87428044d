package io.grape.engine.filter;

import io.grape.model.GeoPoint;
import io.grape.model.filter.Filter;
import java.util.List;
import java.util.function.Predicate;
import org.locationtech.jts.algorithm.locate.IndexedPointInAreaLocator;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.GeometryFactory;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.geom.Location;

/** The area of a geographic condition, without its boundary. Results are identical on every platform. */
public final class GeoShape {
    /** Slightly less than the true length, so that rounding cannot make a circle's bounding box too small. */
    private static final double METERS_PER_DEGREE = 111_000;

    private static final double MARGIN_DEGREES = 1e-6;

    /** Contains the shape. Longitudes (x) extend beyond 180 degrees if it crosses the antimeridian. */
    private final Envelope bounds;

    private final Predicate<GeoPoint> interior;

    private GeoShape(Envelope bounds, Predicate<GeoPoint> interior) {
        this.bounds = bounds;
        this.interior = interior;
    }

    /** Returns the area of a radius, box or polygon condition. */
    public static GeoShape of(Filter.OnField condition) {
        return switch (condition) {
            case Filter.GeoRadius circle -> circle(circle.center(), circle.radiusMeters());
            case Filter.GeoBox box -> box(box.topLeft(), box.bottomRight());
            case Filter.GeoPolygon polygon -> polygon(polygon);
            default -> throw new IllegalArgumentException("not a geographic condition: " + condition);
        };
    }

    /** Returns whether a location is strictly inside the shape. */
    public boolean contains(GeoPoint point) {
        return interior.test(point);
    }

    /** Returns false only if the shape contains no location in the box with the given corners. */
    public boolean mayIntersect(GeoPoint min, GeoPoint max) {
        for (int shift = -360; shift <= 360; shift += 360) {
            if (bounds.intersects(new Envelope(min.lon() + shift, max.lon() + shift, min.lat(), max.lat()))) {
                return true;
            }
        }
        return false;
    }

    private static GeoShape circle(GeoPoint center, double radiusMeters) {
        double height = radiusMeters / METERS_PER_DEGREE + MARGIN_DEGREES;
        double highestLat = Math.abs(center.lat()) + height;
        double width = highestLat >= 90 ? 360 : height / StrictMath.cos(Math.toRadians(highestLat));
        Envelope bounds = new Envelope(coordinate(center));
        bounds.expandBy(width, height);
        return new GeoShape(bounds, point -> center.distanceMeters(point) < radiusMeters);
    }

    private static GeoShape box(GeoPoint topLeft, GeoPoint bottomRight) {
        double left = topLeft.lon();
        double right = bottomRight.lon();
        return new GeoShape(
                new Envelope(left, left > right ? right + 360 : right, bottomRight.lat(), topLeft.lat()),
                point -> point.lat() > bottomRight.lat()
                        && point.lat() < topLeft.lat()
                        && (left > right
                                ? point.lon() > left || point.lon() < right
                                : point.lon() > left && point.lon() < right));
    }

    private static GeoShape polygon(Filter.GeoPolygon polygon) {
        LinearRing exterior = ring(polygon.exterior());
        var outline = new IndexedPointInAreaLocator(exterior);
        // Rings are tested separately because holes may overlap each other or the outline.
        var holes = polygon.interiors().stream()
                .map(hole -> new IndexedPointInAreaLocator(ring(hole)))
                .toList();
        return new GeoShape(
                exterior.getEnvelopeInternal(),
                point -> outline.locate(coordinate(point)) == Location.INTERIOR
                        && holes.stream().allMatch(hole -> hole.locate(coordinate(point)) == Location.EXTERIOR));
    }

    private static LinearRing ring(List<GeoPoint> points) {
        return new GeometryFactory()
                .createLinearRing(points.stream().map(GeoShape::coordinate).toArray(Coordinate[]::new));
    }

    private static Coordinate coordinate(GeoPoint point) {
        return new Coordinate(point.lon(), point.lat());
    }
}
