package io.grape.client.collection;

import io.grape.model.query.Hit;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of {@link io.grape.client.CollectionClient#query}. Iterating over it yields the hits.
 *
 * @param hits the hits, best first
 * @param plans how each group executed each stage
 * @param positions the latest log position read in each group, ordered by group id
 */
public record QueryResult(List<Hit> hits, List<GroupPlan> plans, List<Position> positions) implements Iterable<Hit> {
    /** Creates a result with unmodifiable copies of the lists. */
    public QueryResult {
        hits = List.copyOf(hits);
        plans = List.copyOf(plans);
        positions = List.copyOf(positions);
    }

    /** Returns whether no stage used an approximate search. */
    public boolean exact() {
        return plans.stream().allMatch(group -> group.plan().exact());
    }

    /** Returns the planner's choices as text, with one line per stage and group. */
    public String explain() {
        return plans.stream().map(GroupPlan::toString).collect(Collectors.joining("\n"));
    }

    @Override
    public Iterator<Hit> iterator() {
        return hits.iterator();
    }
}
