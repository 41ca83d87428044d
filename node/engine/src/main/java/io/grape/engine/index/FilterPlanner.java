package io.grape.engine.index;

import io.grape.engine.filter.Alternatives;
import io.grape.engine.filter.PathScope;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.StoredIds;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.roaringbitmap.RoaringBitmap;

/** Combines index and id lookups into bounds on the rows that match one filter. Not thread-safe. */
final class FilterPlanner {
    /** A conjunction stops using indexes once fewer than one in this many rows remain, and evaluates those. */
    private static final int MIN_SELECTIVITY_DIVISOR = 2048;

    /** Counting takes a bitmap operation for each pair of a condition and a count. */
    private static final int MAX_COUNTED_CONDITIONS = 16;

    private final IndexView view;
    private final VisibleRows visible;
    private final RoaringBitmap allRows;
    private final AutomaticSearcher automatic;
    private final Set<String> usedIndexes = new TreeSet<>();
    private final List<AutomaticSearcher.Unanswered> unanswered = new ArrayList<>();
    private boolean usesAutomatic;

    FilterPlanner(IndexView view, VisibleRows visible, AutomaticSearcher automatic) {
        this.automatic = automatic;
        this.view = view;
        this.visible = visible;
        this.allRows = visible.isEveryRow() ? view.allRows() : visible.rows();
    }

    /** Returns bounds in which every certain row is live, and every live row is visible. */
    Matches plan(Filter filter) throws IOException {
        Matches matches = plan(filter, PathScope.ROOT);
        if (!visible.isEveryRow()) {
            return matches.and(Matches.exactly(allRows));
        }
        return matches.and(usesAutomatic ? view.liveRows().tighten(automatic.liveRows()) : view.liveRows());
    }

    private Matches plan(Filter filter, PathScope scope) throws IOException {
        Matches matches = switch (filter) {
            case Filter.And and -> intersection(and.filters(), scope);
            case Filter.Or or -> union(or.filters(), scope);
            case Filter.AtLeast some when some.count() == 1 -> union(some.filters(), scope);
            case Filter.AtLeast some
            when some.count() > 1 && some.filters().size() <= MAX_COUNTED_CONDITIONS -> atLeast(some, scope);
            case Filter.AtLeast some ->
                Matches.among(union(some.filters(), scope).possible());
            case Filter.Not not when scope.isRoot() -> plan(not.filter(), scope).complementIn(allRows);
            case Filter.HasId hasId -> visible.hasKeys() ? findWithinKeys(hasId.ids()) : find(hasId.ids());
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

    /** Returns the paths of the indexes that the plan used, with a suffix for automatic ones. */
    List<String> usedIndexes() {
        return List.copyOf(usedIndexes);
    }

    /** Returns the conditions for which the plan found no index. */
    List<AutomaticSearcher.Unanswered> unanswered() {
        return unanswered;
    }

    private Matches intersection(List<Filter> filters, PathScope scope) throws IOException {
        List<Filter> equalityFirst = new ArrayList<>(filters);
        equalityFirst.sort(Comparator.comparing(filter -> !(filter instanceof Filter.HasId
                || filter instanceof Filter.Match
                || filter instanceof Filter.MatchAny)));
        Matches result = Matches.exactly(allRows);
        for (Filter filter : equalityFirst) {
            if (!(filter instanceof Filter.HasId)
                    && !result.possible().cardinalityExceeds(view.store().rowCount() / MIN_SELECTIVITY_DIVISOR)) {
                return Matches.among(result.possible());
            }
            result = result.and(plan(filter, scope));
        }
        return result;
    }

    private Matches union(List<Filter> filters, PathScope scope) throws IOException {
        Alternatives.Lookups lookups = Alternatives.lookups(filters);
        RoaringBitmap certain = new RoaringBitmap();
        RoaringBitmap possible = new RoaringBitmap();
        for (Filter filter : lookups.exact()) {
            Matches matches = plan(filter, scope);
            certain.or(matches.certain());
            possible.or(matches.possible());
        }
        for (List<Filter> superset : lookups.supersets()) {
            possible.or(intersection(superset, scope).possible());
        }
        return new Matches(certain, possible);
    }

    private Matches atLeast(Filter.AtLeast some, PathScope scope) throws IOException {
        Matches none = Matches.exactly(new RoaringBitmap());
        if (some.count() > some.filters().size()) {
            return none;
        }
        // Element n has the rows that meet at least n of the conditions so far.
        Matches[] byCount = new Matches[some.count() + 1];
        Arrays.fill(byCount, none);
        byCount[0] = Matches.exactly(allRows);
        for (Filter filter : some.filters()) {
            Matches matches = plan(filter, scope);
            for (int count = some.count(); count > 0; count--) {
                byCount[count] = byCount[count].or(byCount[count - 1].and(matches));
                view.meter().charge(byCount[count].sizeBytes());
            }
        }
        return byCount[some.count()];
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

    /** Stored ids can collide, so the evaluator must still compare the ids of the rows that are found. */
    private Matches findWithinKeys(List<PointId> ids) {
        List<StoredIds> keys = visible.keys();
        if (keys == null || !allRows.cardinalityExceeds((long) keys.size() * ids.size())) {
            return Matches.among(allRows);
        }
        RoaringBitmap rows = new RoaringBitmap();
        keys.forEach(key -> rows.or(find(ids.stream().map(key::of).toList()).possible()));
        return Matches.among(rows);
    }

    private Matches lookUp(Filter.OnField condition, PathScope scope) throws IOException {
        PayloadPath path = scope.resolve(condition.path());
        if (path == null || visible.areFew()) {
            return Matches.among(allRows);
        }
        IndexedField field = view.field(path);
        Matches matches = field == null ? null : new ConditionLookup(view, field).find(condition);
        if (matches != null) {
            usedIndexes.add(path.toString());
            return matches.recheck(view.staleRows());
        }
        matches = automatic.find(path, condition);
        if (matches != null) {
            usedIndexes.add(path + " (automatic)");
            usesAutomatic = true;
            return matches;
        }
        unanswered.add(new AutomaticSearcher.Unanswered(path, condition));
        return Matches.among(allRows);
    }
}
