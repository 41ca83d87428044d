package io.grape.server;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.RequestSink;
import io.grape.server.session.ErrorMessages;
import io.grape.server.session.ReplyPublisher;
import io.grape.store.query.QueryAgent;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Forwards rejections from the Raft pipeline to clients, and reads that are ready to the query agent. Confined to the
 * pipeline thread.
 */
public final class RequestReplies implements RequestSink {
    private final ReplyPublisher replies;
    private final RingBuffer queries;

    /**
     * @param replies publisher owned by the pipeline thread
     * @param queries the query agent's input ring
     */
    public RequestReplies(ReplyPublisher replies, RingBuffer queries) {
        this.replies = replies;
        this.queries = queries;
    }

    @Override
    public void onRejected(long sessionId, long correlationId, int reason, int leaderNodeId) {
        ErrorCode code = switch (reason) {
            case NOT_LEADER -> ErrorCode.NOT_LEADER;
            case INDEX_NOT_REACHED -> ErrorCode.POSITION_NOT_REACHED;
            case STORAGE_FULL -> ErrorCode.STORAGE_FULL;
            case TOO_LARGE -> ErrorCode.MESSAGE_TOO_LARGE;
            default -> ErrorCode.BACK_PRESSURE;
        };
        replies.rejected(sessionId, correlationId, code, leaderNodeId, ErrorMessages.text(code));
    }

    @Override
    @HotPath
    public boolean onReadReady(int groupId, DirectBuffer body, int offset, int length) {
        return queries.write(QueryAgent.messageTypeOf(groupId), body, offset, length);
    }
}
