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
public final class PlaceholderStore implements CollectionStore {
    /** The singleton instance. */
    public static final PlaceholderStore INSTANCE = new PlaceholderStore();

    private PlaceholderStore() {}

    /** Returns the singleton. Usable as a {@link StoreFactory}. */
    public static CollectionStore create(int collectionId, int dimension, Metric metric) {
        return INSTANCE;
    }

    @Override
    @HotPath
    public void upsert(
            long idHigh,
            long idLow,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        throw unsupported();
    }

    @Override
    @HotPath
    public boolean delete(long idHigh, long idLow, long version) {
        throw unsupported();
    }

    @Override
    public ErrorCode checkCapacity(long points, long payloadBytes) {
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
        throw unsupported();
    }

    @Override
    public StoreReader newReader() {
        throw unsupported();
    }

    private static IllegalStateException unsupported() {
        return new IllegalStateException("the metadata group stores no points");
    }

    @Override
    public void close() {}
}
