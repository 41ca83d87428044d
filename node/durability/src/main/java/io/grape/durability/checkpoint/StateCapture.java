package io.grape.durability.checkpoint;

import io.grape.store.catalog.Collection;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.PointStore;
import io.grape.vectors.segment.StoreManifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A group's state, captured between entries on the apply thread without file I/O.
 *
 * @param groupId group id
 * @param index last included log index
 * @param term term of that entry
 * @param membership encoded membership as of the index
 * @param state serialized catalog and deduplication state
 * @param stores store sections, without checksums
 */
@SuppressWarnings("ArrayRecordComponent") // never modified
public record StateCapture(
        int groupId, long index, long term, byte[] membership, byte[] state, List<StoreSection> stores) {
    /** Captures the current state. Apply thread only. */
    static StateCapture of(StateMachine machine, int groupId, long index, long term, byte[] membership) {
        List<StoreSection> sections = new ArrayList<>();
        for (Map.Entry<Integer, CollectionStore> entry : machine.stores().byId().entrySet()) {
            PointStore store = MappedStore.of(entry.getValue()).points();
            StoreManifest manifest = store.captureManifest(index);
            sections.add(new StoreSection(
                    entry.getKey(), StoreSection.installedAt(store.directory()), manifest, new int[0][]));
        }
        // Checkpoint the graphs too, to limit reindexing after a crash. They need not match this index exactly.
        requestIndexCheckpoints(machine);
        return new StateCapture(groupId, index, term, membership, machine.save(), sections);
    }

    /** Requests that the index builder make all changed graphs durable. */
    static void requestIndexCheckpoints(StateMachine machine) {
        for (Collection collection : machine.stores().collections().allIncludingDropped()) {
            MappedStore.of(collection.store()).collection().requestIndexCheckpoint();
        }
    }
}
