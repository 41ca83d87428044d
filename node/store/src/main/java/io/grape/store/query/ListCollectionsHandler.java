package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.CollectionsReplyEncoder;
import io.grape.codecs.sbe.ElementType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.Collection;
import io.grape.store.state.ResponseSender;
import io.grape.vectors.query.WorkMeter;
import java.util.List;
import org.agrona.ExpandableDirectByteBuffer;

/** Lists the collections in a group's catalog, with the number of points that the group holds for each. */
final class ListCollectionsHandler implements ReadHandler {
    private final QueryContext context;
    private final ResponseSender replies;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final CollectionsReplyEncoder collections = new CollectionsReplyEncoder();

    ListCollectionsHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.replies = replies;
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, WorkMeter meter) {
        long index = group.appliedIndex().getAsLong();
        List<Collection> all = group.state().catalog().all();
        collections
                .wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group.groupId())
                .index(index);
        CollectionsReplyEncoder.CollectionsEncoder entries = collections.collectionsCount(all.size());
        for (Collection collection : all) {
            entries.next()
                    .collectionId(collection.id())
                    .dimension(collection.dimension())
                    .metric(collection.metric())
                    .elementType(ElementType.FLOAT32)
                    .points(collection.store().size())
                    .name(collection.name());
        }
        int length = MessageHeaderEncoder.ENCODED_LENGTH + collections.encodedLength();
        if (length > context.maxReplyLength()) {
            return request.reject(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the list of " + all.size() + " collections needs " + length + " bytes, but the maximum is "
                            + context.maxReplyLength() + "; use fewer collections or shorter names");
        }
        replies.send(request.sessionId(), reply, length);
        return ErrorCode.OK;
    }
}
