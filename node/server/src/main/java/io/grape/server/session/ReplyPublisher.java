package io.grape.server.session;

import io.grape.codecs.BackPressure;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.codecs.sbe.ErrorReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PinReplyEncoder;
import io.grape.codecs.sbe.UpdateReplyEncoder;
import io.grape.codecs.sbe.WriteReplyEncoder;
import io.grape.common.security.Principal;
import io.grape.platform.HotPath;
import io.grape.server.metrics.ReplyRecorder;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.request.DamagedPoints;
import io.grape.store.request.ResponseSender;
import io.grape.store.request.UpdateCounts;
import io.grape.transport.SendOutcome;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.function.LongSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes replies and sends them to client sessions. Not thread-safe; each responding thread has its own instance.
 *
 * <p>Sending never blocks, so one slow client cannot stall a shared thread: the egress queues what the stream cannot
 * accept. If that queue is full, the result of a read is replaced by {@code BACK_PRESSURE}, and the client retries. The
 * result of a write is dropped instead, because that error would tell the client that the write had no effect.
 */
public final class ReplyPublisher implements ResponseSender {

    private static final int INITIAL_BUFFER_BYTES = 2048;
    private static final int SESSION_ID_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int CORRELATION_ID_OFFSET = SESSION_ID_OFFSET + Long.BYTES;
    private static final int NO_POINT = -1;
    private static final long NO_VERSION = ErrorReplyEncoder.currentVersionNullValue();

    private final SessionRegistry sessions;
    private final int groupId;
    private final LongSupplier tableEpoch;
    /** Expandable because an error message may list hundreds of groups. */
    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer(INITIAL_BUFFER_BYTES);

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WriteReplyEncoder writeReply = new WriteReplyEncoder();
    private final ErrorReplyEncoder errorReply = new ErrorReplyEncoder();
    private final ReplyRecorder recorder;
    private @Nullable DiskSpaceMonitor disk;

    /**
     * @param sessions the open sessions
     * @param groupId the group id reported in replies
     * @param tableEpoch supplies the epoch of the local shard table
     */
    public ReplyPublisher(SessionRegistry sessions, int groupId, LongSupplier tableEpoch) {
        this(sessions, groupId, tableEpoch, sessions.requestMetrics().newRecorder());
    }

    /**
     * Creates a publisher with an existing recorder, so that a thread serving many groups needs only one.
     *
     * @param recorder the responding thread's recorder
     */
    public ReplyPublisher(SessionRegistry sessions, int groupId, LongSupplier tableEpoch, ReplyRecorder recorder) {
        this.sessions = sessions;
        this.groupId = groupId;
        this.tableEpoch = tableEpoch;
        this.recorder = recorder;
    }

    /**
     * Adds the free space and the threshold to the {@code STORAGE_FULL} errors of committed writes. Their recorded
     * message is replicated state, so it cannot contain values that differ between nodes.
     */
    public void setDisk(DiskSpaceMonitor monitor) {
        disk = monitor;
    }

    @Override
    @HotPath
    public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {
        written(sessionId, correlationId, index, changed, 0, duplicate);
    }

    @Override
    @HotPath
    public void written(long sessionId, long correlationId, long index, int changed, int replaced, boolean duplicate) {
        writeReply
                .wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .groupId(groupId)
                .index(index)
                .changed(changed)
                .replaced(replaced)
                .duplicate(duplicate ? BooleanType.TRUE : BooleanType.FALSE);
        offerResult(sessionId, buffer, MessageHeaderEncoder.ENCODED_LENGTH + writeReply.encodedLength());
    }

    @Override
    public void pinned(
            long sessionId, long correlationId, long index, long catalogRevision, BitSet shards, boolean isConfirmed) {
        byte[] bitmap = shards.toByteArray();
        PinReplyEncoder reply = new PinReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .pinIndex(index)
                .catalogRevision(catalogRevision)
                .isConfirmed(isConfirmed ? BooleanType.TRUE : BooleanType.FALSE)
                .putShards(bitmap, 0, bitmap.length);
        offerResult(sessionId, buffer, reply.limit());
    }

    @Override
    public void updated(long sessionId, long correlationId, long index, UpdateCounts counts, boolean duplicate) {
        UpdateReplyEncoder reply = new UpdateReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .groupId(groupId)
                .index(index)
                .changed(counts.changed())
                .inserted(counts.inserted())
                .replaced(counts.replaced());
        offerResult(sessionId, buffer, reply.limit());
    }

    @Override
    public void rejected(long sessionId, long correlationId, GrapeException reason) {
        String space = disk != null && reason.code() == ErrorCode.STORAGE_FULL ? "; " + disk.describe() : "";
        rejected(sessionId, correlationId, reason.code(), -1, reason.details(), reason.getMessage() + space);
    }

    @Override
    public void rejected(long sessionId, long correlationId, ErrorCode code) {
        rejected(sessionId, correlationId, code, -1, ErrorMessages.text(code));
    }

    @Override
    public void rejected(RequestView request, ErrorCode code) {
        rejected(request, code, -1);
    }

    /** Sends the rejection that is recorded on a request, with a leader hint or -1. */
    public void rejected(RequestView request, ErrorCode code, int leaderNodeId) {
        String text = request.rejectionMessage(code, ErrorMessages.text(code));
        rejected(
                request.sessionId(), request.correlationId(), code, leaderNodeId, request.rejectionDetails(code), text);
    }

    /**
     * Sends an error response.
     *
     * @param leaderNodeId leader hint for {@code NOT_LEADER}, or -1 if unknown
     * @param text human-readable message
     */
    @Override
    public void rejected(long sessionId, long correlationId, ErrorCode code, int leaderNodeId, String text) {
        rejected(sessionId, correlationId, code, leaderNodeId, ErrorDetails.NONE, text);
    }

    /** Sends an error response with details. Only a rate limit has a delay of its own; others follow from the code. */
    public void rejected(
            long sessionId, long correlationId, ErrorCode code, int leaderNodeId, ErrorDetails details, String text) {
        boolean hasOwnDelay = code == ErrorCode.RATE_LIMITED || details.retryAfterMs() >= 0;
        int retryAfterMs = hasOwnDelay ? details.retryAfterMs() : ErrorMessages.retryAfterMs(code);
        rejected(sessionId, correlationId, code, retryAfterMs, leaderNodeId, NO_POINT, NO_VERSION, details, text);
    }

    @Override
    public void shed(long sessionId, long correlationId, String text) {
        int retryAfterMs = MessageLimits.SHED_RETRY_AFTER_MS;
        rejected(
                sessionId,
                correlationId,
                ErrorCode.BACK_PRESSURE,
                retryAfterMs,
                -1,
                NO_POINT,
                NO_VERSION,
                BackPressure.OVERLOAD.details(),
                text);
    }

    @Override
    public void versionMismatch(long sessionId, long correlationId, int point, long currentVersion) {
        String actualState = currentVersion < 0 ? "does not exist" : "has version " + currentVersion;
        String text = "version check failed: the point at batch index " + point + " " + actualState
                + "; read the point again and use its current version";
        rejected(
                sessionId,
                correlationId,
                ErrorCode.VERSION_MISMATCH,
                ErrorMessages.NO_RETRY,
                -1,
                point,
                currentVersion,
                ErrorDetails.NONE,
                text);
    }

    private void rejected(
            long sessionId,
            long correlationId,
            ErrorCode code,
            int retryAfterMs,
            int leaderNodeId,
            int point,
            long currentVersion,
            ErrorDetails details,
            String text) {
        Session session = sessions.find(sessionId);
        if (session == null) {
            return;
        }
        recorder.rejected(sessionId, correlationId, code, session.isNative());
        if (code == ErrorCode.BACK_PRESSURE) {
            recorder.backPressured(BackPressure.of(details.reason()));
        }
        session.audit.onReply(correlationId, code, text);
        // A report of corruption can describe other collections and the host.
        boolean hidesText = (code == ErrorCode.QUARANTINED || code == ErrorCode.DATA_CORRUPT)
                && principal(sessionId).isScoped();
        // The damaged point may belong to another shard key.
        ErrorDetails shown = hidesText && principal(sessionId).isLimitedToShardKeys() ? ErrorDetails.NONE : details;
        errorReply
                .wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .code(code)
                .retryAfterMs(retryAfterMs)
                .leaderNodeId(leaderNodeId)
                .tableEpoch(code == ErrorCode.NOT_OWNER ? tableEpoch.getAsLong() : 0)
                .point(point)
                .currentVersion(currentVersion)
                .text(hidesText ? scopedText(code, shown) : text);
        shown.encode(errorReply);
        offer(session, buffer, MessageHeaderEncoder.ENCODED_LENGTH + errorReply.encodedLength());
    }

    private static String scopedText(ErrorCode code, ErrorDetails details) {
        return details.reason() == ErrorReason.DAMAGED_POINT
                ? DamagedPoints.withoutCause(details.subject())
                : ErrorMessages.text(code);
    }

    /**
     * Sends an encoded reply if the session is open. Relies on all replies having the session id and correlation id
     * at the same offsets.
     */
    @Override
    @HotPath
    public void send(long sessionId, MutableDirectBuffer message, int length) {
        long correlationId = message.getLong(CORRELATION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        SendOutcome outcome = offerResult(sessionId, message, length);
        if (outcome == SendOutcome.BACK_PRESSURED) {
            rejected(
                    sessionId,
                    correlationId,
                    ErrorCode.BACK_PRESSURE,
                    -1,
                    BackPressure.SLOW_CLIENT.details(),
                    BackPressure.SLOW_CLIENT.message());
        } else if (outcome == SendOutcome.TOO_LONG) {
            // A retry would fail in the same way, so report an error instead of dropping the reply.
            rejected(sessionId, correlationId, ErrorCode.MESSAGE_TOO_LARGE, -1, responseTooLarge(length));
        }
    }

    /** Records a successful request and offers its reply. Returns null if the session is closed. */
    @HotPath
    private @Nullable SendOutcome offerResult(long sessionId, MutableDirectBuffer message, int length) {
        Session session = sessions.find(sessionId);
        if (session == null) {
            return null;
        }
        long correlationId = message.getLong(CORRELATION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        recorder.succeeded(sessionId, correlationId, session.isNative());
        session.audit.onReply(correlationId, ErrorCode.OK, "");
        return offer(session, message, length);
    }

    @HotPath
    private SendOutcome offer(Session session, MutableDirectBuffer message, int length) {
        message.putLong(SESSION_ID_OFFSET, session.wireId, ByteOrder.LITTLE_ENDIAN);
        SendOutcome outcome = session.egress.offer(message, 0, length);
        if (outcome == SendOutcome.SENT) {
            recorder.sent(length);
        } else {
            recorder.sendFailed();
        }
        return outcome;
    }

    @Override
    @HotPath
    public Principal principal(long sessionId) {
        Session session = sessions.find(sessionId);
        Principal principal = session == null ? null : session.principal();
        return principal == null ? Principal.UNKNOWN : principal;
    }

    private static String responseTooLarge(int length) {
        return "the response of " + length + " bytes exceeds the maximum of " + MessageLimits.MAX_REPLY_BYTES
                + "; request fewer results";
    }
}
