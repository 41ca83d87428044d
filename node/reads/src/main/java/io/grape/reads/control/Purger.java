package io.grape.reads.control;

import io.grape.codecs.PurgeRequest;
import io.grape.store.storage.PurgeProgress;

/** Erases deleted data from this node's files. Thread-safe. */
public interface Purger {

    /**
     * Starts or advances a purge, without waiting for it.
     *
     * @throws io.grape.codecs.GrapeException if it has failed
     */
    PurgeProgress poll(PurgeRequest request);
}
