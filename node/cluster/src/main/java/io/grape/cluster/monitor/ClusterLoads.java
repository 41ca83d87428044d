package io.grape.cluster.monitor;

import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ShardLoadsDecoder;
import io.grape.codecs.sbe.ShardLoadsEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.load.ShardLoad;
import java.util.ArrayList;
import java.util.Arrays;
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
 * <p>A report covers at most {@value #MAX_SHARDS_PER_REPORT} shards and is sent at most every 100 ms, which limits
 * traffic to 45 KiB per second per node. A shard is reported again when a rate changes by 10%, after 30 seconds, or
 * when the leader changes. Reported values expire after 90 seconds.
 *
 * <p>Reports are sent and received on the inbound agent's thread. The totals may be read from any thread.
 */
public final class ClusterLoads {
    private static final int MAX_SHARDS_PER_REPORT = 64;
    private static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REFRESH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(90);
    private static final int NO_NODE = -1;

    private final int nodeId;
    private final IntSupplier leader;
    private final Supplier<ShardLoad[]> localLoads;
    private final Map<Integer, PeerLoadReport> peerReports = new ConcurrentHashMap<>();
    private final ShardLoad[] reported;
    private final long[] reportedNs;
    private final List<ShardLoad> updates = new ArrayList<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(8 << 10);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ShardLoadsEncoder encoder = new ShardLoadsEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ShardLoadsDecoder decoder = new ShardLoadsDecoder();
    /** The last sample that contained nothing to report. */
    private ShardLoad @Nullable [] unchangedSample;

    private long unchangedSampleNs;
    private int lastLeaderId = NO_NODE;
    private int nextShard;
    private long lastReportNs;
    private volatile long nowNs;

    /**
     * @param nodeId the local node id
     * @param shards number of shards
     * @param leader supplies the metadata leader's id, or -1 if unknown
     * @param localLoads supplies the latest local sample, indexed by shard
     */
    public ClusterLoads(int nodeId, int shards, IntSupplier leader, Supplier<ShardLoad[]> localLoads) {
        this.nodeId = nodeId;
        this.leader = leader;
        this.localLoads = localLoads;
        this.reported = LoadSampler.emptyLoads(shards);
        this.reportedNs = new long[shards];
    }

    /** Reports changed loads to the metadata leader, unless that is this node. Returns the number of messages sent. */
    public int sendReport(PeerSender peers, long now) {
        nowNs = now;
        if (now - lastReportNs < REPORT_INTERVAL_NS) {
            return 0;
        }
        lastReportNs = now;
        int leaderId = leader.getAsInt();
        if (leaderId != lastLeaderId) {
            lastLeaderId = leaderId;
            unchangedSample = null;
            Arrays.setAll(reported, shard -> ShardLoad.empty(shard, 0));
        }
        return leaderId < 0 || leaderId == nodeId ? 0 : sendReport(peers, leaderId, now);
    }

    @SuppressWarnings("ReferenceEquality") // each sample is a new array that is never modified
    private int sendReport(PeerSender peers, int leaderId, long now) {
        updates.clear();
        ShardLoad[] sample = localLoads.get();
        if (sample == unchangedSample && now - unchangedSampleNs < REFRESH_INTERVAL_NS / 10) {
            return 0;
        }
        int scanned = 0;
        while (scanned < sample.length && updates.size() < MAX_SHARDS_PER_REPORT) {
            ShardLoad load = sample[nextShard];
            boolean hasLoad = !load.isEmpty() || !reported[nextShard].isEmpty();
            boolean isDue = load.differsSignificantlyFrom(reported[nextShard])
                    || now - reportedNs[nextShard] >= REFRESH_INTERVAL_NS;
            if (hasLoad && isDue) {
                updates.add(load);
            }
            nextShard = (nextShard + 1) % sample.length;
            scanned++;
        }
        if (updates.isEmpty()) {
            unchangedSample = sample;
            unchangedSampleNs = now;
            return 0;
        }
        if (!peers.send(leaderId, buffer, 0, encode(updates))) {
            return 0;
        }
        for (ShardLoad load : updates) {
            reported[load.shard()] = load;
            reportedNs[load.shard()] = now;
        }
        return 1;
    }

    private int encode(List<ShardLoad> loads) {
        ShardLoadsEncoder.ShardsEncoder shardsEncoder = encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .sourceNodeId(nodeId)
                .shardsCount(loads.size());
        for (ShardLoad load : loads) {
            shardsEncoder
                    .next()
                    .shard(load.shard())
                    .groupId(load.groupId())
                    .reads((float) load.shortTerm().reads())
                    .writes((float) load.shortTerm().writes())
                    .bytes((float) load.shortTerm().bytes())
                    .cpuNs((float) load.shortTerm().cpuNs())
                    .longReads((float) load.longTerm().reads())
                    .longWrites((float) load.longTerm().writes())
                    .longBytes((float) load.longTerm().bytes())
                    .longCpuNs((float) load.longTerm().cpuNs())
                    .rows(load.rows())
                    .deletedRows(load.deletedRows())
                    .storedBytes(load.storedBytes());
        }
        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    /** Stores a load report received from another node. */
    public void onReport(DirectBuffer message, int offset, long now) {
        decoder.wrapAndApplyHeader(message, offset, header);
        PeerLoadReport report =
                peerReports.computeIfAbsent(decoder.sourceNodeId(), node -> new PeerLoadReport(reported.length));
        for (ShardLoadsDecoder.ShardsDecoder shard : decoder.shards()) {
            if (shard.shard() >= 0 && shard.shard() < reported.length) {
                report.put(shard, now);
            }
        }
    }

    /**
     * Fills the arrays with each shard's long-term CPU and request rates, summed over its replicas, and with its stored
     * bytes. Thread-safe.
     */
    void copyPlannerInputs(double[] longTermCpuNs, double[] requests, long[] storedBytes) {
        for (ShardLoad load : localLoads.get()) {
            longTermCpuNs[load.shard()] = load.longTerm().cpuNs();
            requests[load.shard()] = load.longTerm().reads() + load.longTerm().writes();
            storedBytes[load.shard()] = load.storedBytes();
        }
        peerReports.values().forEach(node -> node.addIfNewer(nowNs - EXPIRY_NS, longTermCpuNs, requests, storedBytes));
    }

    /** Returns the combined local and reported loads, indexed by shard. Thread-safe. */
    public ShardLoad[] all() {
        ShardLoad[] sums = localLoads.get().clone();
        int leaderId = leader.getAsInt();
        if (leaderId >= 0 && leaderId != nodeId) {
            // The reports that this node received as an earlier leader are no longer updated.
            return sums;
        }
        long sinceNs = nowNs - EXPIRY_NS;
        for (PeerLoadReport node : peerReports.values()) {
            for (int shard = 0; shard < sums.length; shard++) {
                ShardLoad last = node.getIfNewer(sinceNs, shard);
                if (last != null) {
                    boolean isUnknown = sums[shard].groupId() == 0;
                    sums[shard] = isUnknown ? last.plus(sums[shard]) : sums[shard].plus(last);
                }
            }
        }
        return sums;
    }
}
