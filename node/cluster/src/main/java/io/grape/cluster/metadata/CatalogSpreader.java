package io.grape.cluster.metadata;

import io.grape.cluster.InboundDuty;
import io.grape.cluster.Proposals;
import io.grape.codecs.sbe.FormClusterEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import io.grape.shards.ShardHash;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.CatalogEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * Copies the catalog from the metadata group into the data groups that this node leads. When the locally applied
 * catalog is newer than a data group's, the whole catalog is proposed to that group. On the metadata leader, this
 * task also proposes the cluster's bootstrap entry.
 *
 * <p>If a leader fails before its proposal commits, the next leader detects the same difference and proposes again.
 * Each entry carries the catalog revision, and stale revisions are ignored.
 *
 * <p>Confined to the inbound agent's thread. Allocates only when it proposes.
 */
public final class CatalogSpreader implements InboundDuty {
    /**
     * Delay before an unapplied proposal is retried in the same term. The delay is long because an accepted proposal
     * will commit anyway, and creating the first store in a process can take seconds.
     */
    private static final long AGAIN_NS = TimeUnit.SECONDS.toNanos(2);

    /** Interval between checks once all groups are up to date, to detect newly created groups. */
    private static final long ASK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The recheck interval is multiplied by the group count divided by this value, rounded up. */
    private static final int GROUPS_AN_ASKING = 256;

    private final HostedGroup metadata;
    private final ClusterState cluster;
    private final HostedGroup[] data;
    private final long[] proposedRevision;
    private final long[] proposedTerm;
    private final long[] proposedNs;
    private final int shardCount;
    private final int groupCount;
    private final Proposals proposals;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(512);
    private long formProposedNs;
    private boolean formProposed;
    private long knownRevision = -1;
    private long knownNs;

    /**
     * @param groups the groups hosted on this node
     * @param cluster state of the metadata group
     * @param proposals proposes the entries
     */
    public CatalogSpreader(HostedGroups groups, ClusterState cluster, Proposals proposals) {
        List<HostedGroup> hosted = groups.data();
        this.metadata = groups.metadata();
        this.cluster = cluster;
        this.data = hosted.toArray(HostedGroup[]::new);
        this.proposedRevision = new long[data.length];
        this.proposedTerm = new long[data.length];
        this.proposedNs = new long[data.length];
        this.shardCount = groups.router().table().shardCount();
        // Until bootstrap the router holds the initial table, which excludes this node's spare group slots.
        this.groupCount = groups.router().table().groupCount() - 1;
        this.proposals = proposals;
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        int work = 0;
        if (!cluster.isFormed() && isReady(metadata) && (!formProposed || nowNs - formProposedNs >= AGAIN_NS)) {
            work += form(nowNs);
        }
        long revision = metadata.state().catalogRevision();
        long restNs = ASK_NS * Math.ceilDiv(data.length, GROUPS_AN_ASKING);
        return revision == knownRevision && nowNs - knownNs < restNs ? work : work + spread(revision, nowNs);
    }

    @HotPath
    private int spread(long revision, long nowNs) {
        int work = 0;
        boolean isKnown = true;
        for (int i = 0; i < data.length; i++) {
            boolean isBehind = data[i].state().catalogRevision() < revision;
            isKnown &= !isBehind;
            boolean isDue = isBehind
                    && data[i].status().isLeader()
                    && (proposedRevision[i] < revision
                            || proposedTerm[i] != data[i].status().term()
                            || nowNs - proposedNs[i] >= AGAIN_NS);
            if (isDue) {
                work += tell(i, nowNs);
            }
        }
        if (isKnown) {
            knownRevision = revision;
            knownNs = nowNs;
        }
        return work;
    }

    /** A new leader must first apply the entries of earlier terms, which may include the bootstrap entry. */
    @HotPath
    private static boolean isReady(HostedGroup group) {
        return group.status().isLeader()
                && group.appliedIndex().getAsLong() >= group.status().readyIndex();
    }

    private int form(long nowNs) {
        FormClusterEncoder form = new FormClusterEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .shardCount(shardCount)
                .groupCount(groupCount)
                .hashVersion(ShardHash.VERSION);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + form.encodedLength();
        if (!proposals.offer(metadata.groupId(), buffer, length)) {
            return 0;
        }
        formProposed = true;
        formProposedNs = nowNs;
        return 1;
    }

    private int tell(int i, long nowNs) {
        CatalogEntry entry = metadata.state().catalogEntry();
        int length = entry.encode(buffer);
        if (!proposals.offer(data[i].groupId(), buffer, length)) {
            return 0;
        }
        proposedRevision[i] = entry.revision();
        proposedTerm[i] = data[i].status().term();
        proposedNs[i] = nowNs;
        return 1;
    }
}
