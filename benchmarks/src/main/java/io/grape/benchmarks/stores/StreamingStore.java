package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.ShedException;
import io.grape.model.Point;
import java.nio.file.Path;
import java.util.List;

/**
 * A database server whose one collection is indexed and searched while it changes. Reads and writes are blocking and
 * thread-safe, and throw an unchecked exception on failure.
 */
public interface StreamingStore extends AutoCloseable {
    /** Describes the version, and the durability, freshness and index settings. */
    String settings();

    /** Upserts points, and returns once they are durable. */
    void upsert(List<Point> points);

    /** Deletes points, and returns once that is durable. */
    void delete(long[] ids);

    /**
     * Returns the ids of up to ten nearest points, without fetching payloads.
     *
     * @throws ShedException if the server rejects the search because it is overloaded
     */
    int[] nearestIds(float[] query);

    /** Sets the size of the candidate list. No request may be in progress. */
    void setEf(int ef);

    /** Returns the ids of the server's processes, without their descendants. */
    List<Long> pids();

    /** Returns the directories of the server's data, including its write-ahead log. */
    List<Path> dataDirectories();

    @Override
    void close();
}
