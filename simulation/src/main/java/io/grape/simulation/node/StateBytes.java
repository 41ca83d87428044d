package io.grape.simulation.node;

import io.grape.store.state.Collection;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.NoStore;
import io.grape.store.state.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Serializes a simulated replica: the state machine's saved state, followed by the points of each collection. */
final class StateBytes {
    private StateBytes() {}

    static byte[] save(StateMachine machine) {
        ExpandableArrayBuffer out = new ExpandableArrayBuffer(1024);
        byte[] state = machine.save();
        out.putInt(0, state.length);
        out.putBytes(Integer.BYTES, state);
        int at = Integer.BYTES + state.length;
        // The metadata group has catalog entries but stores no points.
        List<Collection> collections = machine.catalog().all().stream()
                .filter(collection -> !(collection.store() instanceof NoStore))
                .toList();
        out.putInt(at, collections.size());
        at += Integer.BYTES;
        for (Collection collection : collections) {
            if (!(collection.store() instanceof MemoryStore points)) {
                throw new IllegalStateException("collection " + collection.id() + " does not use an in-memory store");
            }
            out.putInt(at, collection.id());
            at = points.save(out, at + Integer.BYTES);
        }
        byte[] bytes = new byte[at];
        out.getBytes(0, bytes);
        return bytes;
    }

    static void load(StateMachine machine, long index, byte[] bytes) {
        UnsafeBuffer in = new UnsafeBuffer(bytes);
        byte[] state = new byte[in.getInt(0)];
        in.getBytes(Integer.BYTES, state);
        int at = Integer.BYTES + state.length;
        int collections = in.getInt(at);
        at += Integer.BYTES;
        Map<Integer, CollectionStore> stores = new HashMap<>();
        for (int i = 0; i < collections; i++) {
            int id = in.getInt(at);
            MemoryStore store = MemoryStore.empty(in, at + Integer.BYTES);
            at = store.load(in, at + Integer.BYTES);
            stores.put(id, store);
        }
        machine.load(index, state, id -> stores.getOrDefault(id, NoStore.INSTANCE));
    }
}
