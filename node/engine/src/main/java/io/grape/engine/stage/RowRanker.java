package io.grape.engine.stage;

import io.grape.codecs.MessageLimits;
import io.grape.engine.index.PreparedQuery;
import io.grape.engine.index.RowSelection;
import io.grape.engine.index.ScoredRow;
import io.grape.engine.index.TextSearch;
import io.grape.model.ModelException;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.RecallTarget;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.IdRestriction;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Similarity;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StagePlan;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.ExampleQuery;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.PrefetchingCursor;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowScorer;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchPlanner;
import io.grape.vectors.search.StoreView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Finds the best rows for one stage, and records how it did so. */
final class RowRanker {
    /** The score of a query that computes none. */
    static final float NO_SCORE = 1;

    private static final String EXACT_SCAN = "exact_scan";

    private final StageContext context;
    private final StoreView view;
    private final Stage.Points stage;
    private final QueryRequest request;
    private final RowSelection selection;
    private final Row scratch = new Row();
    private Metric metric = Metric.DOT;
    private String strategy = EXACT_SCAN;
    private long scanned;
    private @Nullable Hits denseHits;

    record Entry(
            int row, PointId id, double score, @Nullable Number orderValue) {}

    /** Creates a ranker of {@code matches}, which replace the stage's filter. */
    RowRanker(StageContext context, Stage.Points stage, RowSelection matches) {
        this.context = context;
        this.view = context.view();
        this.stage = stage;
        this.request = stage.request();
        this.selection = restrict(matches);
    }

    private RowSelection restrict(RowSelection matches) {
        RowSelection rows = matches;
        // A retrieval lists the application's ids, which KeyedIdScan looks up.
        boolean listsStoredIds = !context.hasShardKeys() || !(request.query() instanceof Query.IdOrder);
        if (listsStoredIds && !stage.prefetched().isEmpty()) {
            RoaringBitmap prefetched = new RoaringBitmap();
            stage.prefetched().forEach(scores -> prefetched.or(rowsOf(scores.keySet())));
            rows = rows.restrict(prefetched);
        }
        IdRestriction restriction = stage.restriction();
        if (restriction == null) {
            return rows;
        }
        RoaringBitmap listed = rowsOf(restriction.storedIds());
        return rows.restrict(restriction.excludes() ? RoaringBitmap.andNot(rows.candidates(), listed) : listed);
    }

    private RoaringBitmap rowsOf(Iterable<PointId> storedIds) {
        RoaringBitmap rows = new RoaringBitmap();
        for (PointId id : storedIds) {
            context.meter().charge(StageContext.ROW_COST);
            int row = view.find(id.high(), id.low());
            if (row != StoreView.NO_ROW) {
                rows.add(row);
            }
        }
        return rows;
    }

    /** Returns the best rows that pass the threshold. {@code prepared} is null if the query compares neither vectors nor text. */
    List<Entry> rank(@Nullable PreparedQuery prepared, int limit) {
        long rowsBefore = view.rowsRead();
        List<Entry> best = prepared instanceof VectorQuery vectors
                ? byVectors(vectors, limit)
                : switch (request.query()) {
                    case Query.IdOrder _ -> byId(limit);
                    case Query.Text _ when prepared instanceof TextSearch text -> entries(text.topK(limit, selection));
                    case Query.OrderBy orderBy -> byField(orderBy, limit);
                    case Query.Formula formula ->
                        scan(new FormulaScorer(context, formula, stage.prefetched()), Row.PAYLOAD, limit);
                    case Query.Sample _ -> sample(limit);
                    default -> throw ModelException.badRequest("a group cannot fuse results; merge them in the client");
                };
        if (!(request.query() instanceof Query.IdOrder)) {
            // A row that is scored by its id alone, as in a sample, also counts as read. Listing ids scores nothing.
            view.addRowsRead(Math.max(0, scanned - (view.rowsRead() - rowsBefore)));
        }
        Float threshold = request.scoreThreshold();
        return threshold == null
                ? best
                : best.stream()
                        .filter(entry -> passes(entry.score(), threshold))
                        .toList();
    }

    private boolean passes(double score, float threshold) {
        if (request.query() instanceof Query.Formula) {
            return score >= threshold;
        }
        return Ranking.isAscending(metric) ? score < threshold : score > threshold;
    }

    private List<Entry> byVectors(VectorQuery vectors, int limit) {
        Vector target = vectors.target();
        if (target == null) {
            return byExamples(vectors, limit);
        }
        metric = vectors.metric();
        if (target instanceof Vector.Dense dense) {
            return entries(view.search(vectors.column(), dense.values(), limit, searchParameters(vectors, limit)));
        }
        if (target instanceof Vector.Sparse sparse) {
            return entries(context.searcher()
                    .sparseTopK(vectors.column().id(), sparse.indices(), sparse.values(), limit, selection));
        }
        SearchParameters parameters = searchParameters(vectors, limit).ef(request.ef());
        Hits hits = parameters.isExact()
                ? null
                : view.searchTokens(vectors.column(), Similarity.rows(target), limit, parameters);
        if (hits != null) {
            return entries(hits);
        }
        RowScorer scorer = vectors.scorer(target);
        return scan(
                row -> Similarity.toScore(metric, scorer.similarity(row)),
                vectors.column().id(),
                limit);
    }

    private List<Entry> byExamples(VectorQuery vectors, int limit) {
        ExampleQuery examples = vectors.denseExamples();
        return examples == null
                ? scan(vectors.exampleScorer(), vectors.column().id(), limit)
                : entries(view.searchByExamples(vectors.column(), examples, limit, searchParameters(vectors, limit)));
    }

    private List<Entry> sample(int limit) {
        strategy = "random_rows";
        RowSampler sampler = new RowSampler(context, selection, stage.seed(), this::countRow);
        List<Entry> sample = new ArrayList<>();
        while (sample.size() < limit) {
            int row = sampler.next();
            if (row == StoreView.NO_ROW) {
                break;
            }
            sample.add(new Entry(row, context.idOf(row), NO_SCORE, sampler.priority()));
        }
        return sample;
    }

    private SearchParameters searchParameters(VectorQuery vectors, int limit) {
        // A row that one batch of a long ranking missed would appear out of order in the next.
        return new SearchParameters()
                .exact(request.exact() || !stage.prefetched().isEmpty() || request.limit() > MessageLimits.MAX_K)
                .ef(request.ef() != 0 ? request.ef() : defaultEf(vectors.efFactor(), limit))
                .recallTarget(RecallTarget.of(context.schema()))
                .share(context.share())
                .filter(selection.searchFilter())
                .meter(context.meter());
    }

    private int defaultEf(int factor, int limit) {
        int ef = context.schema().defaultEf();
        if (ef == SearchParameters.DEFAULT_EF && factor > 1) {
            ef = SearchPlanner.defaultEf(limit, view.size());
        }
        return Math.min(SearchPlanner.MAX_EF, factor * ef);
    }

    private List<Entry> entries(List<ScoredRow> hits) {
        strategy = "inverted_index";
        return hits.stream().map(hit -> entry(hit.row(), hit.score())).toList();
    }

    private List<Entry> entries(Hits hits) {
        denseHits = hits;
        strategy = hits.strategy().name().toLowerCase(Locale.ROOT);
        List<Entry> best = new ArrayList<>(hits.count());
        for (int i = 0; i < hits.count(); i++) {
            best.add(entry(hits.row(i), hits.score(i)));
        }
        return best;
    }

    private List<Entry> byField(Query.OrderBy orderBy, int limit) {
        context.requireIndex("order_by", orderBy.key(), IndexType.INTEGER, IndexType.FLOAT, IndexType.DATETIME);
        strategy = "field_order";
        return context
                .searcher()
                .orderBy(orderBy.key(), orderBy.descending(), orderBy.startFrom(), limit, selection)
                .stream()
                .map(hit -> new Entry(hit.row(), context.idOf(hit.row()), NO_SCORE, hit.value()))
                .toList();
    }

    private List<Entry> byId(int limit) {
        if (context.hasShardKeys()) {
            strategy = "id_order";
            List<Integer> rows = new KeyedIdScan(context, stage, selection, limit, this::countRow).rows();
            return rows.stream().map(row -> entry(row, NO_SCORE)).toList();
        }
        PointId from = stage.from() == null ? PointId.of(0) : stage.from().id();
        if (!selection.isAll()) {
            // Walking the ids takes about limit * size / candidates steps, and scanning takes one per candidate.
            long candidates = selection.candidates().getLongCardinality();
            if (candidates * candidates <= limit * context.searcher().visible().count()) {
                return scan(
                        row -> context.idOf(row).compareTo(from) >= 0 ? NO_SCORE : Double.NaN,
                        PrefetchingCursor.NO_VALUE,
                        limit);
            }
        }
        strategy = "id_order";
        List<Entry> page = new ArrayList<>();
        RowCursor cursor = context.searcher().visible().ascendingIds(from);
        for (int row = cursor.next(); row != StoreView.NO_ROW && page.size() < limit; row = cursor.next()) {
            countRow();
            if (selection.test(row)) {
                page.add(entry(row, NO_SCORE));
            }
        }
        return page;
    }

    /** Scores every selected row, and skips those that score NaN. */
    private List<Entry> scan(IntToDoubleFunction scorer, int scoredColumnId, int limit) {
        Comparator<Entry> order = Ranking.byScore(Ranking.isAscending(metric), Entry::score, this::positionOf);
        PriorityQueue<Entry> worstFirst = new PriorityQueue<>(order.reversed());
        RowCursor rows = PrefetchingCursor.of(view, selection.rows(), scoredColumnId);
        for (int row = rows.next(); row != StoreView.NO_ROW; row = rows.next()) {
            countRow();
            Entry entry = entry(row, scorer.applyAsDouble(row));
            if (!Double.isNaN(entry.score())
                    && (worstFirst.size() < limit || order.compare(entry, worstFirst.element()) < 0)) {
                worstFirst.add(entry);
            }
            if (worstFirst.size() > limit) {
                worstFirst.remove();
            }
        }
        return worstFirst.stream().sorted(order).toList();
    }

    private IdPosition positionOf(Entry entry) {
        return context.hasShardKeys() ? context.positionOf(entry.row(), scratch) : IdPosition.first(entry.id());
    }

    private void countRow() {
        scanned++;
        context.meter().charge(StageContext.ROW_COST);
    }

    private Entry entry(int row, double score) {
        return new Entry(row, context.idOf(row), score, null);
    }

    /** Returns whether {@link #rank} scored every selected row at full precision. */
    boolean hasScoredEveryRow() {
        return strategy.equals(EXACT_SCAN);
    }

    /** Returns the metric of the scores from {@link #rank}. */
    Metric metric() {
        return metric;
    }

    /** Returns how {@link #rank} found the rows. Call it before the view's next search. */
    StagePlan plan() {
        Hits hits = denseHits;
        return hits == null
                ? new StagePlan(strategy, true, selection.estimate(), selection.indexes(), 0, scanned, 0)
                : selection.planOf(hits);
    }
}
