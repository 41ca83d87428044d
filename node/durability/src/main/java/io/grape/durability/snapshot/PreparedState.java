package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.store.storage.CollectionStore;
import java.util.Map;

/**
 * A received snapshot that is ready to replace the current state.
 *
 * @param manifest the manifest, with local directory names
 * @param stores the open stores, by collection id
 */
public record PreparedState(CheckpointManifest manifest, Map<Integer, CollectionStore> stores) {
    /** Discards the stores. */
    public void close() {
        stores.values().forEach(CollectionStore::discard);
    }
}
