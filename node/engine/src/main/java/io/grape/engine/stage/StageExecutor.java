package io.grape.engine.stage;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.KeyedRows;
import io.grape.engine.index.HiddenShards;
import io.grape.engine.index.PreparedQuery;
import io.grape.engine.index.RowSelection;
import io.grape.engine.index.TextSearch;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Executes the stages of one request, and limits the total size of their results. Not thread-safe. */
public final class StageExecutor {
    /** A read in id order stops at this size, and the coordinator asks for the rest. */
    private static final int PAGE_BYTES = 4 << 20;

    /** The page of a group that has all points of the read. What one atomic write stored must fit in one snapshot. */
    private static final int SOLE_PAGE_BYTES = 16 << 20;

    private static final int PAGE_KEYS = 4096;

    /** The estimated heap of a row while it is being ranked. */
    private static final long ENTRY_BYTES = 64;

    private final StageContext allKeys;
    private final Row scratch = new Row();
    private final int maxK;
    private final int maxBytes;
    private final LongConsumer onGrowth;
    private long bytes;

    /**
     * Creates an executor that returns up to {@code maxK} ranked hits per stage and {@code maxBytes} in total.
     *
     * @param onGrowth receives the size of the results so far, and may stop the read with an exception
     */
    public StageExecutor(StageContext context, int maxK, int maxBytes, LongConsumer onGrowth) {
        this.onGrowth = onGrowth;
        this.allKeys = context;
        this.maxK = maxK;
        this.maxBytes = maxBytes;
    }

    /**
     * Executes one stage.
     *
     * @param ownedKeys those of the stage's shard keys whose shards the group serves
     * @throws GrapeException if the stage does not fit the schema or exceeds a limit
     */
    public StageResult execute(Stage stage, List<StoredIds> ownedKeys) {
        List<StoredIds> existing = existing(stage, ownedKeys);
        List<ShardKey> named = stage.namedKeys();
        StageContext context = named == null ? allKeys : allKeys.withinKeys(existing, ownedKeys.size() == named.size());
        return switch (stage) {
            case Stage.Points points
            when IdLookup.accepts(points, context.schema()) -> lookup(context, points, existing);
            case Stage.Points points -> points(context, points);
            case Stage.Keys keys -> named == null ? listKeys(keys.fromPrefix()) : keysOf(existing.stream());
            case Stage.Count count ->
                new StageResult.Count(
                        count.filter().isAll()
                                ? context.searcher().visible().count()
                                : context.searcher()
                                        .select(count.filter())
                                        .rows()
                                        .getLongCardinality());
            case Stage.IndexedPoints indexed ->
                new StageResult.Count(context.searcher().indexedPoints(indexed.key()));
            case Stage.Facet facet -> facet(context, facet);
        };
    }

    private List<StoredIds> existing(Stage stage, List<StoredIds> ownedKeys) {
        if (stage.shardKey() == null) {
            return List.of();
        }
        if (!allKeys.hasShardKeys()) {
            throw Stage.needsCustomSharding();
        }
        allKeys.meter().charge((long) StageContext.ROW_COST * ownedKeys.size());
        return KeyedRows.existing(allKeys.view(), ownedKeys);
    }

    private static StageResult keysOf(Stream<StoredIds> keys) {
        return new StageResult.Keys(keys.map(StoredIds::key).toList(), null);
    }

    private StageResult listKeys(long fromPrefix) {
        List<ShardKey> keys = new ArrayList<>();
        if (!allKeys.hasShardKeys()) {
            return new StageResult.Keys(keys, null);
        }
        HiddenShards hidden = allKeys.searcher().visible().hidden();
        List<StoredIds> scope = allKeys.searcher().visible().keys();
        if (scope != null) {
            return keysOf(scope.stream()
                    .filter(key -> !hidden.contains(
                            key.keyRecord().high(), key.keyRecord().low())));
        }
        StoreView view = allKeys.view();
        RowPosition first = new RowPosition().set(RowPosition.KEY_RECORDS, 0, 0, fromPrefix);
        RowCursor records = view.ascending(RowPosition.Order.PER_KEY, first, allKeys.meter());
        for (int row = records.next(); row != StoreView.NO_ROW; row = records.next()) {
            if (keys.size() == PAGE_KEYS) {
                return new StageResult.Keys(keys, view.idHigh(row));
            }
            if (!hidden.contains(view.idHigh(row), view.idLow(row))) {
                keys.add(KeyedRows.key(view, row, scratch));
                addBytes(keys.getLast().toBytes().length);
            }
        }
        return new StageResult.Keys(keys, null);
    }

    private StageResult points(StageContext context, Stage.Points stage) {
        QueryRequest request = stage.request();
        HitReader reader = new HitReader(context, stage);
        PreparedQuery prepared = request.query() instanceof Query.Text
                ? new TextSearch(context.searcher(), request)
                : VectorQuery.of(context, request);
        if (prepared != null && prepared.needsStatistics()) {
            StageResult.Statistics statistics = stage.statistics();
            if (statistics == null && !context.ownsAllShards()) {
                return prepared.localStatistics();
            }
            prepared.applyIdf(statistics == null ? prepared.localStatistics() : statistics);
        }
        if (stage.grouping() != null) {
            return grouped(new GroupRanker(context, stage, prepared, reader, this::reserve), reader);
        }
        return request.query() instanceof Query.IdOrder
                ? scroll(context, stage, reader)
                : ranked(context, stage, prepared, reader);
    }

    private StageResult lookup(StageContext context, Stage.Points stage, List<StoredIds> ownedKeys) {
        HitReader reader = new HitReader(context, stage);
        List<RowRanker.Entry> entries = new IdLookup(context, stage, pageRows(context, stage)).find(ownedKeys);
        return page(context, stage, reader, entries, IdLookup.PLAN);
    }

    private StageResult scroll(StageContext context, Stage.Points stage, HitReader reader) {
        RowRanker ranker = new RowRanker(
                context, stage, context.searcher().select(stage.request().filter()));
        List<RowRanker.Entry> entries = ranker.rank(null, pageRows(context, stage));
        return page(context, stage, reader, entries, ranker.plan());
    }

    /** Returns the number of rows to find for a page: one more than it holds, to tell where the next page starts. */
    private int pageRows(StageContext context, Stage.Points stage) {
        return Math.min(stage.request().limit(), pagePoints(context, stage) + 1);
    }

    private int pagePoints(StageContext context, Stage.Points stage) {
        int solePagePoints = stage.isListing() ? MessageLimits.MAX_LISTED_POINTS : MessageLimits.MAX_PAGE_POINTS;
        return context.ownsAllShards() ? solePagePoints : Math.min(maxK, MessageLimits.MAX_K);
    }

    private StageResult page(
            StageContext context, Stage.Points stage, HitReader reader, List<RowRanker.Entry> entries, StagePlan plan) {
        int pagePoints = pagePoints(context, stage);
        int solePageBytes = stage.isListing() ? Math.max(SOLE_PAGE_BYTES, maxBytes / 4 * 3) : SOLE_PAGE_BYTES;
        List<StageHit> hits = new ArrayList<>();
        long pageEnd = bytes + (context.ownsAllShards() ? solePageBytes : PAGE_BYTES);
        IdPosition next = null;
        for (RowRanker.Entry entry : entries) {
            if (hits.size() == pagePoints || bytes >= pageEnd) {
                next = context.positionOf(entry.row(), scratch);
                break;
            }
            hits.add(reader.read(entries, hits.size()));
            addBytes(hits.getLast().sizeBytes());
        }
        return new StageResult.Points(hits, Metric.DOT, next, plan);
    }

    /** Ranks in batches, each among the rows that remain, so that only the returned hits take memory. */
    private StageResult ranked(
            StageContext context, Stage.Points stage, @Nullable PreparedQuery prepared, HitReader reader) {
        QueryRequest request = stage.request();
        int limit = Math.min(request.limit(), maxK);
        int offset = context.ownsAllShards() ? request.offset() : 0;
        RowSelection remaining = context.searcher().select(request.filter());
        List<StageHit> hits = new ArrayList<>();
        for (int count = 0; ; ) {
            RowRanker ranker = new RowRanker(context, stage, remaining);
            int wanted = batchSize(context, request.query(), limit - count);
            List<RowRanker.Entry> batch = ranker.rank(prepared, wanted);
            read(batch.subList(Math.clamp((long) offset - count, 0, batch.size()), batch.size()), reader, hits);
            count += batch.size();
            // Callers pass a huge limit to mean all matches, which is an error only if some would be left out.
            if (count == maxK && request.limit() > maxK) {
                throw new GrapeException(
                        ErrorCode.INVALID_K,
                        "limit plus offset is " + request.limit() + ", but the maximum is " + maxK
                                + " (limits.max-k); request fewer hits, or scroll in id order");
            }
            if (batch.size() < wanted || count == limit) {
                return new StageResult.Points(hits, ranker.metric(), null, ranker.plan(), Math.min(offset, count));
            }
            RoaringBitmap rows = remaining.candidates().clone();
            batch.forEach(entry -> rows.remove(entry.row()));
            remaining = remaining.restrict(rows);
        }
    }

    /** An order lists a row once per value, and a sample's priorities depend on the rows, so each takes one batch. */
    private int batchSize(StageContext context, Query query, int wanted) {
        if (wanted <= MessageLimits.MAX_K || !(query instanceof Query.OrderBy || query instanceof Query.Sample)) {
            return Math.min(wanted, MessageLimits.MAX_K);
        }
        reserve(ENTRY_BYTES * Math.min(wanted, context.searcher().visible().count()));
        return wanted;
    }

    private void read(List<RowRanker.Entry> entries, HitReader reader, List<StageHit> hits) {
        for (int i = 0; i < entries.size(); i++) {
            hits.add(reader.read(entries, i));
            addBytes(hits.getLast().sizeBytes());
        }
    }

    private StageResult grouped(GroupRanker ranker, HitReader reader) {
        List<StageHit> hits = new ArrayList<>();
        read(ranker.rank(), reader, hits);
        return new StageResult.Points(hits, ranker.metric(), null, ranker.plan());
    }

    private StageResult facet(StageContext context, Stage.Facet stage) {
        FacetRequest request = stage.request();
        context.requireIndex(
                "a facet", request.key(), IndexType.KEYWORD, IndexType.INTEGER, IndexType.UUID, IndexType.BOOL);
        FacetCollector collector = new FacetCollector(stage, context.ownsAllShards(), PAGE_BYTES, this::addBytes);
        context.searcher().facet(request.key(), context.searcher().select(request.filter()), collector::add);
        return collector.result();
    }

    private void addBytes(long added) {
        reserve(added);
        bytes += added;
    }

    /** Checks that the results have room for {@code added} more bytes. */
    private void reserve(long added) {
        if (bytes + added > maxBytes) {
            throw tooLarge(bytes + added, maxBytes);
        }
        onGrowth.accept(bytes + added);
    }

    /** Returns the error for results that exceed a reply. The coordinator responds by splitting a batch. */
    public static GrapeException tooLarge(long bytes, int maxBytes) {
        return new GrapeException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the results need at least " + bytes + " bytes, but the maximum per group is " + maxBytes
                        + "; lower the limit, or select fewer payload fields and vectors");
    }
}
