package io.grape.cluster.migration;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.MigrationReportDecoder;
import io.grape.codecs.sbe.MigrationReportEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.group.ShardViews;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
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
final class MigrationPeers {

    /**
     * Interval for resending a report in case it was lost. A change to the applied index alone also waits this long.
     */
    private static final long RESEND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The interval doubles up to this limit while nothing changes, since many shards may wait seconds for cutover. */
    private static final long MAX_RESEND_INTERVAL_NS = 8 * RESEND_INTERVAL_NS;

    /** Replaces the resend interval after a failed send. */
    private static final long SEND_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final HostedGroups groups;
    private final ClusterState cluster;
    private final PeerSender peers;
    private final Long2ObjectHashMap<ReceivedReport> receivedReports = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<SentReport> sentReports = new Long2ObjectHashMap<>();
    private final Map<Integer, List<Integer>> nonMembersByGroup = new HashMap<>();
    private long nonMembersEpoch;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(512);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MigrationReportEncoder encoder = new MigrationReportEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MigrationReportDecoder decoder = new MigrationReportDecoder();
    private final ImportChunkDecoder chunk = new ImportChunkDecoder();

    private record ReceivedReport(long migrationId, long term, ShardObservation observation) {}

    private record SentReport(long migrationId, ShardViews views, long resendAtNs, long intervalNs) {}

    MigrationPeers(HostedGroups groups, ClusterState cluster, PeerSender peers) {
        this.groups = groups;
        this.cluster = cluster;
        this.peers = peers;
    }

    private static long key(int groupId, int shard) {
        return Hashing.compoundKey(groupId, shard);
    }

    /** Returns the shard's state in a group, from the local replica or the latest report, or null if neither exists. */
    @Nullable
    ShardObservation observe(MigrationTable.Entry entry, int groupId) {
        HostedGroup group = groups.get(groupId);
        boolean isLocal =
                group != null && (groups.isMember(groupId) || group.status().isLeader());
        if (group != null && isLocal && !group.isQuarantined()) {
            // Read the views first. If the catalog revision were older than an observed seal, rows of a collection
            // created before the seal could be lost.
            ShardViews views = group.data().shards().views(entry.shard());
            return new ShardObservation(
                    group,
                    group.status().leaderNodeId(),
                    group.appliedIndex().getAsLong(),
                    group.state().catalogRevision(),
                    views);
        }
        ReceivedReport last = receivedReports.get(key(groupId, entry.shard()));
        return last != null && last.migrationId() == entry.migration().migrationId() ? last.observation() : null;
    }

    /** Returns whether the shard table lists the node as a member of the group, and its replica is usable. */
    boolean hostsReplica(int nodeId, int groupId) {
        return groups.members(groupId).contains(nodeId)
                && !groups.quarantinedPeers(groupId).contains(nodeId);
    }

    /** If this node leads the group, reports the shard's state to the nodes that have no replica of it. */
    void sendReport(MigrationTable.Entry entry, int groupId, ShardObservation observation, long nowNs) {
        HostedGroup group = observation.localGroup();
        if (group == null || !group.status().isLeader()) {
            return;
        }
        List<Integer> recipients = nonMembers(groupId);
        if (!groups.quarantinedPeers(groupId).isEmpty()) {
            recipients = new ArrayList<>(recipients);
            recipients.addAll(groups.quarantinedPeers(groupId));
        }
        if (recipients.isEmpty()) {
            return;
        }
        long key = key(groupId, entry.shard());
        long id = entry.migration().migrationId();
        SentReport last = sentReports.get(key);
        long intervalNs = RESEND_INTERVAL_NS;
        if (last != null && last.migrationId() == id && last.views().equals(observation.views())) {
            if (nowNs - last.resendAtNs() < 0) {
                return;
            }
            intervalNs = Math.min(2 * last.intervalNs(), MAX_RESEND_INTERVAL_NS);
        }
        int length = encode(
                entry,
                groupId,
                observation,
                group.status().term(),
                observation.views().encode());
        boolean isSent = true;
        for (int node : recipients) {
            isSent &= peers.send(node, buffer, 0, length);
        }
        sentReports.put(
                key,
                new SentReport(
                        id,
                        observation.views(),
                        nowNs + (isSent ? intervalNs : SEND_RETRY_NS),
                        isSent ? intervalNs : RESEND_INTERVAL_NS));
    }

    /**
     * Returns the other nodes that have no replica of the group. Cached per table epoch, because every poll needs it
     * for each shard.
     */
    private List<Integer> nonMembers(int groupId) {
        long epoch = groups.router().table().epoch();
        if (epoch != nonMembersEpoch) {
            nonMembersEpoch = epoch;
            nonMembersByGroup.clear();
        }
        return nonMembersByGroup.computeIfAbsent(groupId, id -> {
            List<Integer> nodes = new ArrayList<>(cluster.nodes());
            nodes.removeAll(groups.members(groupId));
            nodes.removeIf(node -> node == groups.nodeId());
            return nodes;
        });
    }

    private int encode(MigrationTable.Entry entry, int groupId, ShardObservation observation, long term, byte[] view) {
        encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .sourceNodeId(groups.nodeId())
                .groupId(groupId)
                .shard(entry.shard())
                .migrationId(entry.migration().migrationId())
                .term(term)
                .appliedIndex(observation.appliedIndex())
                .catalogRevision(observation.catalogRevision())
                .putView(view, 0, view.length);
        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    /** Stores a received report, unless it is stale. */
    void onReport(DirectBuffer message, int offset) {
        decoder.wrapAndApplyHeader(message, offset, header);
        long key = key(decoder.groupId(), decoder.shard());
        long id = decoder.migrationId();
        long term = decoder.term();
        long index = decoder.appliedIndex();
        int senderId = decoder.sourceNodeId();
        long revision = decoder.catalogRevision();
        ReceivedReport last = receivedReports.get(key);
        boolean isStale = last != null
                && (id < last.migrationId()
                        || (id == last.migrationId()
                                && index < last.observation().appliedIndex()));
        if (isStale || active(decoder.shard(), id) == null) {
            return;
        }
        int length = decoder.viewLength();
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
        decoder.getView(bytes, 0, length);
        if (!ShardViews.canDecode(bytes, 0, length)) {
            // Unsupported encoding version. Ignoring the report is safe: this node waits until it has one.
            return;
        }
        int leader = senderId;
        long newestTerm = term;
        if (last != null && last.migrationId() == id && term < last.term()) {
            leader = last.observation().leaderNodeId();
            newestTerm = last.term();
        }
        ShardViews views = ShardViews.decode(bytes, 0, length);
        receivedReports.put(
                key, new ReceivedReport(id, newestTerm, new ShardObservation(null, leader, index, revision, views)));
    }

    /** Returns null for a migration that has finished or whose start has not been applied locally. */
    private MigrationTable.@Nullable Entry active(int shard, long migrationId) {
        for (MigrationTable.Entry entry : cluster.activeMigrations()) {
            if (entry.shard() == shard && entry.migration().migrationId() == migrationId) {
                return entry;
            }
        }
        return null;
    }

    /**
     * Returns the destination group of a received chunk, or null if this node does not lead it or the migration has
     * ended.
     */
    @Nullable
    HostedGroup destinationOf(DirectBuffer message, int offset) {
        chunk.wrapAndApplyHeader(message, offset, header);
        MigrationTable.Entry entry = active(chunk.shard(), chunk.migrationId());
        HostedGroup group = entry == null ? null : groups.get(entry.migration().destination());
        return group != null && group.status().isLeader() ? group : null;
    }

    /** Returns the shard of a received chunk. */
    int shardOf(DirectBuffer message, int offset) {
        return chunk.wrapAndApplyHeader(message, offset, header).shard();
    }

    /** Discards the reports of a finished migration. */
    void remove(MigrationTable.Entry entry) {
        long source = key(entry.migration().source(), entry.shard());
        long destination = key(entry.migration().destination(), entry.shard());
        receivedReports.remove(source);
        receivedReports.remove(destination);
        sentReports.remove(source);
        sentReports.remove(destination);
    }
}
