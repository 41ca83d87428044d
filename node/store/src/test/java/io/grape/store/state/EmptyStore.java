package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import org.agrona.DirectBuffer;

/** An always-empty store that, unlike {@link PlaceholderStore}, accepts deletes. */
public class EmptyStore implements CollectionStore {
    @Override
    public void upsert(
            long idHigh,
            long idLow,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        PlaceholderStore.INSTANCE.upsert(
                idHigh, idLow, version, vectors, offset, payload, payloadOffset, payloadLength);
    }

    @Override
    public boolean delete(long idHigh, long idLow, long version) {
        return false;
    }

    @Override
    public ErrorCode checkCapacity(long points, long payloadBytes) {
        return ErrorCode.OK;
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
        return PlaceholderStore.INSTANCE.newSearcher();
    }

    @Override
    public StoreReader newReader() {
        return PlaceholderStore.INSTANCE.newReader();
    }

    @Override
    public void close() {}
}
