package io.grape.reads.control;

import io.grape.codecs.BackPressure;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.StatusReplyEncoder;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.reads.points.ReadHandler;
import io.grape.reads.points.ReadMeter;
import io.grape.shards.health.Capacity;
import io.grape.shards.health.ProblemCodec;
import io.grape.store.apply.VisiblePoints;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.ResponseSender;
import io.grape.store.state.StateSample;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableDirectByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reports the Raft state and the state hash of the local replica. */
public final class StatusHandler implements ReadHandler {
    private static final long MAX_SAMPLE_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** By group, the time since which every sample has overlapped with an entry. */
    private final Map<Integer, Long> busySinceNs = new HashMap<>();

    private final ControlContext context;
    private final ResponseSender replies;
    private final long processId = ProcessHandle.current().pid();
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final StatusReplyEncoder statusReply = new StatusReplyEncoder();

    public StatusHandler(ControlContext context, ResponseSender replies) {
        this.context = context;
        this.replies = replies;
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        StateSample sample = takeSample(group);
        if (sample == null) {
            return BackPressure.REPLICA_BUSY.reject(request);
        }
        GroupStatus status = group.status();
        NodeIdentity identity = context.identity();
        // A scoped key sends only pings, which must not describe other collections or the host.
        boolean isScoped = replies.principal(request.sessionId()).isScoped();
        boolean showsProblems = !isScoped && group.groupId() == HostedGroups.METADATA;
        byte[] problems = ProblemCodec.encode(showsProblems ? context.problems().get() : List.of());
        Capacity capacity = isScoped ? Capacity.UNKNOWN : context.capacity().apply(group.groupId());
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
                .points(isScoped ? 0 : points(group, sample))
                .processId(isScoped ? 0 : processId)
                .isParticipating(status.isParticipating() ? BooleanType.TRUE : BooleanType.FALSE)
                .desiredReplicas(context.cluster().desiredReplicas(group.groupId()))
                .activeFeatureVersion(group.state().featureVersion())
                .supportedFeatureVersion(identity.featureVersion())
                .clusterUid(context.cluster().clusterUid())
                .lastBackupMs(context.cluster().lastBackupMs())
                .layout((short) context.cluster().layout().code())
                .diskBytes(capacity.diskBytes())
                .diskLimitBytes(capacity.diskLimitBytes())
                .memoryBytes(capacity.memoryBytes())
                .memoryLimitBytes(capacity.memoryLimitBytes())
                .syncPolicy(identity.syncPolicy())
                .dataDirectory(isScoped ? "" : identity.dataDirectory())
                .version(identity.version())
                .corruption(isScoped ? "" : group.state().quarantine().reason())
                .putProblems(problems, 0, problems.length);
        replies.send(request.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + statusReply.encodedLength());
        return ErrorCode.OK;
    }

    /** The hash exists only between entries. A saturated or frozen apply thread must not make the replica look down. */
    private @Nullable StateSample takeSample(HostedGroup group) {
        StateSample sample = group.state().sample();
        if (sample != null) {
            busySinceNs.remove(group.groupId());
            return sample;
        }
        long nowNs = System.nanoTime();
        return nowNs - busySinceNs.computeIfAbsent(group.groupId(), _ -> nowNs) >= MAX_SAMPLE_WAIT_NS
                ? new StateSample(
                        group.appliedIndex().getAsLong(),
                        0,
                        group.state().stores().points())
                : null;
    }

    /** The metadata group stores no points, so it reports the total of the node's data groups. */
    private long points(HostedGroup group, StateSample sample) {
        if (group.groupId() != HostedGroups.METADATA) {
            // Only the sample's count is exactly that of the reported index.
            return VisiblePoints.areAllRows(group.data()) ? sample.points() : VisiblePoints.count(group.state());
        }
        long points = 0;
        for (HostedGroup dataGroup : context.groups().dataGroups()) {
            points += VisiblePoints.count(dataGroup.state());
        }
        return points;
    }
}
