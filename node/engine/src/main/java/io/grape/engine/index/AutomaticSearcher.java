package io.grape.engine.index;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One reader's use of a store's {@link AutomaticIndexes}: its lookups, and its scans for lack of an index. Not thread-safe. */
final class AutomaticSearcher implements AutoCloseable {
    /** For conditions that need only the {@link Flag}s, which every index has. A bool index stores the least besides. */
    private static final List<IndexType> ANY_TYPE =
            List.of(IndexType.BOOL, IndexType.KEYWORD, IndexType.FLOAT, IndexType.DATETIME, IndexType.GEO);

    private final @Nullable AutomaticIndexes indexes;
    private final List<Scan> scans = new ArrayList<>();
    private @Nullable IndexSnapshot snapshot;
    private IndexView view;

    /** Counts the payloads that one filter reads. */
    private static final class Scan {
        final List<FieldKey> missing;
        long rows;

        Scan(List<FieldKey> missing) {
            this.missing = missing;
        }
    }

    /** Reads the same store view as {@code explicit}. A store without indexes passes null. */
    AutomaticSearcher(@Nullable AutomaticIndexes indexes, IndexView explicit) {
        this.indexes = indexes;
        if (indexes != null) {
            indexes.task().awaitOpening(explicit.meter());
        }
        this.snapshot =
                indexes == null ? null : indexes.task().acquire(explicit.store().sequence());
        this.view = explicit.withIndex(snapshot);
    }

    /** Returns the indexes that are usable. */
    IndexLayout layout() {
        return snapshot == null ? IndexLayout.EMPTY : snapshot.layout();
    }

    /** Returns bounds on the live rows. */
    Matches liveRows() {
        return view.liveRows();
    }

    /** Returns bounds on the rows that match a condition on a path from the root, or null if no index answers it. */
    @Nullable
    Matches find(PayloadPath path, Filter.OnField condition) {
        IndexSnapshot source = snapshot;
        if (source == null || indexes == null) {
            return null;
        }
        for (IndexType type : typesFor(path, condition)) {
            FieldKey key = new FieldKey(path, type);
            IndexedField field = source.layout().fields().get(key);
            if (field != null && indexes.recordUse(key)) {
                try {
                    Matches matches = new ConditionLookup(view, field).find(condition);
                    return matches == null ? null : matches.recheck(view.staleRows());
                } catch (IOException ex) {
                    indexes.task().reportDamage(source, ex);
                } catch (RuntimeException | InternalError ex) {
                    indexes.task().reportDamage(source, IndexSnapshot.readFailure(ex));
                }
                release();
                return null;
            }
        }
        return null;
    }

    /** A condition that no index answered, with its path from the root. */
    record Unanswered(PayloadPath path, Filter.OnField condition) {}

    /** Returns the receiver of the numbers of payloads that a filter with these conditions reads. */
    LongConsumer newScan(Collection<Unanswered> conditions) {
        if (indexes == null || conditions.isEmpty()) {
            return _ -> {};
        }
        Set<FieldKey> missing = new TreeSet<>();
        List<PayloadPath> needAnyIndex = new ArrayList<>();
        for (Unanswered unanswered : conditions) {
            PayloadPath path = unanswered.path();
            List<IndexType> types = typesFor(path, unanswered.condition());
            if (types.equals(ANY_TYPE)) {
                needAnyIndex.add(path);
            } else if (!types.isEmpty()) {
                missing.add(new FieldKey(path, types.getFirst()));
            }
        }
        Set<FieldKey> chosen = indexes.fields();
        for (PayloadPath path : needAnyIndex) {
            if (!view.schema().indexes().containsKey(path)
                    && ANY_TYPE.stream()
                            .map(type -> new FieldKey(path, type))
                            .noneMatch(key -> missing.contains(key) || chosen.contains(key))) {
                missing.add(new FieldKey(path, ANY_TYPE.getFirst()));
            }
        }
        Scan scan = new Scan(List.copyOf(missing));
        scans.add(scan);
        return rows -> scan.rows += rows;
    }

    /** Reports the scans, including those of a cancelled request, and releases the index files. */
    @Override
    public void close() {
        release();
        if (indexes != null) {
            for (Scan scan : scans) {
                indexes.recordScan(scan.missing, scan.rows);
            }
        }
        scans.clear();
    }

    /** Returns the types of automatic index that answer a condition exactly as the evaluator does. */
    private List<IndexType> typesFor(PayloadPath path, Filter.OnField condition) {
        List<IndexType> types = switch (condition) {
            case Filter.Match match -> typesFor(List.of(match.value()));
            case Filter.MatchAny any -> typesFor(any.values());
            case Filter.MatchExcept except -> typesFor(except.values());
            case Filter.MatchPrefix _ -> List.of(IndexType.KEYWORD);
            case Filter.Range _ -> List.of(IndexType.FLOAT);
            case Filter.DatetimeRange _ -> List.of(IndexType.DATETIME);
            case Filter.GeoRadius _, Filter.GeoBox _, Filter.GeoPolygon _ -> List.of(IndexType.GEO);
            case Filter.IsEmpty _, Filter.IsNull _ -> ANY_TYPE;
            case Filter.MatchText _, Filter.MatchSubstring _, Filter.ValuesCount _, Filter.Nested _ -> List.of();
        };
        // A UUID index changes which strings are equal, and a nested one what is empty.
        PayloadIndex index = view.schema().indexes().get(path);
        boolean hasOtherMeaning = index != null
                && ((index.type() == IndexType.UUID && types.contains(IndexType.KEYWORD))
                        || (index.nested() != null && condition instanceof Filter.IsEmpty));
        return hasOtherMeaning ? List.of() : types;
    }

    private static List<IndexType> typesFor(List<Object> operands) {
        if (operands.isEmpty()) {
            return ANY_TYPE;
        }
        return switch (operands.getFirst()) {
            case String _ -> List.of(IndexType.KEYWORD);
            case Boolean _ -> List.of(IndexType.BOOL);
            // A float index holds integers exactly too.
            default -> List.of(IndexType.FLOAT);
        };
    }

    private void release() {
        if (snapshot != null) {
            snapshot.release();
            snapshot = null;
            view = view.withoutIndex();
        }
    }
}
