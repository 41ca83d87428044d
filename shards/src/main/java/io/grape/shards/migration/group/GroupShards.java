package io.grape.shards.migration.group;

import io.grape.platform.HotPath;
import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.DestinationView.Verification;
import io.grape.shards.migration.ImportProgress;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.ShardOwnershipState;
import io.grape.shards.migration.SourceView;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;

/**
 * A group's replicated ownership and migration state for all shards. Each mutator applies one committed command. If
 * the command's preconditions do not hold, the state is unchanged and the return value reports that.
 *
 * <pre>
 * Shards v1, little-endian
 * offset  size  field         meaning
 *      0     4  version       1
 *      4     4  shardCount    S
 *      8   16S  shard         long closedThrough, int owned, int movedTo (-1 if never moved)
 *      +     *  sources       int count, each: int shard, ownership, int spillId, int purgePending, digest, changes
 *      +     *  destinations  int count, each: int shard, ownership, progress, int verification, digest
 *
 * ownership, verification, digest: as in ShardViews
 * spillId:  0 if no changes have been spilled
 * changes:  int count, each: int collectionId, long idHigh, long idLow, long index
 * progress: int rounds, long lastRoundRows, long roundEndIndex, long attempt, int nextSequence, long roundRows
 * </pre>
 *
 * <p>Confined to the apply thread, except for {@link #access} and {@link #changesAfter},
 * which are thread-safe and reflect the last applied command.
 */
public final class GroupShards {
    private static final int VERSION = 1;
    private static final byte OWNED = 0;
    private static final byte SEALED = 1;
    private static final byte NOT_OWNED = 2;

    private final MigrationGuards guards;
    private final StagingArea staging;
    private final int maxHeapChanges;
    private final boolean[] owned;
    private final long[] closedThrough;
    private final int[] movedTo;
    private final ConcurrentSkipListMap<Integer, SourceShard> sources = new ConcurrentSkipListMap<>();
    private final TreeMap<Integer, DestinationShard> destinations = new TreeMap<>();
    /** Copy-on-write, so that other threads read a consistent snapshot. */
    private volatile byte[] access;

    /**
     * Creates the state of a group that owns no shards.
     *
     * @param shardCount number of shards in the cluster
     * @param maxHeapChanges changed points that an export keeps on the heap; must be equal on all replicas
     * @param staging storage for the rows of incoming shards and the changes of outgoing ones
     * @param guards {@link MigrationGuards#ALL}, except in tests
     */
    public GroupShards(int shardCount, int maxHeapChanges, StagingArea staging, MigrationGuards guards) {
        this.guards = guards;
        this.staging = staging;
        this.maxHeapChanges = maxHeapChanges;
        this.owned = new boolean[shardCount];
        this.closedThrough = new long[shardCount];
        this.access = new byte[shardCount];
        this.movedTo = new int[shardCount];
        Arrays.fill(access, NOT_OWNED);
        Arrays.fill(movedTo, -1);
    }

    /** Assigns a shard to this group at cluster bootstrap. */
    public void assignInitialShard(int shard) {
        owned[shard] = true;
        publishAccess(shard);
    }

    /** Returns the operations allowed on a shard. Thread-safe. */
    @HotPath
    public ShardAccess access(int shard) {
        byte code = access[shard];
        return code == OWNED ? ShardAccess.OWNED : code == SEALED ? ShardAccess.SEALED : ShardAccess.NOT_OWNED;
    }

    /** Returns whether any shard is being exported, in which case writes must call {@link #recordChange}. */
    @HotPath
    public boolean isExporting() {
        return !sources.isEmpty();
    }

    /** Returns whether two shards have no migration state and equal {@link #views}, without creating the views. */
    public boolean haveSameIdleState(int shard, int otherShard) {
        return owned[shard] == owned[otherShard]
                && closedThrough[shard] == closedThrough[otherShard]
                && isIdle(shard)
                && isIdle(otherShard);
    }

    private boolean isIdle(int shard) {
        return (sources.isEmpty() || !sources.containsKey(shard))
                && (destinations.isEmpty() || !destinations.containsKey(shard));
    }

    /** Returns the shard's source-side state. */
    public SourceView source(int shard) {
        SourceShard source = sources.get(shard);
        return source != null ? source.view() : new SourceView(ownership(shard), ContentDigest.EMPTY, false);
    }

    /** Returns the shard's destination-side state. */
    public DestinationView destination(int shard) {
        DestinationShard destination = destinations.get(shard);
        return destination != null
                ? destination.view()
                : new DestinationView(ownership(shard), 0, 0, Verification.PENDING, ImportProgress.NONE);
    }

    /** Step 2: the source starts tracking changes to the shard. */
    public boolean beginExport(int shard, long migrationId) {
        ShardOwnershipState before = ownership(shard);
        ShardOwnershipState after = before.beginExport(migrationId, guards);
        boolean applies = !after.equals(before) && !hasPendingMigration(shard);
        if (applies) {
            destinations.remove(shard);
            sources.put(shard, new SourceShard(after, maxHeapChanges));
        }
        return applies;
    }

    /** Records that the log entry at {@code index} upserted or deleted a point. */
    public void recordChange(int shard, int collectionId, long idHigh, long idLow, long index) {
        SourceShard source = sources.get(shard);
        if (source != null) {
            source.recordChange(collectionId, idHigh, idLow, index, staging);
        }
    }

    /**
     * Returns the points of an exported shard that changed after {@code index}. Includes at least all changes recorded
     * before this call. Thread-safe.
     */
    public ShardChanges changesAfter(int shard, long index) {
        SourceShard source = sources.get(shard);
        return source == null ? new ShardChanges(List.of(), ShardChanges.NO_SPILL) : source.changesAfter(index);
    }

    /**
     * Step 5: the source blocks further writes.
     *
     * @param index log index of the seal command
     * @param digest digest of the shard's rows at that index
     */
    public boolean seal(int shard, long migrationId, long index, ContentDigest digest) {
        SourceShard source = sources.get(shard);
        return source != null && source.seal(migrationId, index, digest) && publishAccess(shard);
    }

    /** Step 10: the source releases the shard after the commit. Its rows remain until {@link #purge}. */
    public boolean drop(int shard, long migrationId, int newOwner) {
        SourceShard source = sources.get(shard);
        if (source == null || !source.drop(migrationId, guards)) {
            return false;
        }
        source.discardChanges(staging);
        movedTo[shard] = newOwner;
        return updateOwnership(shard, source.ownership());
    }

    /** Returns whether {@link #drop} would apply. */
    public boolean mayDrop(int shard, long migrationId) {
        SourceShard source = sources.get(shard);
        return source != null && !source.ownership().drop(migrationId, guards).equals(source.ownership());
    }

    /** Treats the rows of an aborted import like those of a dropped shard: no migration starts until {@link #purge}. */
    public void requirePurge(int shard) {
        sources.put(shard, SourceShard.awaitingPurge(ownership(shard), maxHeapChanges));
    }

    /** Step 12: the group, having deleted the shard's rows, discards its remaining state for the migration. */
    public boolean purge(int shard, long migrationId) {
        SourceShard source = sources.get(shard);
        boolean applies =
                source != null && source.isPurgePending() && source.ownership().closedThrough() == migrationId;
        if (applies) {
            sources.remove(shard);
        }
        return applies;
    }

    /** Step 1: the destination prepares to stage the shard. */
    public boolean beginImport(int shard, long migrationId) {
        ShardOwnershipState before = ownership(shard);
        ShardOwnershipState after = before.beginImport(migrationId, guards);
        boolean applies = !after.equals(before) && !hasPendingMigration(shard);
        if (applies) {
            staging.begin(shard, migrationId);
            destinations.put(shard, new DestinationShard(after));
        }
        return applies;
    }

    /** Steps 3, 4 and 6: the destination validates and stages a chunk. */
    public ChunkResult importChunk(ChunkHeader chunk, DirectBuffer rows, int offset, int length) {
        DestinationShard destination = destinations.get(chunk.shard());
        return destination == null
                ? ChunkResult.STALE
                : destination.importChunk(chunk, rows, offset, length, staging, guards);
    }

    /** Returns the copy position of an incoming shard, or a zero cursor if there is no import. */
    public ChunkCursor cursor(int shard) {
        DestinationShard destination = destinations.get(shard);
        return destination == null ? new ChunkCursor(0, 0, 0) : destination.cursor();
    }

    /** Step 6: the destination compares its staged index, row count and digest with the sealed source. */
    public Verification verify(int shard, long migrationId, long sealedIndex, ContentDigest sealedDigest) {
        DestinationShard destination = destinations.get(shard);
        if (destination == null || destination.ownership().staging() != migrationId) {
            return Verification.PENDING;
        }
        return destination.verify(
                migrationId, sealedIndex, sealedDigest, () -> staging.digest(shard, migrationId), guards);
    }

    /**
     * Step 9: the destination takes ownership of shards whose migrations have committed, and verifies their published
     * rows in one batch. Writes stay blocked until {@link #open}.
     *
     * @param migrationIds migration id by shard
     * @return the shards acquired
     */
    public Set<Integer> takeOwnership(Map<Integer, Long> migrationIds, boolean migrationCommitted) {
        Map<Integer, Long> acquired = new TreeMap<>();
        migrationIds.forEach((shard, migrationId) -> {
            if (mayOwn(shard, migrationId, migrationCommitted)) {
                staging.publish(shard, migrationId);
                acquired.put(shard, migrationId);
            }
        });
        Map<Integer, ContentDigest> published = acquired.isEmpty() ? Map.of() : staging.drainPublishedDigests();
        acquired.forEach((shard, migrationId) -> {
            DestinationShard destination = Objects.requireNonNull(destinations.get(shard));
            ContentDigest digest =
                    Objects.requireNonNull(published.get(shard), "no digest for published shard " + shard);
            destination.takeOwnership(migrationId, migrationCommitted, digest, guards);
            updateOwnership(shard, destination.ownership());
        });
        return acquired.keySet();
    }

    /** Returns whether {@link #takeOwnership} would acquire the shard. */
    public boolean mayOwn(int shard, long migrationId, boolean migrationCommitted) {
        DestinationShard destination = destinations.get(shard);
        return destination != null && destination.mayOwn(migrationId, migrationCommitted, guards);
    }

    /** Step 11: the destination starts accepting writes, provided the source has released the shard. */
    public boolean open(int shard, long migrationId, boolean sourceReleased) {
        DestinationShard destination = destinations.get(shard);
        return destination != null
                && destination.open(migrationId, sourceReleased, guards)
                && updateOwnership(shard, destination.ownership());
    }

    /** Applies a committed abort. A source resumes writes, and a destination discards its staged rows. */
    public boolean abort(int shard, long migrationId) {
        SourceShard source = sources.get(shard);
        DestinationShard destination = destinations.get(shard);
        if (source != null && source.ownership().exporting() == migrationId) {
            return source.unseal(migrationId, true, guards) && clearMigration(shard, source.ownership());
        }
        if (destination != null && destination.ownership().staging() == migrationId) {
            boolean cleaned = destination.abort(migrationId, guards);
            if (cleaned) {
                staging.discard(shard, migrationId);
            }
            return cleaned && clearMigration(shard, destination.ownership());
        }
        // The migration never started here. Close it anyway so that a delayed command cannot start it.
        boolean neverStarted = !hasPendingMigration(shard) && migrationId > closedThrough[shard];
        return neverStarted && clearMigration(shard, ownership(shard).abort(migrationId, guards));
    }

    /**
     * Attempts to unseal a shard after a timeout. Always returns false with the default guards, because only the
     * metadata group's decision can end a seal.
     */
    public boolean onTimeout(int shard, long migrationId) {
        SourceShard source = sources.get(shard);
        return source != null && source.unseal(migrationId, false, guards) && clearMigration(shard, source.ownership());
    }

    /** Returns whether state from an unfinished migration prevents a new one from starting. */
    private boolean hasPendingMigration(int shard) {
        DestinationShard destination = destinations.get(shard);
        return sources.containsKey(shard)
                || (destination != null
                        && (destination.ownership().staging() != 0
                                || destination.ownership().sealedFor() != 0));
    }

    private ShardOwnershipState ownership(int shard) {
        SourceShard source = sources.get(shard);
        DestinationShard destination = destinations.get(shard);
        if (source != null) {
            return source.ownership();
        }
        return destination != null
                ? destination.ownership()
                : new ShardOwnershipState(
                        owned[shard], 0, 0, ShardOwnershipState.NOT_SEALED, 0, 0, closedThrough[shard]);
    }

    private boolean clearMigration(int shard, ShardOwnershipState state) {
        SourceShard source = sources.remove(shard);
        if (source != null) {
            source.discardChanges(staging);
        }
        destinations.remove(shard);
        return updateOwnership(shard, state);
    }

    private boolean updateOwnership(int shard, ShardOwnershipState state) {
        owned[shard] = state.owner();
        closedThrough[shard] = state.closedThrough();
        return publishAccess(shard);
    }

    private boolean publishAccess(int shard) {
        ShardOwnershipState current = ownership(shard);
        byte next = current.acceptsWrites() ? OWNED : current.owner() ? SEALED : NOT_OWNED;
        if (access[shard] != next) {
            byte[] updated = access.clone();
            updated[shard] = next;
            access = updated;
        }
        return true;
    }

    /**
     * Hashes one shard's state. The export's change set is excluded, so only migration commands alter the hash and
     * ordinary writes do not. The sum over all shards is the hash of the group's state.
     */
    public int hash(int shard) {
        long hash = (Hashing.hash(closedThrough[shard]) * 31L + movedTo[shard]) * 2 + (owned[shard] ? 1 : 0);
        if (!isIdle(shard)) {
            ByteCursor migrationState = new ByteCursor();
            SourceShard source = sources.get(shard);
            DestinationShard destination = destinations.get(shard);
            if (source != null) {
                source.encode(migrationState, false);
            }
            if (destination != null) {
                destination.encode(migrationState);
            }
            hash = hash * 31 + Arrays.hashCode(migrationState.toArray());
        }
        return Hashing.hash(hash * owned.length + shard);
    }

    /** Serializes the state deterministically. */
    public byte[] encode() {
        ByteCursor out = new ByteCursor();
        out.putInt(VERSION).putInt(owned.length);
        for (int shard = 0; shard < owned.length; shard++) {
            out.putLong(closedThrough[shard]).putInt(owned[shard] ? 1 : 0).putInt(movedTo[shard]);
        }
        out.putInt(sources.size());
        sources.forEach((shard, source) -> source.encode(out.putInt(shard), true));
        out.putInt(destinations.size());
        destinations.forEach((shard, destination) -> destination.encode(out.putInt(shard)));
        return out.toArray();
    }

    /**
     * Replaces the contents with state written by {@link #encode}. Staged rows are restored separately, with the
     * node's stores.
     *
     * @throws IllegalArgumentException if the format version or shard count does not match
     */
    public void decode(DirectBuffer state, int offset, int length) {
        ByteCursor in = new ByteCursor(state, offset, length);
        in.requireVersion(VERSION, "shards");
        int count = in.getInt();
        if (count != owned.length) {
            throw new IllegalArgumentException(
                    "saved state has " + count + " shards, but the cluster has " + owned.length);
        }
        for (int shard = 0; shard < count; shard++) {
            closedThrough[shard] = in.getLong();
            owned[shard] = in.getInt() != 0;
            movedTo[shard] = in.getInt();
        }
        sources.clear();
        for (int remaining = in.getCount(Integer.BYTES); remaining > 0; remaining--) {
            sources.put(in.getIntBelow(count), SourceShard.decode(in, maxHeapChanges));
        }
        destinations.clear();
        for (int remaining = in.getCount(Integer.BYTES); remaining > 0; remaining--) {
            destinations.put(in.getIntBelow(count), DestinationShard.decode(in));
        }
        for (int shard = 0; shard < count; shard++) {
            publishAccess(shard);
        }
    }

    /** Returns the shard's complete migration state for the coordinator. */
    public ShardViews views(int shard) {
        return new ShardViews(source(shard), destination(shard), cursor(shard));
    }
}
