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
 * The order of elections in which a leader that commits entries of older terms by counting loses them (Ongaro and Ousterhout, "In search of an
 * understandable consensus algorithm", figure 8 and section 5.4.2). Chance all but never brings it about. One thread.
 *
 * <ol>
 *   <li>The leader of a group is cut off with more entries than go into one append.
 *   <li>Another node is elected, and its own entries reach nobody; it is cut off.
 *   <li>The first one comes back, is elected again, and sends the old entries to the third node; those of its new term are lost. As soon as an old one is
 *       acknowledged or can be read there, or after a while, its process is killed.
 *   <li>The second one comes back. It is elected, because its last entry is newer, and writes over what the third one was sent.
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

    /** Returns what was done, for people. */
    String play(RandomGenerator random) {
        List<Integer> shards = List.copyOf(shared.keptShards());
        int shard = shards.get(random.nextInt(shards.size()));
        int group = client.shards().table().groupOf(shard);
        int first = leader(group, -1, List.of());
        if (first < 0) {
            return "figure 8: nobody leads group " + group;
        }
        try (GrapeClient pinned = GrapeClient.connect(ClientConfig.builder()
                .pinnedEndpoint(cluster.processes().endpoint(first))
                .requestTimeout(REQUEST)
                .attemptTimeout(Duration.ofMillis(300))
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .build())) {
            return "figure 8 in group " + group + ": " + play(pinned, shard, group, first);
        } catch (GrapeException refused) {
            return "figure 8 in group " + group + ": refused with " + refused.code();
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
            return "nobody is elected after node " + first;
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
        return "nodes " + first + ", " + second + (again < 0 ? "" : " and " + first + " again") + " lead, " + known
                + " writes acknowledged or seen, then node " + first + " dies";
    }

    /** Whether a node shows any of the points: what is applied is committed, and must be there for good. */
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

    /** Waits for one of some nodes, of all if none are named, to lead a group in a term after a given one; returns it, or -1. */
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
