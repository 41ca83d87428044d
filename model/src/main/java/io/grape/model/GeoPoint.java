package io.grape.model;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A location on Earth. In a payload it is an object with the same two members.
 *
 * @param lat latitude in degrees, from -90 to 90
 * @param lon longitude in degrees, from -180 to 180
 */
public record GeoPoint(double lat, double lon) {
    private static final double MEAN_EARTH_RADIUS_METERS = 6_371_008.8;

    /** Returns the location that a payload value holds, or null if it is not a valid location. */
    public static @Nullable GeoPoint from(JsonNode value) {
        if (!value.path("lat").isNumber() || !value.path("lon").isNumber()) {
            return null;
        }
        double lat = value.path("lat").numberValue().doubleValue();
        double lon = value.path("lon").numberValue().doubleValue();
        return isValid(lat, lon) ? new GeoPoint(lat, lon) : null;
    }

    /** Returns the haversine distance. The result is identical on every platform. */
    public double distanceMeters(GeoPoint other) {
        double sinLat = StrictMath.sin(Math.toRadians(other.lat - lat) / 2);
        double sinLon = StrictMath.sin(Math.toRadians(other.lon - lon) / 2);
        double cosines = StrictMath.cos(Math.toRadians(lat)) * StrictMath.cos(Math.toRadians(other.lat));
        return 2
                * MEAN_EARTH_RADIUS_METERS
                * StrictMath.asin(Math.min(1, Math.sqrt(sinLat * sinLat + cosines * sinLon * sinLon)));
    }

    /** Returns whether both coordinates are within their ranges. */
    public static boolean isValid(double lat, double lon) {
        return Math.abs(lat) <= 90 && Math.abs(lon) <= 180;
    }
}
