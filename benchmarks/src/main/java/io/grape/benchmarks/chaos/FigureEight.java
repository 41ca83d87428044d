package io.grape.benchmarks.chaos;

import static java.util.Objects.requireNonNull;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.cli.demo.ClusterWatch;
import io.grape.client.ClientConfig;
import io.grape.client.Consistency;
import io.grape.client.GetResult;
import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.client.StoredPoint;
import io.grape.codecs.GrapeException;
import io.grape.store.group.OwnedShards;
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
    private static final int SEEN = 10;
    private static final Duration ELECTED = Duration.ofSeconds(8);
    private static final Duration SENT = Duration.ofSeconds(2);
    private static final Duration READ = Duration.ofMillis(500);
    private static final Duration REQUEST = Duration.ofSeconds(15);

    private final ChaosCluster cluster;
    private final ClusterWatch watch;
    private final GrapeClient client;
    private final LargePoints large;
    private final ChaosClient.Shared shared;
    private final Map<Long, ChaosClient.Kept> ledger;

    FigureEight(ChaosCluster cluster, GrapeClient client, LargePoints large, ChaosClient.Shared shared) {
        this.cluster = cluster;
        this.client = client;
        this.watch = new ClusterWatch(cluster.processes(), client);
        this.large = large;
        this.ledger = large.ledger();
        this.shared = shared;
    }

    /** Runs the sequence on the group of a random ledger shard and returns a description of the outcome. */
    String play(RandomGenerator random) {
        List<Integer> shards = List.copyOf(shared.keptShards());
        int shard = shards.get(random.nextInt(shards.size()));
        int group = client.shards().table().groupOf(shard);
        int first = leader(group, -1, List.of());
        if (first < 0) {
            return "figure 8: no leader in group " + group;
        }
        try (GrapeClient pinned = GrapeClient.connect(ClientConfig.builder()
                .pinnedEndpoint(cluster.processes().endpoint(first))
                .requestTimeout(REQUEST)
                .attemptTimeout(Duration.ofMillis(300))
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .build())) {
            return "figure 8 in group " + group + ": " + play(pinned, shard, group, first);
        } catch (GrapeException refused) {
            return "figure 8 in group " + group + ": rejected with " + refused.code();
        }
    }

    private String play(GrapeClient pinned, int shard, int group, int first) {
        List<Integer> others = new ArrayList<>(cluster.processes().nodeIds());
        others.remove(Integer.valueOf(first));
        long term = watch.status(first, group).map(NodeStatus::term).orElse(0L);
        others.forEach(node -> cluster.faults(node).noAppends(true));
        cluster.cutFrom(first, true, true);
        int before = ledger.size();
        Map<Long, Integer> points = new LinkedHashMap<>();
        List<CompletableFuture<?>> writes = write(pinned, shard, points);
        int second = leader(group, term, others);
        if (second < 0) {
            return "no leader elected after isolating node " + first;
        }
        cluster.cutFrom(second, true, true);
        cluster.faults(first).noOwnEntries();
        for (int node : others) {
            if (node != second) {
                cluster.cut(first, node, false);
                cluster.cut(node, first, false);
            }
        }
        int again = leader(group, term + 1, List.of(first));
        await(SENT, () -> see(first, points) || ledger.size() > before);
        int known = ledger.size() - before;
        cluster.processes().kill(first);
        writes.forEach(write -> write.cancel(false));
        for (int node : others) {
            cluster.faults(node).noAppends(false);
            others.stream().filter(peer -> peer != node).forEach(peer -> cluster.cut(node, peer, false));
        }
        return "leaders " + first + ", " + second + (again < 0 ? "" : ", " + first) + "; " + known + " writes acknowledged or read; node " + first + " killed";
    }

    /**
     * Reads a sample of the points from a node and returns whether any is visible. Visible points are added to the
     * ledger, because an applied entry is committed and must never be lost.
     */
    private boolean see(int node, Map<Long, Integer> points) {
        long[] some =
                points.keySet().stream().limit(SEEN).mapToLong(Long::longValue).toArray();
        try {
            GetResult seen = client.node(node)
                    .getAsync(large.collection(), some, false, Consistency.LOCAL)
                    .orTimeout(READ.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            for (StoredPoint point : seen.points()) {
                if (point.isPresent()) {
                    ledger.put(
                            point.id(),
                            new ChaosClient.Kept(
                                    OwnedShards.indexOf(point.version()), requireNonNull(points.get(point.id()))));
                }
            }
            return seen.presentCount() > 0;
        } catch (GrapeException | CompletionException silent) {
            return false;
        }
    }

    private List<CompletableFuture<?>> write(GrapeClient pinned, int shard, Map<Long, Integer> points) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < POINTS; i++) {
            Map.Entry<Long, Integer> point = shared.newPoint(shard);
            points.put(point.getKey(), point.getValue());
            writes.add(large.write(pinned, point));
        }
        return writes;
    }

    /**
     * Waits for one of {@code nodes} (any node, if empty) to lead the group in a term above {@code afterTerm}.
     *
     * @return the leader's id, or -1 on timeout
     */
    private int leader(int group, long afterTerm, List<Integer> nodes) {
        int[] leader = {-1};
        await(ELECTED, () -> {
            for (int node : nodes.isEmpty() ? cluster.processes().nodeIds() : nodes) {
                watch.status(node, group)
                        .filter(status -> status.isLeader() && status.term() > afterTerm)
                        .ifPresent(status -> leader[0] = node);
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    private static void await(Duration atMost, BooleanSupplier happened) {
        long deadlineNs = System.nanoTime() + atMost.toNanos();
        while (!happened.getAsBoolean() && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
