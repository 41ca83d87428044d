package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;

/**
 * A placeholder for the metadata group, which tracks collections but stores no points.
 *
 * <p>Point requests are rejected before they enter the metadata log, so they never reach this store.
 */
public final class NoStore implements CollectionStore {
    /** The singleton instance. */
    public static final NoStore INSTANCE = new NoStore();

    private NoStore() {}

    /** Returns the singleton. Usable as a {@link StoreFactory}. */
    public static CollectionStore create(int collectionId, int dimension, Metric metric) {
        return INSTANCE;
    }

    @Override
    @HotPath
    public void upsert(
            long idMost,
            long idLeast,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        throw holdsNoPoints();
    }

    @Override
    @HotPath
    public boolean delete(long idMost, long idLeast, long version) {
        throw holdsNoPoints();
    }

    @Override
    public ErrorCode admission(long points, long payloadBytes) {
        return ErrorCode.MEMORY_LIMIT;
    }

    @Override
    public long size() {
        return 0;
    }

    @Override
    public long stateHash() {
        return 0;
    }

    @Override
    public StoreSearcher newSearcher() {
        throw holdsNoPoints();
    }

    @Override
    public StoreReader newReader() {
        throw holdsNoPoints();
    }

    private static IllegalStateException holdsNoPoints() {
        return new IllegalStateException("the metadata group stores no points");
    }

    @Override
    public void close() {}
}
