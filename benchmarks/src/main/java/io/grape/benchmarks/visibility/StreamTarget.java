package io.grape.benchmarks.visibility;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A new collection on three nodes, which is written through one and searched through another. Closing it drops it. Thread-safe. */
interface StreamTarget extends AutoCloseable {
    int DIMENSION = 100;
    String COLLECTION = "stream";

    /** The filter of a search asks for an earlier {@code year}, as a tenth of the points have. */
    int YEAR_LIMIT = 1912;

    /** Adds a point with its {@linkplain io.grape.benchmarks.harness.Points#payload payload}. The future completes when that is acknowledged. */
    CompletableFuture<?> add(long id, float[] vector);

    /** Searches with the filter, and returns payloads. */
    CompletableFuture<?> search(float[] query);

    /** Returns those of some ids that a search for them finds. */
    List<Long> searchAmong(List<Long> ids, float[] query);

    @Override
    void close();
}
