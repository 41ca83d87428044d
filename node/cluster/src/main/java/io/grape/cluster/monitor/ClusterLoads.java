package io.grape.cluster.monitor;

import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ShardLoadsDecoder;
import io.grape.codecs.sbe.ShardLoadsEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.load.ShardLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates per-shard load across the cluster. Each node reports changes in its load to the metadata leader, which
 * combines the reports.
 *
 * <p>A report covers at most {@value #MOST_SHARDS} shards and is sent at most every 100 ms, which limits traffic to
 * 45 KiB per second per node. A shard is reported again when a rate changes by 10%, after 30 seconds, or when the
 * leader changes. Reported values expire after 90 seconds.
 *
 * <p>Reports are sent and received on the inbound agent's thread. The totals may be read from any thread.
 */
public final class ClusterLoads {
    private static final int MOST_SHARDS = 64;
    private static final long TELL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long AGAIN_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long FORGOTTEN_NS = TimeUnit.SECONDS.toNanos(90);
    private static final int NOBODY = -1;

    private final int nodeId;
    private final IntSupplier leader;
    private final Supplier<ShardLoad[]> own;
    private final Map<Integer, HeardLoads> heard = new ConcurrentHashMap<>();
    private final ShardLoad[] told;
    private final long[] toldNs;
    private final List<ShardLoad> news = new ArrayList<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(8 << 10);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ShardLoadsEncoder encoder = new ShardLoadsEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ShardLoadsDecoder decoder = new ShardLoadsDecoder();
    /** The last sample that contained nothing to report. */
    private ShardLoad @Nullable [] withoutNews;

    private long withoutNewsNs;
    private int toldTo = NOBODY;
    private int next;
    private long tellNs;
    private volatile long nowNs;

    /**
     * @param nodeId the local node id
     * @param shards number of shards
     * @param leader supplies the metadata leader's id, or -1 if unknown
     * @param own supplies the latest local sample, indexed by shard
     */
    public ClusterLoads(int nodeId, int shards, IntSupplier leader, Supplier<ShardLoad[]> own) {
        this.nodeId = nodeId;
        this.leader = leader;
        this.own = own;
        this.told = LoadSampler.nothing(shards);
        this.toldNs = new long[shards];
    }

    /** Returns an instance with no local load and no peers. */
    static ClusterLoads none(int shards) {
        ShardLoad[] nothing = LoadSampler.nothing(shards);
        return new ClusterLoads(NOBODY, shards, () -> NOBODY, () -> nothing);
    }

    /** Reports changed loads to the metadata leader, unless that is this node. Returns the number of messages sent. */
    public int tell(PeerSender peers, long now) {
        nowNs = now;
        if (now - tellNs < TELL_NS) {
            return 0;
        }
        tellNs = now;
        int to = leader.getAsInt();
        if (to != toldTo) {
            toldTo = to;
            withoutNews = null;
            ShardLoad[] nothing = LoadSampler.nothing(told.length);
            System.arraycopy(nothing, 0, told, 0, told.length);
        }
        return to < 0 || to == nodeId ? 0 : tell(peers, to, now);
    }

    @SuppressWarnings("ReferenceEquality") // each sample is a new array that is never modified
    private int tell(PeerSender peers, int to, long now) {
        news.clear();
        ShardLoad[] mine = own.get();
        if (mine == withoutNews && now - withoutNewsNs < AGAIN_NS / 10) {
            return 0;
        }
        int looked = 0;
        while (looked < mine.length && news.size() < MOST_SHARDS) {
            ShardLoad load = mine[next];
            boolean isKnown = !load.isNone() || !told[next].isNone();
            boolean isNews = load.isNewsAfter(told[next]) || now - toldNs[next] >= AGAIN_NS;
            if (isKnown && isNews) {
                news.add(load);
            }
            next = (next + 1) % mine.length;
            looked++;
        }
        if (news.isEmpty()) {
            withoutNews = mine;
            withoutNewsNs = now;
            return 0;
        }
        if (!peers.send(to, buffer, 0, encode(news))) {
            return 0;
        }
        for (ShardLoad load : news) {
            told[load.shard()] = load;
            toldNs[load.shard()] = now;
        }
        return 1;
    }

    private int encode(List<ShardLoad> loads) {
        ShardLoadsEncoder.ShardsEncoder each = encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .sourceNodeId(nodeId)
                .shardsCount(loads.size());
        for (ShardLoad load : loads) {
            each.next()
                    .shard(load.shard())
                    .groupId(load.groupId())
                    .reads((float) load.now().reads())
                    .writes((float) load.now().writes())
                    .bytes((float) load.now().bytes())
                    .cpuNs((float) load.now().cpuNs())
                    .longReads((float) load.usual().reads())
                    .longWrites((float) load.usual().writes())
                    .longBytes((float) load.usual().bytes())
                    .longCpuNs((float) load.usual().cpuNs())
                    .rows(load.rows())
                    .deletedRows(load.deletedRows())
                    .heldBytes(load.heldBytes());
        }
        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    /** Stores a load report received from another node. */
    public void heard(DirectBuffer message, int offset, long now) {
        decoder.wrapAndApplyHeader(message, offset, header);
        HeardLoads of = heard.computeIfAbsent(decoder.sourceNodeId(), node -> new HeardLoads(told.length));
        for (ShardLoadsDecoder.ShardsDecoder shard : decoder.shards()) {
            if (shard.shard() >= 0 && shard.shard() < told.length) {
                of.put(shard, now);
            }
        }
    }

    /**
     * Fills the arrays with each shard's long-term CPU rate and stored bytes, as {@link #all} would report them,
     * without allocating per shard. Thread-safe.
     */
    void forPlans(double[] usualCpuNs, long[] heldBytes) {
        for (ShardLoad load : own.get()) {
            usualCpuNs[load.shard()] = load.usual().cpuNs();
            heldBytes[load.shard()] = load.heldBytes();
        }
        heard.values().forEach(node -> node.addAfter(nowNs - FORGOTTEN_NS, usualCpuNs, heldBytes));
    }

    /** Returns the combined local and reported loads, indexed by shard. Thread-safe. */
    public ShardLoad[] all() {
        ShardLoad[] sums = own.get().clone();
        long sinceNs = nowNs - FORGOTTEN_NS;
        for (HeardLoads node : heard.values()) {
            for (int shard = 0; shard < sums.length; shard++) {
                ShardLoad last = node.after(sinceNs, shard);
                if (last != null) {
                    boolean isUnknown = sums[shard].groupId() == 0;
                    sums[shard] = isUnknown ? last.plus(sums[shard]) : sums[shard].plus(last);
                }
            }
        }
        return sums;
    }
}
