package io.grape.store.migration;

import io.grape.platform.HotPath;
import io.grape.shards.migration.Bytes;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.RowDigest;
import io.grape.shards.migration.group.Staging;
import io.grape.store.state.Collection;
import io.grape.store.state.GroupRows;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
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
public final class StagedShards implements Staging {
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final ShardRows shardRows;
    private final TreeMap<Integer, Copy> copies = new TreeMap<>();
    /** Partial digests of published shards that await verification. They cover the data not written to a store. */
    private final Map<Integer, RowDigest> published = new HashMap<>();

    private @Nullable GroupRows rows;
    private long index;
    /** Total size of the chunks received for all staged shards. */
    private volatile long bytes;

    /** The staged rows and deduplication windows of one shard. */
    private static final class Copy {
        final long migrationId;
        final TreeMap<Key, Row> rows = new TreeMap<>();
        final TreeMap<Long, byte[]> clients = new TreeMap<>();
        long bytes;

        Copy(long migrationId) {
            this.migrationId = migrationId;
        }
    }

    private record Key(int collectionId, long idMost, long idLeast) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int byCollection = Integer.compare(collectionId, other.collectionId);
            int byMost = Long.compare(idMost, other.idMost);
            int byId = byMost != 0 ? byMost : Long.compare(idLeast, other.idLeast);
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
    public void at(long entryIndex) {
        index = entryIndex;
    }

    private GroupRows rows() {
        GroupRows bound = rows;
        if (bound == null) {
            throw new IllegalStateException("bind() has not been called");
        }
        return bound;
    }

    private Copy copy(int shard, long migrationId) {
        Copy copy = copies.get(shard);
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
    public static long mostPoints(long bytes, int dimension) {
        return bytes / (ChunkRows.HEADER_BYTES + (long) dimension * Float.BYTES);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void changeBytes(long by) {
        bytes += by;
    }

    private void remove(int shard) {
        Copy gone = copies.remove(shard);
        changeBytes(gone == null ? 0 : -gone.bytes);
    }

    @Override
    public void begin(int shard, long migrationId) {
        remove(shard);
        copies.put(shard, new Copy(migrationId));
    }

    @Override
    public void take(int shard, long migrationId, DirectBuffer chunk, int offset, int length) {
        Copy copy = copy(shard, migrationId);
        copy.bytes += length;
        changeBytes(length);
        ChunkRows.forEach(chunk, offset, length, (entry, buffer, at) -> {
            Key key = new Key(entry.collectionId(), entry.idMost(), entry.idLeast());
            byte[] payload = new byte[entry.payloadBytes()];
            buffer.getBytes(at + entry.vectorBytes(), payload);
            switch (entry.kind()) {
                case ChunkRows.ROW -> {
                    byte[] vector = new byte[entry.vectorBytes()];
                    buffer.getBytes(at, vector);
                    copy.rows.put(key, new Row(entry.version(), vector, payload));
                }
                case ChunkRows.DELETED -> copy.rows.remove(key);
                case ChunkRows.CLIENT -> copy.clients.put(entry.idLeast(), payload);
                default -> throw new IllegalStateException("unknown chunk entry kind: " + entry.kind());
            }
        });
    }

    @Override
    public ContentDigest digest(int shard, long migrationId) {
        Copy copy = copy(shard, migrationId);
        RowDigest digest = new RowDigest();
        copy.rows.forEach((key, row) -> add(key, row, digest));
        addClients(copy.clients, digest);
        return digest.digest();
    }

    private static void add(Key key, Row row, RowDigest into) {
        into.row(key.collectionId(), key.idMost(), key.idLeast(), row.version())
                .bytes(new UnsafeBuffer(row.vector()), 0, row.vector().length)
                .bytes(new UnsafeBuffer(row.payload()), 0, row.payload().length)
                .add();
    }

    /** Adds deduplication windows to a digest. */
    public static void addClients(SortedMap<Long, byte[]> clients, RowDigest into) {
        clients.forEach((clientId, window) -> into.row(0, 0, clientId, 0)
                .bytes(NOTHING, 0, 0)
                .bytes(new UnsafeBuffer(window), 0, window.length)
                .add());
    }

    @Override
    public void publish(int shard, long migrationId) {
        Copy copy = copy(shard, migrationId);
        RowDigest digest = new RowDigest();
        copy.rows.forEach((key, row) -> {
            Collection collection = rows().catalog().byId(key.collectionId());
            if (collection == null) {
                // The collection was dropped after the seal. Discard the row, but include it in the digest to match the
                // source.
                add(key, row, digest);
            } else if (row.vector().length == collection.dimension() * Float.BYTES) {
                UnsafeBuffer payload = new UnsafeBuffer(row.payload());
                collection
                        .store()
                        .upsert(
                                key.idMost(),
                                key.idLeast(),
                                row.version(),
                                new UnsafeBuffer(row.vector()),
                                0,
                                payload,
                                0,
                                payload.capacity());
            }
        });
        copy.clients.forEach((clientId, window) ->
                rows().mergeClient(clientId, ByteBuffer.wrap(window).order(ByteOrder.LITTLE_ENDIAN), index));
        remove(shard);
        addClients(copy.clients, digest);
        published.put(shard, digest);
    }

    @Override
    public Map<Integer, ContentDigest> published() {
        shardRows.digest(rows().catalog(), published);
        Map<Integer, ContentDigest> digests = new HashMap<>();
        published.forEach((shard, digest) -> digests.put(shard, digest.digest()));
        published.clear();
        return digests;
    }

    @Override
    public void discard(int shard, long migrationId) {
        remove(shard);
    }

    /** Serializes the staged shards deterministically. */
    public byte[] encode() {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
        int[] at = {putInt(buffer, 0, copies.size())};
        ChunkRows entries = new ChunkRows();
        copies.forEach((shard, copy) -> {
            entries.clear();
            copy.rows.forEach((key, row) -> entries.put(
                    new ChunkRows.Entry(
                            ChunkRows.ROW,
                            key.collectionId(),
                            key.idMost(),
                            key.idLeast(),
                            row.version(),
                            row.vector().length,
                            row.payload().length),
                    new UnsafeBuffer(row.vector()),
                    new UnsafeBuffer(row.payload())));
            copy.clients.forEach((clientId, window) -> putClient(entries, clientId, window));
            at[0] = putInt(buffer, at[0], shard);
            buffer.putLong(at[0], copy.migrationId, ByteOrder.LITTLE_ENDIAN);
            at[0] = putInt(buffer, at[0] + Long.BYTES, entries.length());
            buffer.putBytes(at[0], entries.buffer(), 0, entries.length());
            at[0] += entries.length();
        });
        byte[] bytes = new byte[at[0]];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    static void putClient(ChunkRows into, long clientId, byte[] window) {
        into.put(
                new ChunkRows.Entry(ChunkRows.CLIENT, 0, 0, clientId, 0, 0, window.length),
                NOTHING,
                new UnsafeBuffer(window));
    }

    /** Replaces the staged shards with the output of {@link #encode}. */
    public void decode(DirectBuffer state, int offset, int length) {
        copies.clear();
        bytes = 0;
        int count = new Bytes(state, offset, length).getInt();
        int at = offset + Integer.BYTES;
        for (int i = 0; i < count; i++) {
            int shard = state.getInt(at, ByteOrder.LITTLE_ENDIAN);
            long migrationId = state.getLong(at + 4, ByteOrder.LITTLE_ENDIAN);
            int bytes = state.getInt(at + 12, ByteOrder.LITTLE_ENDIAN);
            begin(shard, migrationId);
            take(shard, migrationId, state, at + 16, bytes);
            at += 16 + bytes;
        }
    }

    private static int putInt(ExpandableArrayBuffer buffer, int at, int value) {
        buffer.putInt(at, value, ByteOrder.LITTLE_ENDIAN);
        return at + Integer.BYTES;
    }
}
