package io.grape.client;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * A pooled {@link ReplyHandler} that delivers an outcome to one write, search or get callback.
 *
 * <p>For writes and errors, the handler returns to the pool before the callback runs, so the callback can reuse it
 * for another request. For reads it returns afterwards, because it owns the cursor.
 */
final class CallbackReply implements ReplyHandler {
    private final ManyToManyConcurrentArrayQueue<CallbackReply> spare;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WriteReplyDecoder writeReply = new WriteReplyDecoder();
    private final HitCursor hits = new HitCursor();
    private final PointCursor points = new PointCursor();
    private @Nullable WriteCallback write;
    private @Nullable SearchCallback search;
    private @Nullable GetCallback get;

    CallbackReply(ManyToManyConcurrentArrayQueue<CallbackReply> spare) {
        this.spare = spare;
    }

    CallbackReply forWrite(WriteCallback callback) {
        write = callback;
        return this;
    }

    CallbackReply forSearch(SearchCallback callback) {
        search = callback;
        return this;
    }

    CallbackReply forGet(GetCallback callback) {
        get = callback;
        return this;
    }

    /** Clears the callback and returns this handler to the pool. */
    void giveBack() {
        write = null;
        search = null;
        get = null;
        spare.offer(this);
    }

    @Override
    @HotPath
    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        WriteCallback forWrite = write;
        SearchCallback forSearch = search;
        GetCallback forGet = get;
        if (forWrite != null && templateId == WriteReplyDecoder.TEMPLATE_ID) {
            writeReply.wrapAndApplyHeader(buffer, offset, header);
            int groupId = writeReply.groupId();
            long index = writeReply.index();
            int changed = writeReply.changed();
            boolean isDuplicate = writeReply.duplicate() == BooleanType.TRUE;
            giveBack();
            forWrite.onWritten(groupId, index, changed, isDuplicate);
        } else if (forSearch != null && templateId == SearchReplyDecoder.TEMPLATE_ID) {
            try {
                forSearch.onHits(hits.wrap(buffer, offset));
            } finally {
                giveBack();
            }
        } else if (forGet != null && templateId == GetReplyDecoder.TEMPLATE_ID) {
            try {
                forGet.onPoints(points.wrap(buffer, offset));
            } finally {
                giveBack();
            }
        } else {
            onError(ErrorCode.INTERNAL, unexpected(templateId));
        }
    }

    @Override
    public void onPart(int groupId, long index) {
        WriteCallback forWrite = write;
        if (forWrite != null) {
            forWrite.onPart(groupId, index);
        }
    }

    private static String unexpected(int templateId) {
        return "unexpected reply template " + templateId;
    }

    @Override
    public void onError(ErrorCode code, String text) {
        WriteCallback forWrite = write;
        SearchCallback forSearch = search;
        GetCallback forGet = get;
        giveBack();
        if (forWrite != null) {
            forWrite.onError(code, text);
        } else if (forSearch != null) {
            forSearch.onError(code, text);
        } else if (forGet != null) {
            forGet.onError(code, text);
        } else {
            throw new GrapeException(ErrorCode.INTERNAL, "reply handler has no pending request: " + text);
        }
    }

    @Override
    public boolean isCancelled() {
        WriteCallback forWrite = write;
        SearchCallback forSearch = search;
        GetCallback forGet = get;
        return (forWrite != null && forWrite.isCancelled())
                || (forSearch != null && forSearch.isCancelled())
                || (forGet != null && forGet.isCancelled());
    }

    @Override
    public void onCancelled() {
        giveBack();
    }
}
