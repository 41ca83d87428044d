package io.grape.simulation.workload;

import io.grape.client.callback.HitCursor;
import io.grape.client.callback.PointCursor;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.simulation.check.Violation;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.simulation.linearizability.history.Outcome;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * An in-flight request and its history operations, one per point. Most errors leave the
 * outcome unknown, because an earlier attempt of a rejected write may have been executed.
 */
final class PendingOperation implements ReplyHandler {
    /** The type of a request. */
    enum Kind {
        CREATE,
        WRITE,
        READ
    }

    private final SimClient client;
    private final HistoryRecorder history;
    private final NanoClock clock;
    private final Kind kind;
    private final long[] keys;
    private final int[] operationIds;
    /**
     * The group queried for each key according to the pinned shard table. Empty except for non-linearizable searches.
     */
    private final int[] groups;

    private final Map<Integer, Long> indexByGroup = new HashMap<>();

    PendingOperation(
            SimClient client, HistoryRecorder history, NanoClock clock, Kind kind, long[] keys, int[] operationIds) {
        this(client, history, clock, kind, keys, operationIds, new int[0]);
    }

    PendingOperation(
            SimClient client,
            HistoryRecorder history,
            NanoClock clock,
            Kind kind,
            long[] keys,
            int[] operationIds,
            int[] groups) {
        this.groups = groups;
        this.client = client;
        this.history = history;
        this.clock = clock;
        this.kind = kind;
        this.keys = keys;
        this.operationIds = operationIds;
    }

    @Override
    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        switch (templateId) {
            case WriteReplyDecoder.TEMPLATE_ID -> onWritten(buffer, offset);
            case GetReplyDecoder.TEMPLATE_ID -> onPoints(buffer, offset);
            case SearchReplyDecoder.TEMPLATE_ID -> onHits(buffer, offset);
            default -> throw new IllegalStateException("unexpected response template id: " + templateId);
        }
        client.onCompleted(true);
    }

    private void onWritten(DirectBuffer buffer, int offset) {
        WriteReplyDecoder reply =
                new WriteReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        LongUnaryOperator versions =
                client.onAcknowledged(reply.correlationId(), reply.groupId(), reply.index(), reply.changed(), kind);
        client.onWritten(keys);
        for (int i = 0; i < operationIds.length; i++) {
            history.written(
                    operationIds[i],
                    versions.applyAsLong(keys[i]),
                    operationIds.length == 1 ? reply.changed() : Outcome.NOT_REPORTED,
                    clock.nanoTime());
        }
    }

    private void onPoints(DirectBuffer buffer, int offset) {
        PointCursor points = new PointCursor().wrap(buffer, offset);
        if (points.count() != keys.length) {
            // Omitted points would remain pending in the history and escape checking.
            throw new IllegalStateException("requested " + keys.length + " points but received " + points.count());
        }
        for (int i = 0; points.next(); i++) {
            if (points.id() != keys[i]) {
                throw new IllegalStateException("requested point " + keys[i] + " but received " + points.id());
            }
            client.observeVersion(keys[i], points.version());
            long position = client.position(points.groupId(), keys[i], points.index());
            if (points.isPresent()) {
                byte[] payload = new byte[points.payloadLength()];
                points.copyPayload(payload);
                long value = RequestWriter.valueOf(payload);
                history.found(operationIds[i], points.version(), value, position, clock.nanoTime());
            } else {
                history.missing(operationIds[i], position, clock.nanoTime());
            }
        }
        client.observeIndex(points.groupId(), points.index());
    }

    @Override
    public void onPart(int groupId, long index) {
        indexByGroup.put(groupId, index);
    }

    /** Records a search result that the production client merged from the per-group responses. */
    private void onHits(DirectBuffer buffer, int offset) {
        HitCursor hits = new HitCursor().wrap(buffer, offset);
        Map<Long, Long> versions = new HashMap<>();
        while (hits.next()) {
            if (versions.put(hits.id(), hits.version()) != null) {
                throw new Violation(Violation.Invariant.ONE_OWNER, "search returned point " + hits.id() + " twice");
            }
        }
        for (int i = 0; i < keys.length; i++) {
            long position = groups.length == 0
                    ? latestPosition(keys[i])
                    : client.position(groups[i], keys[i], indexByGroup.getOrDefault(groups[i], 0L));
            Long version = versions.remove(keys[i]);
            if (version == null) {
                history.missing(operationIds[i], position, clock.nanoTime());
            } else {
                history.found(operationIds[i], version, Outcome.NOT_REPORTED, position, clock.nanoTime());
            }
        }
        if (versions.keySet().stream().anyMatch(key -> key < SimClient.FIRST_LOADED_KEY)) {
            throw new IllegalStateException("search returned points that were never written: " + versions);
        }
        indexByGroup.forEach(client::observeIndex);
    }

    /** Returns the position of the response that covered the point. A slower group may have owned it since. */
    private long latestPosition(long key) {
        long latest = 0;
        for (Map.Entry<Integer, Long> part : indexByGroup.entrySet()) {
            if (client.isServedBy(part.getKey(), key, part.getValue())) {
                latest = Math.max(latest, client.position(part.getKey(), key, part.getValue()));
            }
        }
        return latest;
    }

    @Override
    public void onError(GrapeException error) {
        if (error.code() == ErrorCode.MALFORMED_MESSAGE) {
            // No fault alters a message, and ignoring this would silently remove requests from the workload.
            throw new IllegalStateException("a node could not decode a simulated request: " + error.getMessage());
        }
        if (error.code() == ErrorCode.VERSION_MISMATCH) {
            // Retries get the same deduplicated outcome, so no attempt was executed. Only single-point writes are
            // conditional.
            history.mismatch(operationIds[0], Outcome.NOT_REPORTED, clock.nanoTime());
        } else if (error.code() == ErrorCode.NOT_OWNER && kind == Kind.WRITE) {
            // The production client would now split the write and send it under new sequence numbers.
            Arrays.stream(operationIds).forEach(id -> history.failed(id, clock.nanoTime()));
        }
        client.onCompleted(false);
    }
}
