package io.grape.store.backup;

import io.grape.store.catalog.Collection;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.search.StoreView;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A group's state at one log index. It refers to the append-only stores, so it copies no rows. Immutable.
 *
 * @param index log index of the hold
 * @param version what must stay equal until the hold is released
 * @param stores the stores at that index, by collection id
 */
public record PinnedState(long index, Version version, Map<Integer, Store> stores) {
    /**
     * Differs between two log indexes if a backup could tell their states apart. Comparable only within one replica.
     *
     * @param lastWriteIndex log index of the last client write
     * @param catalogRevision revision of the group's catalog
     * @param ownershipVersion changes when the group gains or loses a shard
     * @param shards the readable shards, which must not be modified; the stores may also hold rows of others
     */
    public record Version(long lastWriteIndex, long catalogRevision, long ownershipVersion, BitSet shards) {}

    /**
     * One collection.
     *
     * @param collection its definition and store at that index
     * @param begin begins a view of that store at the pinned state
     */
    public record Store(Collection collection, Consumer<StoreView> begin) {
        /** Returns the store, which may since have been dropped or replaced. */
        public CollectionStore store() {
            return collection.store();
        }
    }

    static PinnedState capture(long index, Version version, List<Collection> collections) {
        Map<Integer, Store> stores = new HashMap<>();
        for (Collection collection : collections) {
            stores.put(collection.id(), new Store(collection, collection.store().captureState()));
        }
        return new PinnedState(index, version, Map.copyOf(stores));
    }

    boolean uses(Collection collection) {
        Store pinned = stores.get(collection.id());
        return pinned != null && pinned.store().equals(collection.store());
    }
}
