package io.grape.client.internal.gather;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.codecs.sbe.WriteReplyEncoder;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Adds up the replies to the parts of one write. Not thread-safe. */
final class WriteSum {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WriteReplyDecoder reply = new WriteReplyDecoder();
    private final MessageHeaderEncoder mergedHeader = new MessageHeaderEncoder();
    private final WriteReplyEncoder merged = new WriteReplyEncoder();
    private final UnsafeBuffer frame =
            new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + WriteReplyEncoder.BLOCK_LENGTH]);
    private int changed;
    private int replaced;
    private boolean isDuplicate;

    void reset() {
        changed = 0;
        replaced = 0;
        isDuplicate = false;
    }

    /** Adds the reply at {@code offset}, and returns a reused decoder for it. */
    @HotPath
    WriteReplyDecoder add(DirectBuffer buffer, int offset) {
        reply.wrapAndApplyHeader(buffer, offset, header);
        changed += reply.changed();
        replaced += reply.replaced();
        isDuplicate |= reply.duplicate() == BooleanType.TRUE;
        return reply;
    }

    /** Returns a reused buffer that holds the sum as one reply with the given log position. */
    @HotPath
    DirectBuffer encode(int groupId, long index) {
        merged.wrapAndApplyHeader(frame, 0, mergedHeader)
                .groupId(groupId)
                .index(index)
                .changed(changed)
                .replaced(replaced)
                .duplicate(isDuplicate ? BooleanType.TRUE : BooleanType.FALSE);
        return frame;
    }
}
