package io.grape.benchmarks.stores;

import io.grape.model.Point;
import io.grape.model.Vector;
import java.util.List;
import java.util.Map;

/** A database server under test, with one collection. One thread controls it, and its APIs are thread-safe. */
interface VectorStore extends AutoCloseable {
    /** A filtered search selects the points with an earlier {@code year}, which are 9.6 % of all. */
    int YEAR_LIMIT = 1912;

    /** Describes the settings that affect the results. */
    String settings();

    /** Returns the APIs to measure, by row name. The first one also loads the points and finds {@code ef}. */
    Map<String, Api> apis();

    /** Indexes the loaded points, and returns the seconds that this took. */
    double finishIndexing();

    /** Indexes the {@code year} if the store can, and returns the filtered searches by row name. */
    Map<String, Search> prepareFilteredSearches();

    /** Sets the size of the candidate list for later searches. */
    void setEf(int ef);

    /** Returns the ids of the server's processes, without their descendants, or none if they are unknown. */
    List<Long> pids();

    @Override
    void close();

    /** Blocking calls to a store. */
    interface Api extends Search {
        /** Upserts points with their payloads, and returns once they are durable. */
        void upsert(List<Point> points);
    }

    /** A blocking search. */
    interface Search {
        /** Returns the ids of the ten nearest points, after parsing and checking any payloads that the API can return. */
        int[] search(float[] query);
    }

    /** Returns the only vector of a point. */
    static float[] vectorOf(Point point) {
        return ((Vector.Dense) point.vectors().values().iterator().next()).values();
    }
}
