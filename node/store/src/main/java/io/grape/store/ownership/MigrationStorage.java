package io.grape.store.ownership;

import io.grape.codecs.FeatureVersion;
import io.grape.platform.HotPath;
import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.InPlaceProgress;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.group.ShardChanges;
import io.grape.shards.migration.group.ShardViews;
import io.grape.shards.migration.group.StagingArea;
import io.grape.store.catalog.Collection;
import io.grape.store.migration.CopyRoundSender;
import io.grape.store.migration.GroupRows;
import io.grape.store.migration.InPlaceImport;
import io.grape.store.migration.ShardScope;
import io.grape.store.migration.SpilledChanges;
import io.grape.store.migration.staged.ShardRows;
import io.grape.store.migration.staged.StagedShards;
import io.grape.store.state.EntryTask;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the data of a group's migrations, and records which of them work in place. The destination decides that when the
 * import begins. The others began before feature version 3, and are passed on to {@link StagedShards}.
 *
 * <pre>
 * In-place migrations v1, little-endian; empty if there are none
 * size  field    meaning
 *  4+n  shards   bit set of the shards that are exported, imported or purged in place
 *    *  imports  int count, each: int shard, InPlaceImport
 * </pre>
 *
 * <p>Confined to the apply thread unless noted otherwise.
 */
final class MigrationStorage implements StagingArea {
    private final int shardCount;
    /** Maximum size of the chunks that one import has in flight. A chunk may have twice the nominal size. */
    private final long windowBytes;

    private final ShardRows stagedRows;
    private final StagedShards staged;
    private final BitSet inPlace = new BitSet();
    private final Map<Integer, InPlaceImport> imports = new TreeMap<>();
    private final Map<Integer, ContentDigest> publishedDigests = new HashMap<>();
    private @Nullable GroupRows rows;
    private long installIndex;
    private volatile int importCount;
    private volatile long reservedBytes;

    MigrationStorage(int shardCount, MigrationLimits limits) {
        this.shardCount = shardCount;
        this.windowBytes = 2L * limits.chunkBytes() * CopyRoundSender.MAX_CHUNKS_IN_FLIGHT;
        this.stagedRows = new ShardRows(Integer.numberOfTrailingZeros(shardCount));
        this.staged = new StagedShards(stagedRows);
    }

    void bind(GroupRows groupRows) {
        rows = groupRows;
        staged.bind(groupRows);
    }

    GroupRows rows() {
        return Objects.requireNonNull(rows, "bind() has not been called");
    }

    StagedShards staged() {
        return staged;
    }

    ShardRows stagedRows() {
        return stagedRows;
    }

    boolean isInPlace(int shard) {
        return inPlace.get(shard);
    }

    void setInPlace(int shard, boolean isInPlace) {
        inPlace.set(shard, isInPlace);
    }

    /** Returns the shards that may have rows in the collections although the group does not own them. */
    BitSet hidden(IntPredicate owns) {
        BitSet hidden = new BitSet();
        inPlace.stream().filter(owns.negate()).forEach(hidden::set);
        return hidden;
    }

    /** Adds the state of a migration in place to a shard's views. */
    ShardViews describe(int shard, ShardViews views) {
        InPlaceImport copy = imports.get(shard);
        boolean isPurgePending = isInPlace(shard) && views.source().isPurgePending();
        return views.with(
                new InPlaceProgress(copy != null, isPurgePending, false, copy == null ? 0 : copy.receivedCost()));
    }

    /** Returns the size of the rows that may still reach the collections without a check of their capacity. Thread-safe. */
    @HotPath
    long incomingBytes() {
        return staged.bytes() + reservedBytes;
    }

    /** Returns how many of the rows of {@link #incomingBytes} may belong to a collection. Thread-safe. */
    long incomingRows(Collection collection) {
        long windowRows = windowBytes / InPlaceImport.minRowBytes(collection) + CopyRoundSender.MAX_CHUNKS_IN_FLIGHT;
        return staged.rowCount(collection.id()) + importCount * windowRows;
    }

    private void updateReservation() {
        importCount = imports.size();
        reservedBytes = imports.values().stream()
                .mapToLong(copy -> windowBytes + copy.incompleteEntryBytes())
                .sum();
    }

    @Override
    public void begin(int shard, long migrationId) {
        if (rows().featureVersion().getAsInt() >= FeatureVersion.RELEASE_0_3) {
            inPlace.set(shard);
            imports.put(shard, new InPlaceImport(new ShardScope(shard, shardCount), rows()));
            updateReservation();
        } else {
            staged.begin(shard);
        }
    }

    @Override
    public void beginAttempt(int shard, long migrationId) {
        InPlaceImport copy = imports.get(shard);
        if (copy == null) {
            staged.beginAttempt(shard);
        } else {
            copy.skipIncompleteEntry();
        }
    }

    @Override
    public void applyChunk(int shard, long migrationId, DirectBuffer chunk, int offset, int length) {
        InPlaceImport copy = imports.get(shard);
        if (copy == null) {
            staged.applyChunk(shard, chunk, offset, length);
        } else {
            copy.append(chunk, offset, length);
            updateReservation();
        }
    }

    @Override
    public ContentDigest digest(int shard, long migrationId) {
        InPlaceImport copy = imports.get(shard);
        return copy == null ? staged.digest(shard) : copy.digest();
    }

    /** Returns the work that the entry at {@code index} must do before it publishes shards. In place, there is none. */
    EntryTask install(Set<Integer> shards, long index) {
        installIndex = index;
        return staged.install(stagedAmong(shards), index);
    }

    /** Returns the work that must precede the drop of shards. In place, there is none. */
    EntryTask prepareDrop(Set<Integer> shards) {
        return stagedRows.delete(rows().catalog(), stagedAmong(shards));
    }

    private Set<Integer> stagedAmong(Set<Integer> shards) {
        Set<Integer> result = new TreeSet<>(shards);
        result.removeIf(this::isInPlace);
        return result;
    }

    @Override
    public void publish(int shard, long migrationId) {
        InPlaceImport copy = imports.remove(shard);
        if (copy == null) {
            staged.publish(shard);
        } else {
            publishedDigests.put(shard, copy.digest());
            copy.mergeClients(installIndex);
            inPlace.clear(shard);
            updateReservation();
        }
    }

    @Override
    public Map<Integer, ContentDigest> drainPublishedDigests() {
        Map<Integer, ContentDigest> digests = new HashMap<>(staged.drainPublishedDigests());
        digests.putAll(publishedDigests);
        publishedDigests.clear();
        return digests;
    }

    /** Rows that were imported in place stay hidden until they are purged. */
    @Override
    public void discard(int shard, long migrationId) {
        staged.discard(shard);
        imports.remove(shard);
        updateReservation();
    }

    @Override
    public int spill(int spillId, List<ShardChanges.Change> changes) {
        int storeId = spillId == ShardChanges.NO_SPILL ? rows().staging().create() : spillId;
        SpilledChanges.append(rows().staging().get(storeId), changes);
        return storeId;
    }

    @Override
    public void discardSpill(int spillId) {
        rows().staging().discard(spillId);
    }

    byte[] encodeInPlace() {
        ByteCursor out = new ByteCursor(new ExpandableArrayBuffer());
        if (!inPlace.isEmpty()) {
            out.putBytes(inPlace.toByteArray()).putInt(imports.size());
            imports.forEach((shard, copy) -> copy.encode(out.putInt(shard)));
        }
        return out.toArray();
    }

    void decodeInPlace(byte[] state) {
        inPlace.clear();
        imports.clear();
        if (state.length > 0) {
            ByteCursor in = new ByteCursor(new UnsafeBuffer(state), 0, state.length);
            inPlace.or(BitSet.valueOf(in.getBytes()));
            for (int remaining = in.getCount(Integer.BYTES); remaining > 0; remaining--) {
                int shard = in.getIntBelow(shardCount);
                imports.put(shard, InPlaceImport.decode(in, new ShardScope(shard, shardCount), rows()));
            }
        }
        updateReservation();
    }
}
