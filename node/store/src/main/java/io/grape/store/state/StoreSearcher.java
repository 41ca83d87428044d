package io.grape.store.state;

import io.grape.platform.HotPath;
import io.grape.vectors.query.SearchParameters;
import org.agrona.DirectBuffer;

/** A reusable searcher for one store. Results are valid until the next search. Not thread-safe. */
public interface StoreSearcher extends AutoCloseable {
    /**
     * Finds the {@code k} nearest live points, nearest first. The result may be approximate, depending on the
     * parameters and the store's size.
     *
     * @param vector buffer with the little-endian float32 query at {@code offset}
     * @param parameters filters and accuracy settings
     * @return the number of results
     */
    @HotPath
    int search(DirectBuffer vector, int offset, int k, SearchParameters parameters);

    /** Returns whether the last search was exact. */
    boolean exact();

    /** Returns the candidate list size of the last search, or 0 if it did not use the graph. */
    int ef();

    /** Returns the number of results of the last search. */
    int count();

    /** Returns the high 64 bits of the id of result {@code i}. */
    long idHigh(int i);

    /** Returns the low 64 bits of the id of result {@code i}. */
    long idLow(int i);

    /** Returns the version of result {@code i}. */
    long version(int i);

    /** Returns the score of result {@code i} under the collection's metric. */
    float score(int i);

    /** Returns the number of rows that the last search examined. */
    long scanned();

    @Override
    void close();
}
