package io.grape.reads.control;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.CompactCollectionDecoder;
import io.grape.codecs.sbe.CompactionReplyEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RebuildCollectionDecoder;
import io.grape.reads.points.ReadHandler;
import io.grape.reads.points.ReadMeter;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Rejections;
import io.grape.store.request.ResponseSender;
import io.grape.store.storage.CompactionRequests;
import io.grape.store.storage.CompactionRequests.Mode;
import io.grape.store.storage.MappedStore;
import org.agrona.ExpandableArrayBuffer;

/** Submits a forced compaction to the local replica, and reports its state each time the request is repeated. */
public record CompactHandler(ResponseSender replies) implements ReadHandler {
    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        if (request.operation() == Operation.REBUILD_COLLECTION) {
            RebuildCollectionDecoder message = request.decode(new RebuildCollectionDecoder());
            return poll(request, group, message.requestId(), message.afterIndex(), Mode.REBUILD);
        }
        CompactCollectionDecoder message = request.decode(new CompactCollectionDecoder());
        return poll(request, group, message.requestId(), message.afterIndex(), Mode.COMPACT);
    }

    private ErrorCode poll(RequestView request, HostedGroup group, long requestId, long afterIndex, Mode mode) {
        if (group.appliedIndex().getAsLong() < afterIndex) {
            return BackPressure.REPLICA_BUSY.reject(request);
        }
        Collection collection = group.state().stores().collections().live(request.collectionId());
        if (collection == null) {
            return Rejections.unknownCollection(request);
        }
        CompactionRequests requests = group.state().stores().compactionRequests();
        CompactionRequests.Request compaction = requests.find(requestId);
        if (compaction == null) {
            compaction = requests.submit(requestId, collection.id(), mode, diskBytes(collection));
        }
        boolean isDone = compaction.outcome().isDone();
        if (compaction.outcome().isCompletedExceptionally()) {
            GrapeException failure = (GrapeException) compaction.outcome().exceptionNow();
            return request.reject(failure);
        }
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        CompactionReplyEncoder reply = new CompactionReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .bytesBefore(compaction.bytesBefore())
                .bytesAfter(isDone ? diskBytes(collection) : -1);
        replies.send(request.sessionId(), buffer, reply.limit());
        return ErrorCode.OK;
    }

    private static long diskBytes(Collection collection) {
        return MappedStore.of(collection.store()).points().measureDiskBytes();
    }
}
