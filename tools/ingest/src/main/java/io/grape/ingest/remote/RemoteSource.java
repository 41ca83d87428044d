package io.grape.ingest.remote;

import java.util.List;
import java.util.Map;

/**
 * A running database, which is only read. Its failures are reported as {@link io.grape.codecs.GrapeException}. A source and
 * its collections are used by one thread at a time.
 */
public interface RemoteSource extends AutoCloseable {
    /** Returns the names of all collections, or of all tables that hold vectors. */
    List<String> names();

    /** Returns whatever else may hold vectors, by name, with the reason why it is not among the {@link #names}. */
    default Map<String, String> omitted() {
        return Map.of();
    }

    /** Reads the definition of a collection or table. */
    RemoteCollection open(String name);

    @Override
    void close();
}
