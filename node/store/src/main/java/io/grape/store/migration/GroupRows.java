package io.grape.store.migration;

import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.state.ReplicaStores;
import io.grape.store.storage.SpillStores;

/**
 * The parts of a data group's state that move with a shard. Confined to the apply thread.
 *
 * @param stores the points
 * @param deduplicator the client sessions
 */
public record GroupRows(ReplicaStores stores, WriteDeduplicator deduplicator) {
    /** Returns the collections as of the last applied entry. */
    public Catalog<Collection> catalog() {
        return stores.collections();
    }

    /** Returns the stores for migrations in progress. */
    public SpillStores spills() {
        return stores.spills();
    }
}
