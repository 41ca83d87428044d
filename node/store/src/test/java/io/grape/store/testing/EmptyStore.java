package io.grape.store.testing;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.util.List;

/** An always-empty store that accepts deletes. */
public class EmptyStore implements CollectionStore {
    @Override
    public void put(Row row, int featureVersion) {}

    @Override
    public boolean setPayload(Row row) {
        return false;
    }

    @Override
    public boolean delete(long idHigh, long idLow) {
        return false;
    }

    @Override
    public void publish() {}

    @Override
    public void setColumns(List<Column> columns) {}

    @Override
    public StoreView writerView() {
        throw new UnsupportedOperationException("this test double cannot be read; use a MappedStore");
    }

    @Override
    public StoreView newView() {
        throw new UnsupportedOperationException("this test double cannot be read; use a MappedStore");
    }

    @Override
    public ErrorCode checkCapacity(long points, long payloadBytes) {
        return ErrorCode.OK;
    }

    @Override
    public long sequence() {
        return 0;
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
    public void close() {}
}
