package io.grape.simulation.node;

import io.grape.store.state.StateMachine;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.StoreFactory;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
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
        Map<Integer, CollectionStore> stores = stateMachine.stores().byId();
        out.putInt(offset, stores.size());
        offset += Integer.BYTES;
        for (Map.Entry<Integer, CollectionStore> entry : stores.entrySet()) {
            out.putInt(offset, entry.getKey());
            offset = saveStore(entry.getValue(), out, offset + Integer.BYTES);
        }
        byte[] bytes = new byte[offset];
        out.getBytes(0, bytes);
        return bytes;
    }

    static void load(StateMachine stateMachine, SimSnapshotStore.Snapshot snapshot, StoreFactory factory) {
        UnsafeBuffer in = new UnsafeBuffer(snapshot.bytes());
        byte[] state = new byte[in.getInt(0)];
        in.getBytes(Integer.BYTES, state);
        int offset = Integer.BYTES + state.length;
        int collections = in.getInt(offset);
        offset += Integer.BYTES;
        Map<Integer, CollectionStore> stores = new HashMap<>();
        for (int i = 0; i < collections; i++) {
            int id = in.getInt(offset);
            CollectionStore store = factory.create(id, List.of());
            offset = loadStore(store, in, offset + Integer.BYTES);
            stores.put(id, store);
        }
        stateMachine.load(snapshot.index(), state, stores);
    }

    /** Serializes the columns and points, and returns the end offset. */
    private static int saveStore(CollectionStore store, MutableDirectBuffer out, int offset) {
        StoreView view = store.writerView();
        byte[] manifest = StoreManifest.empty(
                        new StoreManifest.Sizes(1 << 10, 1 << 10, Integer.MAX_VALUE), view.columns(), 0)
                .encode();
        int[] rows = IntStream.range(0, view.rowCount()).filter(view::isLive).toArray();
        out.putInt(offset, manifest.length);
        out.putInt(offset + 4, rows.length);
        out.putBytes(offset + 8, manifest);
        int position = offset + 8 + manifest.length;
        for (int row : rows) {
            position += view.read(row, new Row()).encode(out, position);
        }
        return position;
    }

    /** Loads the output of {@link #saveStore} into an empty store, and returns the end offset. */
    private static int loadStore(CollectionStore store, DirectBuffer in, int offset) {
        byte[] manifest = new byte[in.getInt(offset)];
        in.getBytes(offset + 8, manifest);
        store.setColumns(StoreManifest.decode(manifest, Path.of("snapshot")).columns().stream()
                .map(StoreManifest.ColumnState::column)
                .toList());
        int position = offset + 8 + manifest.length;
        Row row = new Row();
        for (int count = in.getInt(offset + 4); count > 0; count--) {
            if (!row.decode(in, position, in.capacity() - position)) {
                throw new IllegalStateException("the snapshot has a corrupt row at offset " + position);
            }
            store.put(row);
            position += row.encodedLength();
        }
        store.publish();
        return position;
    }
}
