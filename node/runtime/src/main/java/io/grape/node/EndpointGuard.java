package io.grape.node;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.config.JoinedConfig;
import io.grape.node.config.NodeConfig;
import io.grape.server.ClusterNodes;
import io.grape.server.EndpointAnnouncer;
import io.grape.server.PeerLink;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.StateCodec;
import io.grape.transport.NodeTransport;
import io.grape.transport.Peer;
import io.grape.transport.PeerProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Binds the data directory of a member to its endpoint, so that a copy cannot act in the member's name. The directory of a
 * single node is not bound. See docs/design/consensus.md#member-identity.
 *
 * <p>Immutable. A refusal is a {@link GrapeException} with {@code INVALID_CONFIGURATION}.
 */
public final class EndpointGuard {
    private static final String COPY_HINT = " To read a copy, make it a separate cluster with 'grape recover'";

    private final NodeConfig config;
    private final Path directory;
    private final @Nullable EndpointRecord recorded;

    private EndpointGuard(NodeConfig config, @Nullable EndpointRecord recorded) {
        this.config = config;
        this.directory = config.dataDirectory();
        this.recorded = recorded;
    }

    private static EndpointGuard read(NodeConfig config) {
        EndpointRecord recorded = EndpointRecord.read(config.dataDirectory()).orElse(null);
        EndpointGuard guard = new EndpointGuard(config, recorded);
        if (recorded != null && recorded.isSuperseded()) {
            throw guard.superseded(recorded.endpoint());
        }
        return guard;
    }

    /** Checks a directory before it is opened, so that a refused start does not give a copy a later incarnation. */
    static EndpointGuard check(NodeConfig config) {
        EndpointGuard guard = read(config);
        // Opening the directory reports that it is locked or belongs to another node.
        if (guard.isElsewhere()
                && !guard.isOwnedByOtherNode()
                && !DataDirectory.isInUse(guard.directory)
                && guard.savedCheckpoint()
                        .filter(saved -> saved.membership().memberCount() > 1)
                        .isPresent()) {
            throw guard.wrongEndpoint();
        }
        return guard;
    }

    /**
     * Records that a stopped node has a new endpoint, which it announces once it starts. Idempotent.
     *
     * @param from the recorded endpoint; requiring it keeps a repeated command line from moving a later copy
     * @param to the new endpoint
     * @throws GrapeException also with {@code DATA_LOCKED}
     */
    public static void move(NodeConfig config, String from, String to) {
        Path directory = config.dataDirectory();
        NodeConfig.checkEndpoint(to);
        if (from.equals(to)) {
            throw refusal("node " + config.nodeId() + " is still configured at " + from
                    + "; give its new endpoint with --host and --port, or in cluster.members");
        }
        if (DataDirectory.isInUse(directory)) {
            throw new GrapeException(
                    ErrorCode.DATA_LOCKED, directory + " is locked by another process: stop the node before moving it");
        }
        read(config).recordMove(from, to);
        if (JoinedConfig.exists(directory) && !config.endpoint().equals(to)) {
            try {
                JoinedConfig.changeEndpoint(directory, config.endpoint(), to);
            } catch (IOException ex) {
                throw DataDirectory.cannotOpen(directory, ex);
            }
        }
    }

    /** Unbinds a stopped node. Only for a caller that gives every member of the cluster a new configuration. */
    public static void release(Path dataDirectory) throws IOException {
        DataDirectory.requireSupportedFormat(dataDirectory);
        Files.deleteIfExists(dataDirectory.resolve(EndpointRecord.FILE));
    }

    private void recordMove(String from, String to) {
        if (recorded != null && recorded.endpoint().equals(to)) {
            return;
        }
        if (recorded != null && (isOwnedByOtherNode() || !recorded.endpoint().equals(from))) {
            throw refusal(directory + " belongs to node " + recorded.nodeId() + " at " + recorded.endpoint()
                    + ", not to node " + config.nodeId() + " at " + from + "; check --moved-from and the directory."
                    + COPY_HINT);
        }
        ClusterState cluster = savedCluster().orElse(null);
        if (cluster == null) {
            // The option may have stayed in the command line of a node whose disk was replaced.
            return;
        }
        if (cluster.clusterUid() == 0 && cluster.nodes().size() > 1) {
            throw refusal(
                    "node " + config.nodeId() + " has not saved the cluster's UID, which a move requires; start it at "
                            + from + " first, and stop it once it is ready");
        }
        for (Peer peer : peers(cluster)) {
            if (peer.endpoint().equals(to)) {
                throw refusal(to + " is the endpoint of node " + peer.nodeId() + "; choose another one");
            }
        }
        // The move would stop the member for good, and a copy that lacks its latest entries may never vote.
        if (cluster.nodes().size() > 1 && PeerProbe.isAnswering(from)) {
            throw refusal("a node is still running at " + from + ", so " + directory
                    + " may be an outdated copy. Stop that node, and move the member with the directory that it used last."
                    + COPY_HINT);
        }
        new EndpointRecord(config.nodeId(), to, nextMove(cluster), false).write(directory);
    }

    /**
     * Returns the members that must {@link #confirm} the endpoint because the record cannot: if it is missing, or the node
     * listens on another port than it advertises. Call before recovery modifies the checkpoints.
     */
    List<Peer> confirmingPeers() {
        boolean isPortTranslated = config.port() != MemberConfig.portOf(config.endpoint());
        // Peers connect to a node that has moved only after its announcement.
        boolean isNeeded = recorded == null || (isPortTranslated && recorded.moves() == 0);
        return isNeeded ? savedCluster().map(this::peers).orElse(List.of()) : List.of();
    }

    /** Waits for one of the peers to connect, if any is running. Returns the transport, or closes it and refuses. */
    NodeTransport confirm(NodeTransport transport, List<Peer> peers) {
        try {
            if (!peers.isEmpty() && ReachabilityProbe.isIgnored(transport, peers, config.endpoint())) {
                throw refusal(directory + " belongs to node " + config.nodeId()
                        + " of a running cluster, but no member connects to " + config.bindEndpoint()
                        + ". Start the node at its previous endpoint, and check that the members can"
                        + " reach it." + COPY_HINT);
            }
            return transport;
        } catch (RuntimeException ex) {
            transport.close();
            throw ex;
        }
    }

    /**
     * Repeats the check with the recovered log, which may have more members than the checkpoint, and returns what the node
     * announces. The link of a member stays muted, and its endpoint unrecorded, until a peer connects.
     */
    EndpointAnnouncer.Self admit(LocalReplicas replicas, PeerLink link) {
        LocalReplicas.Replica metadata = replicas.get(HostedGroups.METADATA);
        ClusterState cluster = replicas.cluster();
        boolean hasLog = replicas.journalOf(HostedGroups.METADATA)
                        .group(HostedGroups.METADATA)
                        .lastIndex()
                > 0;
        boolean hasPeers = hasLog
                && (metadata.raft().membership().memberCount() > 1
                        || cluster.nodes().size() > 1);
        if (hasPeers && isElsewhere()) {
            throw wrongEndpoint();
        }
        // The last member of a larger cluster may have an entry in the registry, which must follow it.
        boolean isImplicitMove = isElsewhere() && cluster.registry().isAdded(config.nodeId());
        int moves = isImplicitMove ? nextMove(cluster) : recordedMoves();
        var current = new EndpointRecord(config.nodeId(), config.endpoint(), moves, false);
        if (hasPeers) {
            link.muteUntilReached(() -> save(current));
        } else {
            save(current);
        }
        return new EndpointAnnouncer.Self(config.nodeId(), config.endpoint(), moves, this::onSuperseded);
    }

    private void save(EndpointRecord current) {
        if (!current.equals(recorded)) {
            current.write(directory);
        }
    }

    private void onSuperseded(String endpoint) {
        new EndpointRecord(config.nodeId(), endpoint, recordedMoves(), true).write(directory);
        throw superseded(endpoint);
    }

    private boolean isElsewhere() {
        return recorded != null && !recorded.endpoint().equals(config.endpoint());
    }

    private boolean isOwnedByOtherNode() {
        return recorded != null && recorded.nodeId() != config.nodeId();
    }

    private int recordedMoves() {
        return recorded == null ? 0 : recorded.moves();
    }

    private int nextMove(ClusterState cluster) {
        return Math.max(recordedMoves(), cluster.registry().movesOf(config.nodeId())) + 1;
    }

    private List<Peer> peers(ClusterState cluster) {
        return new ClusterNodes(config.nodeId(), config.members(), cluster)
                .members().stream()
                        .filter(member -> member.nodeId() != config.nodeId()
                                && cluster.nodes().contains(member.nodeId()))
                        .map(member -> new Peer(member.nodeId(), member.endpoint()))
                        .toList();
    }

    private Optional<ClusterState> savedCluster() {
        return savedCheckpoint()
                .map(saved -> ClusterState.recover(
                        StateCodec.commands(saved.manifest().state())));
    }

    private Optional<Checkpoint> savedCheckpoint() {
        return StoredCheckpoints.newest(StoredCheckpoints.directories(directory, HostedGroups.METADATA));
    }

    private GrapeException wrongEndpoint() {
        String endpoint = Objects.requireNonNull(recorded).endpoint();
        return refusal(directory + " belongs to node " + config.nodeId() + " at " + endpoint
                + ", a member of a cluster of several nodes, and cannot start at " + config.endpoint()
                + ". To move the member, stop it and start its current directory with --moved-from " + endpoint + "."
                + COPY_HINT);
    }

    private GrapeException superseded(String endpoint) {
        return refusal(directory + " is obsolete, because its node has moved to " + endpoint
                + " with another copy of it. Delete this one." + COPY_HINT);
    }

    private static GrapeException refusal(String message) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, message);
    }
}
