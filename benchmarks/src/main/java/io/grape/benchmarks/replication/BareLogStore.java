package io.grape.benchmarks.replication;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.grape.testbed.process.Directories;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.agrona.ExpandableDirectByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores each entry of a {@link BareLogMember} as a point. An entry starts with its length and the point id, both
 * little-endian int32, and the whole entry is the vector. A full store is discarded instead of compacted. Not
 * thread-safe.
 */
final class BareLogStore implements AutoCloseable {
    static final int HEADER_BYTES = 2 * Integer.BYTES;

    private static final long MAX_STORE_BYTES = 256L << 20;

    private final Path directory;
    private final ExpandableDirectByteBuffer pending = new ExpandableDirectByteBuffer();
    private final Row row = new Row();
    private int pendingBytes;
    private @Nullable PointStore store;
    private long version;

    BareLogStore(Path directory) {
        this.directory = directory;
    }

    /** Writes the header of an entry that fills the buffer. */
    static ByteBuffer encode(ByteBuffer entry, int id) {
        return entry.order(LITTLE_ENDIAN).putInt(0, entry.capacity()).putInt(Integer.BYTES, id);
    }

    /** Applies the bytes from the start of the buffer to its limit, which may be in the middle of an entry. */
    void apply(ByteBuffer batch) throws IOException {
        pending.putBytes(pendingBytes, batch, 0, batch.limit());
        int end = pendingBytes + batch.limit();
        int offset = 0;
        while (end - offset >= HEADER_BYTES && end - offset >= pending.getInt(offset, LITTLE_ENDIAN)) {
            int length = pending.getInt(offset, LITTLE_ENDIAN);
            int id = pending.getInt(offset + Integer.BYTES, LITTLE_ENDIAN);
            PointStore target = storeFor(length);
            target.put(row.reset(0, id, ++version).putDense(target.columns().getFirst(), pending, offset));
            target.publishInBulk();
            offset += length;
        }
        pendingBytes = end - offset;
        pending.putBytes(0, pending, offset, pendingBytes);
    }

    /** Returns the store for entries of the given size, replacing the current one if necessary. */
    PointStore storeFor(int entryBytes) throws IOException {
        if (store == null
                || store.columns().getFirst().vectorBytes() != entryBytes
                || store.rowCount() * entryBytes >= MAX_STORE_BYTES) {
            close();
            List<Column> columns = List.of(Column.dense(0, entryBytes / Float.BYTES, Metric.DOT));
            store = PointStore.create(
                    PointStoreConfig.of(Directories.recreate(directory), columns, Long.MAX_VALUE / 2));
        }
        return store;
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
    }
}
