package io.grape.store.snapshot;

import io.grape.store.checkpoint.CheckpointManifest;
import io.grape.store.storage.CollectionStore;
import java.util.Map;

/**
 * A received snapshot that is ready to replace the current state.
 *
 * @param manifest the manifest, with local directory names
 * @param stores the open stores, by collection id
 */
record PreparedState(CheckpointManifest manifest, Map<Integer, CollectionStore> stores) {
    void close() {
        stores.values().forEach(CollectionStore::discard);
    }
}
