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

/** Does to the nodes what an {@link Episode} says; {@link ChaosCluster#heal} ends it. One thread. */
final class Conductor {
    private static final int SLOW_FORCE_US = 50_000;

    /** Longer than the node lives, however long a busy machine takes to end those before it. */
    private static final int STUCK_FORCE_US = Integer.MAX_VALUE;

    private static final int SLOW_CLOCK_PER_MILLE = 100;
    private static final int LARGE_POINTS = 64;
    private static final int CLOCK_JUMP_MS = 20_000;
    /** Enough for an election, and for a client to ask again. */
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

    /** Returns the points that were written on the way and acknowledged; each has a payload. */
    Map<Long, ChaosClient.Kept> ledger() {
        return large.ledger();
    }

    /** Sees a node off that joined on the way, so that the cluster is again what it was. */
    void end(Duration timeout) {
        guest.leave(timeout);
    }

    /** Returns what was done, for people. */
    String hurt(Episode episode) throws IOException {
        int victim = victim(episode);
        int other = 1 + (victim + episode.draw() % (cluster.size() - 1)) % cluster.size();
        if (episode.noisy()) {
            noise();
        }
        return switch (episode.kind()) {
            case KILL -> "power of node " + victim + " cut, " + cutPower(1, victim, episode);
            case KILL_ALL -> "power of all nodes cut, " + cutPower(cluster.size(), victim, episode);
            case KILL_MAJORITY ->
                "power of a majority cut, the others cut off, " + cutPower(cluster.size() / 2 + 1, victim, episode);
            case PAUSE, LONG_PAUSE -> {
                cluster.pause(victim);
                yield "node " + victim + " paused";
            }
            case DEAF -> {
                cluster.cutFrom(victim, false, true);
                yield "node " + victim + " hears nobody";
            }
            case MUTE -> {
                cluster.cutFrom(victim, true, false);
                yield "nobody hears node " + victim;
            }
            case ISOLATE -> {
                cluster.cutFrom(victim, true, true);
                yield "node " + victim + " cut off";
            }
            case ONE_LINK_ONE_WAY -> {
                cluster.cut(victim, other, true);
                yield "node " + other + " does not hear node " + victim;
            }
            case NOISE -> {
                noise();
                yield "links lose, double and hold back";
            }
            case DISK_FULL -> fillDisk(victim, episode);
            case SLOW_DISK -> {
                cluster.faults(victim).forceDelayUs(SLOW_FORCE_US);
                yield "disk of node " + victim + " slow";
            }
            case SWAPPED_DISK -> {
                cluster.swapDisk(victim);
                yield "node " + victim + " on an empty disk, then on its own again";
            }
            case SLOW_CLOCK -> {
                cluster.faults(victim).clockPerMille(SLOW_CLOCK_PER_MILLE);
                cluster.cutFrom(victim, true, true);
                yield "node " + victim + " cut off, and its clock at a tenth of its pace";
            }
            case CLOCK_JUMP -> {
                int ms = 1 + episode.draw() % CLOCK_JUMP_MS;
                cluster.faults(victim).clockJumpMs(ms);
                yield "clock of node " + victim + " jumps ahead by " + ms + " ms";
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
     * Forces are stuck just before, so that there is something that is written and not forced; and if there are others, they are cut off, so that
     * they know nothing of it. Waits for an acknowledgement that should not be there.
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
        awaitAcknowledgement(NEXT_WRITE); // those who were cut off may have led
        victims.forEach(node -> cluster.faults(node).forceDelayUs(STUCK_FORCE_US));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(5, 50)));
        cluster.awaitUnforced(first, NEXT_WRITE);
        awaitAcknowledgement(ACKNOWLEDGED);
        victims.forEach(node -> cluster.processes().kill(node));
        int lost = 0;
        for (int node : victims) {
            lost += cluster.cutPower(node, episode.keepsSome(), random);
        }
        return lost + " sectors lost" + (episode.keepsSome() ? ", some kept" : "");
    }

    private void awaitAcknowledgement(Duration timeout) {
        long beginNs = System.nanoTime();
        while (shared.lastWriteNs() < beginNs && System.nanoTime() - beginNs < timeout.toNanos()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** Files take their blocks ahead of need, and the small points of the clients might never ask for another. */
    private String fillDisk(int victim, Episode episode) throws IOException {
        cluster.fillDisk(victim);
        writeLargePoints();
        if (!episode.dies()) {
            return "disk of node " + victim + " full";
        }
        cluster.processes().kill(victim);
        cluster.start(victim);
        return "disk of node " + victim + " full, and the node started again on it";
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

    /** Every shard that is written to once for each point moves to the next group. */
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
                moves.add(shard + " refused with " + refused.code());
            }
        }
        return "hand-off of shards " + String.join(", ", moves);
    }
}
