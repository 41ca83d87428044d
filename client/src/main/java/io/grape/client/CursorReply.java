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
    interface Wrapping<C> {
        void wrap(C cursor, DirectBuffer buffer, int offset);
    }

    private final ManyToManyConcurrentArrayQueue<CursorReply<C>> spare;
    private final int template;
    private final C cursor;
    private final Wrapping<C> wrapping;
    private @Nullable ReplyCallback<C> callback;

    CursorReply(ManyToManyConcurrentArrayQueue<CursorReply<C>> spare, int template, C cursor, Wrapping<C> wrapping) {
        this.spare = spare;
        this.template = template;
        this.cursor = cursor;
        this.wrapping = wrapping;
    }

    @HotPath
    CursorReply<C> forCallback(ReplyCallback<C> next) {
        callback = next;
        return this;
    }

    /** Clears the callback and returns this handler to the pool. */
    @HotPath
    void giveBack() {
        callback = null;
        spare.offer(this);
    }

    private ReplyCallback<C> require() {
        ReplyCallback<C> current = callback;
        if (current == null) {
            throw new GrapeException(ErrorCode.INTERNAL, "reply handler has no pending request");
        }
        return current;
    }

    @Override
    @HotPath
    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
        ReplyCallback<C> current = require();
        if (templateId != template) {
            onError(ErrorCode.INTERNAL, unexpected(templateId));
            return;
        }
        try {
            wrapping.wrap(cursor, buffer, offset);
            current.onReply(cursor);
        } finally {
            giveBack();
        }
    }

    private static String unexpected(int templateId) {
        return "unexpected reply template " + templateId;
    }

    @Override
    public void onError(ErrorCode code, String text) {
        ReplyCallback<C> current = require();
        giveBack();
        current.onError(code, text);
    }

    @Override
    public boolean isCancelled() {
        return require().isCancelled();
    }

    @Override
    public void onCancelled() {
        giveBack();
    }
}
