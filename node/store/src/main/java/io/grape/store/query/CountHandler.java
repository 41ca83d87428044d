package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.CountReplyEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.Collection;
import io.grape.store.state.ResponseSender;
import io.grape.vectors.query.WorkMeter;
import org.agrona.ExpandableDirectByteBuffer;

/** Counts the points that one group holds for a collection. */
final class CountHandler implements ReadHandler {

    private final QueryContext context;
    private final ResponseSender replies;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final CountReplyEncoder countReply = new CountReplyEncoder();

    private final ShardOwnershipGuard ownership;

    CountHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.replies = replies;
        this.ownership = new ShardOwnershipGuard(context.groups().metadata());
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, WorkMeter meter) {
        // Begin before the lookup, because a store replaced by a snapshot still reports its old size.
        ownership.begin(group);
        Collection collection = group.state().catalog().byId(request.collectionId());
        if (collection == null) {
            return context.missingCollectionError(request, group);
        }
        long index = group.appliedIndex().getAsLong();
        long points = collection.store().size();
        ErrorCode code = ownership.end();
        if (code != ErrorCode.OK) {
            return code;
        }
        countReply
                .wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group.groupId())
                .index(index)
                .points(points)
                .shardCount(ownership.coverage().count())
                .shardsHash(ownership.coverage().hash());
        replies.send(request.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + countReply.encodedLength());
        return ErrorCode.OK;
    }
}
