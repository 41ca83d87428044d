package io.grape.store.state;

import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Implements {@link GroupRows} for a state machine.
 *
 * @param newest supplies the catalog as of the last applied entry
 * @param writes the group's deduplication state
 */
record StateRows(Supplier<Catalog> newest, ClientWrites writes) implements GroupRows {
    @Override
    public Catalog catalog() {
        return newest.get();
    }

    @Override
    public void forEachClient(ClientConsumer consumer) {
        writes.clients().forEach(consumer);
    }

    @Override
    public void mergeClient(long clientId, ByteBuffer window, long entryIndex) {
        writes.merge(clientId, window, entryIndex);
    }
}
