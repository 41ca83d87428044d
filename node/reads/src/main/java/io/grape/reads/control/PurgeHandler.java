package io.grape.reads.control;

import io.grape.codecs.PurgeRequest;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PurgeReplyEncoder;
import io.grape.reads.points.ReadHandler;
import io.grape.reads.points.ReadMeter;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.ResponseSender;
import io.grape.store.storage.PurgeProgress;
import java.util.List;
import java.util.stream.Collectors;
import org.agrona.ExpandableArrayBuffer;

/** Advances this node's part of a purge, and reports what remains. */
public record PurgeHandler(ControlContext context, ResponseSender replies) implements ReadHandler {
    private static final int MAX_LISTED = 8;

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        PurgeProgress progress = context.purger().poll(PurgeRequest.of(request));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        PurgeReplyEncoder reply = new PurgeReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .isWorking(progress.isWorking() ? BooleanType.TRUE : BooleanType.FALSE);
        List<Integer> nodeIds = context.cluster().nodes();
        PurgeReplyEncoder.NodesEncoder nodes = reply.nodesCount(nodeIds.size());
        nodeIds.forEach(nodeId -> nodes.next().nodeId(nodeId));
        String listed = progress.remaining().stream().limit(MAX_LISTED).collect(Collectors.joining("; "));
        int omitted = progress.remaining().size() - MAX_LISTED;
        reply.remaining(omitted > 0 ? listed + "; and " + omitted + " more" : listed);
        replies.send(request.sessionId(), buffer, reply.limit());
        return ErrorCode.OK;
    }
}
