package io.grape.simulation.workload;

import io.grape.client.HitCursor;
import io.grape.client.PointCursor;
import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.simulation.check.Violation;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.simulation.linearizability.history.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-flight request and its history operations, one per point. Errors other than a version mismatch leave the
 * outcome unknown, because an earlier attempt of a rejected write may have been executed.
 */
final class PendingOperation implements ReplyHandler {
    /** The type of a request. */
    enum Kind {
        CREATE,
        WRITE,
        READ
    }

    private final SimClient owner;
    private final HistoryRecorder history;
    private final NanoClock clock;
    private final Kind kind;
    private final long[] keys;
    private final int[] rows;
    /**
     * The group queried for each key according to the pinned shard table. Empty except for non-linearizable searches.
     */
    private final int[] groups;

    private final Map<Integer, Long> parts = new HashMap<>();

    PendingOperation(SimClient owner, HistoryRecorder history, NanoClock clock, Kind kind, long[] keys, int[] rows) {
        this(owner, history, clock, kind, keys, rows, new int[0]);
    }

    PendingOperation(
            SimClient owner,
            HistoryRecorder history,
            NanoClock clock,
            Kind kind,
            long[] keys,
            int[] rows,
            int[] groups) {
        this.groups = groups;
        this.owner = owner;
        this.history = history;
        this.clock = clock;
        this.kind = kind;
        this.keys = keys;
        this.rows = rows;
    }

    @Override
    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        switch (templateId) {
            case WriteReplyDecoder.TEMPLATE_ID -> onWritten(buffer, offset);
            case GetReplyDecoder.TEMPLATE_ID -> onPoints(buffer, offset);
            case SearchReplyDecoder.TEMPLATE_ID -> onHits(buffer, offset);
            default -> throw new IllegalStateException("unexpected response template id: " + templateId);
        }
        owner.ended(true);
    }

    private void onWritten(DirectBuffer buffer, int offset) {
        WriteReplyDecoder reply =
                new WriteReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        LongUnaryOperator versions =
                owner.acknowledged(reply.correlationId(), reply.groupId(), reply.index(), reply.changed(), kind);
        for (int i = 0; i < rows.length; i++) {
            history.written(
                    rows[i],
                    versions.applyAsLong(keys[i]),
                    rows.length == 1 ? reply.changed() : Outcome.NOT_SAID,
                    clock.nanoTime());
        }
    }

    private void onPoints(DirectBuffer buffer, int offset) {
        PointCursor points = new PointCursor().wrap(buffer, offset);
        if (points.count() != keys.length) {
            // Omitted points would remain pending in the history and escape checking.
            throw new IllegalStateException("requested " + keys.length + " points but received " + points.count());
        }
        byte[] payload = new byte[Long.BYTES];
        for (int i = 0; points.next(); i++) {
            if (points.id() != keys[i]) {
                throw new IllegalStateException("requested point " + keys[i] + " but received " + points.id());
            }
            owner.sawVersion(keys[i], points.version());
            long position = owner.position(points.groupId(), keys[i], points.index());
            if (points.isPresent()) {
                points.copyPayload(payload);
                long value = new UnsafeBuffer(payload).getLong(0);
                history.found(rows[i], points.version(), value, position, clock.nanoTime());
            } else {
                history.missing(rows[i], position, clock.nanoTime());
            }
        }
        owner.saw(points.groupId(), points.index());
    }

    @Override
    public void onPart(int groupId, long index) {
        parts.put(groupId, index);
    }

    /** Records a search result that the production client merged from the per-group responses. */
    private void onHits(DirectBuffer buffer, int offset) {
        HitCursor hits = new HitCursor().wrap(buffer, offset);
        Map<Long, Long> versions = new HashMap<>();
        while (hits.next()) {
            if (versions.put(hits.id(), hits.version()) != null) {
                throw new Violation(Violation.Rule.ONE_OWNER, "search returned point " + hits.id() + " twice");
            }
        }
        for (int i = 0; i < keys.length; i++) {
            long position = groups.length == 0
                    ? newest(keys[i])
                    : owner.position(groups[i], keys[i], parts.getOrDefault(groups[i], 0L));
            Long version = versions.remove(keys[i]);
            if (version == null) {
                history.missing(rows[i], position, clock.nanoTime());
            } else {
                history.found(rows[i], version, Outcome.NOT_SAID, position, clock.nanoTime());
            }
        }
        if (!versions.isEmpty()) {
            throw new IllegalStateException("search returned points that were never written: " + versions);
        }
        parts.forEach(owner::saw);
    }

    /** Returns the highest position among the responding groups, which is that of the shard's most recent owner. */
    private long newest(long key) {
        long newest = 0;
        for (Map.Entry<Integer, Long> part : parts.entrySet()) {
            newest = Math.max(newest, owner.position(part.getKey(), key, part.getValue()));
        }
        return newest;
    }

    @Override
    public void onError(ErrorCode code, String text) {
        if (code == ErrorCode.VERSION_MISMATCH) {
            // Retries get the same deduplicated outcome, so no attempt was executed. Only single-point writes are
            // conditional.
            history.mismatch(rows[0], Outcome.NOT_SAID, clock.nanoTime());
        }
        owner.ended(false);
    }
}
