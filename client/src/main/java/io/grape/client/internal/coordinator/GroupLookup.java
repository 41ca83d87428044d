package io.grape.client.internal.coordinator;

import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.stage.StageHit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the point to attach to each group of hits: the one whose id is the group's value, under the shard key of its hits. */
final class GroupLookup {
    /** The shard key is null unless both collections have custom sharding. */
    private record Target(@Nullable ShardKey shardKey, PointId id) {}

    private GroupLookup() {}

    /** Returns the points by the value of their group. Omits a group whose point is missing or ambiguous. */
    static Map<Object, Hit> find(
            StageTransport source, GroupsRequest.Lookup lookup, Map<Object, Map<PointId, StageHit>> groups) {
        Map<Object, Target> targets = new HashMap<>();
        groups.forEach((value, hits) -> {
            List<ShardKey> keys = source.hasShardKeys() ? shardKeysOf(hits.values()) : List.of();
            if (keys.size() <= 1) {
                idOf(value)
                        .ifPresent(id -> targets.put(value, new Target(keys.isEmpty() ? null : keys.getFirst(), id)));
            }
        });

        Map<Target, List<StageHit>> found = read(source, lookup, targets.values());
        Map<Object, Hit> attached = new HashMap<>();
        targets.forEach((value, target) -> {
            List<StageHit> points = found.getOrDefault(target, List.of());
            if (points.size() == 1) {
                attached.put(value, points.getFirst().toHit(lookup.withVectors()));
            }
        });
        return attached;
    }

    private static Map<Target, List<StageHit>> read(
            StageTransport source, GroupsRequest.Lookup lookup, Collection<Target> targets) {
        Map<ShardKey, List<PointId>> idsByKey = new HashMap<>();
        for (Target target : targets) {
            if (target.shardKey() != null) {
                idsByKey.computeIfAbsent(target.shardKey(), key -> new ArrayList<>())
                        .add(target.id());
            }
        }

        StageRunner runner = new StageRunner(source);
        Map<Target, List<StageHit>> found = new HashMap<>();
        if (idsByKey.isEmpty()) {
            var request = new RetrieveRequest(
                    targets.stream().map(Target::id).toList(), lookup.withPayload(), lookup.withVectors());
            runner.retrieve(request).forEach((id, points) -> found.put(new Target(null, id), points));
            return found;
        }
        List<ShardKey> keys = new KeyResolver(source).existing(List.copyOf(idsByKey.keySet()));
        RetrieveRequest fields = new RetrieveRequest(List.of(), lookup.withPayload(), lookup.withVectors());
        List<StageRunner.Merged> results = runner.run(keys.stream()
                .map(key -> StageRunner.lookup(
                        idsByKey.getOrDefault(key, List.of()), fields.shardKey(ShardKeySelector.of(key))))
                .toList());
        for (int i = 0; i < keys.size(); i++) {
            for (StageHit point : results.get(i).hits()) {
                found.put(new Target(keys.get(i), point.pointId()), List.of(point));
            }
        }
        return found;
    }

    private static List<ShardKey> shardKeysOf(Collection<StageHit> hits) {
        return hits.stream()
                .flatMap(hit -> Stream.ofNullable(hit.keyedId()))
                .map(KeyedId::key)
                .distinct()
                .toList();
    }

    private static Optional<PointId> idOf(Object value) {
        if (value instanceof Number number) {
            return number.doubleValue() < 0 ? Optional.empty() : Optional.of(PointId.of(number.longValue()));
        }
        return Optional.ofNullable(PointId.tryParseUuidId(value.toString())).map(PointId::of);
    }
}
