package io.grape.store.state;

import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * What commands of a group may do with its points and clients.
 *
 * @param newest the collections as of the last applied entry
 * @param writes of all clients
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
