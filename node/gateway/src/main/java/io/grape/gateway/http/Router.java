package io.grape.gateway.http;

import io.grape.gateway.core.ApiException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Finds the routes for a path. Immutable. */
final class Router {
    /** A route with the segments of its path, and its name in metrics and logs. */
    record Entry(Route route, List<String> pattern, String label) {
        boolean matches(List<String> segments) {
            if (segments.size() != pattern.size()) {
                return false;
            }
            for (int i = 0; i < pattern.size(); i++) {
                if (!pattern.get(i).startsWith("{") && !pattern.get(i).equals(segments.get(i))) {
                    return false;
                }
            }
            return true;
        }
    }

    private final List<Entry> entries;

    Router(List<Route> routes) {
        entries = routes.stream()
                .map(route -> new Entry(route, segments(route.path()), route.method() + " " + route.path()))
                .toList();
    }

    /** Returns the routes of every method that match, in table order. */
    List<Entry> find(List<String> segments) {
        return entries.stream().filter(entry -> entry.matches(segments)).toList();
    }

    /** Splits and then decodes a path, ignoring trailing slashes. */
    static List<String> segments(String rawPath) {
        if (!rawPath.startsWith("/")) {
            throw new ApiException(400, "HTTP error: the path must start with a slash");
        }
        try {
            return Arrays.stream(rawPath.split("/"))
                    .skip(1)
                    .map(segment -> URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8))
                    .toList();
        } catch (IllegalArgumentException ex) {
            throw new ApiException(400, "Format error in path parameters: " + ex.getMessage());
        }
    }
}
