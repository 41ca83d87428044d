package io.grape.client;

import io.grape.codecs.sbe.CountReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;

/** How many live points a group holds of a collection. Polling thread, during the callback only. */
public final class CountCursor {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CountReplyDecoder reply = new CountReplyDecoder();

    /** Makes one for replies that its owner has; the client hands out its own. */
    public CountCursor() {}

    @HotPath
    void wrap(DirectBuffer buffer, int offset) {
        reply.wrapAndApplyHeader(buffer, offset, header);
    }

    /** Returns the live points. */
    public long points() {
        return reply.points();
    }

    /** Returns the group that answered. */
    public int groupId() {
        return reply.groupId();
    }

    /** Returns the index that the answer saw. */
    public long index() {
        return reply.index();
    }
}
