package io.grape.store.apply;

import io.grape.store.deduplication.AppliedEffects;
import io.grape.store.ownership.OwnedShards;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tells the change feed which version an applied entry gave to a point. That depends on the epoch of the point's shard
 * at the time, which the entry does not contain. Written by the apply thread; readable by any thread.
 */
public final class VersionHistory {
    private record Key(int shard, long index) {}

    private final OwnedShards owned;

    /** The version base of a shard from a log index on. Shards that never migrated have no entries. */
    private final ConcurrentSkipListMap<Key, Long> bases =
            new ConcurrentSkipListMap<>(Comparator.comparingInt(Key::shard).thenComparingLong(Key::index));

    VersionHistory(OwnedShards owned) {
        this.owned = owned;
    }

    /** Records the current epoch of a shard, and forgets those that ended before the change feed starts. */
    void record(int shard, long index) {
        long base = owned.versionBase(shard);
        if (base == 0) {
            return;
        }
        bases.put(new Key(shard, index), base);
        Key oldestNeeded = bases.floorKey(new Key(shard, index - AppliedEffects.CAPACITY));
        if (oldestNeeded != null && oldestNeeded.shard() == shard) {
            bases.subMap(new Key(shard, 0), oldestNeeded).clear();
        }
    }

    /** Returns the version of a point written by an entry that is still in the change feed. */
    public long versionAt(int collectionId, long idHigh, long idLow, long index) {
        int shard = owned.shardOf(collectionId, idHigh, idLow);
        Map.Entry<Key, Long> base = bases.floorEntry(new Key(shard, index));
        return base != null && base.getKey().shard() == shard ? base.getValue() + index : index;
    }
}
