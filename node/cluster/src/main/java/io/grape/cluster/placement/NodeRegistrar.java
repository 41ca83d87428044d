package io.grape.cluster.placement;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.NodeRegistry;
import io.grape.codecs.FeatureVersion;
import io.grape.platform.HotPath;
import io.grape.shards.table.NodeSpec;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Records in the metadata group what only this node knows: its zone, weight and feature version, and the initial members
 * that exceeded the voter limit at bootstrap. Confined to the ingress thread.
 */
public final class NodeRegistrar implements Agent {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final NodeSpec self;
    private final int featureVersion;
    private final List<MemberConfig> unregistered;
    private final ClusterState cluster;
    private final PlacementCommands commands;
    private final NanoClock clock;
    private long nextPollNs;

    /** The last registry that needed no change. */
    private @Nullable NodeRegistry complete;

    /**
     * Creates the agent.
     *
     * @param featureVersion the highest feature version that this node supports
     * @param members the configured members
     * @param metadata proposes to the metadata group, forwarding to its leader if necessary
     */
    public NodeRegistrar(
            NodeSpec self,
            int featureVersion,
            List<MemberConfig> members,
            ClusterState cluster,
            Proposer metadata,
            NanoClock clock) {
        this.self = self;
        this.featureVersion = featureVersion;
        this.unregistered = new ArrayList<>(members);
        unregistered.removeIf(
                member -> member.joining() || cluster.initialTable().isMember(HostedGroups.METADATA, member.nodeId()));
        this.cluster = cluster;
        this.commands = new PlacementCommands(metadata);
        this.clock = clock;
        this.nextPollNs = clock.nanoTime();
    }

    @Override
    @HotPath
    @SuppressWarnings("ReferenceEquality") // the registry is immutable, and comparing its maps allocates
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextPollNs < 0 || !cluster.isBootstrapped()) {
            return 0;
        }
        nextPollNs = nowNs + INTERVAL_NS;
        return cluster.registry() == complete ? 0 : register(cluster.registry());
    }

    private int register(NodeRegistry registry) {
        boolean isCurrent =
                self.equals(registry.spec(self.nodeId())) && featureVersion == registry.featureVersion(self.nodeId());
        int work = !isCurrent && commands.register(self, featureVersion, "") ? 1 : 0;
        unregistered.removeIf(member -> registry.nodes().containsKey(member.nodeId()));
        for (MemberConfig member : unregistered) {
            work += commands.register(NodeSpec.of(member.nodeId()), FeatureVersion.UNKNOWN, member.endpoint()) ? 1 : 0;
        }
        complete = isCurrent && unregistered.isEmpty() ? registry : null;
        return work;
    }

    @Override
    public String roleName() {
        return "registrar";
    }
}
