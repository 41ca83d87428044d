package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.NamedSearchDecoder;
import io.grape.codecs.sbe.QueryReplyEncoder;
import io.grape.codecs.sbe.SearchHitsEncoder;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.Hits;
import io.grape.vectors.query.SearchStrategy;
import io.grape.vectors.query.StoreView;
import io.grape.vectors.query.WorkMeter;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes the reply to a {@code NamedSearch} without allocating. Confined to the query thread. */
final class SearchHitsWriter {
    /** Larger results need a memory reservation, and the client repeats the search as a {@code Query}. */
    private static final int MAX_PAYLOAD_BYTES = ResultReservation.UNRESERVED_BYTES;

    private final Map<Metric, byte[]> metricNames = new EnumMap<>(Metric.class);
    private final Map<SearchStrategy, byte[]> strategyNames = new EnumMap<>(SearchStrategy.class);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final QueryReplyEncoder reply = new QueryReplyEncoder();
    private final SearchHitsEncoder body = new SearchHitsEncoder();
    private final NamedSearchDecoder search = new NamedSearchDecoder();
    private Row stored = new Row();

    SearchHitsWriter() {
        for (Metric metric : Metric.values()) {
            metricNames.put(metric, metric.name().getBytes(StandardCharsets.UTF_8));
        }
        for (SearchStrategy strategy : SearchStrategy.values()) {
            strategyNames.put(strategy, strategy.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Starts a reply at offset 0. */
    @HotPath
    void begin(MutableDirectBuffer frame, RequestView request, int groupId, long index, ShardOwnershipGuard ownership) {
        DirectBuffer sealed = ownership.sealedShards();
        reply.wrapAndApplyHeader(frame, 0, header)
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(groupId)
                .index(index)
                .shardCount(ownership.coverage().count())
                .shardsHash(ownership.coverage().hash())
                .putSealedShards(sealed, 0, sealed.capacity());
    }

    /** Completes the reply, or rejects the request if the payloads are too large. */
    @HotPath
    ErrorCode putHits(
            RequestView request, Collection collection, StoreView view, long points, Hits results, WorkMeter meter) {
        boolean withPayload = request.decode(search).withPayload() == BooleanType.TRUE;
        int bodyOffset = reply.limit() + QueryReplyEncoder.bodyHeaderLength();
        SearchHitsEncoder.HitsEncoder hits = body.wrapAndApplyHeader(reply.buffer(), bodyOffset, header)
                .points(points)
                .scanned(results.scannedRows())
                .visited(results.visitedRows())
                .ef(results.ef())
                .exact(results.isExact() ? BooleanType.TRUE : BooleanType.FALSE)
                .hitsCount(results.count());
        int payloadBytes = 0;
        for (int i = 0; i < results.count(); i++) {
            int row = results.row(i);
            int length = withPayload ? view.read(row, Row.PAYLOAD, stored).length(Row.PAYLOAD) : 0;
            payloadBytes += length;
            if (payloadBytes > MAX_PAYLOAD_BYTES) {
                return tooLarge(request, payloadBytes);
            }
            hits.next().id().high(view.idHigh(row)).low(view.idLow(row));
            hits.score(results.score(i)).version(view.version(row));
            hits.putPayload(stored.buffer(), length == 0 ? 0 : stored.offset(Row.PAYLOAD), length);
        }
        meter.charge(payloadBytes);
        byte[] metric = Objects.requireNonNull(metricNames.get(
                Objects.requireNonNull(collection.defaultColumn()).metric()));
        byte[] strategy = Objects.requireNonNull(strategyNames.get(results.strategy()));
        body.putMetric(metric, 0, metric.length).putStrategy(strategy, 0, strategy.length);
        reply.buffer().putInt(reply.limit(), body.limit() - bodyOffset, ByteOrder.LITTLE_ENDIAN);
        return ErrorCode.OK;
    }

    /** Returns the length of the completed reply. */
    int length() {
        return body.limit();
    }

    private ErrorCode tooLarge(RequestView request, int payloadBytes) {
        stored = new Row(); // Releases what may be a large payload.
        return request.reject(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the payloads need at least " + payloadBytes + " bytes, but the maximum is " + MAX_PAYLOAD_BYTES
                        + "; send the search as a Query");
    }
}
