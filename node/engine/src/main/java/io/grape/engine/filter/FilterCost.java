package io.grape.engine.filter;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.filter.Filter;
import java.util.List;

/**
 * Limits the conditions that a {@link CompiledFilter} tests on each point, because applying a write cannot time out. The
 * estimate never exceeds the size of the filter. A point takes more tests only if it stores several of the values that
 * the filter lists. Stateless.
 */
public final class FilterCost {
    private FilterCost() {}

    /**
     * Checks the filter by which a new write selects points.
     *
     * @throws GrapeException with {@code WRITE_TOO_EXPENSIVE}
     */
    public static void check(Filter filter) {
        int tests = tests(filter, 0);
        if (tests > Filter.MAX_CONDITIONS) {
            throw new GrapeException(
                    ErrorCode.WRITE_TOO_EXPENSIVE,
                    "the filter tests " + tests + " conditions in turn on each point, but the maximum in a write is "
                            + Filter.MAX_CONDITIONS + "; find the points with a scroll and list their ids");
        }
    }

    private static int tests(Filter filter, int factoredEqualities) {
        List<Filter> children = filter.children();
        if (filter instanceof Filter.Or || (filter instanceof Filter.AtLeast some && some.count() == 1)) {
            return 1 + testsOfAny(children, factoredEqualities);
        }
        if (filter instanceof Filter.And && Alternatives.isVeryLong(children)) {
            // The remaining equalities are distinct, and the first value that a point lacks ends the test.
            children = Alternatives.shortenConjunction(children).stream()
                    .filter(term -> !(term instanceof Filter.Match))
                    .toList();
        }
        return 1 + testsOfEach(children, factoredEqualities);
    }

    private static int testsOfAny(List<Filter> alternatives, int factoredEqualities) {
        Alternatives.Factored factored = Alternatives.factor(alternatives, factoredEqualities);
        int tests = testsOfEach(Alternatives.mergeEqualities(factored.others()), factoredEqualities);
        for (Alternatives.Branch branch : factored.branches()) {
            int longest = 0;
            for (List<Filter> remainders : branch.remainders().values()) {
                longest = Math.max(longest, testsOfAny(remainders, factoredEqualities + 1));
            }
            tests += 1 + longest;
        }
        return tests;
    }

    private static int testsOfEach(List<Filter> filters, int factoredEqualities) {
        int tests = 0;
        for (Filter filter : filters) {
            tests += tests(filter, factoredEqualities);
        }
        return tests;
    }
}
