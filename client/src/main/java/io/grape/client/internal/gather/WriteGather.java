package io.grape.client.internal.gather;

import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.sbe.WriteReplyDecoder;
import org.agrona.DirectBuffer;

/** Sums the per-group results of a multi-group write. */
public final class WriteGather extends Gather {
    private final WriteSum sum = new WriteSum();

    /** Creates a reusable gather. Call {@link #reset} before each request. */
    public WriteGather(ReplyHandler target) {
        super(target, WriteReplyDecoder.TEMPLATE_ID);
    }

    /** Starts a write that was split across {@code parts} groups, and returns this gather. */
    public WriteGather reset(int parts) {
        expect(parts);
        sum.reset();
        return this;
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        WriteReplyDecoder reply = sum.add(buffer, offset);
        groupId = reply.groupId();
        index = reply.index();
    }

    @Override
    String partialSuccessSuffix(int succeeded, int total) {
        return "; " + succeeded + " of the " + total + " groups involved in the write committed their part";
    }

    @Override
    void finish() {
        DirectBuffer frame = sum.encode(groupId, index);
        target.onReply(WriteReplyDecoder.TEMPLATE_ID, frame, 0, frame.capacity());
    }
}
