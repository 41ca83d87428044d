package io.grape.client;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/** A pooled {@link ReplyHandler} that passes a reply to a {@link ReplyCallback} through a reusable cursor. */
final class CursorReply<C> implements ReplyHandler {
    /** Positions a cursor at the start of a reply. */
    @FunctionalInterface
    interface CursorWrapper<C> {
        void wrap(C cursor, DirectBuffer buffer, int offset);
    }

    private final ManyToManyConcurrentArrayQueue<CursorReply<C>> freeList;
    private final int expectedTemplateId;
    private final C cursor;
    private final CursorWrapper<C> wrapper;
    private @Nullable ReplyCallback<C> callback;

    CursorReply(
            ManyToManyConcurrentArrayQueue<CursorReply<C>> freeList,
            int expectedTemplateId,
            C cursor,
            CursorWrapper<C> wrapper) {
        this.freeList = freeList;
        this.expectedTemplateId = expectedTemplateId;
        this.cursor = cursor;
        this.wrapper = wrapper;
    }

    @HotPath
    CursorReply<C> forCallback(ReplyCallback<C> newCallback) {
        callback = newCallback;
        return this;
    }

    /** Clears the callback and returns this handler to the pool. */
    @HotPath
    void release() {
        callback = null;
        freeList.offer(this);
    }

    private ReplyCallback<C> requireCallback() {
        ReplyCallback<C> current = callback;
        if (current == null) {
            throw new GrapeException(ErrorCode.INTERNAL, "reply handler has no pending request");
        }
        return current;
    }

    @Override
    @HotPath
    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        ReplyCallback<C> current = requireCallback();
        if (templateId != expectedTemplateId) {
            onError(ErrorCode.INTERNAL, unexpectedTemplateMessage(templateId));
            return;
        }
        try {
            wrapper.wrap(cursor, buffer, offset);
            current.onReply(cursor);
        } finally {
            release();
        }
    }

    private static String unexpectedTemplateMessage(int templateId) {
        return "unexpected reply template " + templateId;
    }

    @Override
    public void onError(ErrorCode code, String message) {
        ReplyCallback<C> current = requireCallback();
        release();
        current.onError(code, message);
    }

    @Override
    public boolean isCancelled() {
        return requireCallback().isCancelled();
    }

    @Override
    public void onCancelled() {
        release();
    }
}
