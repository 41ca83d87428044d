package io.grape.client.internal.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import io.grape.shards.ShardTable;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Checks the shard coverage of the replies to a query, and delivers their frames back to back. The bodies are not
 * decoded here, because that could stall the polling thread.
 */
public final class QueryGather extends CoveringGather {
    private final ExpandableArrayBuffer frames = new ExpandableArrayBuffer(1024);
    private int length;

    /** Creates a gather for {@code parts} replies to a request routed by {@code table}. */
    public QueryGather(ReplyHandler target, ShardTable table, int parts, boolean isLinearizable) {
        super(target, QueryReplyDecoder.TEMPLATE_ID);
        expect(table, parts, isLinearizable);
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        var reply = new QueryReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        groupId = reply.groupId();
        index = reply.index();
        addCoverage(reply.shardCount(), reply.shardsHash());
        addSealedShards(
                buffer, reply.limit() + QueryReplyDecoder.sealedShardsHeaderLength(), reply.sealedShardsLength());
        int frameLength = reply.sbeSkip().limit() - offset;
        frames.putBytes(length, buffer, offset, frameLength);
        length += frameLength;
    }

    @Override
    void finish() {
        if (requireFullCoverage()) {
            target.onReply(QueryReplyDecoder.TEMPLATE_ID, frames, 0, length);
        }
    }
}
