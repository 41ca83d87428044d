package io.grape.cluster.migration;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.HandoffViewDecoder;
import io.grape.codecs.sbe.HandoffViewEncoder;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.ShardGroup;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.group.ShardViews;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges migration reports, so that shards can migrate between groups that share no node. The leaders of the
 * source and destination groups each report the shard's state to the nodes that have no replica of their group.
 *
 * <p>A report contains only applied state, so it may be stale but is never wrong, and a step derived from a stale
 * report is ignored. Reports are discarded when their migration ends. Nothing is sent if every node hosts every
 * group. At most one report per millisecond is sent for each shard, with backoff while its state is unchanged.
 *
 * <p>Confined to the inbound agent's thread.
 */
final class HandoffPeers {
    /** The sender for a single-node cluster. */
    static final PeerSender NOBODY = (nodeId, message, offset, length) -> false;

    /**
     * Interval for resending a report in case it was lost. A change to the applied index alone also waits this long.
     */
    private static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The interval doubles up to this limit while nothing changes, since many shards may wait seconds for cutover. */
    private static final long LONGEST_AGAIN_NS = 8 * AGAIN_NS;

    /** Replaces the resend interval after a failed send. */
    private static final long UNSENT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final HostedGroups groups;
    private final ClusterState cluster;
    private final PeerSender peers;
    private final Long2ObjectHashMap<Heard> heard = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Told> told = new Long2ObjectHashMap<>();
    private final Map<Integer, List<Integer>> outside = new HashMap<>();
    private long outsideEpoch;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(512);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final HandoffViewEncoder encoder = new HandoffViewEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final HandoffViewDecoder decoder = new HandoffViewDecoder();
    private final ImportChunkDecoder chunk = new ImportChunkDecoder();

    private record Heard(long migrationId, long term, SeenShard seen) {}

    private record Told(long migrationId, ShardViews views, long againNs, long pauseNs) {}

    HandoffPeers(HostedGroups groups, ClusterState cluster, PeerSender peers) {
        this.groups = groups;
        this.cluster = cluster;
        this.peers = peers;
    }

    private static long place(int groupId, int shard) {
        return Hashing.compoundKey(groupId, shard);
    }

    /** Returns the shard's state in a group, from the local replica or the latest report, or null if neither exists. */
    @Nullable
    SeenShard see(MigrationTable.Entry entry, int groupId) {
        HostedGroup group = groups.get(groupId);
        boolean isKept =
                group != null && (groups.serves(groupId) || group.status().isLeader());
        if (group != null && isKept && group.state().commands() instanceof OwnedShards shards) {
            // Read the views first. If the catalog revision were older than an observed seal, rows of a collection
            // created before the seal could be lost.
            ShardViews views = shards.views(entry.shard());
            return new SeenShard(
                    group,
                    group.status().leaderNodeId(),
                    group.appliedIndex().getAsLong(),
                    group.state().catalogRevision(),
                    views);
        }
        Heard last = heard.get(place(groupId, entry.shard()));
        return last != null && last.migrationId() == entry.migration().migrationId() ? last.seen() : null;
    }

    /** Returns whether the shard table lists the node as a member of the group. */
    boolean holds(int nodeId, int groupId) {
        return members(groupId).contains(nodeId);
    }

    private List<Integer> members(int groupId) {
        for (ShardGroup group : groups.router().table().groups()) {
            if (group.groupId() == groupId) {
                return group.members();
            }
        }
        return List.of();
    }

    /** If this node leads the group, reports the shard's state to the nodes that have no replica of it. */
    void tell(MigrationTable.Entry entry, int groupId, SeenShard seen, long nowNs) {
        HostedGroup group = seen.local();
        if (group == null || !group.status().isLeader()) {
            return;
        }
        List<Integer> outside = outside(groupId);
        if (outside.isEmpty()) {
            return;
        }
        long place = place(groupId, entry.shard());
        long id = entry.migration().migrationId();
        Told last = told.get(place);
        long pauseNs = AGAIN_NS;
        if (last != null && last.migrationId() == id && last.views().equals(seen.views())) {
            if (nowNs - last.againNs() < 0) {
                return;
            }
            pauseNs = Math.min(2 * last.pauseNs(), LONGEST_AGAIN_NS);
        }
        int length =
                encode(entry, groupId, seen, group.status().term(), seen.views().encode());
        boolean isSent = true;
        for (int node : outside) {
            isSent &= peers.send(node, buffer, 0, length);
        }
        told.put(
                place, new Told(id, seen.views(), nowNs + (isSent ? pauseNs : UNSENT_NS), isSent ? pauseNs : AGAIN_NS));
    }

    /**
     * Returns the other nodes that have no replica of the group. Cached per table epoch, because every poll needs it
     * for each shard.
     */
    private List<Integer> outside(int groupId) {
        long epoch = groups.router().table().epoch();
        if (epoch != outsideEpoch) {
            outsideEpoch = epoch;
            outside.clear();
        }
        return outside.computeIfAbsent(groupId, id -> {
            List<Integer> nodes = new ArrayList<>(cluster.nodes());
            nodes.removeAll(members(groupId));
            nodes.removeIf(node -> node == groups.nodeId());
            return nodes;
        });
    }

    private int encode(MigrationTable.Entry entry, int groupId, SeenShard seen, long term, byte[] view) {
        encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .sourceNodeId(groups.nodeId())
                .groupId(groupId)
                .shard(entry.shard())
                .migrationId(entry.migration().migrationId())
                .term(term)
                .appliedIndex(seen.appliedIndex())
                .catalogRevision(seen.catalogRevision())
                .putView(view, 0, view.length);
        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    /** Stores a received report, unless it is stale. */
    void heard(DirectBuffer message, int offset) {
        decoder.wrapAndApplyHeader(message, offset, header);
        long place = place(decoder.groupId(), decoder.shard());
        long id = decoder.migrationId();
        long term = decoder.term();
        long index = decoder.appliedIndex();
        int from = decoder.sourceNodeId();
        long revision = decoder.catalogRevision();
        Heard last = heard.get(place);
        boolean isOlder = last != null
                && (id < last.migrationId()
                        || (id == last.migrationId() && index < last.seen().appliedIndex()));
        if (isOlder || !isLive(decoder.shard(), id)) {
            return;
        }
        int length = decoder.viewLength();
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
        decoder.getView(bytes, 0, length);
        if (!ShardViews.isReadable(bytes, 0, length)) {
            // Unsupported encoding version. Ignoring the report is safe: this node waits until it has one.
            return;
        }
        int leader = from;
        long newestTerm = term;
        if (last != null && last.migrationId() == id && term < last.term()) {
            leader = last.seen().leaderNodeId();
            newestTerm = last.term();
        }
        ShardViews views = ShardViews.decode(bytes, 0, length);
        heard.put(place, new Heard(id, newestTerm, new SeenShard(null, leader, index, revision, views)));
    }

    /** Returns false for a migration that has finished or whose start has not been applied locally. */
    private boolean isLive(int shard, long migrationId) {
        for (MigrationTable.Entry entry : cluster.liveMigrations()) {
            if (entry.shard() == shard) {
                return entry.migration().migrationId() == migrationId;
            }
        }
        return false;
    }

    /**
     * Returns the destination group of a received chunk, or -1 if this node does not lead it or the migration has
     * ended.
     */
    int destinationOf(DirectBuffer message, int offset) {
        chunk.wrapAndApplyHeader(message, offset, header);
        for (MigrationTable.Entry entry : cluster.liveMigrations()) {
            if (entry.shard() == chunk.shard()) {
                HostedGroup group = groups.get(entry.migration().destination());
                boolean isTaken = group != null
                        && group.status().isLeader()
                        && entry.migration().migrationId() == chunk.migrationId();
                return isTaken ? entry.migration().destination() : -1;
            }
        }
        return -1;
    }

    /** Discards the reports of a finished migration. */
    void forget(MigrationTable.Entry entry) {
        if (!heard.isEmpty() || !told.isEmpty()) {
            long source = place(entry.migration().source(), entry.shard());
            long destination = place(entry.migration().destination(), entry.shard());
            heard.remove(source);
            heard.remove(destination);
            told.remove(source);
            told.remove(destination);
        }
    }
}
