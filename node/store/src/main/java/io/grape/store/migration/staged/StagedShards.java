package io.grape.store.migration.staged;

import io.grape.platform.HotPath;
import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.group.StagingArea;
import io.grape.store.catalog.Collection;
import io.grape.store.migration.GroupRows;
import io.grape.store.migration.SealedState;
import io.grape.store.migration.ShardDigest;
import io.grape.store.state.EntryTask;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.StoreView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stages incoming shards in files, where reads cannot see them, and installs them in the collections.
 *
 * <p>Concurrent migrations share a staging store, because creating one costs more than copying a small shard. A store
 * is discarded with its last copy.
 *
 * <pre>
 * Staged shards v2, little-endian
 * size  field        meaning
 *    4  lastNumber   number of the most recent copy
 *    4  sharedStore  id of the store for new copies, or 0
 *    8  sharedBytes  bytes staged since that store was created
 *    4  copies       number of copies
 *    *  copy         int shard, int number, int store, long length, long indexed length, long position of the sealed
 *                    state, int malformed, length-prefixed last page, int parts, then per part: long part, digest
 * </pre>
 *
 * <p>Confined to the apply thread unless noted otherwise.
 */
public final class StagedShards {
    /** Size after which new copies get a new store, so that overlapping migrations cannot retain one indefinitely. */
    private static final long MAX_SHARED_BYTES = 32L << 20;

    private final ShardRows shardRows;
    private final StagedCopy.Stores stores = new SharedStores();
    private final Map<Integer, StagedCopy> copies = new TreeMap<>();
    /** The contents of the collections for the shards that the current entry installs. */
    private final Map<Integer, ShardDigest> installed = new HashMap<>();

    private final Map<Integer, ContentDigest> publishedDigests = new HashMap<>();
    private @Nullable GroupRows rows;
    private long installIndex;
    private int lastNumber;
    private int sharedStoreId = StagedCopy.NO_STORE;
    private long sharedBytes;
    private volatile long bytes;
    private volatile Map<Integer, Long> rowCounts = Map.of();

    private final class SharedStores implements StagedCopy.Stores {
        @Override
        public int assign() {
            if (sharedStoreId == StagedCopy.NO_STORE || sharedBytes > MAX_SHARED_BYTES) {
                sharedStoreId = rows().staging().create();
                sharedBytes = 0;
            }
            return sharedStoreId;
        }

        @Override
        public CollectionStore get(int storeId) {
            return rows().staging().get(storeId);
        }
    }

    /** @param shardRows finds a shard's rows in stores */
    public StagedShards(ShardRows shardRows) {
        this.shardRows = shardRows;
    }

    /** Binds this object to the group's points and deduplication state. Call once. */
    public void bind(GroupRows groupRows) {
        rows = groupRows;
    }

    private GroupRows rows() {
        return Objects.requireNonNull(rows, "bind() has not been called");
    }

    private StagedCopy copy(int shard) {
        return Objects.requireNonNull(copies.get(shard), "the shard has no staged copy");
    }

    /** Returns the total size of the staged chunks, including rows received more than once. Thread-safe. */
    @HotPath
    public long bytes() {
        return bytes;
    }

    /** Returns the number of staged points of a collection. Thread-safe. */
    public long rowCount(int collectionId) {
        return rowCounts.getOrDefault(collectionId, 0L);
    }

    private void updateTotals() {
        Map<Integer, Long> counts = new HashMap<>();
        copies.values().forEach(copy -> copy.rowDigest().countRows(counts));
        rowCounts = counts;
        bytes = copies.values().stream().mapToLong(StagedCopy::length).sum();
    }

    /** See {@link StagingArea#begin}. */
    public void begin(int shard) {
        discard(shard);
        copies.put(shard, new StagedCopy(++lastNumber, stores));
    }

    /** See {@link StagingArea#beginAttempt}. */
    public void beginAttempt(int shard) {
        copy(shard).skipIncompleteEntry();
    }

    /** See {@link StagingArea#applyChunk}. */
    public void applyChunk(int shard, DirectBuffer chunk, int offset, int length) {
        copy(shard).append(chunk, offset, length);
        sharedBytes += length;
        updateTotals();
    }

    /** See {@link StagingArea#digest}. */
    public ContentDigest digest(int shard) {
        return copy(shard).digest();
    }

    /**
     * Returns a task that writes staged shards to the collections, where they stay invisible until {@link #publish}.
     *
     * @param index index of the entry being applied
     */
    public EntryTask install(Set<Integer> shards, long index) {
        installIndex = index;
        List<StoreScan.Source> sources = new ArrayList<>();
        for (int shard : shards) {
            ShardDigest digest = new ShardDigest();
            installed.put(shard, digest);
            if (copy(shard).storeId() != StagedCopy.NO_STORE) {
                sources.add(copy(shard).scan((row, collectionId) -> install(collectionId, row, digest)));
            }
        }
        // The collections should have no rows of these shards yet. Including any in the digest exposes them.
        return shardRows.digest(rows().catalog(), installed).andThen(new StoreScan(sources));
    }

    /** Stores a row unless its collection was dropped, and digests what can be read back. */
    private void install(int collectionId, Row row, ShardDigest digest) {
        Collection collection = rows().catalog().byId(collectionId);
        if (collection != null) {
            collection.store().put(row);
            StoreView view = collection.store().writerView();
            int stored = view.find(row.idHigh(), row.idLow());
            if (stored != StoreView.NO_ROW) {
                digest.add(collectionId, view.read(stored, row));
            }
        }
    }

    /** See {@link StagingArea#publish}. */
    public void publish(int shard) {
        ShardDigest stored = Objects.requireNonNull(installed.remove(shard), "the shard has not been installed");
        ShardDigest staged = copy(shard).rowDigest();
        SealedState sealed = copy(shard).sealedState();
        Set<Long> liveParts = ShardDigest.partsOf(rows().catalog());
        // What was dropped after the seal is not stored, but is part of the source's digest.
        publishedDigests.put(
                shard, sealed.digestOfParts(part -> (liveParts.contains(part) ? stored : staged).get(part)));
        sealed.mergeClientsInto(rows(), installIndex);
        rows().catalog().all().forEach(collection -> collection.store().publish());
        discard(shard);
    }

    /** See {@link StagingArea#drainPublishedDigests}. */
    public Map<Integer, ContentDigest> drainPublishedDigests() {
        Map<Integer, ContentDigest> digests = Map.copyOf(publishedDigests);
        publishedDigests.clear();
        return digests;
    }

    /** See {@link StagingArea#discard}. */
    public void discard(int shard) {
        StagedCopy removed = copies.remove(shard);
        int storeId = removed == null ? StagedCopy.NO_STORE : removed.storeId();
        if (storeId != StagedCopy.NO_STORE && copies.values().stream().noneMatch(copy -> copy.storeId() == storeId)) {
            rows().staging().discard(storeId);
            sharedStoreId = sharedStoreId == storeId ? StagedCopy.NO_STORE : sharedStoreId;
        }
        updateTotals();
    }

    /** Serializes the state that is not in the staging stores, deterministically. */
    public byte[] encode() {
        ByteCursor out = new ByteCursor(new ExpandableArrayBuffer());
        out.putInt(lastNumber).putInt(sharedStoreId).putLong(sharedBytes).putInt(copies.size());
        copies.forEach((shard, copy) -> copy.encode(out.putInt(shard)));
        return out.toArray();
    }

    /** Replaces the state with the output of {@link #encode}. Does not access the staging stores. */
    public void decode(DirectBuffer state, int offset, int length) {
        ByteCursor in = new ByteCursor(state, offset, length);
        lastNumber = in.getInt();
        sharedStoreId = in.getInt();
        sharedBytes = in.getLong();
        copies.clear();
        installed.clear();
        for (int remaining = in.getCount(Integer.BYTES); remaining > 0; remaining--) {
            copies.put(in.getInt(), StagedCopy.decode(in, stores));
        }
        updateTotals();
    }
}
