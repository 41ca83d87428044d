package io.grape.reads.points;

import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.stage.Stage;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardHash;
import io.grape.shards.load.ShardCounters;
import io.grape.store.ownership.OwnedShards;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shards of one group that the stages of a request read. Other groups answer for the keys that it does not own. Create
 * it between the beginning and the end of a {@link ShardOwnershipGuard}. Not thread-safe.
 */
final class StageShards {
    private final List<Stage> stages;
    private final OwnedShards owned;
    private final int collectionId;
    private final List<List<StoredIds>> ownedKeys = new ArrayList<>();

    StageShards(List<Stage> stages, OwnedShards owned, int collectionId) {
        this.stages = stages;
        this.owned = owned;
        this.collectionId = collectionId;
        for (Stage stage : stages) {
            List<ShardKey> named = stage.namedKeys();
            ownedKeys.add(named == null ? List.of() : ownedAmong(named));
        }
    }

    private List<StoredIds> ownedAmong(List<ShardKey> keys) {
        return keys.stream()
                .map(StoredIds::new)
                .filter(key -> owned.owns(shardOf(key)))
                .toList();
    }

    /** Returns the group's share of the keys that the stage at an index names. */
    List<StoredIds> ownedKeys(int stage) {
        return ownedKeys.get(stage);
    }

    /** Returns the shards that the reply covers: those of the keys, or all readable ones if a stage names no keys. */
    ShardCoverage coverage(ShardCoverage readable) {
        return stages.stream().anyMatch(stage -> stage.shardKey() == null)
                ? readable
                : ShardCoverage.of(shardsOf(ownedKeys.stream().flatMap(List::stream)));
    }

    /** Adds the stages to the group's load counters. */
    void recordLoad() {
        ShardCounters counters = owned.counters();
        for (int i = 0; i < stages.size(); i++) {
            Stage stage = stages.get(i);
            if (stage.shardKey() != null) {
                boolean isLookup = stage instanceof Stage.Keys
                        || (stage instanceof Stage.Points points
                                && !points.prefetched().isEmpty());
                shardsOf(ownedKeys(i).stream()).forEach(isLookup ? counters::recordRead : counters::recordKeyedSearch);
            } else if (stage instanceof Stage.Points points) {
                recordPoints(points.listedIds(), counters);
            }
        }
    }

    private void recordPoints(@Nullable Set<PointId> listedIds, ShardCounters counters) {
        if (listedIds == null || ShardHash.isByKey(collectionId)) {
            counters.recordSearches(1);
            return;
        }
        for (PointId id : listedIds) {
            int shard = owned.shardOf(collectionId, id.high(), id.low());
            if (owned.owns(shard)) {
                counters.recordRead(shard);
            }
        }
    }

    private IntStream shardsOf(Stream<StoredIds> keys) {
        return keys.mapToInt(this::shardOf).distinct();
    }

    private int shardOf(StoredIds key) {
        return owned.shardOf(
                collectionId, key.keyRecord().high(), key.keyRecord().low());
    }
}
