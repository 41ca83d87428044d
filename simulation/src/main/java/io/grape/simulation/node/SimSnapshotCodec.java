package io.grape.simulation.node;

import io.grape.store.state.CollectionStore;
import io.grape.store.state.PlaceholderStore;
import io.grape.store.state.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Serializes a simulated replica: the state machine's saved state, followed by the points of each collection. */
final class SimSnapshotCodec {
    private SimSnapshotCodec() {}

    static byte[] save(StateMachine stateMachine) {
        ExpandableArrayBuffer out = new ExpandableArrayBuffer(1024);
        byte[] state = stateMachine.save();
        out.putInt(0, state.length);
        out.putBytes(Integer.BYTES, state);
        int offset = Integer.BYTES + state.length;
        // The metadata group has catalog entries but stores no points.
        Map<Integer, CollectionStore> stores = stateMachine.storesById();
        stores.values().removeIf(PlaceholderStore.class::isInstance);
        out.putInt(offset, stores.size());
        offset += Integer.BYTES;
        for (Map.Entry<Integer, CollectionStore> entry : stores.entrySet()) {
            if (!(entry.getValue() instanceof MemoryStore points)) {
                throw new IllegalStateException("collection " + entry.getKey() + " does not use an in-memory store");
            }
            out.putInt(offset, entry.getKey());
            offset = points.save(out, offset + Integer.BYTES);
        }
        byte[] bytes = new byte[offset];
        out.getBytes(0, bytes);
        return bytes;
    }

    static void load(StateMachine stateMachine, long index, byte[] bytes) {
        UnsafeBuffer in = new UnsafeBuffer(bytes);
        byte[] state = new byte[in.getInt(0)];
        in.getBytes(Integer.BYTES, state);
        int offset = Integer.BYTES + state.length;
        int collections = in.getInt(offset);
        offset += Integer.BYTES;
        Map<Integer, CollectionStore> stores = new HashMap<>();
        for (int i = 0; i < collections; i++) {
            int id = in.getInt(offset);
            MemoryStore store = new MemoryStore(List.of());
            offset = store.load(in, offset + Integer.BYTES);
            stores.put(id, store);
        }
        stateMachine.load(index, state, id -> stores.getOrDefault(id, PlaceholderStore.INSTANCE));
    }
}
