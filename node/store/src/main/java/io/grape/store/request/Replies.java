package io.grape.store.request;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import java.util.BitSet;

/**
 * Receives write outcomes from the state machine. Called on every replica's apply thread, but only the node that
 * holds the client's session sends a response.
 */
public interface Replies {
    /**
     * Reports that a write was committed and applied.
     *
     * @param changed number of points upserted or deleted, or the id of the created collection
     * @param duplicate whether the write was applied earlier, in which case {@code index} and {@code changed} are the
     *     original values
     */
    void written(long sessionId, long correlationId, long index, int changed, boolean duplicate);

    /** Also reports how many of the changed points an upsert replaced. Override to use that count. */
    default void written(long sessionId, long correlationId, long index, int changed, int replaced, boolean duplicate) {
        written(sessionId, correlationId, index, changed, duplicate);
    }

    /** Like {@link #written}, for an {@code Update}. */
    default void updated(long sessionId, long correlationId, long index, UpdateCounts counts, boolean duplicate) {
        written(sessionId, correlationId, index, counts.changed(), duplicate);
    }

    /** Reports the state of a backup's pin, with the fields of {@code PinReply}. */
    default void pinned(
            long sessionId, long correlationId, long index, long catalogRevision, BitSet shards, boolean isConfirmed) {
        written(sessionId, correlationId, index, isConfirmed ? 1 : 0, false);
    }

    /** Reports that a committed write was rejected. Override to use the message. */
    default void rejected(long sessionId, long correlationId, GrapeException reason) {
        rejected(sessionId, correlationId, reason.code());
    }

    /** Reports that a committed write was rejected by the state machine. */
    void rejected(long sessionId, long correlationId, ErrorCode code);

    /** Reports that a request was rejected. Override to use its {@linkplain RequestView#rejectionMessage message}. */
    default void rejected(RequestView request, ErrorCode code) {
        rejected(request.sessionId(), request.correlationId(), code);
    }

    /**
     * Reports that a committed write was rejected because a point did not have the expected version.
     *
     * @param point zero-based position of the first such point in the request
     * @param currentVersion the point's version, or -1 if it does not exist
     */
    default void versionMismatch(long sessionId, long correlationId, int point, long currentVersion) {
        rejected(sessionId, correlationId, ErrorCode.VERSION_MISMATCH);
    }
}
