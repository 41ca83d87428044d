package io.grape.server.ingress;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryEncoder;
import io.grape.common.NonBlocking;
import io.grape.common.security.Principal;
import io.grape.model.stage.GroupResult;
import io.grape.model.stage.LocalLink;
import io.grape.model.stage.Stage;
import io.grape.raft.pipeline.ReadConsistency;
import io.grape.reads.control.Listings;
import io.grape.reads.points.LocalWorkers;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.security.AccessRules;
import io.grape.server.security.Authenticator;
import io.grape.shards.ShardTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The node's end of a {@link LocalLink}. It declines a read that a session would reject. Thread-safe.
 *
 * @param ingress runs a task on the ingress thread, and wakes it
 */
public record LocalReads(
        HostedGroups groups,
        Authenticator authenticator,
        AccessRules access,
        ReadBarriers barriers,
        Executor ingress,
        LocalWorkers workers,
        RequestMetrics metrics)
        implements LocalLink {
    /** A pipeline that takes longer may be hung, in which case the client's session finds another replica. */
    private static final long MAX_BARRIER_MS = 500;

    private static final int HEADER_BYTES =
            MessageHeaderEncoder.ENCODED_LENGTH + QueryEncoder.BLOCK_LENGTH + QueryEncoder.bodyHeaderLength();

    @Override
    public boolean isAvailable(int groupId) {
        return servingReplica(groupId) != null && workers.hasCapacity();
    }

    private @Nullable HostedGroup servingReplica(int groupId) {
        HostedGroup group = groupId == HostedGroups.METADATA ? null : groups.get(groupId);
        return group != null && groups.mayServe(group) && !group.isQuarantined() ? group : null;
    }

    @Override
    public @Nullable GroupResult read(Caller caller, Target target, List<Stage> stages) {
        long arrivalNs = System.nanoTime();
        RequestView request = headerOf(target);
        Principal principal = authenticator.authenticate(caller.credentials());
        HostedGroup group = servingReplica(target.groupId());
        if (principal == null
                || group == null
                || access.authorize(principal, request, group) != ErrorCode.OK
                || !awaitLevel(request, group)) {
            return null;
        }
        GroupResult result =
                workers.execute(request, principal, stages, () -> authenticator.isValid(principal), arrivalNs);
        if (result != null) {
            metrics.onLocalRead(request, !caller.isGateway(), System.nanoTime() - arrivalNs);
        }
        return result;
    }

    @Override
    public @Nullable Listing list(Caller caller, String name) {
        Principal principal = authenticator.authenticate(caller.credentials());
        ShardTable table = groups.router().table();
        if (principal == null
                || !principal.allows(Operation.LIST_COLLECTIONS.templateId())
                || !table.groups().stream().allMatch(group -> groups.get(group.groupId()) != null)
                || !groups.all().stream().allMatch(this::isCurrentSoleVoter)) {
            return null;
        }
        return workers.tryRun((context, meter) ->
                Listings.ofNode(groups, name, principal, context.expiryClock().time(), meter));
    }

    private boolean isCurrentSoleVoter(HostedGroup group) {
        long readIndex = group.status().soleVoterReadIndex();
        return readIndex >= 0
                && Math.max(readIndex, group.minReadIndex())
                        <= group.appliedIndex().getAsLong()
                && groups.mayServe(group)
                && !group.isQuarantined();
    }

    /** Returns a {@code Query} without a body, because authorization, strict mode and traces all read a request's header. */
    private static RequestView headerOf(Target target) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[HEADER_BYTES]);
        new QueryEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .groupId(target.groupId())
                .collectionId(target.collectionId())
                .nameHash(target.nameHash())
                .consistency(target.consistency())
                .minPosition(target.minPosition())
                .timeoutMs(target.timeoutMs());
        RequestView request = new RequestView();
        request.tryWrap(frame, 0, HEADER_BYTES);
        return request;
    }

    /** Involves the pipeline only if the required index is unknown or has not been applied. */
    private boolean awaitLevel(RequestView request, HostedGroup group) {
        long requiredIndex = switch (request.consistency()) {
            case LOCAL -> 0;
            case AT_LEAST_POSITION -> request.minPosition();
            default -> group.status().soleVoterReadIndex();
        };
        if (requiredIndex >= 0 && requiredIndex <= group.appliedIndex().getAsLong()) {
            return true;
        }
        int level = requiredIndex < 0 ? ReadConsistency.LINEARIZABLE : ReadConsistency.AT_LEAST_INDEX;
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(Math.min(MAX_BARRIER_MS, request.timeoutMs()));
        return !NonBlocking.isCurrent() && barriers.await(ingress, group.groupId(), level, requiredIndex, timeoutNs);
    }
}
