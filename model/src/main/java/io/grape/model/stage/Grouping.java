package io.grape.model.stage;

import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Selects the best hits of the best keys. The groups and every merge share it. Immutable.
 *
 * @param limit maximum number of keys
 * @param size maximum number of hits per key
 * @param keys the only keys to consider, or empty for all
 */
public record Grouping(int limit, int size, List<Object> keys) {
    public Grouping {
        Checks.range("limit", limit, 1, Integer.MAX_VALUE);
        Checks.range("group_size", size, 1, Integer.MAX_VALUE);
        keys = List.copyOf(keys);
    }

    /** Returns a copy that considers only the given keys. */
    public Grouping among(Collection<Object> chosen) {
        return new Grouping(limit, size, List.copyOf(chosen));
    }

    /** Returns the selected hits per key, with the keys in the order of their best hits. */
    public SequencedMap<Object, Map<PointId, StageHit>> group(List<StageHit> bestFirst) {
        Set<Object> wanted = new HashSet<>(keys);
        SequencedMap<Object, Map<PointId, StageHit>> groups = new LinkedHashMap<>();
        for (StageHit hit : bestFirst) {
            for (Object key : hit.groupKeys()) {
                if (groups.size() < limit && (wanted.isEmpty() || wanted.contains(key))) {
                    groups.computeIfAbsent(key, absent -> new LinkedHashMap<>());
                }
                Map<PointId, StageHit> group = groups.get(key);
                if (group != null && group.size() < size) {
                    group.putIfAbsent(hit.id(), hit);
                }
            }
        }
        return groups;
    }

    /** Returns a new list of the hits that {@link #group} selects, best first and each point once. */
    public List<StageHit> select(List<StageHit> bestFirst) {
        Set<PointId> remaining = new HashSet<>();
        group(bestFirst).values().forEach(group -> remaining.addAll(group.keySet()));
        List<StageHit> selected = new ArrayList<>();
        for (StageHit hit : bestFirst) {
            if (remaining.remove(hit.id())) {
                selected.add(hit);
            }
        }
        return selected;
    }

    /** Matches the points that have one of the keys. */
    public static Filter hasAnyKey(PayloadPath path, Collection<Object> keys) {
        return Filter.anyOf(byType(keys).stream()
                .<Filter>map(values -> new Filter.MatchAny(path, values))
                .toList());
    }

    /** Matches every point that has a key besides the given ones. May also match points with values of other types. */
    public static Filter hasOtherKey(PayloadPath path, Collection<Object> keys) {
        Filter hasUnlisted = Filter.allOf(byType(keys).stream()
                .<Filter>map(values -> new Filter.MatchExcept(path, values))
                .toList());
        // An index makes that condition disregard the keys of another type than its own.
        return keys.isEmpty()
                ? hasUnlisted
                : hasUnlisted.or(Filter.not(hasAnyKey(path, keys).or(new Filter.IsEmpty(path))));
    }

    /** Returns at least one list. A condition takes either strings or integers; sorting lets queries share its cached result. */
    private static List<List<Object>> byType(Collection<Object> unsorted) {
        List<Object> keys = unsorted.stream().sorted(Ranking.FACET_VALUES).toList();
        List<Object> strings =
                keys.stream().filter(key -> key instanceof String).toList();
        List<Object> integers =
                keys.stream().filter(key -> !(key instanceof String)).toList();
        return strings.isEmpty() || integers.isEmpty() ? List.of(keys) : List.of(strings, integers);
    }
}
