package io.grape.store.state;

import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.storage.StagingStores;
import io.grape.store.migration.GroupRows;
import io.grape.store.catalog.Catalog;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Implements {@link GroupRows} for a state machine.
 *
 * @param currentCatalog supplies the catalog as of the last applied entry
 * @param deduplicator the group's deduplication state
 * @param staging the stores for incoming shards
 */
record StateRows(Supplier<Catalog> currentCatalog, WriteDeduplicator deduplicator, StagingStores staging)
        implements GroupRows {
    @Override
    public Catalog catalog() {
        return currentCatalog.get();
    }

    @Override
    public void forEachClient(ClientConsumer consumer) {
        deduplicator.clients().forEach(consumer);
    }

    @Override
    public void mergeClient(long clientId, ByteBuffer window, long entryIndex) {
        deduplicator.merge(clientId, window, entryIndex);
    }
}
