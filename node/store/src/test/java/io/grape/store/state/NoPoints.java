package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import org.agrona.DirectBuffer;

/** An always-empty store that, unlike {@link NoStore}, accepts deletes. */
public class NoPoints implements CollectionStore {
    @Override
    public void upsert(
            long idMost,
            long idLeast,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        NoStore.INSTANCE.upsert(idMost, idLeast, version, vectors, offset, payload, payloadOffset, payloadLength);
    }

    @Override
    public boolean delete(long idMost, long idLeast, long version) {
        return false;
    }

    @Override
    public ErrorCode admission(long points, long payloadBytes) {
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
        return NoStore.INSTANCE.newSearcher();
    }

    @Override
    public StoreReader newReader() {
        return NoStore.INSTANCE.newReader();
    }

    @Override
    public void close() {}
}
