package io.grape.client.internal.gather;

import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Checks the shard coverage of the replies to a query, and delivers their frames back to back. The bodies are not decoded
 * here, because that could stall the polling thread.
 */
public final class QueryGather extends Gather {
    private final ExpandableArrayBuffer frames = new ExpandableArrayBuffer(0);
    private final CoverageCheck coverage;
    private int length;

    /** Creates a gather for {@code parts} replies, which must pass the given check. */
    public QueryGather(ReplyHandler target, int parts, CoverageCheck coverage) {
        super(target, QueryReplyDecoder.TEMPLATE_ID);
        this.coverage = coverage;
        expect(parts);
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        var reply = new QueryReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        groupId = reply.groupId();
        index = reply.index();
        coverage.add(groupId, reply.shardCount(), reply.shardsHash());
        coverage.addSealedShards(
                buffer, reply.limit() + QueryReplyDecoder.sealedShardsHeaderLength(), reply.sealedShardsLength());
        int frameLength = reply.sbeSkip().limit() - offset;
        frames.putBytes(length, buffer, offset, frameLength);
        length += frameLength;
    }

    @Override
    void finish() {
        GrapeException failure = coverage.failure();
        if (failure == null) {
            target.onReply(replyTemplateId, frames, 0, length);
        } else {
            target.onError(failure);
        }
    }
}
