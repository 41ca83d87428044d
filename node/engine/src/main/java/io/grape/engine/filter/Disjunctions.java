package io.grape.engine.filter;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the disjunctions of one {@link CompiledFilter} into tries of their equalities, so that a point reaches only the
 * {@link Alternatives} that it can match. The result is that of testing each in turn. Not thread-safe.
 */
record Disjunctions(CollectionSchema schema, PayloadReader payloads, ValueSearch search, Compiler compiler) {
    /** Compiles a condition of any kind. */
    @FunctionalInterface
    interface Compiler {
        Predicate<Subject> compile(Filter filter, PathScope scope, int depth);
    }

    /** @param depth the number of equalities that have been factored out of the enclosing conditions */
    Predicate<Subject> anyOf(List<Filter> alternatives, PathScope scope, int depth) {
        Alternatives.Factored factored = Alternatives.factor(alternatives, depth);
        List<Predicate<Subject>> tests = new ArrayList<>(1);
        Alternatives.mergeEqualities(factored.others())
                .forEach(filter -> tests.add(compiler.compile(filter, scope, depth)));
        factored.branches().forEach(branch -> tests.add(branch(branch, scope, depth + 1)));
        return point -> {
            for (Predicate<Subject> test : tests) {
                if (test.test(point)) {
                    return true;
                }
            }
            return false;
        };
    }

    /** Tests only the remainders whose equality holds. */
    private Predicate<Subject> branch(Alternatives.Branch branch, PathScope scope, int depth) {
        PayloadPath path = branch.first().path();
        if (scope.isRoot()) {
            payloads.require(path);
        }
        ValueKeys rules = ValueKeys.of(schema, scope.resolve(path));
        // Several spellings of a UUID have one key.
        Map<Object, List<Filter>> remainders = new HashMap<>();
        branch.remainders()
                .forEach((operand, filters) -> remainders
                        .computeIfAbsent(rules.operandKey(operand), _ -> new ArrayList<>(1))
                        .addAll(filters));
        Map<Object, Predicate<Subject>> tests = new HashMap<>();
        remainders.forEach((key, filters) -> tests.put(
                key,
                scope.isRoot() && requireEqualities(filters)
                        ? new DeferredAlternatives(filters, depth)
                        : anyOf(filters, scope, depth)));
        Class<?> type = branch.first().value().getClass();
        return point -> {
            for (Object key : search.presentKeys(path.values(point.payload()), tests.keySet(), type, rules)) {
                if (Objects.requireNonNull(tests.get(key)).test(point)) {
                    return true;
                }
            }
            return false;
        };
    }

    /** Returns whether the filters have only equalities, whose compilation cannot fail, and requires their members. */
    private boolean requireEqualities(List<Filter> filters) {
        for (Filter filter : filters) {
            if (filter instanceof Filter.Match match) {
                payloads.require(match.path());
            } else if (!(filter instanceof Filter.And and && requireEqualities(and.filters()))) {
                return false;
            }
        }
        return true;
    }

    /** Remainders that are compiled when a point first reaches them. In a long list of files, few points do. */
    private final class DeferredAlternatives implements Predicate<Subject> {
        private final List<Filter> alternatives;
        private final int depth;
        private @Nullable Predicate<Subject> compiled;

        DeferredAlternatives(List<Filter> alternatives, int depth) {
            this.alternatives = alternatives;
            this.depth = depth;
        }

        @Override
        public boolean test(Subject point) {
            if (compiled == null) {
                compiled = anyOf(alternatives, PathScope.ROOT, depth);
            }
            return compiled.test(point);
        }
    }
}
