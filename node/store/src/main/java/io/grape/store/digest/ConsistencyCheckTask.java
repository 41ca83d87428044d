package io.grape.store.digest;

import io.grape.codecs.sbe.DigestMarkEncoder;
import io.grape.codecs.sbe.DigestResultEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import io.grape.shards.migration.ContentDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Drives periodic consistency checks while this node leads a group. It proposes a {@code DigestMark}, at which every
 * replica digests its shards, and then proposes the leader's digests for comparison.
 *
 * <p>Confined to the ingress thread.
 */
public final class ConsistencyCheckTask {
    private static final int MAX_SHARDS_PER_ENTRY = 512;

    private final GroupDigests digests;
    private final BooleanSupplier isLeader;
    private final BooleanSupplier hasPeer;
    private final Proposer proposer;
    private final long intervalNs;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final DigestMarkEncoder mark = new DigestMarkEncoder();
    private final DigestResultEncoder result = new DigestResultEncoder();
    private final List<Integer> pendingShards = new ArrayList<>();
    private ShardContents reportedContents = ShardContents.NONE;
    private long lastMarkNs;
    private long checkId;
    private boolean isStarted;

    /** Proposes commands to the group's log. */
    @FunctionalInterface
    public interface Proposer {
        /** Proposes a command, or returns false if back-pressured. */
        boolean offer(DirectBuffer command, int length);
    }

    /**
     * @param digests the local replica's digests
     * @param isLeader whether this node is the group's leader
     * @param hasPeer whether the group has another replica to compare with
     * @param proposer proposes to the group's log
     * @param intervalNs time between checks; the first starts after a tenth of the interval
     */
    public ConsistencyCheckTask(
            GroupDigests digests,
            BooleanSupplier isLeader,
            BooleanSupplier hasPeer,
            Proposer proposer,
            long intervalNs) {
        this.digests = digests;
        this.isLeader = isLeader;
        this.hasPeer = hasPeer;
        this.proposer = proposer;
        this.intervalNs = intervalNs;
    }

    /** Proposes a mark or pending results, if any are due. Returns the work count. */
    @HotPath
    public int doWork(long nowNs) {
        if (!isStarted) {
            isStarted = true;
            lastMarkNs = nowNs - intervalNs + intervalNs / 10;
            // Do not report digests computed before this task started.
            reportedContents = digests.contents();
        }
        // A new mark during the scan could leave faster and slower replicas scanning different marks.
        boolean isDue = nowNs - lastMarkNs >= intervalNs && !digests.isScanning();
        boolean hasResults = digests.contents().index() != reportedContents.index() || !pendingShards.isEmpty();
        return (isDue || hasResults) && isLeader.getAsBoolean() ? propose(nowNs, isDue) : 0;
    }

    private int propose(long nowNs, boolean isDue) {
        if (isDue && !hasPeer.getAsBoolean()) {
            lastMarkNs = nowNs;
            return 0;
        }
        if (isDue) {
            mark.wrapAndApplyHeader(buffer, 0, header).checkId(++checkId);
            if (proposer.offer(buffer, MessageHeaderEncoder.ENCODED_LENGTH + mark.encodedLength())) {
                lastMarkNs = nowNs;
            }
            return 1;
        }
        if (pendingShards.isEmpty()) {
            reportedContents = digests.contents();
            pendingShards.addAll(reportedContents.digests().keySet());
        }
        return proposeResults();
    }

    private int proposeResults() {
        List<Integer> batch = pendingShards.subList(0, Math.min(MAX_SHARDS_PER_ENTRY, pendingShards.size()));
        DigestResultEncoder.ShardsEncoder entries = result.wrapAndApplyHeader(buffer, 0, header)
                .markIndex(reportedContents.index())
                .shardsCount(batch.size());
        for (int shard : batch) {
            ContentDigest digest = reportedContents.digest(shard);
            entries.next()
                    .shard(shard)
                    .rows(digest.rows())
                    .digestHigh(digest.high())
                    .digestLow(digest.low());
        }
        if (proposer.offer(buffer, MessageHeaderEncoder.ENCODED_LENGTH + result.encodedLength())) {
            batch.clear();
        }
        return 1;
    }
}
