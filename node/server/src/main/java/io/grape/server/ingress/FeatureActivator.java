package io.grape.server.ingress;

import io.grape.cluster.PeriodicTask;
import io.grape.cluster.Proposer;
import io.grape.codecs.sbe.ActivateFeatureVersionEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.ExpandableArrayBuffer;

/**
 * Raises the feature version of a group that this node leads. The metadata group follows the reports of the members, and
 * a data group follows the metadata group. Each uses its own log, so that its replicas switch at the same entry.
 *
 * <p>Confined to the ingress thread. Allocates only when proposing.
 */
final class FeatureActivator implements PeriodicTask {
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final HostedGroup group;
    private final IntSupplier targetVersion;
    private final Proposer proposals;
    private boolean isProposed;
    private long proposedNs;

    FeatureActivator(HostedGroup group, IntSupplier targetVersion, Proposer proposals) {
        this.group = group;
        this.targetVersion = targetVersion;
        this.proposals = proposals;
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        int target = targetVersion.getAsInt();
        // A new leader may find the activation among the entries that it has yet to apply.
        if (target <= group.state().featureVersion()
                || !group.status().isLeader()
                || group.appliedIndex().getAsLong() < group.status().readyIndex()) {
            isProposed = false;
            return 0;
        }
        return isProposed && nowNs - proposedNs < RETRY_INTERVAL_NS ? 0 : propose(target, nowNs);
    }

    private int propose(int version, long nowNs) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        var command = new ActivateFeatureVersionEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .featureVersion(version);
        isProposed = proposals.offer(group.groupId(), buffer, command.limit());
        proposedNs = nowNs;
        return isProposed ? 1 : 0;
    }
}
