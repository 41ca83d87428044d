package io.grape.engine.filter;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Rearranges the alternatives of a disjunction, so that their number multiplies neither the tests of a point nor the
 * lookups in an index. Applications list thousands of files or documents this way, each as a few equalities. Stateless.
 */
public final class Alternatives {
    /** Fewer alternatives are cheaper to test in turn. */
    private static final int MIN_FACTORED = 8;
    /** Fewer alternatives are worth an exact lookup each. */
    private static final int MIN_BATCHED = 64;
    /** Bounds the recursion that factoring adds to a filter's own depth. */
    private static final int MAX_FACTORED_EQUALITIES = 32;

    private Alternatives() {}

    /**
     * The conjunctions whose first equality has one path and type.
     *
     * @param first one of those equalities
     * @param remainders by operand, the alternatives of which one must hold in addition to the equality
     */
    record Branch(Filter.Match first, Map<Object, List<Filter>> remainders) {}

    /** A disjunction of branches and other filters. */
    record Factored(List<Branch> branches, List<Filter> others) {}

    /**
     * The index lookups for a disjunction.
     *
     * @param exact alternatives to look up as they are
     * @param supersets conjunctions that together match at least the points of all other alternatives
     */
    public record Lookups(List<Filter> exact, List<List<Filter>> supersets) {}

    /** Takes the first equality out of each conjunction. Repeating this on the remainders gives a trie. */
    static Factored factor(List<Filter> alternatives, int factoredEqualities) {
        if (alternatives.size() < MIN_FACTORED || factoredEqualities >= MAX_FACTORED_EQUALITIES) {
            return new Factored(List.of(), alternatives);
        }
        Map<TypeAndPath, Branch> branches = new LinkedHashMap<>();
        List<Filter> others = new ArrayList<>();
        for (Filter filter : alternatives) {
            List<Filter> terms = new ArrayList<>(filter instanceof Filter.And and ? and.filters() : List.<Filter>of());
            int position = 0;
            while (position < terms.size() && !(terms.get(position) instanceof Filter.Match)) {
                position++;
            }
            if (position == terms.size()) {
                others.add(filter);
                continue;
            }
            Filter.Match match = (Filter.Match) terms.remove(position);
            branches.computeIfAbsent(TypeAndPath.of(match), _ -> new Branch(match, new LinkedHashMap<>()))
                    .remainders()
                    .computeIfAbsent(match.value(), _ -> new ArrayList<>(1))
                    .add(Filter.allOf(terms));
        }
        return new Factored(List.copyOf(branches.values()), others);
    }

    /** Turns alternative equalities on one path into one set lookup, so that their number does not multiply a scan. */
    static List<Filter> mergeEqualities(List<Filter> alternatives) {
        if (alternatives.size() < 2) {
            return alternatives;
        }
        Map<TypeAndPath, List<Filter.Match>> byTypeAndPath = new LinkedHashMap<>();
        List<Filter> merged = new ArrayList<>();
        for (Filter filter : alternatives) {
            if (filter instanceof Filter.Match match) {
                byTypeAndPath
                        .computeIfAbsent(TypeAndPath.of(match), _ -> new ArrayList<>())
                        .add(match);
            } else {
                merged.add(filter);
            }
        }
        for (List<Filter.Match> matches : byTypeAndPath.values()) {
            PayloadPath path = matches.getFirst().path();
            List<Object> values =
                    matches.stream().map(Filter.Match::value).distinct().toList();
            if (values.getFirst() instanceof Boolean) {
                values.forEach(value -> merged.add(new Filter.Match(path, value)));
            } else {
                merged.add(new Filter.MatchAny(path, values));
            }
        }
        return merged;
    }

    /** Drops the repeated equalities of a very long conjunction, and turns its negated ones into alternatives. */
    static List<Filter> shortenConjunction(List<Filter> terms) {
        if (!isVeryLong(terms)) {
            return terms;
        }
        Map<TypeAndPath, Set<Object>> operands = new HashMap<>();
        List<Filter> kept = new ArrayList<>();
        List<Filter> excluded = new ArrayList<>();
        for (Filter term : terms) {
            if (term instanceof Filter.Not not && not.filter() instanceof Filter.Match) {
                excluded.add(not.filter());
            } else if (!(term instanceof Filter.Match match)
                    || operands.computeIfAbsent(TypeAndPath.of(match), _ -> new HashSet<>())
                            .add(match.value())) {
                kept.add(term);
            }
        }
        if (!excluded.isEmpty()) {
            kept.add(Filter.not(Filter.anyOf(excluded)));
        }
        return kept;
    }

    /** From this length, testing negated equalities in turn would exceed the limit of {@link FilterCost}. */
    static boolean isVeryLong(List<Filter> terms) {
        return terms.size() >= Filter.MAX_CONDITIONS / 2;
    }

    /** Replaces many conjunctions of equalities on the same paths with one set lookup per path. */
    public static Lookups lookups(List<Filter> alternatives) {
        if (alternatives.size() < MIN_BATCHED) {
            return new Lookups(alternatives, List.of());
        }
        Map<String, List<Filter>> byPaths = new LinkedHashMap<>();
        List<Filter> exact = new ArrayList<>();
        List<TypeAndPath> previousPaths = List.of();
        String name = "";
        for (Filter filter : mergeEqualities(alternatives)) {
            if (filter instanceof Filter.And and && and.filters().stream().allMatch(Filter.Match.class::isInstance)) {
                // Neighbours usually have the same paths, and comparing them is much cheaper than formatting them.
                List<TypeAndPath> paths = and.filters().stream()
                        .map(term -> TypeAndPath.of((Filter.Match) term))
                        .toList();
                if (!paths.equals(previousPaths)) {
                    previousPaths = paths;
                    name = paths.toString();
                }
                byPaths.computeIfAbsent(name, _ -> new ArrayList<>()).add(filter);
            } else {
                exact.add(filter);
            }
        }
        List<List<Filter>> supersets = new ArrayList<>();
        for (List<Filter> similar : byPaths.values()) {
            if (similar.size() < MIN_BATCHED) {
                exact.addAll(similar);
            } else {
                supersets.add(operandsPerPath(similar));
            }
        }
        return new Lookups(exact, supersets);
    }

    private static List<Filter> operandsPerPath(List<Filter> conjunctions) {
        List<Filter> perPath = new ArrayList<>();
        for (int i = 0; i < conjunctions.getFirst().children().size(); i++) {
            List<Filter> equalities = new ArrayList<>(conjunctions.size());
            for (Filter conjunction : conjunctions) {
                equalities.add(conjunction.children().get(i));
            }
            perPath.add(Filter.anyOf(mergeEqualities(equalities)));
        }
        return perPath;
    }

    /** Is comparable, which keeps a map fast if a client chooses paths with equal hashes. */
    private record TypeAndPath(String type, PayloadPath path) implements Comparable<TypeAndPath> {
        static TypeAndPath of(Filter.Match match) {
            return new TypeAndPath(match.value().getClass().getName(), match.path());
        }

        @Override
        public int compareTo(TypeAndPath other) {
            return type.equals(other.type) ? path.compareTo(other.path) : type.compareTo(other.type);
        }
    }
}
