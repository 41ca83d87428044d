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
 * Proposes, for a group that this node leads, now and then that its replicas digest their shards, and then what this one found.
 *
 * <p>Thread: the inbound agent's.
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

    /** Where commands go. */
    @FunctionalInterface
    public interface Target {
        /** Returns false when there is no room now. */
        boolean offer(DirectBuffer command, int length);
    }

    /**
     * @param digests    of this node's replica
     * @param leads      whether this node leads the group
     * @param target     the group's log
     * @param intervalNs between two marks; the first comes a tenth of it after the start
     */
    public DigestDuty(GroupDigests digests, BooleanSupplier leads, Target target, long intervalNs) {
        this.digests = digests;
        this.leads = leads;
        this.target = target;
        this.intervalNs = intervalNs;
    }

    /** Does what is due. */
    @HotPath
    public int doWork(long nowNs) {
        if (!isStarted) {
            isStarted = true;
            markedNs = nowNs - intervalNs + intervalNs / 10;
            // What was found before this process began to count is told by whoever leads now.
            telling = digests.contents();
        }
        // While this replica walks, others that are slower or faster would go on with another mark than it does.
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
