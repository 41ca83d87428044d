package io.grape.benchmarks.chaos;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.shards.ShardTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Injects the fault described by a {@link Episode}. The fault lasts until {@link ChaosCluster#heal}. Not thread-safe.
 */
final class Conductor {
    private static final int SLOW_FORCE_US = 50_000;

    /** Effectively infinite: the sync must not complete before the node is killed, even on a busy machine. */
    private static final int STUCK_FORCE_US = Integer.MAX_VALUE;

    private static final int SLOW_CLOCK_PER_MILLE = 100;
    private static final int LARGE_POINTS = 64;
    private static final int CLOCK_JUMP_MS = 20_000;
    /** Long enough for an election and a client retry. */
    private static final Duration NEXT_WRITE = Duration.ofSeconds(5);

    private static final Duration ACKNOWLEDGED = Duration.ofMillis(100);

    private final ChaosCluster cluster;
    private final GrapeClient client;
    private final ChaosClient.Shared shared;
    private final RandomGenerator random;
    private final Guest guest;
    private final LargePoints large;
    private final FigureEight figureEight;
    private final Outages outages;

    Conductor(
            ChaosCluster cluster,
            GrapeClient client,
            CollectionInfo collection,
            ChaosClient.Shared shared,
            RandomGenerator random) {
        this.cluster = cluster;
        this.client = client;
        this.shared = shared;
        this.random = random;
        this.guest = new Guest(cluster, client);
        this.large = new LargePoints(collection);
        this.figureEight = new FigureEight(cluster, client, large, shared);
        this.outages = new Outages(cluster);
    }

    /** Returns the large points written during fault injection that are known to be committed. */
    Map<Long, ChaosClient.Kept> ledger() {
        return large.ledger();
    }

    /** Removes the transient node, if any, which restores the initial membership. */
    void end(Duration timeout) {
        guest.leave(timeout);
    }

    /** Injects a fault and returns its description. */
    String hurt(Episode episode) throws IOException {
        int victim = victim(episode);
        int other = 1 + (victim + episode.draw() % (cluster.size() - 1)) % cluster.size();
        if (episode.noisy()) {
            noise();
        }
        return switch (episode.kind()) {
            case KILL -> "power cut on node " + victim + ", " + cutPower(1, victim, episode);
            case KILL_ALL -> "power cut on all nodes, " + cutPower(cluster.size(), victim, episode);
            case KILL_MAJORITY ->
                "power cut on a majority, other nodes isolated, " + cutPower(cluster.size() / 2 + 1, victim, episode);
            case PAUSE, LONG_PAUSE -> {
                cluster.pause(victim);
                yield "node " + victim + " paused";
            }
            case DEAF -> {
                cluster.cutFrom(victim, false, true);
                yield "messages to node " + victim + " dropped";
            }
            case MUTE -> {
                cluster.cutFrom(victim, true, false);
                yield "messages from node " + victim + " dropped";
            }
            case ISOLATE -> {
                cluster.cutFrom(victim, true, true);
                yield "node " + victim + " isolated";
            }
            case ONE_LINK_ONE_WAY -> {
                cluster.cut(victim, other, true);
                yield "messages from node " + victim + " to node " + other + " dropped";
            }
            case NOISE -> {
                noise();
                yield "messages randomly dropped, duplicated and delayed";
            }
            case DISK_FULL -> fillDisk(victim, episode);
            case SLOW_DISK -> {
                cluster.faults(victim).forceDelayUs(SLOW_FORCE_US);
                yield "slow disk on node " + victim;
            }
            case SWAPPED_DISK -> {
                cluster.swapDisk(victim);
                yield "node " + victim + " restarted on a temporary empty disk";
            }
            case SLOW_CLOCK -> {
                cluster.faults(victim).clockPerMille(SLOW_CLOCK_PER_MILLE);
                cluster.cutFrom(victim, true, true);
                yield "node " + victim + " isolated, with its clock 10 times slower";
            }
            case CLOCK_JUMP -> {
                int ms = 1 + episode.draw() % CLOCK_JUMP_MS;
                cluster.faults(victim).clockJumpMs(ms);
                yield "clock of node " + victim + " advanced by " + ms + " ms";
            }
            case HAND_OFF -> handOff(episode);
            case FIGURE_8 -> figureEight.play(random);
            case MEMBERSHIP -> guest.next(episode.dies());
            case PARTITION -> outages.partition(victim, episode);
            case FIREWALL -> outages.firewall(victim, episode);
            case NO_ROUTE -> outages.noRoute(victim, episode);
            case BAD_LINK -> {
                String did = outages.badLink(victim, episode);
                writeLargePoints();
                yield did;
            }
        };
    }

    private int victim(Episode episode) {
        int leader = client.leaderNodeId();
        return episode.onLeader() && leader > 0 ? leader : 1 + episode.draw() % cluster.size();
    }

    /**
     * Cuts power to {@code count} nodes. Syncs are stalled first so that there is unsynced data to lose, and a brief
     * wait gives a faulty node time to acknowledge that data. If there are several victims, the other nodes are
     * isolated so that they have no copy of it.
     */
    private String cutPower(int count, int first, Episode episode) throws IOException {
        List<Integer> victims = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            int node = 1 + (first - 1 + i) % cluster.size();
            if (i < count) {
                victims.add(node);
            } else if (count > 1) {
                cluster.cutFrom(node, true, true);
            }
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(100, 300)));
        awaitAcknowledgement(NEXT_WRITE); // an isolated node may have been a leader
        victims.forEach(node -> cluster.faults(node).forceDelayUs(STUCK_FORCE_US));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(5, 50)));
        cluster.awaitUnforced(first, NEXT_WRITE);
        awaitAcknowledgement(ACKNOWLEDGED);
        victims.forEach(node -> cluster.processes().kill(node));
        int lost = 0;
        for (int node : victims) {
            lost += cluster.cutPower(node, episode.keepsSome(), random);
        }
        return lost + " sectors lost" + (episode.keepsSome() ? " (torn writes)" : "");
    }

    private void awaitAcknowledgement(Duration timeout) {
        long beginNs = System.nanoTime();
        while (shared.lastWriteNs() < beginNs && System.nanoTime() - beginNs < timeout.toNanos()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** Fills the disk and writes large points. Files are preallocated, so small writes might never need a new block. */
    private String fillDisk(int victim, Episode episode) throws IOException {
        cluster.fillDisk(victim);
        writeLargePoints();
        if (!episode.dies()) {
            return "disk full on node " + victim;
        }
        cluster.processes().kill(victim);
        cluster.start(victim);
        return "disk full on node " + victim + ", node restarted";
    }

    private void writeLargePoints() {
        List<Integer> shards = List.copyOf(shared.keptShards());
        for (int i = 0; i < LARGE_POINTS; i++) {
            var _ = large.write(client, shared.newPoint(shards.get(i % shards.size())));
        }
    }

    private void noise() throws IOException {
        if (cluster.hasNetwork()) {
            outages.noise();
        }
        for (int node : cluster.processes().nodeIds()) {
            cluster.faults(node).network(50, 50, 100, 20_000);
        }
    }

    /** Migrates every ledger shard to another group. */
    private String handOff(Episode episode) {
        ShardTable table = client.shards().table();
        List<Integer> groups = client.groupIds();
        List<String> moves = new ArrayList<>();
        for (int shard : shared.keptShards()) {
            int from = table.groupOf(shard);
            int to = groups.get((groups.indexOf(from) + 1 + episode.draw() % (groups.size() - 1)) % groups.size());
            try {
                client.shards().move(shard, to);
                moves.add(shard + " to group " + to);
            } catch (GrapeException refused) {
                moves.add(shard + " rejected with " + refused.code());
            }
        }
        return "migration of shards " + String.join(", ", moves);
    }
}
