package io.grape.client.internal.gather;

import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the shard coverage of the replies to a query or search, and delivers their frames back to back. The bodies are not
 * decoded here, because that could stall the polling thread.
 */
public final class QueryGather extends CoveringGather {
    private final ExpandableArrayBuffer frames = new ExpandableArrayBuffer(1024);
    private int length;
    private @Nullable BitSet shards;

    /** Creates a gather for {@code parts} replies to a request routed by {@code table}. */
    public QueryGather(ReplyHandler target, Operation operation, ShardTable table, int parts, boolean isLinearizable) {
        super(target, operation.replyTemplateId());
        expect(table, parts, isLinearizable);
    }

    /** Expects the replies to cover only the given shards, or all if that is null. Returns this gather. */
    public QueryGather within(@Nullable BitSet readShards) {
        shards = readShards;
        return this;
    }

    @Override
    boolean isRead(int shard) {
        return shards == null || shards.get(shard);
    }

    @Override
    ShardCoverage expectedTotal() {
        return shards == null ? super.expectedTotal() : ShardCoverage.of(shards.stream());
    }

    @Override
    ShardCoverage expectedOf(int group) {
        return shards == null
                ? super.expectedOf(group)
                : ShardCoverage.of(shards.stream().filter(shard -> table().groupOf(shard) == group));
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        int end = replyTemplateId == SearchReplyDecoder.TEMPLATE_ID
                ? addSearchReply(buffer, offset)
                : addQueryReply(buffer, offset);
        frames.putBytes(length, buffer, offset, end - offset);
        length += end - offset;
    }

    private int addSearchReply(DirectBuffer buffer, int offset) {
        var reply = new SearchReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        addCoverage(reply);
        return reply.sbeSkip().limit();
    }

    private int addQueryReply(DirectBuffer buffer, int offset) {
        var reply = new QueryReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        groupId = reply.groupId();
        index = reply.index();
        addCoverage(reply.shardCount(), reply.shardsHash());
        addSealedShards(
                buffer, reply.limit() + QueryReplyDecoder.sealedShardsHeaderLength(), reply.sealedShardsLength());
        return reply.sbeSkip().limit();
    }

    @Override
    void finish() {
        if (requireFullCoverage()) {
            target.onReply(replyTemplateId, frames, 0, length);
        }
    }
}
