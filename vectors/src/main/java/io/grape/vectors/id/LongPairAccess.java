package io.grape.vectors.id;

import net.openhft.chronicle.algo.hashing.LongHashFunction;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.RandomDataInput;
import net.openhft.chronicle.bytes.RandomDataOutput;
import net.openhft.chronicle.hash.AbstractData;
import net.openhft.chronicle.hash.Data;
import net.openhft.chronicle.hash.serialization.DataAccess;
import net.openhft.chronicle.wire.WireIn;
import net.openhft.chronicle.wire.WireOut;
import org.jspecify.annotations.Nullable;

/**
 * Chronicle Map accessor for objects stored as two longs. It hashes, compares and writes the longs directly, because
 * serializing to a buffer first would double the cost of a put.
 *
 * <p>Not thread-safe. Chronicle Map creates a copy for each thread's context.
 */
@SuppressWarnings("rawtypes") // Chronicle's API uses raw types
abstract class LongPairAccess<T> extends AbstractData<T> implements DataAccess<T> {
    static final int BYTES = 2 * Long.BYTES;

    private long[] longs = new long[2];
    private @Nullable BytesStore<?, ?> serialized;
    private @Nullable T instance;

    /** Binds this accessor to the object passed to {@link #getData}. */
    final Data<T> set(T object, long first, long second) {
        instance = object;
        longs[0] = first;
        longs[1] = second;
        return this;
    }

    @Override
    public final long hash(LongHashFunction function) {
        return function.hashLongs(longs);
    }

    @Override
    public final boolean equivalent(RandomDataInput source, long offset) {
        return source.readLong(offset) == longs[0] && source.readLong(offset + Long.BYTES) == longs[1];
    }

    @Override
    public final void writeTo(RandomDataOutput target, long offset) {
        target.writeLong(offset, longs[0]);
        target.writeLong(offset + Long.BYTES, longs[1]);
    }

    @Override
    public final RandomDataInput bytes() {
        BytesStore<?, ?> store = serialized;
        if (store == null) {
            store = BytesStore.wrap(new byte[BYTES]);
            serialized = store;
        }
        writeTo(store, 0);
        return store;
    }

    @Override
    public final long offset() {
        return 0;
    }

    @Override
    public final long size() {
        return BYTES;
    }

    @Override
    public final T get() {
        T object = instance;
        if (object == null) {
            throw new IllegalStateException("no object is bound; call getData first");
        }
        return object;
    }

    @Override
    public final void uninit() {
        instance = null;
    }

    /** Initializes a deserialized instance. The map file stores only the class name. */
    @Override
    public final void readMarshallable(WireIn wire) {
        longs = new long[2];
    }

    @Override
    public final void writeMarshallable(WireOut wire) {
        // No state.
    }
}
