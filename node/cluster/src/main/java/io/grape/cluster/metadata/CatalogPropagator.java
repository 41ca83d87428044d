package io.grape.cluster.metadata;

import io.grape.cluster.PeriodicTask;
import io.grape.cluster.Proposer;
import io.grape.codecs.sbe.BootstrapClusterEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.codecs.sbe.PlacementCommandEncoder;
import io.grape.platform.HotPath;
import io.grape.shards.ShardHash;
import io.grape.shards.replicas.Layout;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.PerReplica;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the catalog from the metadata group into the data groups that this node leads. When the locally applied
 * catalog is newer than a data group's, the difference is proposed to that group. On the metadata leader, this
 * task also proposes the cluster's first layout and its bootstrap entry.
 *
 * <p>If a leader fails before its proposal commits, the next leader detects the same difference and proposes again.
 * Each entry carries the catalog revision, and stale revisions are ignored.
 *
 * <p>Confined to the inbound agent's thread. Allocates only when it proposes.
 */
public final class CatalogPropagator implements PeriodicTask {
    /**
     * Delay before an unapplied proposal is retried in the same term. The delay is long because an accepted proposal
     * will commit anyway, and creating the first store in a process can take seconds.
     */
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /** Interval between checks once all groups are up to date, to detect newly created groups. */
    private static final long RECHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The recheck interval is multiplied by the group count divided by this value, rounded up. */
    private static final int GROUPS_PER_INTERVAL = 256;

    private final HostedGroup metadata;
    private final ClusterState cluster;
    private final PerReplica<HostedGroup, Target> targets;
    private final int shardCount;
    private final int groupCount;
    private final Layout initialLayout;
    private final Proposer proposer;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(512);
    private long bootstrapProposedNs;
    private @Nullable Layout layoutAtProposal;
    private long propagatedRevision = -1;
    private long lastCheckNs;

    /** A local data group and the last proposal made to it. */
    private static final class Target {
        private final HostedGroup group;
        private long proposedRevision;
        private long proposedTerm;
        private long proposedNs;

        Target(HostedGroup group) {
            this.group = group;
        }
    }

    /**
     * @param groups the groups hosted on this node
     * @param cluster state of the metadata group
     * @param initialLayout the layout of a new cluster; one that starts with several groups cannot have full copies, and the
     *     placement controller commits a fixed one later
     * @param proposer proposes the entries
     */
    public CatalogPropagator(HostedGroups groups, ClusterState cluster, Layout initialLayout, Proposer proposer) {
        this.metadata = groups.metadata();
        this.cluster = cluster;
        this.targets = new PerReplica<>(groups::dataGroups, Target::new);
        this.shardCount = groups.router().table().shardCount();
        // Until bootstrap the router holds the initial table.
        this.groupCount = groups.router().table().groupCount() - 1;
        boolean isCommitted =
                initialLayout == Layout.PARTITIONED || (initialLayout == Layout.FULL_COPIES && groupCount == 1);
        this.initialLayout = isCommitted ? initialLayout : Layout.AUTOMATIC;
        this.proposer = proposer;
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        int work = 0;
        // A new leader must first apply the entries of earlier terms, which may include the bootstrap entry.
        if (!cluster.isBootstrapped()
                && metadata.isReadyLeader()
                && (cluster.layout() != layoutAtProposal || nowNs - bootstrapProposedNs >= RETRY_INTERVAL_NS)) {
            work += proposeBootstrap(nowNs);
        }
        long revision = metadata.state().catalogRevision();
        long intervalNs = RECHECK_INTERVAL_NS * Math.ceilDiv(targets.get().size(), GROUPS_PER_INTERVAL);
        return revision == propagatedRevision && nowNs - lastCheckNs < intervalNs
                ? work
                : work + propagate(revision, nowNs);
    }

    @HotPath
    private int propagate(long revision, long nowNs) {
        int work = 0;
        boolean allUpToDate = true;
        List<Target> current = targets.get();
        for (int i = 0; i < current.size(); i++) {
            Target target = current.get(i);
            boolean isBehind = target.group.state().catalogRevision() < revision;
            allUpToDate &= !isBehind;
            boolean isDue = isBehind
                    && target.group.status().isLeader()
                    && (target.proposedRevision < revision
                            || target.proposedTerm != target.group.status().term()
                            || nowNs - target.proposedNs >= RETRY_INTERVAL_NS);
            if (isDue) {
                work += proposeCatalog(target, nowNs);
            }
        }
        if (allUpToDate) {
            propagatedRevision = revision;
            lastCheckNs = nowNs;
        }
        return work;
    }

    /** The layout is committed first, because placement begins with the bootstrap. The automatic one needs no entry. */
    private int proposeBootstrap(long nowNs) {
        Layout layout = cluster.layout();
        boolean needsLayout = layout == Layout.AUTOMATIC && initialLayout != Layout.AUTOMATIC;
        if (!(needsLayout ? offerLayout() : offerBootstrap())) {
            return 0;
        }
        layoutAtProposal = layout;
        bootstrapProposedNs = nowNs;
        return 1;
    }

    private boolean offerLayout() {
        PlacementCommandEncoder command = new PlacementCommandEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
                .action(
                        initialLayout == Layout.FULL_COPIES
                                ? PlacementAction.USE_FULL_COPIES
                                : PlacementAction.USE_PARTITIONS);
        command.nodesCount(0);
        return proposer.offer(metadata.groupId(), command.buffer(), command.limit());
    }

    private boolean offerBootstrap() {
        BootstrapClusterEncoder encoder = new BootstrapClusterEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .shardCount(shardCount)
                .groupCount(groupCount)
                .hashVersion(ShardHash.VERSION)
                .ownersHash(cluster.initialTable().ownersHash());
        return proposer.offer(metadata.groupId(), buffer, encoder.limit());
    }

    private int proposeCatalog(Target target, long nowNs) {
        CatalogEntry entry =
                metadata.state().catalog().changesSince(target.group.state().catalogRevision());
        ExpandableArrayBuffer command = new ExpandableArrayBuffer();
        int length = entry.encode(command);
        if (!proposer.offer(target.group.groupId(), command, length)) {
            return 0;
        }
        target.proposedRevision = entry.revision();
        target.proposedTerm = target.group.status().term();
        target.proposedNs = nowNs;
        return 1;
    }
}
