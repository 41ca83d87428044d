package io.grape.store.ownership;

import io.grape.platform.HotPath;
import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.ImportProgress;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.group.ShardChanges;
import io.grape.shards.migration.group.ShardViews;
import io.grape.shards.migration.group.StagingArea;
import io.grape.store.catalog.Collection;
import io.grape.store.migration.CopyRoundSender;
import io.grape.store.migration.GroupRows;
import io.grape.store.migration.ShardImport;
import io.grape.store.migration.ShardScope;
import io.grape.store.migration.SpilledChanges;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the data of a group's migrations. Incoming rows are written in place, to the collections, and are hidden from
 * reads until the group owns their shard.
 *
 * <pre>
 * Little-endian
 * size  field    meaning
 *  4+n  shards   bit set of the shards that are being exported, imported or purged
 *    *  imports  int count, each: int shard, ShardImport
 * </pre>
 *
 * <p>Confined to the apply thread unless noted otherwise.
 */
final class MigrationStorage implements StagingArea {
    private final int shardCount;
    /** Maximum size of the chunks that one import has in flight. A chunk may have twice the nominal size. */
    private final long windowBytes;

    private final BitSet migrating = new BitSet();
    private final Map<Integer, ShardImport> imports = new TreeMap<>();
    private final Map<Integer, ContentDigest> publishedDigests = new HashMap<>();
    private @Nullable GroupRows rows;
    private long publishIndex;
    private volatile int importCount;
    private volatile long reservedBytes;

    MigrationStorage(int shardCount, MigrationLimits limits) {
        this.shardCount = shardCount;
        this.windowBytes = 2L * limits.chunkBytes() * CopyRoundSender.MAX_CHUNKS_IN_FLIGHT;
    }

    void bind(GroupRows groupRows) {
        rows = groupRows;
    }

    GroupRows rows() {
        return Objects.requireNonNull(rows, "bind() has not been called");
    }

    /** Returns whether a shard is being exported, imported or purged. */
    boolean isMigrating(int shard) {
        return migrating.get(shard);
    }

    void setMigrating(int shard, boolean isMigrating) {
        migrating.set(shard, isMigrating);
    }

    /** Returns the shards that may have rows in the collections although the group does not own them. */
    BitSet hidden(IntPredicate owns) {
        BitSet hidden = new BitSet();
        migrating.stream().filter(owns.negate()).forEach(hidden::set);
        return hidden;
    }

    /** Adds the state of the hidden rows to a shard's views. */
    ShardViews describe(int shard, ShardViews views) {
        ShardImport copy = imports.get(shard);
        return views.with(
                new ImportProgress(views.source().isPurgePending(), false, copy == null ? 0 : copy.receivedCost()));
    }

    /** Returns the size of the rows that may still reach the collections without a check of their capacity. Thread-safe. */
    @HotPath
    long incomingBytes() {
        return reservedBytes;
    }

    /** Returns how many of the rows of {@link #incomingBytes} may belong to a collection. Thread-safe. */
    long incomingRows(Collection collection) {
        long windowRows = windowBytes / ShardImport.minRowBytes(collection) + CopyRoundSender.MAX_CHUNKS_IN_FLIGHT;
        return importCount * windowRows;
    }

    private void updateReservation() {
        importCount = imports.size();
        reservedBytes = imports.values().stream()
                .mapToLong(copy -> windowBytes + copy.incompleteEntryBytes())
                .sum();
    }

    @Override
    public void begin(int shard, long migrationId) {
        migrating.set(shard);
        imports.put(shard, new ShardImport(new ShardScope(shard, shardCount), rows()));
        updateReservation();
    }

    private ShardImport importOf(int shard) {
        return Objects.requireNonNull(imports.get(shard), "the shard is not being imported");
    }

    @Override
    public void beginAttempt(int shard, long migrationId) {
        importOf(shard).skipIncompleteEntry();
    }

    @Override
    public void applyChunk(int shard, long migrationId, DirectBuffer chunk, int offset, int length) {
        importOf(shard).append(chunk, offset, length);
        updateReservation();
    }

    @Override
    public ContentDigest digest(int shard, long migrationId) {
        return importOf(shard).digest();
    }

    /** Sets the index of the entry that is about to {@link #publish} shards. */
    void setPublishIndex(long index) {
        publishIndex = index;
    }

    @Override
    public void publish(int shard, long migrationId) {
        ShardImport copy = importOf(shard);
        imports.remove(shard);
        publishedDigests.put(shard, copy.digest());
        copy.mergeClients(publishIndex);
        migrating.clear(shard);
        updateReservation();
    }

    @Override
    public Map<Integer, ContentDigest> drainPublishedDigests() {
        Map<Integer, ContentDigest> digests = new HashMap<>(publishedDigests);
        publishedDigests.clear();
        return digests;
    }

    /** The imported rows stay hidden until they are purged. */
    @Override
    public void discard(int shard, long migrationId) {
        imports.remove(shard);
        updateReservation();
    }

    @Override
    public int spill(int spillId, List<ShardChanges.Change> changes) {
        int storeId = spillId == ShardChanges.NO_SPILL ? rows().spills().create() : spillId;
        SpilledChanges.append(rows().spills().get(storeId), changes);
        return storeId;
    }

    @Override
    public void discardSpill(int spillId) {
        rows().spills().discard(spillId);
    }

    byte[] encode() {
        ByteCursor out = new ByteCursor();
        out.putBytes(migrating.toByteArray()).putInt(imports.size());
        imports.forEach((shard, copy) -> copy.encode(out.putInt(shard)));
        return out.toArray();
    }

    void decode(byte[] state) {
        migrating.clear();
        imports.clear();
        ByteCursor in = new ByteCursor(new UnsafeBuffer(state), 0, state.length);
        migrating.or(BitSet.valueOf(in.getBytes()));
        for (int remaining = in.getCount(Integer.BYTES); remaining > 0; remaining--) {
            int shard = in.getIntBelow(shardCount);
            imports.put(shard, ShardImport.decode(in, new ShardScope(shard, shardCount), rows()));
        }
        updateReservation();
    }
}
