package io.grape.client.internal.session;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReplyDecoder;
import io.grape.codecs.sbe.FragmentDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.RouteReplyDecoder;
import io.grape.codecs.sbe.SessionEventDecoder;
import io.grape.codecs.sbe.StatusReplyDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import io.grape.shards.ShardTableCodec;
import io.grape.transport.MessageHandler;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Validates incoming messages and dispatches them to {@link SessionPool} or {@link RequestTracker}. Runs on the
 * polling thread.
 */
final class ReplyAdapter implements MessageHandler {
    private static final Operation[] OPERATIONS = Operation.values();
    private static final int SESSION_ID_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + WriteReplyDecoder.sessionIdEncodingOffset();
    private static final int CORRELATION_ID_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + WriteReplyDecoder.correlationIdEncodingOffset();

    /** All replies that carry a log position store it at the same offset. */
    private static final int INDEX_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + WriteReplyDecoder.indexEncodingOffset();

    private static final int GROUP_ID_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + WriteReplyDecoder.groupIdEncodingOffset();

    private final SessionPool sessions;
    private final RequestTracker requests;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionEventDecoder sessionEvent = new SessionEventDecoder();
    private final ErrorReplyDecoder errorReply = new ErrorReplyDecoder();
    private final RouteReplyDecoder routeReply = new RouteReplyDecoder();
    private final StatusReplyDecoder statusReply = new StatusReplyDecoder();
    private final FragmentDecoder fragment = new FragmentDecoder();
    private final Consumer<DirectBuffer> onAssembled = this::onAssembled;
    private long nowNs;
    private final AtomicLong malformedReplies = new AtomicLong();

    ReplyAdapter(SessionPool sessions, RequestTracker requests) {
        this.sessions = sessions;
        this.requests = requests;
    }

    void nowNs(long value) {
        nowNs = value;
    }

    @Override
    @HotPath
    public boolean onMessage(DirectBuffer buffer, int offset, int length, int aeronSessionId) {
        if (FrameValidator.validate(buffer, offset, length) != ErrorCode.OK) {
            malformedReplies.getAndIncrement();
            return true;
        }
        header.wrap(buffer, offset);
        int templateId = header.templateId();
        switch (templateId) {
            case RouteReplyDecoder.TEMPLATE_ID -> onRoutes(buffer, offset);
            case StatusReplyDecoder.TEMPLATE_ID -> onStatus(buffer, offset, length);
            case FragmentDecoder.TEMPLATE_ID ->
                sessions.onFragment(fragment.wrapAndApplyHeader(buffer, offset, header), nowNs, onAssembled);
            case ErrorReplyDecoder.TEMPLATE_ID -> onError(buffer, offset);
            case SessionEventDecoder.TEMPLATE_ID -> {
                sessionEvent.wrapAndApplyHeader(buffer, offset, header);
                sessions.onEvent(sessionEvent, nowNs);
                if (sessionEvent.clusterId() == sessions.clusterId()) {
                    requests.onKnownIndex(sessionEvent.groupId(), sessionEvent.commitIndex());
                }
            }
            default -> onOperationReply(templateId, buffer, offset, length);
        }
        return true;
    }

    @HotPath
    private void onOperationReply(int templateId, DirectBuffer buffer, int offset, int length) {
        for (Operation operation : OPERATIONS) {
            if (operation.replyTemplateId() == templateId) {
                if (operation.replyHasPosition()) {
                    requests.onKnownIndex(
                            buffer.getInt(offset + GROUP_ID_OFFSET, ByteOrder.LITTLE_ENDIAN),
                            buffer.getLong(offset + INDEX_OFFSET, ByteOrder.LITTLE_ENDIAN));
                }
                onReply(templateId, buffer, offset, length);
                return;
            }
        }
        malformedReplies.getAndIncrement();
    }

    @HotPath
    private void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        sessions.recordActivity(buffer.getLong(offset + SESSION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN), nowNs);
        long correlationId = buffer.getLong(offset + CORRELATION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        requests.onReply(correlationId, templateId, buffer, offset, length, nowNs);
    }

    private void onAssembled(DirectBuffer reply) {
        onMessage(reply, 0, reply.capacity(), 0);
    }

    private void onStatus(DirectBuffer buffer, int offset, int length) {
        statusReply.wrapAndApplyHeader(buffer, offset, header);
        if (sessions.isConfirmed(statusReply.sessionId())) {
            requests.onKnownIndex(statusReply.groupId(), statusReply.appliedIndex());
        }
        if (statusReply.groupId() == LeaderCache.METADATA_GROUP) {
            sessions.onStatus(
                    statusReply.sessionId(),
                    statusReply.nodeId(),
                    statusReply.leaderNodeId(),
                    statusReply.term(),
                    nowNs);
        }
        if (statusReply.correlationId() != SessionMessages.PING_CORRELATION_ID) {
            onReply(StatusReplyDecoder.TEMPLATE_ID, buffer, offset, length);
        }
    }

    /** Updates the group leaders, and the shard table if the reply contains a newer one. */
    private void onRoutes(DirectBuffer buffer, int offset) {
        routeReply.wrapAndApplyHeader(buffer, offset, header);
        sessions.recordActivity(routeReply.sessionId(), nowNs);
        if (!sessions.isConfirmed(routeReply.sessionId())) {
            return;
        }
        for (RouteReplyDecoder.GroupsDecoder group : routeReply.groups()) {
            requests.onKnownIndex(group.groupId(), Math.max(0, group.commitIndex()));
            sessions.onLeaderHint(group.groupId(), group.leaderNodeId(), group.leaderTerm());
            group.skipMembers();
        }
        routeReply.sbeRewind();
        ShardTable known = sessions.table();
        // Keep-alives ask for the routes too, and decoding an unchanged table would allocate.
        boolean isNewer = known == null || routeReply.epoch() > known.epoch();
        ShardTable table = isNewer ? ShardTableCodec.decode(routeReply, known) : null;
        if (table != null) {
            sessions.onTable(table);
        }
    }

    private void onError(DirectBuffer buffer, int offset) {
        errorReply.wrapAndApplyHeader(buffer, offset, header);
        sessions.recordActivity(errorReply.sessionId(), nowNs);
        String text = errorReply.text();
        requests.onRejection(
                new Rejection(
                        errorReply.sessionId(),
                        errorReply.correlationId(),
                        errorReply.code(),
                        errorReply.retryAfterMs(),
                        errorReply.leaderNodeId(),
                        ErrorDetails.decode(errorReply),
                        text),
                nowNs);
    }

    /** Returns the number of malformed messages that were discarded. Thread-safe. */
    long malformedReplies() {
        return malformedReplies.get();
    }
}
