package io.grape.cli.demo;

import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Polls the nodes of a {@link LocalCluster} and waits for conditions such as leader election or convergence. Not
 * thread-safe.
 */
public final class ClusterMonitor {
    private static final int METADATA_GROUP_ID = 0;
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CONNECT_ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

    private final LocalCluster cluster;
    private final GrapeClient client;

    /**
     * @param cluster cluster to monitor
     * @param client client connected to the cluster; not closed by this class
     */
    public ClusterMonitor(LocalCluster cluster, GrapeClient client) {
        this.cluster = cluster;
        this.client = client;
    }

    /**
     * Connects to a cluster, retrying while its nodes start.
     *
     * @param requestTimeout request timeout of the returned client
     * @throws GrapeException with {@code TIMED_OUT}, or with {@code IO_FAILURE} and the node's last log lines if a
     *     node exited
     */
    public static GrapeClient connect(LocalCluster cluster, Duration timeout, Duration requestTimeout) {
        ClientConfig config = cluster.clientConfig()
                .connectTimeout(CONNECT_ATTEMPT_TIMEOUT)
                .requestTimeout(requestTimeout)
                .build();
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            cluster.requireRunning();
            try {
                return GrapeClient.connect(config);
            } catch (GrapeException ex) {
                if (ex.code() != ErrorCode.TIMED_OUT || System.nanoTime() - deadlineNs > 0) {
                    throw ex;
                }
            }
        }
    }

    /**
     * Returns a node's status in the metadata group, or empty if the node is down or does not respond within a
     * second.
     */
    public Optional<NodeStatus> status(int nodeId) {
        return status(nodeId, METADATA_GROUP_ID);
    }

    /** Returns a node's status in a group, or empty if the node is down or does not respond within a second. */
    public Optional<NodeStatus> status(int nodeId, int groupId) {
        if (!cluster.isRunning(nodeId)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    client.node(nodeId).statusAsync(groupId).get(STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException | ExecutionException unreachable) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /**
     * Waits for a metadata group leader and returns its status. If several nodes claim leadership, the highest term
     * wins.
     */
    public NodeStatus awaitLeader(Duration timeout) {
        AtomicReference<NodeStatus> leader = new AtomicReference<>();
        Await.until("a leader", timeout, () -> {
            cluster.nodeIds().stream()
                    .flatMap(nodeId -> status(nodeId).stream())
                    .filter(NodeStatus::isLeader)
                    .max(Comparator.comparingLong(NodeStatus::term))
                    .ifPresent(leader::set);
            return leader.get() != null;
        });
        return leader.get();
    }

    /**
     * Waits until every replica has applied the entire log of its group.
     *
     * @return the number of groups, including the metadata group
     * @throws GrapeException with {@code INTERNAL} if replicas have different state hashes at the same index
     */
    public int awaitConvergence(Duration timeout) {
        List<Integer> groups = client.groupIds();
        groups.forEach(groupId -> awaitConvergence(groupId, timeout));
        awaitConvergence(METADATA_GROUP_ID, timeout);
        return groups.size() + 1;
    }

    private void awaitConvergence(int groupId, Duration timeout) {
        AtomicReference<List<NodeStatus>> last = new AtomicReference<>(List.of());
        Await.until("all replicas of group " + groupId + " to converge", timeout, () -> {
            ReplicaPlacement placement;
            try {
                placement = client.admin().placement();
            } catch (GrapeException ex) {
                if (ex.code() != ErrorCode.TIMED_OUT) {
                    throw ex;
                }
                return false;
            }
            List<Integer> members = cluster.nodeIds().stream()
                    .filter(nodeId -> groupId == METADATA_GROUP_ID
                            || placement.groupsOf(nodeId).stream().anyMatch(group -> group.groupId() == groupId))
                    .toList();
            List<NodeStatus> statuses = members.stream()
                    .flatMap(nodeId -> status(nodeId, groupId).stream())
                    .toList();
            last.set(statuses);
            return statuses.size() == members.size() && isFullyApplied(statuses);
        });
        List<NodeStatus> statuses = last.get();
        if (statuses.stream().mapToLong(NodeStatus::stateHash).distinct().count() != 1) {
            throw new GrapeException(
                    ErrorCode.INTERNAL, "replicas have diverged at the same applied index: " + statuses);
        }
    }

    /**
     * Returns whether all replicas have applied the leader's entire log. Equal applied indexes are not sufficient:
     * after a full restart, replicas stay at their checkpoints until a new leader commits the remaining entries.
     */
    static boolean isFullyApplied(List<NodeStatus> replicas) {
        long applied = replicas.getFirst().appliedIndex();
        return replicas.stream()
                        .allMatch(replica -> replica.appliedIndex() == applied && replica.commitIndex() <= applied)
                && replicas.stream()
                        .anyMatch(replica -> replica.isLeader()
                                && replica.commitIndex() == replica.lastIndex()
                                && replica.commitIndex() == applied);
    }
}
