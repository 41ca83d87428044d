package io.grape.store.migration;

import io.grape.platform.HotPath;
import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.RowDigest;
import io.grape.shards.migration.group.StagingArea;
import io.grape.store.state.Collection;
import io.grape.store.state.GroupRows;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stages incoming shards on the heap, where searches, lookups and counts cannot see them. Staged rows are part of the
 * group's saved state. This is affordable because a shard is small, by default about a thousandth of the data.
 *
 * <p>Confined to the apply thread unless noted otherwise.
 */
public final class StagedShards implements StagingArea {
    private static final UnsafeBuffer EMPTY_BUFFER = new UnsafeBuffer(new byte[0]);

    private final ShardRows shardRows;
    private final TreeMap<Integer, StagedCopy> copies = new TreeMap<>();
    /** Partial digests of published shards that await verification. They cover the data not written to a store. */
    private final Map<Integer, RowDigest> publishedDigests = new HashMap<>();

    private @Nullable GroupRows rows;
    private long index;
    /** Total size of the chunks received for all staged shards. */
    private volatile long bytes;

    /** The staged rows and deduplication windows of one shard. */
    private static final class StagedCopy {
        final long migrationId;
        final TreeMap<Key, Row> rows = new TreeMap<>();
        final TreeMap<Long, byte[]> clients = new TreeMap<>();
        long bytes;

        StagedCopy(long migrationId) {
            this.migrationId = migrationId;
        }
    }

    private record Key(int collectionId, long idHigh, long idLow) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int byCollection = Integer.compare(collectionId, other.collectionId);
            int byHigh = Long.compare(idHigh, other.idHigh);
            int byId = byHigh != 0 ? byHigh : Long.compare(idLow, other.idLow);
            return byCollection != 0 ? byCollection : byId;
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Row(long version, byte[] vector, byte[] payload) {}

    /** @param shardRows finds a shard's rows in stores */
    public StagedShards(ShardRows shardRows) {
        this.shardRows = shardRows;
    }

    /** Binds this object to the group's points and deduplication state. Call once. */
    public void bind(GroupRows groupRows) {
        rows = groupRows;
    }

    /** Sets the index of the entry being applied. */
    public void setEntryIndex(long entryIndex) {
        index = entryIndex;
    }

    private GroupRows rows() {
        GroupRows bound = rows;
        if (bound == null) {
            throw new IllegalStateException("bind() has not been called");
        }
        return bound;
    }

    private StagedCopy requireCopy(int shard, long migrationId) {
        StagedCopy copy = copies.get(shard);
        if (copy == null || copy.migrationId != migrationId) {
            throw new IllegalStateException("shard " + shard + " has no staged copy for migration " + migrationId);
        }
        return copy;
    }

    /** Returns the total size of the staged chunks, including rows received more than once. Thread-safe. */
    @HotPath
    public long bytes() {
        return bytes;
    }

    /** Returns the maximum number of points of the given dimension that fit in {@code bytes} of staged data. */
    public static long maxPoints(long bytes, int dimension) {
        return bytes / (ChunkRows.HEADER_BYTES + (long) dimension * Float.BYTES);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void addBytes(long delta) {
        bytes += delta;
    }

    private void remove(int shard) {
        StagedCopy removed = copies.remove(shard);
        addBytes(removed == null ? 0 : -removed.bytes);
    }

    @Override
    public void begin(int shard, long migrationId) {
        remove(shard);
        copies.put(shard, new StagedCopy(migrationId));
    }

    @Override
    public void applyChunk(int shard, long migrationId, DirectBuffer chunk, int offset, int length) {
        StagedCopy copy = requireCopy(shard, migrationId);
        copy.bytes += length;
        addBytes(length);
        ChunkRows.forEach(chunk, offset, length, (entry, buffer, position) -> {
            Key key = new Key(entry.collectionId(), entry.idHigh(), entry.idLow());
            byte[] payload = new byte[entry.payloadBytes()];
            buffer.getBytes(position + entry.vectorBytes(), payload);
            switch (entry.kind()) {
                case ChunkRows.ROW -> {
                    byte[] vector = new byte[entry.vectorBytes()];
                    buffer.getBytes(position, vector);
                    copy.rows.put(key, new Row(entry.version(), vector, payload));
                }
                case ChunkRows.DELETED -> copy.rows.remove(key);
                case ChunkRows.CLIENT -> copy.clients.put(entry.idLow(), payload);
                default -> throw new IllegalStateException("unknown chunk entry kind: " + entry.kind());
            }
        });
    }

    @Override
    public ContentDigest digest(int shard, long migrationId) {
        StagedCopy copy = requireCopy(shard, migrationId);
        RowDigest digest = new RowDigest();
        copy.rows.forEach((key, row) -> add(key, row, digest));
        addClients(copy.clients, digest);
        return digest.digest();
    }

    private static void add(Key key, Row row, RowDigest target) {
        target.beginRow(key.collectionId(), key.idHigh(), key.idLow(), row.version())
                .update(new UnsafeBuffer(row.vector()), 0, row.vector().length)
                .update(new UnsafeBuffer(row.payload()), 0, row.payload().length)
                .add();
    }

    /** Adds deduplication windows to a digest. */
    public static void addClients(SortedMap<Long, byte[]> clients, RowDigest target) {
        clients.forEach((clientId, window) -> target.beginRow(0, 0, clientId, 0)
                .update(EMPTY_BUFFER, 0, 0)
                .update(new UnsafeBuffer(window), 0, window.length)
                .add());
    }

    @Override
    public void publish(int shard, long migrationId) {
        StagedCopy copy = requireCopy(shard, migrationId);
        RowDigest digest = new RowDigest();
        copy.rows.forEach((key, row) -> {
            Collection collection = rows().catalog().byId(key.collectionId());
            if (collection == null) {
                // The collection was dropped after the seal. Discard the row, but include it in the digest to match the
                // source.
                add(key, row, digest);
            } else if (row.vector().length == collection.dimension() * Float.BYTES) {
                collection
                        .store()
                        .put(new io.grape.vectors.model.Row()
                                .reset(key.idHigh(), key.idLow(), row.version())
                                .putDense(
                                        Objects.requireNonNull(collection.defaultColumn()),
                                        new UnsafeBuffer(row.vector()),
                                        0)
                                .putPayload(row.payload()));
                collection.store().publish();
            }
        });
        copy.clients.forEach((clientId, window) ->
                rows().mergeClient(clientId, ByteBuffer.wrap(window).order(ByteOrder.LITTLE_ENDIAN), index));
        remove(shard);
        addClients(copy.clients, digest);
        publishedDigests.put(shard, digest);
    }

    @Override
    public Map<Integer, ContentDigest> drainPublishedDigests() {
        shardRows.digest(rows().catalog(), publishedDigests);
        Map<Integer, ContentDigest> digests = new HashMap<>();
        publishedDigests.forEach((shard, digest) -> digests.put(shard, digest.digest()));
        publishedDigests.clear();
        return digests;
    }

    @Override
    public void discard(int shard, long migrationId) {
        remove(shard);
    }

    /** Serializes the staged shards deterministically. */
    public byte[] encode() {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
        int[] position = {putInt(buffer, 0, copies.size())};
        ChunkRows entries = new ChunkRows();
        copies.forEach((shard, copy) -> {
            entries.clear();
            copy.rows.forEach((key, row) -> entries.put(
                    new ChunkRows.Entry(
                            ChunkRows.ROW,
                            key.collectionId(),
                            key.idHigh(),
                            key.idLow(),
                            row.version(),
                            row.vector().length,
                            row.payload().length),
                    new UnsafeBuffer(row.vector()),
                    new UnsafeBuffer(row.payload())));
            copy.clients.forEach((clientId, window) -> putClient(entries, clientId, window));
            position[0] = putInt(buffer, position[0], shard);
            buffer.putLong(position[0], copy.migrationId, ByteOrder.LITTLE_ENDIAN);
            position[0] = putInt(buffer, position[0] + Long.BYTES, entries.length());
            buffer.putBytes(position[0], entries.buffer(), 0, entries.length());
            position[0] += entries.length();
        });
        byte[] bytes = new byte[position[0]];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    static void putClient(ChunkRows target, long clientId, byte[] window) {
        target.put(
                new ChunkRows.Entry(ChunkRows.CLIENT, 0, 0, clientId, 0, 0, window.length),
                EMPTY_BUFFER,
                new UnsafeBuffer(window));
    }

    /** Replaces the staged shards with the output of {@link #encode}. */
    public void decode(DirectBuffer state, int offset, int length) {
        copies.clear();
        bytes = 0;
        int count = new ByteCursor(state, offset, length).getInt();
        int position = offset + Integer.BYTES;
        for (int i = 0; i < count; i++) {
            int shard = state.getInt(position, ByteOrder.LITTLE_ENDIAN);
            long migrationId = state.getLong(position + 4, ByteOrder.LITTLE_ENDIAN);
            int bytes = state.getInt(position + 12, ByteOrder.LITTLE_ENDIAN);
            begin(shard, migrationId);
            applyChunk(shard, migrationId, state, position + 16, bytes);
            position += 16 + bytes;
        }
    }

    private static int putInt(ExpandableArrayBuffer buffer, int position, int value) {
        buffer.putInt(position, value, ByteOrder.LITTLE_ENDIAN);
        return position + Integer.BYTES;
    }
}
