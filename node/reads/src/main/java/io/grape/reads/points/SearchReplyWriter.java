package io.grape.reads.points;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PointIdEncoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.engine.filter.KeyedRows;
import io.grape.model.PointId;
import io.grape.model.schema.Sharding;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCoverage;
import io.grape.store.request.ResponseSender;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.PrefetchingCursor;
import io.grape.vectors.search.SearchStrategy;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableDirectByteBuffer;

/** Encodes and sends the reply to a {@code Search}. Confined to the query thread. Allocates only for a filter or key. */
final class SearchReplyWriter {
    /** Larger results need a memory reservation, which only a {@code Query} makes. */
    private static final int MAX_PAYLOAD_BYTES = ResultReservation.UNRESERVED_BYTES;

    private final QueryContext context;
    private final ResponseSender replies;
    private final CollectionRead read;
    private final Map<Metric, byte[]> metricNames = new EnumMap<>(Metric.class);
    private final Map<SearchStrategy, byte[]> strategyNames = new EnumMap<>(SearchStrategy.class);
    private final ExpandableDirectByteBuffer frame = new ExpandableDirectByteBuffer(4096);
    private final ExpandableArrayBuffer payloads = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SearchReplyEncoder reply = new SearchReplyEncoder();
    private Row stored = new Row();
    private Metric metric = Metric.DOT;
    private boolean withPayload;

    SearchReplyWriter(QueryContext context, ResponseSender replies, CollectionRead read) {
        this.context = context;
        this.replies = replies;
        this.read = read;
        for (Metric value : Metric.values()) {
            metricNames.put(value, value.name().getBytes(StandardCharsets.UTF_8));
        }
        for (SearchStrategy strategy : SearchStrategy.values()) {
            strategyNames.put(strategy, strategy.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Starts the reply to a search of one column in the given shards. */
    @HotPath
    void begin(SearchDecoder search, Column column, ShardCoverage coverage) {
        metric = column.metric();
        withPayload = search.withPayload() == BooleanType.TRUE;
        reply.wrapAndApplyHeader(frame, 0, header)
                .sessionId(search.sessionId())
                .correlationId(search.correlationId())
                .groupId(read.groupId())
                .index(read.index())
                .tableEpoch(context.groups().router().table().epoch())
                .shardCount(coverage.count())
                .shardsHash(coverage.hash());
    }

    /**
     * Completes and sends the reply, or rejects the request if the payloads are too large.
     *
     * @param matches the estimated number of points among which the hits were found
     * @param indexes the payload indexes that selected those points
     */
    @HotPath
    ErrorCode send(RequestView request, Hits results, long matches, List<String> indexes, WorkMeter meter) {
        StoreView view = read.view();
        SearchReplyEncoder.HitsEncoder hits = reply.matches(matches)
                .scanned(results.scannedRows())
                .visited(results.visitedRows())
                .ef(results.ef())
                .exact(results.isExact() ? BooleanType.TRUE : BooleanType.FALSE)
                .hitsCount(results.count());
        int payloadBytes = 0;
        for (int i = 0; i < results.count(); i++) {
            if (i % PrefetchingCursor.BATCH_ROWS == 0) {
                prefetch(view, results, i);
            }
            int row = results.row(i);
            int length = withPayload ? view.read(row, Row.PAYLOAD, stored).length(Row.PAYLOAD) : 0;
            if (payloadBytes + length > MAX_PAYLOAD_BYTES) {
                return tooLarge(request, payloadBytes + length);
            }
            if (length > 0) {
                payloads.putBytes(payloadBytes, stored.buffer(), stored.offset(Row.PAYLOAD), length);
                payloadBytes += length;
            }
            hits.next().score(results.score(i)).version(view.version(row)).payloadLength(length);
            putId(hits.id(), view, row);
        }
        meter.charge(payloadBytes);
        SearchReplyEncoder.IndexesEncoder paths = reply.indexesCount(indexes.size());
        for (int i = 0; i < indexes.size(); i++) {
            paths.next().path(indexes.get(i));
        }
        DirectBuffer sealed = read.ownership().sealedShards();
        byte[] metricName = Objects.requireNonNull(metricNames.get(metric));
        byte[] strategyName = Objects.requireNonNull(strategyNames.get(results.strategy()));
        reply.putSealedShards(sealed, 0, sealed.capacity())
                .putPayloads(payloads, 0, payloadBytes)
                .putMetric(metricName, 0, metricName.length)
                .putStrategy(strategyName, 0, strategyName.length);
        replies.send(request.sessionId(), frame, reply.limit());
        return ErrorCode.OK;
    }

    @HotPath
    private void prefetch(StoreView view, Hits results, int first) {
        boolean isOnDisk = withPayload || view.hasShardKeys();
        for (int i = first; i < Math.min(results.count(), first + PrefetchingCursor.BATCH_ROWS) && isOnDisk; i++) {
            isOnDisk = view.prefetch(results.row(i), withPayload ? Row.PAYLOAD : Column.KEYED_ID.id());
        }
    }

    /** Writes the id that the application gave to a point. */
    @HotPath
    private void putId(PointIdEncoder target, StoreView view, int row) {
        if (read.collection().schema().sharding() == Sharding.BY_KEY) {
            PointId id = KeyedRows.pointId(view, row, stored);
            target.high(id.high()).low(id.low());
        } else {
            target.high(view.idHigh(row)).low(view.idLow(row));
        }
    }

    private ErrorCode tooLarge(RequestView request, int payloadBytes) {
        stored = new Row(); // Releases what may be a large payload.
        return request.reject(
                ErrorCode.MESSAGE_TOO_LARGE,
                ErrorDetails.NONE.withValues(MAX_PAYLOAD_BYTES, payloadBytes),
                "the payloads of one group's hits need at least " + payloadBytes + " bytes, but the maximum is "
                        + MAX_PAYLOAD_BYTES
                        + "; request fewer hits, get the payloads by id, or use the collection API");
    }
}
