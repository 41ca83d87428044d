package io.grape.ingest.remote;

import java.util.List;

/**
 * A running database, which is only read. Its failures are reported as {@link io.grape.codecs.GrapeException}. A source and
 * its collections are used by one thread at a time.
 */
public interface RemoteSource extends AutoCloseable {
    /** Returns the names of all collections, or of all tables that hold vectors. */
    List<String> names();

    /** Reads the definition of a collection or table. */
    RemoteCollection open(String name);

    @Override
    void close();
}
