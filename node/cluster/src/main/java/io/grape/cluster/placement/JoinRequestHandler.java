package io.grape.cluster.placement;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.PendingAdminRequests;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.JoinClusterDecoder;
import io.grape.codecs.sbe.JoinReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import io.grape.shards.table.NodeSpec;
import io.grape.store.request.ResponseSender;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;

/**
 * Admits nodes on the metadata leader. The endpoint identifies the node, so a repeated request, or one from a member
 * that lost its disk, receives the same id. Confined to the ingress thread.
 */
public final class JoinRequestHandler {
    /** Formats the configuration of a joining node. */
    @FunctionalInterface
    public interface Configurations {
        /** Returns YAML for the node. In {@code members}, an initial member that has been removed has no endpoint. */
        String of(int nodeId, List<MemberConfig> members);
    }

    private final ClusterState cluster;
    private final Supplier<List<MemberConfig>> knownNodes;
    private final Configurations configurations;
    private final PlacementCommands commands;
    private final ResponseSender replies;
    private final PendingAdminRequests<ClusterState> pending = new PendingAdminRequests<>();

    /**
     * Creates the handler.
     *
     * @param knownNodes supplies the registered and configured nodes, except removed ones
     * @param local proposes to groups that this node leads
     */
    public JoinRequestHandler(
            ClusterState cluster,
            Supplier<List<MemberConfig>> knownNodes,
            Configurations configurations,
            Proposer local,
            ResponseSender replies) {
        this.cluster = cluster;
        this.knownNodes = knownNodes;
        this.configurations = configurations;
        this.commands = new PlacementCommands(local);
        this.replies = replies;
    }

    /** Returns {@code OK} if a reply was or will be sent. The leader must have applied the entries of earlier terms. */
    ErrorCode handle(RequestView request, int activeFeatureVersion, long nowNs) {
        JoinClusterDecoder join = request.decode(new JoinClusterDecoder());
        // The activation of a version that all members support may already be in the log, ahead of this node's entry.
        int required = Math.max(activeFeatureVersion, cluster.maxFeatureVersion());
        if (join.featureVersion() < required) {
            return request.reject(
                    ErrorCode.UNSUPPORTED_VERSION, FeatureVersion.describeUnsupported(required, join.featureVersion()));
        }
        String endpoint = join.endpoint();
        String zone = join.zone();
        int nodeId = nextNodeId();
        String rejection = endpoint.isEmpty() || !MemberConfig.isValid(nodeId, endpoint)
                ? "cannot add node %s at '%.300s'; the endpoint must be host:port, and ids end at %s"
                        .formatted(nodeId, endpoint, MemberConfig.MAX_NODE_ID)
                : NodeSpec.validate(join.weight(), zone);
        if (rejection != null) {
            return request.reject(ErrorCode.INVALID_CONFIGURATION, rejection);
        }
        var requester = new PendingAdminRequests.Requester(request.sessionId(), request.correlationId(), replies);
        if (memberAt(endpoint).isPresent()) {
            reply(requester, endpoint);
        } else if (cluster.isBootstrapped()
                && commands.register(new NodeSpec(nodeId, join.weight(), zone), join.featureVersion(), endpoint)) {
            pending.add(requester, state -> state.nodes().contains(nodeId), () -> reply(requester, endpoint), nowNs);
        } else {
            return ErrorCode.BACK_PRESSURE;
        }
        return ErrorCode.OK;
    }

    @HotPath
    int completePending(boolean isLeader, long nowNs) {
        return pending.complete(cluster, isLeader, nowNs);
    }

    private int nextNodeId() {
        TreeSet<Integer> used = new TreeSet<>(cluster.nodes());
        used.addAll(cluster.registry().nodes().keySet());
        knownNodes.get().forEach(node -> used.add(node.nodeId()));
        return used.last() + 1;
    }

    private Stream<MemberConfig> members() {
        List<Integer> nodeIds = cluster.nodes();
        return knownNodes.get().stream().filter(node -> nodeIds.contains(node.nodeId()));
    }

    private Optional<MemberConfig> memberAt(String endpoint) {
        return members().filter(member -> member.endpoint().equals(endpoint)).findFirst();
    }

    private void reply(PendingAdminRequests.Requester requester, String endpoint) {
        Optional<MemberConfig> joined = memberAt(endpoint);
        if (joined.isEmpty()) {
            // A concurrent request took the id, so the client must try again.
            requester.rejectForRetry();
            return;
        }
        // The node replays the metadata log from the initial table, so it needs the id of every initial member.
        List<Integer> initial = cluster.initialTable().groups().getFirst().members();
        Map<Integer, MemberConfig> listed = new TreeMap<>();
        initial.forEach(nodeId -> listed.put(nodeId, new MemberConfig(nodeId, "")));
        members()
                .forEach(member -> listed.put(
                        member.nodeId(),
                        new MemberConfig(member.nodeId(), member.endpoint(), !initial.contains(member.nodeId()))));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        JoinReplyEncoder reply = new JoinReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(requester.sessionId())
                .correlationId(requester.correlationId())
                .configuration(configurations.of(joined.get().nodeId(), List.copyOf(listed.values())));
        replies.send(requester.sessionId(), buffer, reply.limit());
    }
}
