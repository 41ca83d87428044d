package io.grape.shards.migration.group;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.ShardOwnershipState;
import io.grape.shards.migration.SourceView;
import io.grape.shards.migration.group.ShardChanges.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks an outgoing shard's seal state and the points changed since its export started.
 *
 * <p>The first copy round sends all points, followed by the changes. Each later round sends the current value of
 * every point changed since the previous round, or a deletion if the point no longer exists. No snapshot is pinned:
 * changes made during a round are sent in the next one. When too many changes are on the heap, they are
 * {@linkplain StagingArea#spill spilled}, which happens at the same change on every replica.
 *
 * <p>Confined to the apply thread, except for {@link #changesAfter}, which is thread-safe and includes at least the
 * changes recorded before the call.
 */
final class SourceShard {
    private static final Comparator<Change> LOG_ORDER = Comparator.comparingLong(Change::index)
            .thenComparingInt(Change::collectionId)
            .thenComparingLong(Change::idHigh)
            .thenComparingLong(Change::idLow);

    /** Log index of the latest change to each point since the last spill. */
    private final ConcurrentHashMap<PointKey, Long> changes = new ConcurrentHashMap<>();

    private final int maxHeapChanges;
    private ShardOwnershipState ownership;
    private volatile int spillId = ShardChanges.NO_SPILL;
    private ContentDigest sealedDigest = ContentDigest.EMPTY;
    private boolean purgePending;

    /** Identifies a point across collections. */
    record PointKey(int collectionId, long idHigh, long idLow) implements Comparable<PointKey> {
        @Override
        public int compareTo(PointKey other) {
            int byCollection = Integer.compare(collectionId, other.collectionId);
            int byHighBits = Long.compareUnsigned(idHigh, other.idHigh);
            int byId = byHighBits != 0 ? byHighBits : Long.compareUnsigned(idLow, other.idLow);
            return byCollection != 0 ? byCollection : byId;
        }
    }

    SourceShard(ShardOwnershipState ownership, int maxHeapChanges) {
        this.ownership = ownership;
        this.maxHeapChanges = maxHeapChanges;
    }

    /** Returns the state of a shard that the group does not own, and whose rows it has yet to delete. */
    static SourceShard awaitingPurge(ShardOwnershipState ownership, int maxHeapChanges) {
        SourceShard shard = new SourceShard(ownership, maxHeapChanges);
        shard.purgePending = true;
        return shard;
    }

    ShardOwnershipState ownership() {
        return ownership;
    }

    SourceView view() {
        return new SourceView(ownership, sealedDigest, purgePending);
    }

    boolean isPurgePending() {
        return purgePending;
    }

    void recordChange(int collectionId, long idHigh, long idLow, long index, StagingArea staging) {
        changes.put(new PointKey(collectionId, idHigh, idLow), index);
        if (changes.size() > maxHeapChanges) {
            List<Change> spilled = heapChangesAfter(0);
            spilled.sort(LOG_ORDER);
            int previousId = spillId;
            spillId = staging.spill(previousId, spilled);
            changes.clear();
        }
    }

    ShardChanges changesAfter(long index) {
        // Read the heap first. A change that leaves it meanwhile has been spilled by then.
        List<Change> recent = heapChangesAfter(index);
        return new ShardChanges(recent, spillId);
    }

    private List<Change> heapChangesAfter(long index) {
        List<Change> result = new ArrayList<>();
        changes.forEach((key, changedAt) -> {
            if (changedAt > index) {
                result.add(new Change(key.collectionId(), key.idHigh(), key.idLow(), changedAt));
            }
        });
        return result;
    }

    void discardChanges(StagingArea staging) {
        changes.clear();
        if (spillId != ShardChanges.NO_SPILL) {
            staging.discardSpill(spillId);
            spillId = ShardChanges.NO_SPILL;
        }
    }

    boolean seal(long migrationId, long index, ContentDigest digest) {
        boolean applies = transitionTo(ownership.seal(migrationId, index));
        if (applies) {
            sealedDigest = digest;
        }
        return applies;
    }

    boolean drop(long migrationId, MigrationGuards guards) {
        boolean applies = transitionTo(ownership.drop(migrationId, guards));
        if (applies) {
            purgePending = true;
        }
        return applies;
    }

    boolean unseal(long migrationId, boolean migrationAborted, MigrationGuards guards) {
        return transitionTo(ownership.unseal(migrationId, migrationAborted, guards));
    }

    private boolean transitionTo(ShardOwnershipState next) {
        boolean applies = !next.equals(ownership);
        ownership = next;
        return applies;
    }

    /**
     * Serializes this state.
     *
     * @param includeChanges whether to include the change set and spill id, which ordinary writes modify
     */
    void encode(ByteCursor out, boolean includeChanges) {
        ownership.encode(out);
        out.putInt(includeChanges ? spillId : 0).putInt(purgePending ? 1 : 0);
        sealedDigest.encode(out);
        if (!includeChanges) {
            return;
        }
        out.putInt(changes.size());
        new TreeMap<>(changes)
                .forEach((key, index) -> out.putInt(key.collectionId())
                        .putLong(key.idHigh())
                        .putLong(key.idLow())
                        .putLong(index));
    }

    static SourceShard decode(ByteCursor in, int maxHeapChanges) {
        SourceShard shard = new SourceShard(ShardOwnershipState.decode(in), maxHeapChanges);
        shard.spillId = in.getInt();
        shard.purgePending = in.getInt() != 0;
        shard.sealedDigest = ContentDigest.decode(in);
        int count = in.getCount(28);
        for (int i = 0; i < count; i++) {
            PointKey key = new PointKey(in.getInt(), in.getLong(), in.getLong());
            shard.changes.put(key, in.getLong());
        }
        return shard;
    }
}
