package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.StatusReplyEncoder;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.ResponseSender;
import io.grape.store.state.StateSample;
import io.grape.vectors.query.WorkMeter;
import org.agrona.ExpandableDirectByteBuffer;

/** Reports the Raft state and the state hash of the local replica. */
final class StatusHandler implements ReadHandler {
    private final QueryContext context;
    private final ResponseSender replies;
    private final long processId = ProcessHandle.current().pid();
    private final StateSample sample = new StateSample();
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final StatusReplyEncoder statusReply = new StatusReplyEncoder();

    StatusHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.replies = replies;
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, WorkMeter meter) {
        if (!group.state().sample(sample)) {
            return ErrorCode.BACK_PRESSURE;
        }
        GroupStatus status = group.status();
        NodeIdentity identity = context.identity();
        // A scoped key sends only pings, which must not describe other collections or the host.
        boolean isScoped = replies.principal(request.sessionId()).isScoped();
        statusReply
                .wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .nodeId(identity.nodeId())
                .groupId(group.groupId())
                .leaderNodeId(status.leaderNodeId())
                .term(status.term())
                .lastIndex(status.lastIndex())
                .durableIndex(status.durableIndex())
                .commitIndex(status.commitIndex())
                .appliedIndex(sample.appliedIndex())
                .stateHash(isScoped ? 0 : sample.hash())
                .points(isScoped ? 0 : points(group))
                .processId(isScoped ? 0 : processId)
                .isParticipating(status.isParticipating() ? BooleanType.TRUE : BooleanType.FALSE)
                .desiredReplicas(context.groups().metadata().state().commands().desiredReplicas(group.groupId()))
                .activeFeatureVersion(group.state().featureVersion())
                .supportedFeatureVersion(identity.featureVersion())
                .clusterUid(context.groups().metadata().state().commands().clusterUid())
                .syncPolicy(identity.syncPolicy())
                .dataDirectory(isScoped ? "" : identity.dataDirectory())
                .version(identity.version())
                .corruption(isScoped ? "" : group.state().quarantine().reason());
        replies.send(request.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + statusReply.encodedLength());
        return ErrorCode.OK;
    }

    /** The metadata group stores no points, so it reports the total of the node's data groups. */
    private long points(HostedGroup group) {
        if (group.groupId() != HostedGroups.METADATA) {
            return sample.points();
        }
        long points = 0;
        for (HostedGroup dataGroup : context.groups().dataGroups()) {
            points += dataGroup.state().catalog().points();
        }
        return points;
    }
}
