package io.grape.gateway.core;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.client.collection.CollectionInfo;
import io.grape.common.NonBlocking;
import io.grape.model.PointId;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.Names;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.Health;
import io.grape.shards.health.Problem;
import io.grape.shards.health.ShardView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Describes the cluster in Qdrant's terms, as one node sees it. Blocking and thread-safe. */
public final class ClusterDescription {
    private static final int METADATA_GROUP = 0;

    /** Each key takes a request to count. */
    private static final int MAX_LISTED_KEYS = 1_000;

    private final GrapeClient client;
    private final int nodeId;
    private final ShardView view;

    /** What Qdrant calls a shard: a data group, or a shard key within one. */
    private record Part(int groupId, @Nullable ShardKey key, LongSupplier points) {}

    ClusterDescription(GrapeClient client, int nodeId, @Nullable ShardView view) {
        if (view == null) {
            throw ApiException.unavailable("the node is starting; retry, or use another node");
        }
        this.client = client;
        this.nodeId = nodeId;
        this.view = view;
    }

    /** Returns whether the cluster has several members. */
    public boolean isDistributed() {
        return client.memberIds().size() > 1;
    }

    /** Returns Qdrant's {@code ClusterStatus}, from this node's replica of the metadata group. Needs no quorum. */
    public ObjectNode status() {
        if (!isDistributed()) {
            return Trees.object().put("status", "disabled");
        }
        NodeStatus replica = client.node(nodeId).status();
        ObjectNode tree = Trees.object().put("status", "enabled").put("peer_id", nodeId);
        ObjectNode peers = tree.putObject("peers");
        new TreeMap<>(client.memberEndpoints())
                .forEach((id, endpoint) -> peers.putObject(id.toString()).put("uri", "udp://" + endpoint));
        ObjectNode raft = tree.putObject("raft_info")
                .put("term", replica.term())
                .put("commit", replica.commitIndex())
                .put("pending_operations", Math.max(0, replica.commitIndex() - replica.appliedIndex()))
                .put("is_voter", view.isVoter(METADATA_GROUP));
        if (replica.leaderNodeId() >= 0) {
            raft.put("leader", replica.leaderNodeId()).put("role", replica.isLeader() ? "Leader" : "Follower");
        }
        ObjectNode thread = tree.putObject("consensus_thread_status");
        List<Problem> stops = view.health().ofReplica(METADATA_GROUP, nodeId).stream()
                .filter(problem -> isStopped(problem.kind()))
                .toList();
        if (stops.isEmpty()) {
            thread.put("consensus_thread_status", "working")
                    .put("last_update", Instant.now().toString());
        } else {
            thread.put("consensus_thread_status", "stopped_with_err")
                    .put("err", stops.getFirst().message());
        }
        tree.putObject("message_send_failures");
        return tree;
    }

    /** Returns Qdrant's {@code CollectionClusterInfo}. */
    public ObjectNode of(String name) {
        Names.checkCollection(name);
        ShardTable table = view.table();
        List<Part> parts = parts(client.collection(name), table);
        Health health = view.health();
        ObjectNode tree = Trees.object().put("peer_id", nodeId).put("shard_count", parts.size());
        ArrayNode local = tree.putArray("local_shards");
        ArrayNode remote = tree.putArray("remote_shards");
        ArrayNode transfers = tree.putArray("shard_transfers");
        for (int id = 0; id < parts.size(); id++) {
            Part part = parts.get(id);
            ShardKey key = part.key();
            List<Integer> members = members(table, part.groupId());
            List<Integer> learners = view.learnersOf(part.groupId());
            for (int learner : learners) {
                transfers
                        .addObject()
                        .put("shard_id", id)
                        .put("from", sender(part.groupId(), members))
                        .put("to", learner)
                        .put("sync", true);
            }
            SortedSet<Integer> hosts = new TreeSet<>(members);
            hosts.addAll(learners);
            for (int member : hosts) {
                ObjectNode replica = Trees.object().put("shard_id", id);
                if (key != null) {
                    replica.set("shard_key", ShardKeyCodec.encodeKey(key));
                }
                if (member == nodeId) {
                    local.add(replica.put("points_count", part.points().getAsLong()));
                } else {
                    remote.add(replica.put("peer_id", member));
                }
                replica.put("state", state(health.ofReplica(part.groupId(), member), learners.contains(member)));
            }
        }
        return tree;
    }

    private List<Part> parts(CollectionClient collection, ShardTable table) {
        CollectionInfo info = collection.describe();
        List<Part> parts = new ArrayList<>();
        if (info.schema().sharding() == Sharding.BY_KEY && !limitsReads(info)) {
            if (NonBlocking.isCurrent()) {
                throw ApiException.unavailable("counting the points of each shard key takes too long for this thread");
            }
            List<ShardKey> keys = collection.shardKeys();
            if (keys.size() <= MAX_LISTED_KEYS) {
                for (ShardKey key : keys) {
                    PointId stored = new StoredIds(key).keyRecord();
                    int groupId = table.groupOf(table.shardOf(info.id(), stored.high(), stored.low()));
                    parts.add(new Part(
                            groupId,
                            key,
                            () -> collection.withShardKey(key).count().points()));
                }
                return parts;
            }
        }
        for (ShardGroup group : table.groups()) {
            if (group.groupId() != METADATA_GROUP) {
                parts.add(new Part(
                        group.groupId(),
                        null,
                        table.soleOwner() == group.groupId()
                                ? info::points
                                : () -> client.shards().points(info, group.groupId())));
            }
        }
        return parts;
    }

    /** Counting the keys would take the application's tokens, and always fail if there are more keys than tokens. */
    private static boolean limitsReads(CollectionInfo info) {
        StrictMode strict = StrictMode.of(info.schema());
        return strict != null && strict.limit(StrictMode.Limit.READ_RATE_LIMIT) != StrictMode.UNLIMITED;
    }

    /** The leader sends a new replica its data. Qdrant's format needs a sender even if this node knows no leader. */
    private int sender(int groupId, List<Integer> members) {
        int leader = view.leaderOf(groupId);
        return leader == ShardGroup.NO_LEADER ? members.getFirst() : leader;
    }

    private static List<Integer> members(ShardTable table, int groupId) {
        return table.groups().stream()
                .filter(group -> group.groupId() == groupId)
                .flatMap(group -> group.members().stream())
                .sorted()
                .toList();
    }

    private static String state(List<Problem> problems, boolean isLearner) {
        List<Problem.Kind> kinds = problems.stream().map(Problem::kind).toList();
        if (kinds.stream().anyMatch(ClusterDescription::isStopped)) {
            return "Dead";
        }
        return isLearner || kinds.contains(Problem.Kind.NO_VOTE) ? "Partial" : "Active";
    }

    private static boolean isStopped(Problem.Kind kind) {
        return switch (kind) {
            case UNREACHABLE, REPLICATION_STALLED, PIPELINE_STALLED, SYNC_STALLED, APPLY_STALLED, QUARANTINED -> true;
            default -> false;
        };
    }
}
