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
 * Tells the data groups that this node leads what group 0 knows, as far as it is applied here: each proposes the whole
 * catalog into its own log when group 0 has a newer one. Group 0's leader records what the cluster was formed with.
 *
 * <p>Nothing is lost when a leader dies between group 0's entry and the data group's: whoever leads the data group next sees
 * the same difference. Nothing goes back: the entry names the revision, and an older one changes nothing. A group without a
 * leader gets it when it has one.
 *
 * <p>Thread: the inbound agent's. Allocates when there is something to tell.
 */
public final class CatalogSpreader implements InboundDuty {
    /**
     * Before a proposal whose effect is not seen is made again in the same term: one that was taken is committed then, and the
     * first store of a process takes seconds to make.
     */
    private static final long AGAIN_NS = TimeUnit.SECONDS.toNanos(2);

    /** Before groups that knew all are asked again: one may have been founded since. */
    private static final long ASK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** More groups are asked less often, in proportion. */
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
     * @param groups    of this node
     * @param cluster   group 0's
     * @param proposals where the entries go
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
        // Until the cluster is formed the table is the first one, whatever there is room for here.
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

    /** A leader that has not applied its predecessors' entries may believe that nothing was formed. */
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
