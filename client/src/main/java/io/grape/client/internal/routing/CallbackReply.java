package io.grape.client.internal.routing;

import io.grape.client.callback.GetCallback;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.PointCursor;
import io.grape.client.callback.SearchCallback;
import io.grape.client.callback.WriteCallback;
import io.grape.client.internal.session.ReplyHandler;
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
public final class CallbackReply implements ReplyHandler {
    private final ManyToManyConcurrentArrayQueue<CallbackReply> freeList;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WriteReplyDecoder writeReply = new WriteReplyDecoder();
    private final HitCursor hits = new HitCursor();
    private final PointCursor points = new PointCursor();
    private @Nullable WriteCallback write;
    private @Nullable SearchCallback search;
    private @Nullable GetCallback get;

    public CallbackReply(ManyToManyConcurrentArrayQueue<CallbackReply> freeList) {
        this.freeList = freeList;
    }

    public CallbackReply forWrite(WriteCallback callback) {
        write = callback;
        return this;
    }

    public CallbackReply forSearch(SearchCallback callback) {
        search = callback;
        return this;
    }

    public CallbackReply forGet(GetCallback callback) {
        get = callback;
        return this;
    }

    /** Clears the callback and returns this handler to the pool. */
    public void release() {
        write = null;
        search = null;
        get = null;
        freeList.offer(this);
    }

    @Override
    @HotPath
    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        WriteCallback writeCallback = write;
        SearchCallback searchCallback = search;
        GetCallback getCallback = get;
        if (writeCallback != null && templateId == WriteReplyDecoder.TEMPLATE_ID) {
            writeReply.wrapAndApplyHeader(buffer, offset, header);
            int groupId = writeReply.groupId();
            long index = writeReply.index();
            int changed = writeReply.changed();
            boolean isDuplicate = writeReply.duplicate() == BooleanType.TRUE;
            release();
            writeCallback.onWritten(groupId, index, changed, isDuplicate);
        } else if (searchCallback != null && templateId == SearchReplyDecoder.TEMPLATE_ID) {
            try {
                searchCallback.onHits(hits.wrap(buffer, offset));
            } finally {
                release();
            }
        } else if (getCallback != null && templateId == GetReplyDecoder.TEMPLATE_ID) {
            try {
                getCallback.onPoints(points.wrap(buffer, offset));
            } finally {
                release();
            }
        } else {
            onError(unexpectedTemplate(templateId));
        }
    }

    @Override
    public void onPart(int groupId, long index) {
        WriteCallback writeCallback = write;
        if (writeCallback != null) {
            writeCallback.onPart(groupId, index);
        }
    }

    private static GrapeException unexpectedTemplate(int templateId) {
        return new GrapeException(ErrorCode.INTERNAL, "unexpected reply template " + templateId);
    }

    @Override
    public void onError(GrapeException error) {
        WriteCallback writeCallback = write;
        SearchCallback searchCallback = search;
        GetCallback getCallback = get;
        release();
        if (writeCallback != null) {
            writeCallback.onError(error);
        } else if (searchCallback != null) {
            searchCallback.onError(error);
        } else if (getCallback != null) {
            getCallback.onError(error);
        } else {
            throw new GrapeException(ErrorCode.INTERNAL, "reply handler has no pending request: " + error.getMessage());
        }
    }

    @Override
    public boolean isCancelled() {
        WriteCallback writeCallback = write;
        SearchCallback searchCallback = search;
        GetCallback getCallback = get;
        return (writeCallback != null && writeCallback.isCancelled())
                || (searchCallback != null && searchCallback.isCancelled())
                || (getCallback != null && getCallback.isCancelled());
    }

    @Override
    public void onCancelled() {
        release();
    }
}
