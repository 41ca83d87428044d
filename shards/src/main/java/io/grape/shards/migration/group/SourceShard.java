package io.grape.shards.migration.group;

import io.grape.shards.migration.Bytes;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.HandoffGuards;
import io.grape.shards.migration.ShardHolding;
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
    private ShardHolding holding;
    private boolean overfull;
    private ContentDigest sealed = ContentDigest.EMPTY;
    private boolean awaitsPurge;

    /** Identifies a point across collections. */
    record PointKey(int collectionId, long idMost, long idLeast) implements Comparable<PointKey> {
        @Override
        public int compareTo(PointKey other) {
            int byCollection = Integer.compare(collectionId, other.collectionId);
            int byMost = Long.compareUnsigned(idMost, other.idMost);
            int byId = byMost != 0 ? byMost : Long.compareUnsigned(idLeast, other.idLeast);
            return byCollection != 0 ? byCollection : byId;
        }
    }

    SourceShard(ShardHolding holding, int maxChanges) {
        this.holding = holding;
        this.maxChanges = maxChanges;
    }

    ShardHolding holding() {
        return holding;
    }

    SourceView view() {
        return new SourceView(holding, overfull, sealed, awaitsPurge);
    }

    boolean awaitsPurge() {
        return awaitsPurge;
    }

    void changed(int collectionId, long idMost, long idLeast, long index) {
        if (overfull) {
            return;
        }
        changes.put(new PointKey(collectionId, idMost, idLeast), index);
        if (changes.size() > maxChanges) {
            overfull = true;
            changes.clear();
        }
    }

    void forEachChangeAfter(long index, ChangeConsumer consumer) {
        changes.forEach((key, changedAt) -> {
            if (changedAt > index) {
                consumer.changed(key.collectionId(), key.idMost(), key.idLeast());
            }
        });
    }

    boolean seal(long migrationId, long index, ContentDigest digest) {
        ShardHolding next = overfull ? holding : holding.seal(migrationId, index);
        boolean applies = !next.equals(holding);
        if (applies) {
            holding = next;
            sealed = digest;
        }
        return applies;
    }

    boolean drop(long migrationId, HandoffGuards guards) {
        ShardHolding next = holding.drop(migrationId, guards);
        boolean applies = !next.equals(holding);
        if (applies) {
            holding = next;
            awaitsPurge = true;
            changes.clear();
        }
        return applies;
    }

    boolean unseal(long migrationId, boolean abortIsCommitted, HandoffGuards guards) {
        ShardHolding next = holding.unseal(migrationId, abortIsCommitted, guards);
        boolean applies = !next.equals(holding);
        holding = next;
        return applies;
    }

    /**
     * Serializes this state.
     *
     * @param withChanges whether to include the change set and overflow flag, which ordinary writes modify
     */
    void encode(Bytes out, boolean withChanges) {
        holding.encode(out);
        out.putInt(withChanges && overfull ? 1 : 0).putInt(awaitsPurge ? 1 : 0);
        sealed.encode(out);
        if (!withChanges) {
            return;
        }
        out.putInt(changes.size());
        new TreeMap<>(changes)
                .forEach((key, index) -> out.putInt(key.collectionId())
                        .putLong(key.idMost())
                        .putLong(key.idLeast())
                        .putLong(index));
    }

    static SourceShard decode(Bytes in, int maxChanges) {
        SourceShard shard = new SourceShard(ShardHolding.decode(in), maxChanges);
        shard.overfull = in.getInt() != 0;
        shard.awaitsPurge = in.getInt() != 0;
        shard.sealed = ContentDigest.decode(in);
        int count = in.getCount(28);
        for (int i = 0; i < count; i++) {
            PointKey key = new PointKey(in.getInt(), in.getLong(), in.getLong());
            shard.changes.put(key, in.getLong());
        }
        return shard;
    }
}
