package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.codecs.sbe.WriteReplyEncoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Sums the per-group results of a multi-group write. */
public final class WriteGather extends Gather {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WriteReplyDecoder reply = new WriteReplyDecoder();
    private int changed;
    private boolean isDuplicate;

    /** Creates a gather for a write that was split across {@code parts} groups. */
    public WriteGather(ReplyHandler target, int parts) {
        super(target, WriteReplyDecoder.TEMPLATE_ID, parts);
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        reply.wrapAndApplyHeader(buffer, offset, header);
        groupId = reply.groupId();
        index = reply.index();
        changed += reply.changed();
        isDuplicate |= reply.duplicate() == BooleanType.TRUE;
    }

    @Override
    String partialSuccessSuffix(int succeeded, int total) {
        return "; " + succeeded + " of the " + total + " groups involved in the write committed their part";
    }

    @Override
    void finish() {
        DirectBuffer frame = reply(groupId, index, changed, isDuplicate);
        target.onReply(WriteReplyDecoder.TEMPLATE_ID, frame, 0, frame.capacity());
    }

    /** Encodes the merged reply to a write. */
    public static DirectBuffer reply(int groupId, long index, int changed, boolean isDuplicate) {
        UnsafeBuffer frame =
                new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + WriteReplyEncoder.BLOCK_LENGTH]);
        new WriteReplyEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .groupId(groupId)
                .index(index)
                .changed(changed)
                .duplicate(isDuplicate ? BooleanType.TRUE : BooleanType.FALSE);
        return frame;
    }
}
