package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.core.JsonGenerator;

/**
 * Status of every node and Raft group in a cluster. Nodes are queried independently, so the report is not an atomic
 * snapshot.
 *
 * @param nodes nodes in ascending id order
 * @param groups groups in ascending id order; group 0 is the metadata group and the others store points
 * @param shards total number of shards
 */
record ClusterReport(List<Node> nodes, List<Group> groups, int shards) {
    private static final int METADATA_GROUP_ID = 0;
    /** Short, so that an unreachable node is reported quickly. */
    private static final int STATUS_TIMEOUT_SECONDS = 2;

    private static final String GROUP_ROW_FORMAT = "%5s  %6s %6s %8s %10s %12s %8s %10s  %s%n";
    private static final String NODE_ROW_FORMAT = "%5s  %-9s %6s %10s %12s %8s  %-6s %-18s %s%n";

    /**
     * Status of one node.
     *
     * @param nodeId node id
     * @param status status of the node and its metadata group replica, or null if the request failed
     * @param error error message if the request failed, otherwise empty
     */
    record Node(int nodeId, @Nullable NodeStatus status, String error) {}

    /**
     * Status of one Raft group.
     *
     * @param groupId group id
     * @param members ids of the nodes that host a replica
     * @param replicas status of each replica that responded
     * @param shards number of shards that the group owns
     */
    record Group(int groupId, List<Integer> members, List<NodeStatus> replicas, int shards) {
        /** Returns the reported leader with the highest term, or -1 if no replica reports a leader. */
        int leaderNodeId() {
            NodeStatus newest = null;
            for (NodeStatus status : replicas) {
                if (status.leaderNodeId() >= 0 && (newest == null || status.term() > newest.term())) {
                    newest = status;
                }
            }
            return newest == null ? -1 : newest.leaderNodeId();
        }

        /** Returns whether a majority of the members can vote and follow the same leader, and one can serve. */
        boolean hasQuorum() {
            int leader = leaderNodeId();
            long agreeingReplicas = replicas.stream()
                    .filter(status -> leader >= 0 && status.leaderNodeId() == leader && status.isParticipating())
                    .count();
            return agreeingReplicas > members.size() / 2 && !replicas.stream().allMatch(NodeStatus::isQuarantined);
        }

        boolean isHealthy() {
            int leader = leaderNodeId();
            return leader >= 0
                    && replicas.size() == members.size()
                    && replicas.stream()
                            .allMatch(status -> status.leaderNodeId() == leader
                                    && status.isParticipating()
                                    && !status.isQuarantined());
        }

        long term() {
            return replicas.stream().mapToLong(NodeStatus::term).max().orElse(0);
        }

        long commitIndex() {
            return replicas.stream().mapToLong(NodeStatus::commitIndex).max().orElse(0);
        }

        long points() {
            return replicas.stream().mapToLong(NodeStatus::points).max().orElse(0);
        }

        long lag(NodeStatus status) {
            return Math.max(0, commitIndex() - status.appliedIndex());
        }

        long maxLag() {
            return replicas.stream().mapToLong(this::lag).max().orElse(0);
        }
    }

    /** Queries every node for the status of each group that it hosts. */
    static ClusterReport of(GrapeClient client) {
        ShardTable table = client.shards().table();
        Map<Integer, List<Integer>> members = new LinkedHashMap<>();
        members.put(METADATA_GROUP_ID, client.memberIds());
        for (ShardGroup group : table.groups()) {
            if (group.groupId() != METADATA_GROUP_ID) {
                members.put(group.groupId(), group.members());
            }
        }
        // Query concurrently, so that the timeouts of unreachable nodes overlap.
        Map<Integer, CompletableFuture<NodeStatus>> requests = new LinkedHashMap<>();
        client.memberIds().forEach(nodeId -> requests.put(nodeId, requestStatus(client, nodeId)));
        List<Node> nodes = new ArrayList<>();
        requests.forEach((nodeId, response) -> nodes.add(awaitStatus(nodeId, response)));
        List<Integer> reachableNodeIds = nodes.stream()
                .filter(node -> node.status() != null)
                .map(Node::nodeId)
                .toList();
        List<Group> groups = new ArrayList<>();
        members.forEach((groupId, ids) -> groups.add(new Group(
                groupId, ids, replicas(client, groupId, ids, reachableNodeIds, nodes), shardsOf(table, groupId))));
        return new ClusterReport(nodes, groups, table.shardCount());
    }

    private static CompletableFuture<NodeStatus> requestStatus(GrapeClient client, int nodeId) {
        try {
            return client.node(nodeId)
                    .statusAsync(METADATA_GROUP_ID)
                    .orTimeout(STATUS_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (GrapeException unreachable) {
            return CompletableFuture.failedFuture(unreachable);
        }
    }

    private static Node awaitStatus(int nodeId, CompletableFuture<NodeStatus> response) {
        try {
            return new Node(nodeId, response.join(), "");
        } catch (CompletionException ex) {
            String error = ex.getCause() instanceof GrapeException rejection
                    ? rejection.code() + ": " + rejection.getMessage()
                    : ErrorCode.TIMED_OUT + ": no response within " + STATUS_TIMEOUT_SECONDS + " s";
            return new Node(nodeId, null, error);
        }
    }

    private static List<NodeStatus> replicas(
            GrapeClient client, int groupId, List<Integer> members, List<Integer> reachableNodeIds, List<Node> nodes) {
        if (groupId == METADATA_GROUP_ID) {
            return nodes.stream().map(Node::status).filter(Objects::nonNull).toList();
        }
        List<CompletableFuture<NodeStatus>> requests = members.stream()
                .filter(reachableNodeIds::contains)
                .map(nodeId -> client.node(nodeId).statusAsync(groupId))
                .toList();
        // A member that has not created its replica yet is treated as unreachable, so the group is reported as
        // degraded.
        return requests.stream()
                .map(future -> future.handle((status, failure) -> status).join())
                .filter(Objects::nonNull)
                .toList();
    }

    private static int shardsOf(ShardTable table, int groupId) {
        int count = 0;
        for (int shard = 0; shard < table.shardCount(); shard++) {
            count += table.groupOf(shard) == groupId ? 1 : 0;
        }
        return count;
    }

    List<NodeStatus> nodeStatuses() {
        return nodes.stream().map(Node::status).filter(Objects::nonNull).toList();
    }

    boolean allNodesReachable() {
        return nodeStatuses().size() == nodes.size();
    }

    /**
     * Returns green if all replicas of every group can vote and agree on a leader, yellow if a majority of every group
     * does, and red otherwise.
     */
    String health() {
        if (allNodesReachable() && groups.stream().allMatch(Group::isHealthy)) {
            return "green";
        }
        return groups.stream().allMatch(Group::hasQuorum) ? "yellow" : "red";
    }

    /** Returns the leader of the metadata group, or -1 if there is none. */
    int leaderNodeId() {
        return groups.stream()
                .filter(group -> group.groupId() == METADATA_GROUP_ID)
                .mapToInt(Group::leaderNodeId)
                .findFirst()
                .orElse(-1);
    }

    /** Returns the sum of the commit indexes of all groups. */
    long committedEntries() {
        return groups.stream().mapToLong(Group::commitIndex).sum();
    }

    private long points() {
        return groups.stream()
                .filter(group -> group.groupId() != METADATA_GROUP_ID)
                .mapToLong(Group::points)
                .sum();
    }

    private long maxLag() {
        return groups.stream().mapToLong(Group::maxLag).max().orElse(0);
    }

    private long lagOf(int nodeId) {
        long max = 0;
        for (Group group : groups) {
            for (NodeStatus status : group.replicas()) {
                max = Math.max(max, status.nodeId() == nodeId ? group.lag(status) : 0);
            }
        }
        return max;
    }

    private List<Integer> groupsLedBy(int nodeId) {
        return groups.stream()
                .filter(group -> group.leaderNodeId() == nodeId)
                .map(Group::groupId)
                .toList();
    }

    /** Prints a summary line, a table of groups and a table of nodes. */
    void print(PrintWriter out, Ansi ansi) {
        long groupsWithLeader =
                groups.stream().filter(group -> group.leaderNodeId() >= 0).count();
        out.println(ansi.string("@|bold," + health() + " " + health() + "|@  "
                + nodeStatuses().size() + " of " + nodes.size() + " nodes up, "
                + (leaderNodeId() < 0 ? "no metadata leader" : "metadata leader is node " + leaderNodeId()) + ", "
                + groupsWithLeader + " of " + groups.size() + " groups have a leader, " + shards + " shards, "
                + String.format(Locale.ROOT, "%,d", points()) + " points, max lag " + maxLag() + " entries"));
        out.println();
        out.printf(
                GROUP_ROW_FORMAT, "group", "leader", "term", "shards", "points", "commit", "lag", "health", "replicas");
        for (Group group : groups) {
            print(out, ansi, group);
        }
        out.println();
        out.printf(NODE_ROW_FORMAT, "node", "role", "leads", "lag", "points", "pid", "sync", "version", "data");
        for (Node node : nodes) {
            NodeStatus status = node.status();
            if (status == null) {
                out.println(ansi.string("@|red " + String.format(Locale.ROOT, "%5d", node.nodeId()) + "|@  ")
                        + node.error());
            } else {
                out.printf(
                        Locale.ROOT,
                        NODE_ROW_FORMAT,
                        status.nodeId(),
                        role(status),
                        groupsLedBy(status.nodeId()).size(),
                        lagOf(status.nodeId()),
                        status.points(),
                        status.processId(),
                        status.syncPolicy(),
                        status.version(),
                        status.dataDirectory());
            }
        }
        out.flush();
    }

    private static void print(PrintWriter out, Ansi ansi, Group group) {
        String health = group.isHealthy() ? "green" : group.hasQuorum() ? "yellow" : "red";
        String replicas = group.members().stream()
                .map(member ->
                        member + (group.replicas().stream().anyMatch(status -> status.nodeId() == member) ? "" : "?"))
                .collect(Collectors.joining(" "));
        String line = String.format(
                Locale.ROOT,
                GROUP_ROW_FORMAT,
                group.groupId(),
                group.leaderNodeId() < 0 ? "none" : Integer.toString(group.leaderNodeId()),
                group.term(),
                group.groupId() == METADATA_GROUP_ID ? "-" : Integer.toString(group.shards()),
                group.groupId() == METADATA_GROUP_ID ? "-" : Long.toString(group.points()),
                group.commitIndex(),
                group.maxLag(),
                health,
                replicas);
        out.print(health.equals("green") ? line : ansi.string("@|" + health + " " + line.stripTrailing() + "|@\n"));
    }

    private static String role(NodeStatus status) {
        if (status.isQuarantined()) {
            return "corrupt";
        }
        if (status.isLeader()) {
            return "leader";
        }
        if (!status.isParticipating()) {
            return "no-vote";
        }
        return status.leaderNodeId() < 0 ? "seeking" : "follower";
    }

    /** Writes the report as JSON. */
    void write(JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("health", health());
        json.writeNumberProperty("leader", leaderNodeId());
        json.writeNumberProperty("shards", shards);
        json.writeNumberProperty("points", points());
        json.writeNumberProperty("greatestLag", maxLag());
        json.writeArrayPropertyStart("groups");
        groups.forEach(group -> write(json, group));
        json.writeEndArray();
        json.writeArrayPropertyStart("nodes");
        for (Node node : nodes) {
            json.writeStartObject();
            json.writeNumberProperty("node", node.nodeId());
            NodeStatus status = node.status();
            if (status == null) {
                json.writeStringProperty("problem", node.error());
            } else {
                write(json, status);
            }
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Group group) {
        json.writeStartObject();
        json.writeNumberProperty("group", group.groupId());
        json.writeNumberProperty("leader", group.leaderNodeId());
        json.writeNumberProperty("term", group.term());
        json.writeNumberProperty("shards", group.shards());
        json.writeNumberProperty("points", group.points());
        json.writeNumberProperty("commitIndex", group.commitIndex());
        json.writeNumberProperty("greatestLag", group.maxLag());
        json.writeArrayPropertyStart("replicas");
        for (NodeStatus replica : group.replicas()) {
            json.writeStartObject();
            json.writeNumberProperty("node", replica.nodeId());
            json.writeBooleanProperty("participating", replica.isParticipating());
            if (replica.isQuarantined()) {
                json.writeStringProperty("corruption", replica.corruption());
            }
            json.writeNumberProperty("appliedIndex", replica.appliedIndex());
            json.writeNumberProperty("durableIndex", replica.durableIndex());
            json.writeNumberProperty("lag", group.lag(replica));
            json.writeStringProperty("stateHash", String.format(Locale.ROOT, "%016x", replica.stateHash()));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private void write(JsonGenerator json, NodeStatus status) {
        json.writeStringProperty("role", role(status));
        json.writeArrayPropertyStart("leads");
        groupsLedBy(status.nodeId()).forEach(json::writeNumber);
        json.writeEndArray();
        json.writeNumberProperty("term", status.term());
        json.writeNumberProperty("appliedIndex", status.appliedIndex());
        json.writeNumberProperty("lag", lagOf(status.nodeId()));
        json.writeNumberProperty("commitIndex", status.commitIndex());
        json.writeNumberProperty("durableIndex", status.durableIndex());
        json.writeNumberProperty("points", status.points());
        json.writeStringProperty("stateHash", String.format(Locale.ROOT, "%016x", status.stateHash()));
        json.writeNumberProperty("pid", status.processId());
        json.writeStringProperty("sync", status.syncPolicy());
        json.writeStringProperty("data", status.dataDirectory());
        json.writeStringProperty("version", status.version());
    }
}
