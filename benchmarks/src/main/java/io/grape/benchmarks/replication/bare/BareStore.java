package io.grape.benchmarks.replication.bare;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.grape.benchmarks.cluster.Directories;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.agrona.ExpandableDirectByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The least that a member has to do to keep points: each entry of its log is upserted into a store like a node's, and is the point's vector.
 *
 * <pre>
 * Entry, little-endian
 * offset  size  field   meaning
 *      0     4  length  bytes of the entry, a multiple of 4
 *      4     4  id      of the point; small, so that it is a finite float32 too
 *      8        rest    finite float32
 * </pre>
 *
 * <p>No checkpoint forces or reads the store, and what lives is never copied: a store that has grown to {@link #MOST_BYTES}, or is of another
 * dimension, is thrown away. One thread.
 */
public final class BareStore implements BareMember.State, AutoCloseable {
    /** Of an entry. */
    public static final int LEAST_BYTES = 2 * Integer.BYTES;

    /** Of vectors in one store, which is when a node gives back the room of dead rows at the latest. */
    static final long MOST_BYTES = 256L << 20;

    private static final int ID_OFFSET = Integer.BYTES;

    private final Path directory;
    private final ExpandableDirectByteBuffer pending = new ExpandableDirectByteBuffer();
    private int pendingBytes;
    private @Nullable PointStore store;
    private long version;

    /** @param directory of its own, which it empties */
    public BareStore(Path directory) {
        this.directory = directory;
    }

    /** Makes the entry of a point out of a buffer of zeros. */
    public static ByteBuffer entry(ByteBuffer zeros, int id) {
        return zeros.order(LITTLE_ENDIAN).putInt(0, zeros.capacity()).putInt(ID_OFFSET, id);
    }

    @Override
    public void apply(ByteBuffer batch) throws IOException {
        pending.putBytes(pendingBytes, batch, 0, batch.limit());
        int end = pendingBytes + batch.limit();
        int at = 0;
        while (end - at >= LEAST_BYTES && end - at >= pending.getInt(at, LITTLE_ENDIAN)) {
            int length = pending.getInt(at, LITTLE_ENDIAN);
            int id = pending.getInt(at + ID_OFFSET, LITTLE_ENDIAN);
            storeFor(length).upsert(0, id, ++version, pending, at, pending, 0, 0);
            at += length;
        }
        // A batch ends anywhere within an entry.
        pendingBytes = end - at;
        pending.putBytes(0, pending, at, pendingBytes);
    }

    private PointStore storeFor(int vectorBytes) throws IOException {
        PointStore open = store;
        if (open != null && open.shape().vectorBytes() == vectorBytes && open.rowCount() * vectorBytes < MOST_BYTES) {
            return open;
        }
        close();
        VectorShape shape = new VectorShape(vectorBytes / Float.BYTES, Metric.DOT);
        PointStore made = PointStore.open(PointStoreConfig.of(Directories.fresh(directory), shape, Long.MAX_VALUE));
        store = made;
        return made;
    }

    /** Returns the store as it is now, or null before the first entry. */
    @Nullable
    PointStore points() {
        return store;
    }

    @Override
    public void close() {
        if (store != null) {
            store.beginDiscard().run();
            store = null;
        }
    }
}
