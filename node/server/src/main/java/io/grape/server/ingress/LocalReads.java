package io.grape.server.ingress;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.LocalLink;
import io.grape.codecs.Principal;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.pipeline.ReadConsistency;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.security.Authenticator;
import io.grape.server.security.CollectionAuthorizer;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.query.LocalWorkers;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The node's end of a {@link LocalLink}. It applies the rules by which {@link RequestDispatcher} admits a read, and
 * declines where that would reject. Thread-safe.
 *
 * @param ingress runs a task on the ingress thread, and wakes it
 */
public record LocalReads(
        HostedGroups groups,
        Authenticator authenticator,
        ReadBarriers barriers,
        Executor ingress,
        LocalWorkers workers,
        RequestMetrics metrics)
        implements LocalLink {
    /** A pipeline that takes longer may be hung, in which case the client's session finds another replica. */
    private static final long MAX_BARRIER_MS = 500;

    @Override
    public boolean isAvailable(int groupId) {
        return servingReplica(groupId) != null && workers.hasCapacity();
    }

    private @Nullable HostedGroup servingReplica(int groupId) {
        HostedGroup group = groupId == HostedGroups.METADATA ? null : groups.get(groupId);
        return group != null && groups.mayServe(group) && !group.isQuarantined() ? group : null;
    }

    @Override
    public @Nullable DirectBuffer read(byte[] credentials, boolean isGateway, DirectBuffer frame, int length) {
        long arrivalNs = System.nanoTime();
        RequestView request = new RequestView();
        if (FrameValidator.validate(frame, 0, length) != ErrorCode.OK
                || !request.tryWrap(frame, 0, length)
                || !request.operation().isSheddable()) {
            return null;
        }
        Principal caller = authenticator.authenticate(credentials);
        HostedGroup group = servingReplica(request.groupId());
        if (caller == null || group == null || !isPermitted(caller, request, group) || !awaitLevel(request, group)) {
            return null;
        }
        DirectBuffer reply = workers.execute(request, caller, () -> authenticator.isValid(caller), arrivalNs);
        if (reply != null) {
            metrics.onLocalRead(request, !isGateway, reply.capacity(), System.nanoTime() - arrivalNs);
        }
        return reply;
    }

    private static boolean isPermitted(Principal caller, RequestView request, HostedGroup group) {
        return caller.allows(request.operation().templateId())
                && CollectionAuthorizer.authorize(caller, request, group) == ErrorCode.OK
                && request.operation().minFeatureVersion() <= group.state().featureVersion();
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
        return barriers.await(ingress, group.groupId(), level, requiredIndex, timeoutNs);
    }
}
