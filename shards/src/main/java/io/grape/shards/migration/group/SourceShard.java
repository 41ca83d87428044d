package io.grape.shards.migration.group;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.ShardOwnershipState;
import io.grape.shards.migration.SourceView;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks an outgoing shard's seal state and the points changed since its export started.
 *
 * <p>The first copy round sends all points, followed by the changes. Each later round sends the current value of
 * every point changed since the previous round, or a deletion if the point no longer exists. No snapshot is pinned:
 * changes made during a round are sent in the next one. The change set is bounded, and the migration must be aborted
 * if it overflows.
 *
 * <p>Confined to the apply thread, except for {@link #forEachChangeAfter}, which is thread-safe and visits at least
 * the changes recorded before the call.
 */
final class SourceShard {
    /** Log index of the latest change to each point. */
    private final ConcurrentHashMap<PointKey, Long> changes = new ConcurrentHashMap<>();

    private final int maxChanges;
    private ShardOwnershipState ownership;
    private boolean overflowed;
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

    SourceShard(ShardOwnershipState ownership, int maxChanges) {
        this.ownership = ownership;
        this.maxChanges = maxChanges;
    }

    ShardOwnershipState ownership() {
        return ownership;
    }

    SourceView view() {
        return new SourceView(ownership, overflowed, sealedDigest, purgePending);
    }

    boolean isPurgePending() {
        return purgePending;
    }

    void recordChange(int collectionId, long idHigh, long idLow, long index) {
        if (overflowed) {
            return;
        }
        changes.put(new PointKey(collectionId, idHigh, idLow), index);
        if (changes.size() > maxChanges) {
            overflowed = true;
            changes.clear();
        }
    }

    void forEachChangeAfter(long index, ChangeConsumer consumer) {
        changes.forEach((key, changedAt) -> {
            if (changedAt > index) {
                consumer.onChange(key.collectionId(), key.idHigh(), key.idLow());
            }
        });
    }

    boolean seal(long migrationId, long index, ContentDigest digest) {
        ShardOwnershipState next = overflowed ? ownership : ownership.seal(migrationId, index);
        boolean applies = !next.equals(ownership);
        if (applies) {
            ownership = next;
            sealedDigest = digest;
        }
        return applies;
    }

    boolean drop(long migrationId, MigrationGuards guards) {
        ShardOwnershipState next = ownership.drop(migrationId, guards);
        boolean applies = !next.equals(ownership);
        if (applies) {
            ownership = next;
            purgePending = true;
            changes.clear();
        }
        return applies;
    }

    boolean unseal(long migrationId, boolean migrationAborted, MigrationGuards guards) {
        ShardOwnershipState next = ownership.unseal(migrationId, migrationAborted, guards);
        boolean applies = !next.equals(ownership);
        ownership = next;
        return applies;
    }

    /**
     * Serializes this state.
     *
     * @param includeChanges whether to include the change set and overflow flag, which ordinary writes modify
     */
    void encode(ByteCursor out, boolean includeChanges) {
        ownership.encode(out);
        out.putInt(includeChanges && overflowed ? 1 : 0).putInt(purgePending ? 1 : 0);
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

    static SourceShard decode(ByteCursor in, int maxChanges) {
        SourceShard shard = new SourceShard(ShardOwnershipState.decode(in), maxChanges);
        shard.overflowed = in.getInt() != 0;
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
