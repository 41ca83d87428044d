package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.HistoryReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadHistoryDecoder;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.history.CollectionTimeline;
import io.grape.store.history.ReplicaHistory;
import io.grape.store.request.ResponseSender;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;

/** Reports which earlier times of a collection this replica has, and when its points changed. */
public record HistoryHandler(QueryContext context, ResponseSender replies) implements ReadHandler {
    /** A longer history is reported in periods of several seconds, which bounds the reply. */
    private static final int MAX_PERIODS = 100_000;

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        Collection collection = group.data().catalog().live(request.collectionId());
        if (collection == null) {
            return context.missingCollectionError(request, group);
        }
        ReplicaHistory history = group.state().stores().history();
        long until = history.until();
        CollectionTimeline past =
                history.describe(collection, group.data().shards().owned(), replies.principal(request.sessionId()));
        long second = request.decode(new ReadHistoryDecoder()).second();

        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        HistoryReplyEncoder reply = new HistoryReplyEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .untilSecond(until)
                .isComplete(past != null && past.isComplete() ? BooleanType.TRUE : BooleanType.FALSE);
        Map<Long, BitSet> shardsByTime = past == null ? Map.of() : past.shardsByTime();
        HistoryReplyEncoder.OwnershipEncoder ownership = reply.ownershipCount(shardsByTime.size());
        shardsByTime.forEach((from, shards) -> {
            byte[] bitmap = shards.toByteArray();
            ownership.next().fromSecond(from).putShards(bitmap, 0, bitmap.length);
        });
        byte[] changes = past == null || second != 0 ? new byte[0] : encodeChanges(past.changes());
        byte[] definition = past == null || second < past.from()
                ? new byte[0]
                : past.at(second).collection().encodedDefinition();
        reply.putChanges(changes, 0, changes.length).putDefinition(definition, 0, definition.length);
        replies.send(request.sessionId(), frame, reply.limit());
        return ErrorCode.OK;
    }

    private static byte[] encodeChanges(List<CollectionTimeline.Change> changes) {
        int perPeriod = Math.max(1, Math.ceilDiv(changes.size(), MAX_PERIODS));
        ByteBuffer bytes = ByteBuffer.allocate(Math.ceilDiv(changes.size(), perPeriod) * 3 * Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        for (int first = 0; first < changes.size(); first += perPeriod) {
            List<CollectionTimeline.Change> period =
                    changes.subList(first, Math.min(changes.size(), first + perPeriod));
            bytes.putLong(period.getFirst().second());
            bytes.putLong(period.stream()
                    .mapToLong(CollectionTimeline.Change::written)
                    .sum());
            bytes.putLong(period.stream()
                    .mapToLong(CollectionTimeline.Change::deleted)
                    .sum());
        }
        return bytes.array();
    }
}
