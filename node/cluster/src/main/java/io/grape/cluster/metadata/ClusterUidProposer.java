package io.grape.cluster.metadata;

import io.grape.cluster.Proposer;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SetClusterUidEncoder;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/** Gives a new or recovered cluster its UID. Confined to the ingress thread. */
public final class ClusterUidProposer implements Agent {
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final HostedGroup metadata;
    private final ClusterState cluster;
    private final long candidateUid;
    private final Proposer local;
    private final NanoClock clock;
    private long nextAttemptNs;

    /**
     * Creates the agent.
     *
     * @param candidateUid a positive random number
     * @param local proposes to groups that this node leads
     */
    public ClusterUidProposer(
            HostedGroup metadata, ClusterState cluster, long candidateUid, Proposer local, NanoClock clock) {
        this.metadata = metadata;
        this.cluster = cluster;
        this.candidateUid = candidateUid;
        this.local = local;
        this.clock = clock;
        this.nextAttemptNs = clock.nanoTime();
    }

    @Override
    @HotPath
    public int doWork() {
        // Clients bind to the UID, so it must not wait for a retry. Only a leader that has committed the first
        // entry of its term therefore makes an attempt.
        boolean isDue = cluster.clusterUid() == 0
                && metadata.status().commitIndex() >= metadata.status().readyIndex()
                && clock.nanoTime() - nextAttemptNs >= 0;
        return isDue ? propose() : 0;
    }

    private int propose() {
        nextAttemptNs = clock.nanoTime() + RETRY_INTERVAL_NS;
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        SetClusterUidEncoder command = new SetClusterUidEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .clusterUid(candidateUid);
        return local.offer(HostedGroups.METADATA, buffer, command.limit()) ? 1 : 0;
    }

    @Override
    public String roleName() {
        return "cluster-uid";
    }
}
