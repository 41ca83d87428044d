package io.grape.store.checkpoint;

import io.grape.store.state.CollectionStore;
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
