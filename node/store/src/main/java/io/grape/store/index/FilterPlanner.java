package io.grape.store.index;

import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.store.filter.PathScope;
import io.grape.vectors.query.StoreView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.roaringbitmap.RoaringBitmap;

/** Combines index and id lookups into bounds on the rows that match one filter. Not thread-safe. */
final class FilterPlanner {
    /** A conjunction stops using indexes once fewer than one in this many rows remain, and evaluates those. */
    private static final int MIN_SELECTIVITY_DIVISOR = 2048;

    private final IndexView view;
    private final RoaringBitmap allRows;
    private final Set<PayloadPath> usedIndexes = new LinkedHashSet<>();

    FilterPlanner(IndexView view) {
        this.view = view;
        this.allRows = view.allRows();
    }

    /** Returns bounds in which every certain row is live. */
    Matches plan(Filter filter) throws IOException {
        return plan(filter, PathScope.ROOT)
                .and(Matches.exactly(view.indexedRows()).recheck(view.staleRows()));
    }

    private Matches plan(Filter filter, PathScope scope) throws IOException {
        Matches matches = switch (filter) {
            case Filter.And and -> intersection(and.filters(), scope);
            case Filter.Or or -> union(or.filters(), scope);
            case Filter.AtLeast some when some.count() == 1 -> union(some.filters(), scope);
            case Filter.AtLeast some ->
                Matches.among(union(some.filters(), scope).possible());
            case Filter.Not not when scope.isRoot() -> plan(not.filter(), scope).complementIn(allRows);
            case Filter.HasId hasId -> find(hasId.ids());
            // An index does not record which element of an array a value belongs to.
            case Filter.Nested nested ->
                Matches.among(plan(nested.filter(), scope.enter(nested.path())).possible());
            // One element can lack a field that the row as a whole has.
            case Filter.IsEmpty _ when !scope.isRoot() -> Matches.among(allRows);
            case Filter.OnField condition -> lookUp(condition, scope);
            default -> Matches.among(allRows);
        };
        view.meter().charge(matches.sizeBytes());
        return matches;
    }

    /** Returns the paths of the indexes that the plan used. */
    List<String> usedIndexes() {
        return usedIndexes.stream().map(PayloadPath::toString).sorted().toList();
    }

    private Matches intersection(List<Filter> filters, PathScope scope) throws IOException {
        List<Filter> equalityFirst = new ArrayList<>(filters);
        equalityFirst.sort(Comparator.comparing(filter -> !(filter instanceof Filter.HasId
                || filter instanceof Filter.Match
                || filter instanceof Filter.MatchAny)));
        Matches result = Matches.exactly(allRows);
        for (Filter filter : equalityFirst) {
            if (!result.possible().cardinalityExceeds(view.store().rowCount() / MIN_SELECTIVITY_DIVISOR)) {
                return Matches.among(result.possible());
            }
            result = result.and(plan(filter, scope));
        }
        return result;
    }

    private Matches union(List<Filter> filters, PathScope scope) throws IOException {
        Matches result = Matches.exactly(new RoaringBitmap());
        for (Filter filter : filters) {
            result = result.or(plan(filter, scope));
        }
        return result;
    }

    private Matches find(List<PointId> ids) {
        RoaringBitmap rows = new RoaringBitmap();
        for (PointId id : ids) {
            view.meter().charge(IndexSegment.SEEK_COST);
            int row = view.store().find(id.high(), id.low());
            if (row != StoreView.NO_ROW) {
                rows.add(row);
            }
        }
        return Matches.exactly(rows);
    }

    private Matches lookUp(Filter.OnField condition, PathScope scope) throws IOException {
        IndexedField field = view.field(scope.resolve(condition.path()));
        Matches matches = field == null ? null : new ConditionLookup(view, field).find(condition);
        if (field != null && matches != null) {
            usedIndexes.add(field.path());
            return matches.recheck(view.staleRows());
        }
        return Matches.among(allRows);
    }
}
