package io.grape.server;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.RequestSink;
import io.grape.server.session.ErrorMessages;
import io.grape.server.session.ReplyPublisher;
import io.grape.store.query.QueryPool;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * Forwards rejections from the Raft pipeline to clients, and reads that are ready to the query pool. Confined to the
 * pipeline thread.
 */
public final class RequestReplies implements RequestSink {
    private final ReplyPublisher replies;
    private final QueryPool queries;
    private final Supplier<String> journalFull;

    /**
     * @param replies publisher owned by the pipeline thread
     * @param queries executes the reads
     * @param journalFull supplies the error message for a journal that has no disk space
     */
    public RequestReplies(ReplyPublisher replies, QueryPool queries, Supplier<String> journalFull) {
        this.journalFull = journalFull;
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
        replies.rejected(
                sessionId,
                correlationId,
                code,
                leaderNodeId,
                reason == STORAGE_FULL ? journalFull.get() : ErrorMessages.text(code));
    }

    @Override
    @HotPath
    public boolean onReadReady(int groupId, DirectBuffer body, int offset, int length) {
        queries.submit(groupId, body, offset, length);
        return true;
    }
}
