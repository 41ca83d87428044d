package io.grape.server.ingress;

import io.grape.cluster.PeriodicTask;
import io.grape.cluster.Proposer;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.StateLimits;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * Proposes this node's configured {@linkplain StateLimits limits} to a group that it leads, if the group's replicated
 * limits differ.
 *
 * <p>Confined to the ingress thread. Allocates only when proposing.
 */
final class LimitsReconciler implements PeriodicTask {
    /** Time after which a proposal that has not taken effect is repeated. */
    static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final HostedGroup group;
    private final StateLimits desiredLimits;
    private final Proposer proposals;
    private boolean isProposed;
    private long proposedNs;

    LimitsReconciler(HostedGroup group, StateLimits desiredLimits, Proposer proposals) {
        this.group = group;
        this.desiredLimits = desiredLimits;
        this.proposals = proposals;
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        if (!group.status().isLeader() || desiredLimits.equals(group.state().limits())) {
            isProposed = false;
            return 0;
        }
        return isProposed && nowNs - proposedNs < RETRY_INTERVAL_NS ? 0 : propose(nowNs);
    }

    private int propose(long nowNs) {
        ExpandableArrayBuffer command = new ExpandableArrayBuffer();
        isProposed = proposals.offer(group.groupId(), command, desiredLimits.encode(command));
        proposedNs = nowNs;
        return isProposed ? 1 : 0;
    }
}
