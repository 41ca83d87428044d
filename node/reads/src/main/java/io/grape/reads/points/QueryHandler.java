package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryDecoder;
import io.grape.codecs.sbe.QueryReplyEncoder;
import io.grape.common.security.Principal;
import io.grape.engine.stage.StageExecutor;
import io.grape.model.stage.GroupResult;
import io.grape.model.stage.StageCodec;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StageResult;
import io.grape.model.stage.StageResultCodec;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.ResponseSender;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/** Decodes the stages of a {@code Query}, and encodes their results as its reply. */
public final class QueryHandler implements ReadHandler {
    private static final int MIN_REPLY_BYTES = 1024;

    /** A larger reply gets a buffer of its own, so that an idle handler occupies little of the heap. */
    private static final int MAX_REUSED_BYTES = 256 << 10;

    private final QueryContext context;
    private final ResponseSender replies;
    private final StageReader reader;
    private final QueryDecoder query = new QueryDecoder();
    private final ExpandableArrayBuffer reusedFrame = new ExpandableArrayBuffer(MIN_REPLY_BYTES);

    public QueryHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.replies = replies;
        this.reader = new StageReader(context);
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        byte[] body = new byte[request.decode(query).bodyLength()];
        query.getBody(body, 0, body.length);
        Principal caller = replies.principal(request.sessionId());
        return reader.read(
                request, caller, StageCodec.decode(body), group, meter, result -> send(request, group, result));
    }

    private void send(RequestView request, HostedGroup group, GroupResult result) {
        int estimate = estimateBytes(result.results());
        ExpandableArrayBuffer frame = estimate <= MAX_REUSED_BYTES ? reusedFrame : new ExpandableArrayBuffer(estimate);
        QueryReplyEncoder reply = new QueryReplyEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group.groupId())
                .index(result.index())
                .shardCount(result.shardCount())
                .shardsHash(result.shardsHash())
                .putSealedShards(result.sealedShards(), 0, result.sealedShards().capacity());
        int bodyOffset = reply.limit() + QueryReplyEncoder.bodyHeaderLength();
        int bodyLength = StageResultCodec.encode(result.results(), frame, bodyOffset);
        frame.putInt(reply.limit(), bodyLength, ByteOrder.LITTLE_ENDIAN);
        int length = bodyOffset + bodyLength;
        if (length > context.maxReplyLength()) {
            throw StageExecutor.tooLarge(length, context.maxReplyLength());
        }
        replies.send(request.sessionId(), frame, length);
    }

    /** Spares a large reply from being copied each time that its buffer grows. */
    private int estimateBytes(List<StageResult> results) {
        long bytes = MIN_REPLY_BYTES;
        for (StageResult result : results) {
            if (result instanceof StageResult.Points points) {
                bytes += points.hits().stream().mapToLong(StageHit::sizeBytes).sum();
            }
        }
        return (int) Math.min(bytes, context.maxReplyLength());
    }
}
