package io.grape.engine.update;

import io.grape.engine.filter.FieldValues;
import io.grape.engine.filter.ValueKeys;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds the operations of a batch whose filters may match a point. A batch often has one operation per document, and testing
 * every filter on the points of all documents would take quadratic time.
 *
 * <p>Each filter is indexed under one <em>term</em> that it requires: an id, or a value at a path. Only filters that cannot
 * match are left out, so the index and its limits never affect an outcome. Not thread-safe.
 */
final class SelectorIndex {
    /** Fewer filters are cheaper to test directly. */
    private static final int MIN_FILTERS = 16;

    // These bound the cost of a lookup, which is repeated after each change of a payload.
    private static final int MAX_PATHS = 8;
    private static final int MAX_ARRAY_LENGTH = 8;

    /** Values that are equal under any rules are equal under these. */
    private static final ValueKeys RULES = ValueKeys.UUIDS;

    private final List<PayloadPath> paths = new ArrayList<>();
    private final Map<String, NavigableSet<Integer>> byTerm = new HashMap<>();
    private final NavigableSet<Integer> withoutTerm = new TreeSet<>();
    private final NavigableSet<Integer> all;

    /** @param filters by the position of their operation in the batch */
    SelectorIndex(NavigableMap<Integer, Filter> filters) {
        all = filters.navigableKeySet();
        if (filters.size() < MIN_FILTERS) {
            return;
        }
        Map<String, Integer> frequencies = new HashMap<>();
        for (Filter filter : filters.values()) {
            requiredTerms(filter).forEach(term -> frequencies.merge(term, 1, Integer::sum));
        }
        // The rarest term is that of the document, not that of the tenant which all filters share.
        filters.forEach((order, filter) -> requiredTerms(filter).stream()
                .min(Comparator.comparingInt(term -> frequencies.getOrDefault(term, 0)))
                .map(term -> byTerm.computeIfAbsent(term, _ -> new TreeSet<>()))
                .orElse(withoutTerm)
                .add(order));
    }

    /** Returns sets that together have the position of every filter that can match the point until its payload changes. */
    List<NavigableSet<Integer>> candidates(PointDraft point) {
        if (!point.exists()) {
            return List.of();
        }
        if (byTerm.isEmpty()) {
            return List.of(all);
        }
        List<NavigableSet<Integer>> found = new ArrayList<>(List.of(withoutTerm));
        lookUp(idTerm(point.applicationId()), found);
        for (int pathIndex = 0; pathIndex < paths.size(); pathIndex++) {
            List<JsonNode> values = paths.get(pathIndex).values(point.payload());
            if (FieldValues.any(values, value -> value.size() > MAX_ARRAY_LENGTH)) {
                return List.of(all);
            }
            for (JsonNode value : FieldValues.flatten(values)) {
                lookUp(valueTerm(pathIndex, RULES.key(value)), found);
            }
        }
        return found;
    }

    private void lookUp(String term, List<NavigableSet<Integer>> found) {
        NavigableSet<Integer> orders = byTerm.get(term);
        if (orders != null) {
            found.add(orders);
        }
    }

    private List<String> requiredTerms(Filter filter) {
        return switch (filter) {
            case Filter.And and ->
                and.filters().stream()
                        .flatMap(inner -> requiredTerms(inner).stream())
                        .toList();
            case Filter.HasId has
            when has.ids().size() == 1 -> List.of(idTerm(has.ids().getFirst()));
            case Filter.Match match -> equalityTerms(match.path(), match.value());
            case Filter.MatchAny any
            when any.values().size() == 1 ->
                equalityTerms(any.path(), any.values().getFirst());
            default -> List.of();
        };
    }

    /** Returns the term of an equality and registers its path, or returns no term if the path cannot be indexed. */
    private List<String> equalityTerms(PayloadPath path, Object value) {
        if (!paths.contains(path)) {
            if (paths.size() == MAX_PATHS || path.steps().contains(new PayloadPath.Each())) {
                return List.of();
            }
            paths.add(path);
        }
        return List.of(valueTerm(paths.indexOf(path), RULES.operandKey(value)));
    }

    private static String idTerm(PointId id) {
        return id.high() + ":" + id.low();
    }

    /** Strings keep the map fast if a client chooses equal hashes. Values that print alike only add candidates. */
    private static String valueTerm(int pathIndex, @Nullable Object value) {
        return pathIndex + "=" + value;
    }
}
