package io.grape.reads.points;

import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.engine.filter.KeyedRows;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.RowSelection;
import io.grape.engine.trace.PlanText;
import io.grape.model.filter.Filter;
import io.grape.model.key.StoredIds;
import io.grape.model.log.SearchFilters;
import io.grape.model.schema.RecallTarget;
import io.grape.model.stage.StagePlan;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardHash;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.DenseVector;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import io.grape.store.request.ResponseSender;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nearest neighbours of one dense vector. Without a filter, shard key or expiry field, it allocates only on the first search
 * of a collection, or if shards are hidden.
 */
public final class SearchHandler implements ReadHandler {
    private final QueryContext context;
    private final CollectionRead read;
    private final SearchReplyWriter reply;
    private final SearchDecoder search = new SearchDecoder();
    private final SearchParameters parameters = new SearchParameters();
    private final DirectBuffer vectorName = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer field = new UnsafeBuffer(0, 0);
    private final DecodeCache<StoredIds> shardKeys = DecodeCache.ofShardKeys();
    private final DecodeCache<Filter> filters = new DecodeCache<>(SearchFilters::decode);
    private final Row keyRecord = new Row();

    public SearchHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.read = new CollectionRead(context);
        this.reply = new SearchReplyWriter(context, replies, read);
    }

    @Override
    @HotPath
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        try {
            ErrorCode code = read.find(request, group);
            return code == ErrorCode.OK ? search(request, group, meter) : code;
        } finally {
            read.end(meter);
        }
    }

    @HotPath
    private ErrorCode search(RequestView request, HostedGroup group, ReadMeter meter) {
        read.countAsSearch();
        request.decode(search);
        search.wrapShardKey(field);
        StoredIds key = shardKeys.get(field);
        search.wrapVectorName(vectorName);
        search.wrapFilter(field);
        Filter filter = filters.get(field);
        if ((key != null) != ShardHash.isByKey(request.collectionId())) {
            return Rejections.shardingMismatch(request);
        }
        Collection collection = read.collection();
        DenseVector vector = collection.denseVector(vectorName);
        if (vector == null || search.vectorLength() != vector.dimension() * Float.BYTES) {
            return Rejections.vectorMismatch(request, collection, vectorName, search.vectorLength() / Float.BYTES);
        }
        ErrorCode code = readOptions(request);
        if (code != ErrorCode.OK) {
            return code;
        }
        StrictReads.admitSearch(request, collection, meter, search, filter);
        meter.chargeForLength(request);
        if (key != null) {
            return searchKey(request, vector.column(), key, filter, group.data().shards(), meter);
        }
        code = read.begin();
        if (code != ErrorCode.OK) {
            return code;
        }
        read.ownership().recordSearches(1);
        reply.begin(search, vector.column(), read.ownership().coverage());
        return filter == null && collection.schema().expiryField() == null
                ? searchAll(request, vector.column(), meter)
                : searchMatches(
                        request, vector.column(), null, Objects.requireNonNullElse(filter, Filter.all()), meter);
    }

    @HotPath
    private ErrorCode readOptions(RequestView request) {
        int maxK = Math.min(context.limits().effectiveMaxK(), MessageLimits.MAX_K);
        if (search.k() < 1 || search.k() > maxK) {
            return Rejections.invalidK(request, search.k(), maxK);
        }
        int ef = search.ef();
        boolean isExact = search.exact() == BooleanType.TRUE;
        if (ef < 0 || ef > NodeLimits.MAX_EF) {
            return invalidEf(request, "must be between 1 and " + NodeLimits.MAX_EF + "; use 0 for the default");
        }
        if (ef != 0 && isExact) {
            return invalidEf(request, "has no effect on an exact search; omit one of the two options");
        }
        parameters.reset();
        parameters.ef(ef > 0 || isExact ? ef : read.collection().schema().defaultEf());
        parameters.exact(isExact).scoreLimit(search.scoreLimit());
        parameters.recallTarget(RecallTarget.of(read.collection().schema()));
        return ErrorCode.OK;
    }

    private ErrorCode invalidEf(RequestView request, String problem) {
        return request.reject(ErrorCode.INVALID_EF, "ef is " + search.ef() + ", but " + problem);
    }

    @HotPath
    private ErrorCode searchAll(RequestView request, Column column, ReadMeter meter) {
        RowFilter visible = read.ownership().searchFilter(read.collection(), read.view(), meter);
        Hits hits = nearest(column, visible, meter);
        meter.trace().setSearchPlan(hits);
        return reply.send(request, hits, visible == null ? read.view().size() : visible.estimate(), List.of(), meter);
    }

    /** A group that does not own the key replies that it covers no shard, as it does to a {@code Query}. */
    private ErrorCode searchKey(
            RequestView request,
            Column column,
            StoredIds key,
            @Nullable Filter filter,
            OwnedShards shards,
            ReadMeter meter) {
        int shard = shards.shardOf(
                request.collectionId(), key.keyRecord().high(), key.keyRecord().low());
        boolean isOwned = shards.owns(shard);
        ErrorCode code = read.begin();
        if (code != ErrorCode.OK) {
            return code;
        }
        if (isOwned) {
            shards.counters().recordKeyedSearch(shard);
        }
        reply.begin(search, column, isOwned ? ShardCoverage.NONE.with(shard) : ShardCoverage.NONE);
        List<StoredIds> ownedKeys = isOwned && KeyedRows.exists(read.view(), key, keyRecord) ? List.of(key) : List.of();
        return searchMatches(request, column, ownedKeys, Objects.requireNonNullElse(filter, Filter.all()), meter);
    }

    private ErrorCode searchMatches(
            RequestView request, Column column, @Nullable List<StoredIds> keys, Filter filter, ReadMeter meter) {
        int k = search.k();
        meter.trace().setPlan(() -> PlanText.ofSearch(k, filter, null));
        try (PayloadSearcher searcher = read.searcher(meter)) {
            RowSelection matches = (keys == null ? searcher : searcher.withinKeys(keys)).select(filter);
            Hits hits = nearest(column, matches.searchFilter(), meter);
            StagePlan plan = matches.planOf(hits);
            meter.trace().setPlan(() -> PlanText.ofSearch(k, filter, plan));
            return reply.send(request, hits, plan.estimatedMatches(), plan.indexes(), meter);
        } finally {
            // The reusable parameters would otherwise retain the filter's bitmaps.
            parameters.reset();
        }
    }

    @HotPath
    private Hits nearest(Column column, @Nullable RowFilter rows, ReadMeter meter) {
        double share = read.ownership().share(read.collection().schema());
        parameters.share(share).meter(meter).filter(rows);
        return read.view().search(column, search.buffer(), vectorOffset(), search.k(), parameters);
    }

    /** The decoder stays in front of the query vector, which is its last field. */
    @HotPath
    private int vectorOffset() {
        return search.limit() + SearchDecoder.vectorHeaderLength();
    }
}
