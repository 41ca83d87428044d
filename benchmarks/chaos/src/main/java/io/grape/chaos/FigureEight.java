package io.grape.chaos;

import static java.util.Objects.requireNonNull;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.codecs.GrapeException;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.RetrieveRequest;
import io.grape.store.ownership.OwnedShards;
import io.grape.testbed.FaultyCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Forces the election sequence that loses data if a leader commits entries from earlier terms by counting replicas
 * (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 8 and section 5.4.2). Random
 * faults almost never produce it. Not thread-safe.
 *
 * <ol>
 *   <li>Leader A is isolated with more uncommitted entries than fit in one append.
 *   <li>Node B is elected, fails to replicate its own entries, and is isolated.
 *   <li>A is reconnected and re-elected. It replicates its old entries to node C, while entries from its new term are
 *       dropped. A is killed once an old entry is acknowledged or readable, or after a timeout.
 *   <li>B is reconnected. It wins the election because its last entry has a higher term, and overwrites the entries on
 *       C.
 * </ol>
 */
final class FigureEight {
    private static final int POINTS = 250;
    private static final int SAMPLE_SIZE = 10;
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration REPLICATION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofMillis(500);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    private final FaultyCluster cluster;
    private final ClusterMonitor monitor;
    private final GrapeClient client;
    private final LargePointWriter largePoints;
    private final ChaosClient.SharedState shared;
    private final Map<Long, ChaosClient.LedgerEntry> ledger;

    FigureEight(
            FaultyCluster cluster, GrapeClient client, LargePointWriter largePoints, ChaosClient.SharedState shared) {
        this.cluster = cluster;
        this.client = client;
        this.monitor = new ClusterMonitor(cluster.processes(), client);
        this.largePoints = largePoints;
        this.ledger = largePoints.ledger();
        this.shared = shared;
    }

    /** Runs the sequence on the group of a random ledger shard and returns a description of the outcome. */
    String run(RandomGenerator random) {
        List<Integer> shards = List.copyOf(shared.ledgerShards());
        int shard = shards.get(random.nextInt(shards.size()));
        int group = client.shards().table().groupOf(shard);
        int firstLeader = awaitLeader(group, -1, List.of());
        if (firstLeader < 0) {
            return "figure 8: no leader in group " + group;
        }
        try (GrapeClient pinnedClient = GrapeClient.connect(cluster.processes()
                .clientConfig()
                .pinnedEndpoint(cluster.processes().endpoint(firstLeader))
                .requestTimeout(REQUEST_TIMEOUT)
                .attemptTimeout(Duration.ofMillis(300))
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .build())) {
            return "figure 8 in group " + group + ": " + run(pinnedClient, shard, group, firstLeader);
        } catch (GrapeException e) {
            return "figure 8 in group " + group + ": rejected with " + e.code();
        }
    }

    private String run(GrapeClient pinnedClient, int shard, int group, int firstLeader) {
        List<Integer> others = new ArrayList<>(cluster.processes().nodeIds());
        others.remove(Integer.valueOf(firstLeader));
        long term = monitor.status(firstLeader, group).map(NodeStatus::term).orElse(0L);
        others.forEach(node -> cluster.faults(node).dropAppends(true));
        cluster.isolate(firstLeader, true, true);
        int initialLedgerSize = ledger.size();
        Map<Long, Integer> points = new LinkedHashMap<>();
        List<CompletableFuture<?>> writes = write(pinnedClient, shard, points);
        int secondLeader = awaitLeader(group, term, others);
        if (secondLeader < 0) {
            return "no leader elected after isolating node " + firstLeader;
        }
        cluster.isolate(secondLeader, true, true);
        cluster.faults(firstLeader).dropCurrentTermEntries();
        for (int node : others) {
            if (node != secondLeader) {
                cluster.setLinkBlocked(firstLeader, node, false);
                cluster.setLinkBlocked(node, firstLeader, false);
            }
        }
        int reelectedLeader = awaitLeader(group, term + 1, List.of(firstLeader));
        await(REPLICATION_TIMEOUT, () -> recordVisiblePoints(firstLeader, points) || ledger.size() > initialLedgerSize);
        int committedCount = ledger.size() - initialLedgerSize;
        cluster.processes().kill(firstLeader);
        writes.forEach(write -> write.cancel(false));
        for (int node : others) {
            cluster.faults(node).dropAppends(false);
            others.stream().filter(peer -> peer != node).forEach(peer -> cluster.setLinkBlocked(node, peer, false));
        }
        return "leaders " + firstLeader + ", " + secondLeader + (reelectedLeader < 0 ? "" : ", " + firstLeader) + "; "
                + committedCount + " writes acknowledged or read; node " + firstLeader + " killed";
    }

    /**
     * Reads a sample of the points from a node and returns whether any is visible. Visible points are added to the
     * ledger, because an applied entry is committed and must never be lost.
     */
    private boolean recordVisiblePoints(int node, Map<Long, Integer> points) {
        long[] ids = points.keySet().stream()
                .limit(SAMPLE_SIZE)
                .mapToLong(Long::longValue)
                .toArray();
        try {
            List<Hit> visible = client.collection(largePoints.collection())
                    .onNode(node)
                    .withTimeout(READ_TIMEOUT)
                    .retrieve(RetrieveRequest.of(ids).withPayload(PayloadSelector.NONE));
            for (Hit hit : visible) {
                long id = hit.id().number();
                ledger.put(
                        id,
                        new ChaosClient.LedgerEntry(
                                OwnedShards.indexOf(hit.version()), requireNonNull(points.get(id))));
            }
            return !visible.isEmpty();
        } catch (GrapeException | CompletionException e) {
            return false;
        }
    }

    private List<CompletableFuture<?>> write(GrapeClient pinnedClient, int shard, Map<Long, Integer> points) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < POINTS; i++) {
            Map.Entry<Long, Integer> point = shared.newPoint(shard);
            points.put(point.getKey(), point.getValue());
            writes.add(largePoints.write(pinnedClient, point));
        }
        return writes;
    }

    /**
     * Waits for one of {@code nodes} (any node, if empty) to lead the group in a term above {@code afterTerm}.
     *
     * @return the leader's id, or -1 on timeout
     */
    private int awaitLeader(int group, long afterTerm, List<Integer> nodes) {
        int[] leader = {-1};
        await(ELECTION_TIMEOUT, () -> {
            for (int node : nodes.isEmpty() ? cluster.processes().nodeIds() : nodes) {
                monitor.status(node, group)
                        .filter(status -> status.isLeader() && status.term() > afterTerm)
                        .ifPresent(status -> leader[0] = node);
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    private static void await(Duration timeout, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
