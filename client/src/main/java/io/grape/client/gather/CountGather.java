package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.CountReplyDecoder;
import io.grape.codecs.sbe.CountReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.shards.ShardTable;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Adds the point counts of all groups. */
public final class CountGather extends CoveringGather {
    private long points;

    /** Creates a gather for {@code parts} replies to a request routed by {@code table}. */
    public CountGather(ReplyHandler target, ShardTable table, int parts, boolean isLinearizable) {
        super(target, CountReplyDecoder.TEMPLATE_ID, table, parts, isLinearizable);
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        var reply = new CountReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        groupId = reply.groupId();
        index = reply.index();
        addCoverage(reply.shardCount(), reply.shardsHash());
        points += reply.points();
    }

    @Override
    void finish() {
        if (!requireFullCoverage(new BitSet())) {
            return;
        }
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        var merged = new CountReplyEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        merged.groupId(groupId).index(index);
        merged.points(points);
        target.onReply(merged.sbeTemplateId(), frame, 0, merged.limit());
    }
}
