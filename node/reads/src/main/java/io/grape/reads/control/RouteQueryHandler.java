package io.grape.reads.control;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RouteQueryDecoder;
import io.grape.codecs.sbe.RouteReplyEncoder;
import io.grape.reads.points.ReadHandler;
import io.grape.reads.points.ReadMeter;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTableCodec;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.ResponseSender;
import org.agrona.ExpandableDirectByteBuffer;

/** Returns the shard table and the group leaders known to this node. */
public final class RouteQueryHandler implements ReadHandler, ShardTableCodec.Leaders {
    private final ControlContext context;
    private final ResponseSender replies;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final RouteQueryDecoder route = new RouteQueryDecoder();
    private final RouteReplyEncoder routeReply = new RouteReplyEncoder();

    public RouteQueryHandler(ControlContext context, ResponseSender replies) {
        this.context = context;
        this.replies = replies;
    }

    @Override
    public int nodeId(int groupId) {
        HostedGroup hosted = context.groups().get(groupId);
        return hosted == null ? ShardGroup.NO_LEADER : hosted.status().leaderNodeId();
    }

    @Override
    public long term(int groupId) {
        HostedGroup hosted = context.groups().get(groupId);
        return hosted == null ? 0 : hosted.status().term();
    }

    @Override
    public long commitIndex(int groupId) {
        HostedGroup hosted = context.groups().get(groupId);
        return hosted == null ? 0 : hosted.status().commitIndex();
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        request.decode(route);
        routeReply
                .wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(route.sessionId())
                .correlationId(route.correlationId());
        boolean acceptsDelta = route.acceptsDelta() == BooleanType.TRUE;
        ShardTableCodec.encode(context.groups().router(), route.knownEpoch(), acceptsDelta, this, routeReply);
        replies.send(route.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + routeReply.encodedLength());
        return ErrorCode.OK;
    }
}
