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
 * What shards work on all nodes: every node tells the leader of group 0 what changed of its own, and that one adds it up.
 *
 * <p>A message has at most {@value #MOST_SHARDS} shards, and one leaves in a tenth of a second at most: 45 KiB a second from each node, however
 * many shards there are. A shard is told again when a rate of it changed by a tenth, when half a minute has passed, and when another node
 * leads; what nobody has told for a minute and a half is forgotten.
 *
 * <p>Threads: the inbound agent's tells and hears; any reads.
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
    /** The last sample of which there was nothing to tell. */
    private ShardLoad @Nullable [] withoutNews;

    private long withoutNewsNs;
    private int toldTo = NOBODY;
    private int next;
    private long tellNs;
    private volatile long nowNs;

    /**
     * @param nodeId this node
     * @param shards number of shards
     * @param leader of group 0 as known here, or -1
     * @param own    by shard what this node counted last
     */
    public ClusterLoads(int nodeId, int shards, IntSupplier leader, Supplier<ShardLoad[]> own) {
        this.nodeId = nodeId;
        this.leader = leader;
        this.own = own;
        this.told = LoadSampler.nothing(shards);
        this.toldNs = new long[shards];
    }

    /** Returns the loads of a node that counts nothing and hears nobody. */
    static ClusterLoads none(int shards) {
        ShardLoad[] nothing = LoadSampler.nothing(shards);
        return new ClusterLoads(NOBODY, shards, () -> NOBODY, () -> nothing);
    }

    /** Tells the leader of group 0, if that is another node, what changed. Returns the messages that left. */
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

    @SuppressWarnings("ReferenceEquality") // each sample is a new array, and is never changed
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

    /** Hears what another node counted. */
    public void heard(DirectBuffer message, int offset, long now) {
        decoder.wrapAndApplyHeader(message, offset, header);
        HeardLoads of = heard.computeIfAbsent(decoder.sourceNodeId(), node -> new HeardLoads(told.length));
        for (ShardLoadsDecoder.ShardsDecoder shard : decoder.shards()) {
            if (shard.shard() >= 0 && shard.shard() < told.length) {
                of.put(shard, now);
            }
        }
    }

    /** Writes by shard those two figures of {@link #all} that plans are made from, without an object for each. Any thread. */
    void forPlans(double[] usualCpuNs, long[] heldBytes) {
        for (ShardLoad load : own.get()) {
            usualCpuNs[load.shard()] = load.usual().cpuNs();
            heldBytes[load.shard()] = load.heldBytes();
        }
        heard.values().forEach(node -> node.addAfter(nowNs - FORGOTTEN_NS, usualCpuNs, heldBytes));
    }

    /** Returns by shard what this node counted and what it heard of others. Any thread. */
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
