package io.grape.engine.stage;

import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.PayloadReader;
import io.grape.engine.index.PreparedQuery;
import io.grape.engine.index.RowSelection;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Grouping;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import io.grape.vectors.search.StoreView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the rows for a stage with a {@link Grouping}: either the best keys, or the best rows of given keys.
 *
 * <p>With an index on the field, it searches with filters on the keys. Without one, each such search could read every
 * payload, so it scans the rows once instead, keeping only the results and one batch. Used once, by one thread.
 */
final class GroupRanker {
    private static final int MIN_SEARCH_HITS = 64;
    private static final int MAX_SEARCH_HITS = 1024;

    /** A search for one key costs about as much as reading this many payloads per hit. */
    private static final int ROWS_PER_HIT = 8;

    /** A batch with at most this fraction of the rows is scored without walking the postings of a sparse query. */
    private static final int BATCHES = 256;

    private static final int MIN_BATCH_ROWS = 64;
    private static final int MAX_BATCH_ROWS = 4096;
    private static final byte[] NO_PAYLOAD = {};

    private final StageContext context;
    private final StoreView view;
    private final Stage.Points stage;
    private final PayloadPath path;
    private final Grouping grouping;
    private final Set<Object> wanted;
    private final @Nullable PreparedQuery prepared;
    private final HitReader reader;
    private final LongConsumer reserveBytes;
    private final CompiledFilter filter;
    private final PayloadReader payloads;
    private final RoaringBitmap offeredRows = new RoaringBitmap();
    private List<String> indexes = List.of();
    private Metric metric = Metric.DOT;
    private boolean hasScanned;
    private boolean hasSkippedFoundKeys;
    private boolean wasLastSearchAScan;
    private long payloadsRead;

    /** The selected hits, best first, followed by those offered since the last {@link #select}. */
    private List<StageHit> best = new ArrayList<>();

    private long selectedBytes;
    private long offeredBytes;
    private Set<Object> foundKeys = Set.of();

    /** While looking for keys and having enough, the hit that a new key must beat. */
    private @Nullable StageHit lastKeysBestHit;

    /** Creates a ranker that reports the size of its selection to {@code reserveBytes}, which may throw. */
    GroupRanker(
            StageContext context,
            Stage.Points stage,
            @Nullable PreparedQuery prepared,
            HitReader reader,
            LongConsumer reserveBytes) {
        if (stage.groupBy() == null || stage.grouping() == null) {
            throw ModelException.malformed("a stage with grouping needs group_by");
        }
        this.context = context;
        this.view = context.view();
        this.stage = stage;
        this.path = stage.groupBy();
        this.grouping = stage.grouping();
        this.wanted = new HashSet<>(grouping.keys());
        this.prepared = prepared;
        this.reader = reader;
        this.reserveBytes = reserveBytes;
        this.filter = context.searcher().compiler().apply(stage.request().filter());
        this.payloads = filter.payloads().require(path);
    }

    /** Returns the selected rows, best first. */
    List<RowRanker.Entry> rank() {
        if (wanted.isEmpty()) {
            if (!searchForKeys()) {
                reportScan(foundKeys);
                hasSkippedFoundKeys = !indexes.isEmpty();
                scan(matching(hasSkippedFoundKeys ? Grouping.hasOtherKey(path, foundKeys) : Filter.all())
                        .scanCandidates());
            }
        } else {
            RoaringBitmap candidates = reportScan(grouping.keys());
            if (!searchEachKey(candidates.getLongCardinality())) {
                scan(candidates);
            }
        }
        select();
        return best.stream()
                .map(hit -> new RowRanker.Entry(
                        view.find(hit.id().high(), hit.id().low()), hit.id(), hit.score(), hit.orderValue()))
                .toList();
    }

    /** Returns the rows that may match the filter and have one of the keys, and counts them towards an automatic index. */
    private RoaringBitmap reportScan(Collection<Object> keys) {
        return lookUp(keys).restrict(matching(Filter.all()).candidates()).scanCandidates();
    }

    /** Selects the rows with any of the keys, and records the indexes if they cover every type among the keys. */
    private RowSelection lookUp(Collection<Object> keys) {
        RowSelection rows = context.searcher().select(Grouping.hasAnyKey(path, keys));
        boolean isIndexed = !rows.indexes().isEmpty()
                && (rows.candidates().getLongCardinality()
                                < context.searcher().visible().count()
                        || rows.isExact());
        indexes = isIndexed ? rows.indexes() : List.of();
        return rows;
    }

    /** Returns false if searching does not find enough keys, and cannot show that there are no others. */
    private boolean searchForKeys() {
        int limit = Math.clamp(2L * grouping.limit() * grouping.size(), MIN_SEARCH_HITS, MAX_SEARCH_HITS);
        while (true) {
            int known = foundKeys.size();
            lookUp(foundKeys);
            // Rows without a key are usually rare, so the first search is faster without a filter.
            boolean isFirst = offeredRows.isEmpty();
            Filter keys = indexes.isEmpty() || isFirst ? Filter.all() : Grouping.hasOtherKey(path, foundKeys);
            RowSelection rows = matching(keys);
            if (indexes.isEmpty() && !rows.isAll() && !rows.isExact()) {
                // A search may evaluate the filter on every payload, which the scan would then read again.
                return false;
            }
            List<RowRanker.Entry> entries = rank(stage, rows, limit);
            offer(entries, this::readKeys);
            select();
            if (foundKeys.size() == grouping.limit() || entries.size() < limit) {
                return true;
            }
            if (wasLastSearchAScan && !isFirst) {
                // Each further search would score the remaining rows again, and might find only one key.
                return false;
            }
            if (indexes.isEmpty() || (foundKeys.size() == known && !isFirst)) {
                if (limit == MAX_SEARCH_HITS) {
                    return false;
                }
                limit = Math.min(4 * limit, MAX_SEARCH_HITS);
            }
        }
    }

    /** Returns false if a scan is cheaper, or if the searches returned rows that do not count towards their keys. */
    private boolean searchEachKey(long candidates) {
        int size = grouping.size();
        if (indexes.isEmpty() || size > MAX_SEARCH_HITS || candidates <= (long) ROWS_PER_HIT * size * wanted.size()) {
            return false;
        }
        List<Object> truncated = new ArrayList<>();
        for (Object key : grouping.keys()) {
            List<RowRanker.Entry> entries = rank(stage, matching(new Filter.Match(path, key)), size);
            offer(entries, this::readKeys);
            if (entries.size() == size) {
                truncated.add(key);
            }
        }
        Map<Object, Map<PointId, StageHit>> groups = select();
        return truncated.stream()
                .allMatch(key -> groups.getOrDefault(key, Map.of()).size() == size);
    }

    /**
     * Offers every candidate. Given keys are usually rare, so their rows are ranked after reading the payloads. Otherwise
     * the rows are ranked first, and only the payloads of competitive ones are read.
     */
    private void scan(RoaringBitmap candidates) {
        hasScanned = true;
        int batchRows = Math.clamp(view.size() / BATCHES, MIN_BATCH_ROWS, MAX_BATCH_ROWS);
        QueryRequest request = stage.request().exact(true);
        Stage.Points exact = new Stage.Points(
                request, stage.prefetched(), null, stage.seed(), null, null, null, stage.restriction(), false);
        RowSelection all = context.searcher().select(Filter.all());
        IntIterator rows = RoaringBitmap.andNot(candidates, offeredRows).getIntIterator();
        // Ranks at least once, even no rows, because that determines the metric.
        do {
            RoaringBitmap batch = new RoaringBitmap();
            Map<Integer, List<Object>> keysByRow = new HashMap<>();
            for (int entries = 0; entries < batchRows && rows.hasNext(); ) {
                int row = rows.next();
                context.meter().charge(StageContext.ROW_COST);
                List<Object> keys = wanted.isEmpty() || !view.isLive(row) ? List.of() : readKeys(row);
                if (wanted.isEmpty() || !keys.isEmpty()) {
                    batch.add(row);
                    keysByRow.put(row, keys);
                    entries += Math.max(1, keys.size());
                }
            }
            RowSelection selection = all.restrict(batch);
            // Resolving makes a dense search score only these rows.
            int count = selection.rows().getCardinality();
            // Ordering lists a row once per value.
            int limit = stage.request().query() instanceof Query.OrderBy ? Integer.MAX_VALUE : Math.max(1, count);
            offer(
                    rank(exact, selection, limit),
                    row -> wanted.isEmpty() ? readKeys(row) : keysByRow.getOrDefault(row, List.of()));
        } while (rows.hasNext());
    }

    private RowSelection matching(Filter keys) {
        return context.searcher().select(stage.request().filter().and(keys));
    }

    private List<RowRanker.Entry> rank(Stage.Points points, RowSelection rows, int limit) {
        RowRanker ranker = new RowRanker(context, points, rows);
        List<RowRanker.Entry> entries = ranker.rank(prepared, limit);
        metric = ranker.metric();
        wasLastSearchAScan = ranker.hasScoredEveryRow();
        return entries;
    }

    private void offer(List<RowRanker.Entry> bestFirst, IntFunction<List<Object>> keysOfRow) {
        Comparator<StageHit> order = Ranking.of(stage, metric);
        for (RowRanker.Entry entry : bestFirst) {
            if (lastKeysBestHit != null && order.compare(hitOf(entry, List.of()), lastKeysBestHit) > 0) {
                return;
            }
            if (offeredRows.checkedAdd(entry.row())) {
                best.add(hitOf(entry, keysOfRow.apply(entry.row())));
                offeredBytes += best.getLast().sizeBytes();
                // Selecting whenever the list has doubled bounds both its size and the time per row.
                if (offeredBytes > selectedBytes) {
                    select();
                }
            }
        }
    }

    private StageHit hitOf(RowRanker.Entry entry, List<Object> keys) {
        return new StageHit(
                entry.id(),
                0,
                (float) entry.score(),
                entry.orderValue(),
                NO_PAYLOAD,
                Map.of(),
                keys,
                reader.keyedIdOf(entry.row()));
    }

    /** Drops the hits that the grouping does not select, and returns the others by key. */
    private Map<Object, Map<PointId, StageHit>> select() {
        context.meter().charge((long) StageContext.ROW_COST * (best.size() + wanted.size()));
        best.sort(Ranking.of(stage, metric));
        best = grouping.select(best);
        offeredBytes = 0;
        selectedBytes = best.stream().mapToLong(StageHit::sizeBytes).sum();
        reserveBytes.accept(selectedBytes);
        SequencedMap<Object, Map<PointId, StageHit>> groups = grouping.group(best);
        foundKeys = groups.keySet();
        if (wanted.isEmpty() && groups.size() == grouping.limit()) {
            lastKeysBestHit = groups.lastEntry().getValue().values().iterator().next();
        }
        return groups;
    }

    /** Returns the wanted keys of a row, or none if it does not match the filter. One read serves both. */
    private List<Object> readKeys(int row) {
        payloadsRead++;
        ObjectNode payload = payloads.read(view, row, context.meter());
        List<Object> keys = new ArrayList<>(reader.keysAt(path, payload));
        if (!wanted.isEmpty()) {
            keys.retainAll(wanted);
        }
        return !keys.isEmpty() && context.matches(filter, row, () -> payload) ? keys : List.of();
    }

    /** Returns the metric of the scores from {@link #rank()}. */
    Metric metric() {
        return metric;
    }

    /** Returns how the rows were found. The plan is exact if every returned key has its best rows. */
    StagePlan plan() {
        return new StagePlan(
                hasScanned ? "group_scan" : "group_search",
                hasScanned && !hasSkippedFoundKeys && lastKeysBestHit == null,
                offeredRows.getLongCardinality(),
                indexes,
                0,
                payloadsRead,
                0);
    }
}
