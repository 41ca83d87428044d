package io.grape.store.storage;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The stores to which outgoing shards spill their changes during a migration. They are ordinary stores without vector columns, so checkpoints,
 * snapshots and recoveries include them. Their ids count down from -1, to differ from those of collections.
 *
 * <pre>
 * Trailer of the saved state, little-endian
 * size  field   meaning
 *  4*n  ids     ids of the open stores, ascending
 *    4  n       number of open stores
 *    4  lastId  id of the most recently created store, or 0
 * </pre>
 *
 * <p>Confined to the apply thread, except for {@link #all}.
 */
public final class SpillStores {
    private final Map<Integer, CollectionStore> stores = new ConcurrentSkipListMap<>();
    private final StoreFactory factory;
    private final Supplier<StoreDisposal> disposal;
    private int lastId;

    /** Creates an empty set. */
    public SpillStores(StoreFactory factory, Supplier<StoreDisposal> disposal) {
        this.factory = factory;
        this.disposal = disposal;
    }

    /** Returns whether a store id belongs to a spill store. */
    public static boolean isSpill(int storeId) {
        return storeId < 0;
    }

    /** Reads the id of the most recently created store from the output of {@code StateMachine.save}. */
    public static int lastId(byte[] state) {
        return intFromEnd(state, 1);
    }

    /** Returns the open stores by ascending id. Thread-safe. */
    public Map<Integer, CollectionStore> all() {
        return Collections.unmodifiableMap(stores);
    }

    /** Returns an open store. */
    public CollectionStore get(int id) {
        return Objects.requireNonNull(stores.get(id), "spill store");
    }

    /** Creates an empty store and returns its id. */
    public int create() {
        lastId--;
        stores.put(lastId, factory.create(lastId, List.of()));
        return lastId;
    }

    /** Closes a store. The next checkpoint deletes its files. */
    public void discard(int id) {
        CollectionStore store = get(id);
        disposal.get().beforeDiscard(store);
        stores.remove(id);
        disposal.get().discard(store);
    }

    /** Returns a copy of a saved state with the trailer added. */
    public byte[] appendTo(byte[] state) {
        ByteBuffer out = ByteBuffer.allocate(state.length + (stores.size() + 2) * Integer.BYTES);
        out.order(ByteOrder.LITTLE_ENDIAN).put(state);
        stores.keySet().forEach(out::putInt);
        return out.putInt(stores.size()).putInt(lastId).array();
    }

    /** Replaces the stores with those in the trailer of a saved state. */
    public void load(byte[] state, IntFunction<CollectionStore> storesById) {
        List.copyOf(stores.keySet()).forEach(this::discard);
        lastId = lastId(state);
        for (int i = intFromEnd(state, 2); i > 0; i--) {
            int id = intFromEnd(state, 2 + i);
            stores.put(id, storesById.apply(id));
        }
    }

    private static int intFromEnd(byte[] state, int number) {
        return ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN).getInt(state.length - number * Integer.BYTES);
    }
}
