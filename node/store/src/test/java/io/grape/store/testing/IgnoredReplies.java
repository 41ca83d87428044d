package io.grape.store.testing;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.request.Replies;

/** Discards the outcomes of writes. */
public final class IgnoredReplies implements Replies {
    @Override
    public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

    @Override
    public void rejected(long sessionId, long correlationId, ErrorCode code) {}
}
