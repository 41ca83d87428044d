package io.grape.store.state;

import io.grape.store.storage.CollectionStore;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.StoreView;
import java.util.List;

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
    public static CollectionStore create(int collectionId, List<Column> columns) {
        return INSTANCE;
    }

    @Override
    public void put(Row row) {
        throw unsupported();
    }

    @Override
    public boolean setPayload(Row row) {
        throw unsupported();
    }

    @Override
    public boolean delete(long idHigh, long idLow) {
        throw unsupported();
    }

    @Override
    public void publish() {}

    @Override
    public void setColumns(List<Column> columns) {}

    @Override
    public StoreView writerView() {
        throw unsupported();
    }

    @Override
    public StoreView newView() {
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

    private static IllegalStateException unsupported() {
        return new IllegalStateException("the metadata group stores no points");
    }

    @Override
    public void close() {}
}
