package io.grape.client;

import io.grape.codecs.sbe.CountReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;

/**
 * An allocation-free view of a collection's point count in one Raft group.
 *
 * <p>A cursor passed to a callback is valid only on the polling thread, until the callback returns. Copy any values
 * that are needed later.
 */
public final class CountCursor {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CountReplyDecoder reply = new CountReplyDecoder();

    /** Creates an empty cursor. Applications normally use the cursor passed to their callback instead. */
    public CountCursor() {}

    @HotPath
    void wrap(DirectBuffer buffer, int offset) {
        reply.wrapAndApplyHeader(buffer, offset, header);
    }

    /** Returns the number of the collection's points that are stored in the group. */
    public long points() {
        return reply.points();
    }

    /** Returns the id of the Raft group that served the count. */
    public int groupId() {
        return reply.groupId();
    }

    /** Returns the log index at which the count was served. */
    public long index() {
        return reply.index();
    }
}
