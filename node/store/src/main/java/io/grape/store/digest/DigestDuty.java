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
public final class DigestDuty {
    private static final int SHARDS_AN_ENTRY = 512;

    private final GroupDigests digests;
    private final BooleanSupplier leads;
    private final Target target;
    private final long intervalNs;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final DigestMarkEncoder mark = new DigestMarkEncoder();
    private final DigestResultEncoder result = new DigestResultEncoder();
    private final List<Integer> toTell = new ArrayList<>();
    private ShardContents telling = ShardContents.NONE;
    private long markedNs;
    private long checkId;
    private boolean isStarted;

    /** Proposes commands to the group's log. */
    @FunctionalInterface
    public interface Target {
        /** Proposes a command, or returns false if back-pressured. */
        boolean offer(DirectBuffer command, int length);
    }

    /**
     * @param digests the local replica's digests
     * @param leads whether this node is the group's leader
     * @param target proposes to the group's log
     * @param intervalNs time between checks; the first starts after a tenth of the interval
     */
    public DigestDuty(GroupDigests digests, BooleanSupplier leads, Target target, long intervalNs) {
        this.digests = digests;
        this.leads = leads;
        this.target = target;
        this.intervalNs = intervalNs;
    }

    /** Proposes a mark or pending results, if any are due. Returns the work count. */
    @HotPath
    public int doWork(long nowNs) {
        if (!isStarted) {
            isStarted = true;
            markedNs = nowNs - intervalNs + intervalNs / 10;
            // Do not report digests computed before this task started.
            telling = digests.contents();
        }
        // A new mark during the scan could leave faster and slower replicas scanning different marks.
        boolean isDue = nowNs - markedNs >= intervalNs && !digests.isWalking();
        boolean hasNews = digests.contents().index() != telling.index() || !toTell.isEmpty();
        return (isDue || hasNews) && leads.getAsBoolean() ? lead(nowNs, isDue) : 0;
    }

    private int lead(long nowNs, boolean isDue) {
        if (isDue) {
            mark.wrapAndApplyHeader(buffer, 0, header).checkId(++checkId);
            if (target.offer(buffer, MessageHeaderEncoder.ENCODED_LENGTH + mark.encodedLength())) {
                markedNs = nowNs;
            }
            return 1;
        }
        if (toTell.isEmpty()) {
            telling = digests.contents();
            toTell.addAll(telling.digests().keySet());
        }
        return tell();
    }

    private int tell() {
        List<Integer> some = toTell.subList(0, Math.min(SHARDS_AN_ENTRY, toTell.size()));
        DigestResultEncoder.ShardsEncoder each = result.wrapAndApplyHeader(buffer, 0, header)
                .markIndex(telling.index())
                .shardsCount(some.size());
        for (int shard : some) {
            ContentDigest digest = telling.digest(shard);
            each.next()
                    .shard(shard)
                    .rows(digest.rows())
                    .digestHigh(digest.high())
                    .digestLow(digest.low());
        }
        if (target.offer(buffer, MessageHeaderEncoder.ENCODED_LENGTH + result.encodedLength())) {
            some.clear();
        }
        return 1;
    }
}
