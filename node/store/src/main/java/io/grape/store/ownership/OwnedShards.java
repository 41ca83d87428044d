package io.grape.store.ownership;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.DigestMarkDecoder;
import io.grape.codecs.sbe.DigestResultDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PurgeRowsDecoder;
import io.grape.platform.HotPath;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import io.grape.shards.load.ShardCounters;
import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.SourceView;
import io.grape.shards.migration.group.ChunkHeader;
import io.grape.shards.migration.group.GroupShards;
import io.grape.shards.migration.group.ShardAccess;
import io.grape.shards.migration.group.ShardChanges;
import io.grape.shards.migration.group.ShardViews;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.digest.GroupDigests;
import io.grape.store.events.StoreEvents;
import io.grape.store.migration.GroupRows;
import io.grape.store.migration.SealedState;
import io.grape.store.migration.ShardSource;
import io.grape.store.migration.SpilledChanges;
import io.grape.store.storage.CollectionStore;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which shards a data group owns, exports or imports, as determined by its own log. Checks writes against that
 * ownership and applies migration commands. {@link #save} specifies the serialized form.
 *
 * <p>Only the apply thread modifies this object; any thread may read it. Ownership changes are published as immutable
 * snapshots. {@link #ownershipVersion} acts as a seqlock: it is odd while a shard's rows are being published or hidden, so
 * that a search can detect an inconsistent read.
 */
public final class OwnedShards implements ShardSource {
    private static final int STATE_VERSION = 5;

    /** Maximum number of migration commands per log entry, which keeps an entry within 2 KiB. */
    public static final int MAX_COMMANDS_PER_ENTRY = 30;

    /**
     * Low bits of a point version that hold the log index (about 17 trillion entries). The high bits hold the shard
     * epoch.
     */
    private static final int INDEX_BITS = 44;

    private final int shardBits;
    private final MigrationStorage storage;
    private final GroupShards shards;
    private final AtomicReferenceArray<ShardViews> views;
    private final Map<Integer, byte[]> sealedStates = new ConcurrentHashMap<>();
    private final ImportChunkDecoder chunk = new ImportChunkDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer chunkRows = new UnsafeBuffer(new byte[0]);
    private final AtomicLongArray stagedBytes;
    private final ShardCounters counters;
    private final ThrottledShards throttled = new ThrottledShards();
    private final long[] epochs;
    private final OwnershipHash hash;
    /** Whether any shard has changed owner. Until then, computing a version needs no epoch lookup. */
    private boolean hasMigrated;

    private volatile ReadableShards readableShards = ReadableShards.NONE;
    private volatile long ownershipVersion;
    private final AtomicLong firstRoundBytes = new AtomicLong();
    private Runnable changeListener = () -> {};
    private long chunksHash;
    private Set<Integer> migratedShards = Set.of();
    private @Nullable GroupDigests digests;

    /** Creates the state with the shards that the initial table assigns to the group. */
    public OwnedShards(int groupId, ShardTable initialTable) {
        this(groupId, initialTable, MigrationLimits.DEFAULT, MigrationGuards.ALL);
    }

    /** Creates the state with the given limits and safety guards. Only simulations change them. */
    public OwnedShards(int groupId, ShardTable initialTable, MigrationLimits limits, MigrationGuards guards) {
        int shardCount = initialTable.shardCount();
        shardBits = Integer.numberOfTrailingZeros(shardCount);
        storage = new MigrationStorage(shardCount, limits);
        shards = new GroupShards(shardCount, limits.maxHeapChanges(), storage, guards);
        views = new AtomicReferenceArray<>(shardCount);
        stagedBytes = new AtomicLongArray(shardCount);
        counters = new ShardCounters(shardCount);
        epochs = new long[shardCount];
        hash = new OwnershipHash(shards, epochs);
        for (int shard = 0; shard < shardCount; shard++) {
            epochs[shard] = initialTable.shardEpoch(shard);
            if (initialTable.groupOf(shard) == groupId) {
                shards.assignInitialShard(shard);
            }
        }
        publishAll();
    }

    /** Provides access to the group's points and client sessions. Call once, before the first entry. */
    public void bind(GroupRows groupRows) {
        storage.bind(groupRows);
    }

    /** Returns the number of shards in the cluster. */
    public int shardCount() {
        return 1 << shardBits;
    }

    /** Returns the shard of a point. */
    @HotPath
    public int shardOf(int collectionId, long idHigh, long idLow) {
        return ShardHash.shardOf(ShardHash.hash(collectionId, idHigh, idLow), shardBits);
    }

    /** Returns whether the group owns a shard, sealed or not. */
    @HotPath
    public boolean owns(int shard) {
        return shards.access(shard) != ShardAccess.NOT_OWNED;
    }

    /** Returns a new set of the shards that the group {@linkplain #owns owns}. */
    public BitSet owned() {
        BitSet owned = new BitSet();
        IntStream.range(0, shardCount()).filter(this::owns).forEach(owned::set);
        return owned;
    }

    /** Sets what runs on the apply thread before the group may gain or lose shards. */
    public void setChangeListener(Runnable listener) {
        changeListener = listener;
    }

    /** Returns the shards that this group's searches cover. Every change produces a new instance. */
    @HotPath
    public ReadableShards readableShards() {
        return readableShards;
    }

    /** Returns a version that changes whenever the rows of a shard are added or removed by an ownership change. */
    @HotPath
    public long ownershipVersion() {
        return ownershipVersion;
    }

    /** Returns whether the version indicates an ownership change in progress. */
    @HotPath
    public static boolean isChanging(long ownershipVersion) {
        return (ownershipVersion & 1) != 0;
    }

    /** Returns a shard's migration state for the coordinator. Thread-safe. */
    public ShardViews views(int shard) {
        return views.get(shard);
    }

    @Override
    public Catalog<Collection> catalog() {
        return rows().catalog();
    }

    /** Returns the points of an exporting shard that changed after the given index. Thread-safe. */
    @Override
    public ShardChanges changesAfter(int shard, long index) {
        return shards.changesAfter(shard, index);
    }

    /** Returns the store of a {@link ShardChanges#spillId}, or null if it has been discarded. Thread-safe. */
    @Override
    public @Nullable CollectionStore spillStore(int spillId) {
        return rows().spills().all().get(spillId);
    }

    /** Returns the encoded {@link SealedState} of a shard, or null if it is not sealed. Thread-safe. */
    @Override
    public byte @Nullable [] sealedState(int shard) {
        return sealedStates.get(shard);
    }

    /** Returns {@link #checkShard} for a point's shard. */
    @HotPath
    public ErrorCode checkOwnership(int collectionId, long idHigh, long idLow) {
        return checkShard(shardOf(collectionId, idHigh, idLow));
    }

    /** Returns {@code OK} for a writable shard, {@code MIGRATING} if the write can be retried, or {@code NOT_OWNER}. */
    @HotPath
    public ErrorCode checkShard(int shard) {
        return switch (shards.access(shard)) {
            case OWNED -> ErrorCode.OK;
            case SEALED -> ErrorCode.MIGRATING;
            case NOT_OWNED -> ErrorCode.NOT_OWNER;
        };
    }

    /** Combines the shard epoch with the log index, so that a later owner always assigns higher versions. */
    @HotPath
    public long versionOf(int collectionId, long idHigh, long idLow, long index) {
        return hasMigrated ? versionOf(epochs[shardOf(collectionId, idHigh, idLow)], index) : index;
    }

    /** Returns the number that {@link #versionOf} currently adds to the log index for the points of a shard. */
    public long versionBase(int shard) {
        return versionOf(epochs[shard], 0);
    }

    /** Returns the version of a point written at the given shard epoch and log index. */
    @HotPath
    public static long versionOf(long shardEpoch, long index) {
        return ((shardEpoch - ShardTable.FIRST_EPOCH) << INDEX_BITS) | index;
    }

    /** Extracts the log index from a version. It refers to the log of the group that owned the point at the time. */
    public static long indexOf(long version) {
        return version & ((1L << INDEX_BITS) - 1);
    }

    /** Returns the last epoch that this group recorded for a shard. Apply thread only. */
    public long shardEpoch(int shard) {
        return epochs[shard];
    }

    /** Returns whether {@link #onPointChanged} must be called for each written point. */
    @HotPath
    public boolean tracksChanges() {
        return shards.isExporting();
    }

    /** Records that an entry upserts or deletes a point. */
    public void onPointChanged(int collectionId, long idHigh, long idLow, long index) {
        shards.recordChange(shardOf(collectionId, idHigh, idLow), collectionId, idHigh, idLow, index);
    }

    /** Counts an upsert or delete towards its shard's load. Call before version conditions are checked. */
    @HotPath
    public void recordWrite(int collectionId, long idHigh, long idLow, int bytes) {
        counters.recordWrite(shardOf(collectionId, idHigh, idLow), bytes);
    }

    /** Returns the shards whose writers must wait for a copy, which are not replicated. */
    @HotPath
    public ThrottledShards throttled() {
        return throttled;
    }

    /** Returns the per-shard load counters. */
    @HotPath
    public ShardCounters counters() {
        return counters;
    }

    /** Applies a committed command, or returns false if it is unknown. */
    public boolean apply(int templateId, long index, DirectBuffer payload, int offset, int length) {
        migratedShards = Set.of();
        if (templateId == GroupMigrationCommandDecoder.TEMPLATE_ID) {
            Map<Integer, ShardMigrationCommand> commands = ShardMigrationCommand.read(payload, offset, length);
            hash.subtract(commands.keySet());
            GroupMigrationAction action = ShardMigrationCommand.action(payload, offset);
            commands.forEach(
                    (shard, command) -> StoreEvents.migrationStep(command.migrationId(), shard, action.name(), index));
            applyCommands(action, commands, index);
            publish(commands.keySet());
            return true;
        }
        if (templateId == ImportChunkDecoder.TEMPLATE_ID) {
            chunk.wrapAndApplyHeader(payload, offset, header);
            hash.subtract(Set.of(chunk.shard()));
            onChunk();
            publish(Set.of(chunk.shard()));
            return true;
        }
        if (templateId == PurgeRowsDecoder.TEMPLATE_ID) {
            purgeRows(new PurgeRowsDecoder().wrapAndApplyHeader(payload, offset, header));
            return true;
        }
        if (templateId == DigestMarkDecoder.TEMPLATE_ID) {
            if (digests != null) {
                digests.onMark(index, catalog(), this::owns);
            }
            return true;
        }
        if (templateId == DigestResultDecoder.TEMPLATE_ID) {
            if (digests != null) {
                digests.onLeaderResult(new DigestResultDecoder().wrapAndApplyHeader(payload, offset, header));
            }
            return true;
        }
        return false;
    }

    /** Sets the digests, which enables consistency checks. Call before the first entry is applied. */
    public void setDigests(GroupDigests groupDigests) {
        digests = groupDigests;
    }

    /** Returns the shards gained or lost by the last command, for which change subscribers must switch logs. */
    public Set<Integer> migratedShards() {
        return migratedShards;
    }

    private void applyCommands(GroupMigrationAction action, Map<Integer, ShardMigrationCommand> commands, long index) {
        switch (action) {
            case SEAL -> seal(commands, index);
            case OWN -> own(commands, index);
            case DROP -> drop(commands);
            default -> commands.forEach((shard, command) -> applyCommand(action, shard, command, index));
        }
    }

    private void applyCommand(GroupMigrationAction action, int shard, ShardMigrationCommand command, long index) {
        long id = command.migrationId();
        switch (action) {
            case IMPORT_BEGIN -> beginImport(shard, id);
            case EXPORT_BEGIN -> {
                if (shards.beginExport(shard, id)) {
                    storage.setMigrating(shard, true);
                }
            }
            case VERIFY -> shards.verify(shard, id, command.sealedIndex(), command.sealedDigest());
            // OPEN is proposed only after the source has released the shard.
            case OPEN -> shards.open(shard, id, true);
            case PURGE -> {
                if (shards.purge(shard, id)) {
                    storage.setMigrating(shard, false);
                }
            }
            case CLEAN -> abort(shard, id);
            default ->
                throw new IllegalStateException("entry " + index + " has an unknown migration action: " + action);
        }
    }

    private GroupRows rows() {
        return storage.rows();
    }

    private void beginImport(int shard, long migrationId) {
        if (shards.beginImport(shard, migrationId)) {
            stagedBytes.set(shard, 0);
            // A read that began before the shard was hidden could otherwise return its first rows.
            beginChange();
            endChange();
        }
    }

    private void abort(int shard, long migrationId) {
        if (!shards.abort(shard, migrationId)) {
            return;
        }
        sealedStates.remove(shard);
        if (owns(shard)) {
            storage.setMigrating(shard, false);
        } else if (storage.isMigrating(shard)) {
            shards.requirePurge(shard);
        }
    }

    /** A delayed command has no effect, because the shard may have returned since. */
    private void purgeRows(PurgeRowsDecoder command) {
        SourceView state = shards.source(command.shard());
        Collection collection = catalog().byIdIncludingDropped(command.collectionId());
        if (collection != null
                && state.isPurgePending()
                && state.ownership().closedThrough() == command.migrationId()) {
            command.rows().forEach(row -> collection.store().delete(row.idHigh(), row.idLow()));
            collection.store().publish();
        }
    }

    /** Entries that preceded the seal in the log may have changed many more rows than its proposer saw. */
    private boolean isFinalRoundSmall(int shard, ShardMigrationCommand seal) {
        ShardChanges changes = shards.changesAfter(shard, seal.sealedIndex());
        long allowed = seal.sealedDigest().rows() - changes.recent().size();
        long spilled = changes.spillId() == ShardChanges.NO_SPILL
                ? 0
                : SpilledChanges.count(rows().spills().get(changes.spillId()), seal.sealedIndex(), allowed);
        return spilled <= allowed;
    }

    private void seal(Map<Integer, ShardMigrationCommand> commands, long index) {
        Map<Integer, Long> migrationIds = new TreeMap<>();
        commands.forEach((shard, command) -> {
            boolean isWritable = shards.access(shard) == ShardAccess.OWNED;
            boolean isExporting = shards.source(shard).ownership().exporting() == command.migrationId();
            if (isWritable && isExporting && isFinalRoundSmall(shard, command)) {
                migrationIds.put(shard, command.migrationId());
            }
        });
        if (migrationIds.isEmpty()) {
            return;
        }
        SealedState state = SealedState.of(rows());
        byte[] encoded = state.encode();
        // The digest of the rows is sent with the final round.
        migrationIds.forEach((shard, migrationId) -> {
            if (shards.seal(shard, migrationId, index, state.digest())) {
                sealedStates.put(shard, encoded);
            }
        });
    }

    /** OWN is proposed only after the metadata group has committed the migration. */
    private void own(Map<Integer, ShardMigrationCommand> commands, long index) {
        Map<Integer, Long> migrationIds = new TreeMap<>();
        commands.forEach((shard, command) -> migrationIds.put(shard, command.migrationId()));
        storage.setPublishIndex(index);
        beginChange();
        migratedShards = shards.takeOwnership(migrationIds, true);
        migratedShards.forEach(shard -> updateEpoch(shard, commands));
        endChange();
    }

    /** Releases migrated shards. Their rows are hidden until they are purged. */
    private void drop(Map<Integer, ShardMigrationCommand> commands) {
        Map<Integer, ShardMigrationCommand> dropped = new TreeMap<>(commands);
        dropped.entrySet()
                .removeIf(entry ->
                        !shards.mayDrop(entry.getKey(), entry.getValue().migrationId()));
        beginChange();
        dropped.forEach((shard, command) -> {
            shards.drop(shard, command.migrationId(), command.otherGroup());
            sealedStates.remove(shard);
            updateEpoch(shard, commands);
        });
        migratedShards = Set.copyOf(dropped.keySet());
        endChange();
    }

    private void updateEpoch(int shard, Map<Integer, ShardMigrationCommand> commands) {
        epochs[shard] = Objects.requireNonNull(commands.get(shard)).shardEpoch();
        hasMigrated = true;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void beginChange() {
        changeListener.run();
        ownershipVersion++;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void endChange() {
        publishReadable();
        ownershipVersion++;
    }

    /** Returns the size of the chunks staged for an incoming shard. Thread-safe. */
    public long stagedBytes(int shard) {
        return stagedBytes.get(shard);
    }

    /** Returns the size of the chunks that this instance has received in the first rounds of all shards. Thread-safe. */
    public long firstRoundBytes() {
        return firstRoundBytes.get();
    }

    /** Returns the size of the incoming points that will soon need space in the stores. */
    @HotPath
    public long incomingBytes() {
        return storage.incomingBytes();
    }

    /** Returns how many of the points of {@link #incomingBytes} may belong to a collection. Thread-safe. */
    public long incomingRows(Collection collection) {
        return storage.incomingRows(collection);
    }

    private void onChunk() {
        ChunkHeader chunkHeader = new ChunkHeader(
                chunk.migrationId(),
                chunk.shard(),
                chunk.from(),
                chunk.to(),
                chunk.attempt(),
                chunk.number(),
                chunk.rowCount(),
                chunk.isEnd() == BooleanType.TRUE,
                (int) chunk.crc());
        chunk.wrapRowBytes(chunkRows);
        shards.importChunk(chunkHeader, chunkRows, 0, chunkRows.capacity());
        stagedBytes.getAndAdd(chunk.shard(), chunkRows.capacity());
        firstRoundBytes.getAndAdd(chunkHeader.fromIndex() == 0 ? chunkRows.capacity() : 0);
        chunksHash = chunksHash * 31 + chunkHeader.crc();
    }

    private void publish(Set<Integer> changed) {
        changed.forEach(shard -> views.set(shard, storage.describe(shard, shards.views(shard))));
        publishReadable();
        hash.add(changed, chunksHash);
    }

    private void publishAll() {
        // Most shards have equal views, so share one instance among them.
        Map<ShardViews, ShardViews> interned = new HashMap<>();
        ShardViews last = null;
        for (int shard = 0; shard < shardCount(); shard++) {
            if (last == null || !shards.haveSameIdleState(shard - 1, shard)) {
                last = interned.computeIfAbsent(storage.describe(shard, shards.views(shard)), view -> view);
            }
            views.set(shard, last);
        }
        publishReadable();
        hash.recompute(chunksHash);
    }

    private void publishReadable() {
        ReadableShards next = ReadableShards.of(shards, shardCount(), storage.hidden(this::owns));
        if (!next.equals(readableShards)) {
            readableShards = next;
        }
    }

    /**
     * Serializes the state deterministically.
     *
     * <pre>
     * State v5, little-endian
     * offset  size  field       meaning
     *      0     4  version     5
     *      4     4  shardCount  S, a power of two
     *      8   8*S  epochs      last recorded epoch of each shard
     *      +     8  chunksHash  running hash of all applied chunks
     *      +   4+n  shards      length-prefixed GroupShards
     *      +   4+n  storage     length-prefixed MigrationStorage
     *      +     *  sealed      int shardCount, then per shard: int shard, length-prefixed SealedState
     * </pre>
     */
    public byte[] save() {
        ByteCursor out = new ByteCursor().putInt(STATE_VERSION).putInt(epochs.length);
        Arrays.stream(epochs).forEach(out::putLong);
        out.putLong(chunksHash).putBytes(shards.encode()).putBytes(storage.encode());
        out.putInt(sealedStates.size());
        new TreeMap<>(sealedStates).forEach((shard, state) -> out.putInt(shard).putBytes(state));
        return out.toArray();
    }

    /**
     * Starts an ownership change that lasts until {@link #onLoaded}, because the stores and the shard set may not match
     * in between.
     */
    public void load(byte[] state) {
        beginChange();
        ByteCursor in = new ByteCursor(new UnsafeBuffer(state), 0, state.length);
        int version = in.getInt();
        int savedShards = in.getInt();
        if (version != STATE_VERSION || savedShards != shardCount()) {
            throw new IllegalArgumentException("cannot load shard ownership state: found version " + version + " with "
                    + savedShards + " shards, expected version " + STATE_VERSION + " with " + shardCount());
        }
        Arrays.setAll(epochs, _ -> in.getLong());
        hasMigrated = Arrays.stream(epochs).anyMatch(epoch -> epoch > ShardTable.FIRST_EPOCH);
        chunksHash = in.getLong();
        byte[] savedSet = in.getBytes();
        shards.decode(new UnsafeBuffer(savedSet), 0, savedSet.length);
        storage.decode(in.getBytes());
        sealedStates.clear();
        for (int remaining = in.getInt(); remaining > 0; remaining--) {
            sealedStates.put(in.getInt(), in.getBytes());
        }
        publishAll();
    }

    /** Call once the stores of the loaded state are installed and the previous stores are discarded. */
    public void onLoaded() {
        endChange();
    }

    /** Returns a hash of the state. */
    public long hash() {
        return hash.value();
    }
}
