package io.grape.chaos;

import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.shards.ShardTable;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Injects the fault described by a {@link FaultEvent}. The fault lasts until {@link FaultyCluster#heal}. Not
 * thread-safe.
 */
final class Nemesis {
    private static final int SLOW_SYNC_US = 50_000;

    /** Effectively infinite: the sync must not complete before the node is killed, even on a busy machine. */
    private static final int STALLED_SYNC_US = Integer.MAX_VALUE;

    private static final int SLOW_CLOCK_PER_MILLE = 100;
    private static final int LARGE_POINTS = 64;
    private static final int MAX_CLOCK_JUMP_MS = 20_000;
    /** Long enough for an election and a client retry. */
    private static final Duration NEXT_WRITE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration PREMATURE_ACK_TIMEOUT = Duration.ofMillis(100);

    private final FaultyCluster cluster;
    private final GrapeClient client;
    private final ChaosClient.SharedState shared;
    private final RandomGenerator random;
    private final TransientNode transientNode;
    private final LargePointWriter largePoints;
    private final FigureEight figureEight;
    private final NetworkFaults networkFaults;
    private final DiskDamage damage;
    private final @Nullable LayoutChanges layouts;

    Nemesis(
            FaultyCluster cluster,
            GrapeClient client,
            CollectionInfo collection,
            ChaosClient.SharedState shared,
            RandomGenerator random,
            @Nullable LayoutChanges layouts) {
        this.layouts = layouts;
        this.cluster = cluster;
        this.client = client;
        this.shared = shared;
        this.random = random;
        this.transientNode = new TransientNode(cluster, client);
        this.largePoints = new LargePointWriter(collection);
        this.figureEight = new FigureEight(cluster, client, largePoints, shared);
        this.networkFaults = new NetworkFaults(cluster);
        this.damage = new DiskDamage(cluster, client, collection.id(), random);
    }

    /** Returns what changes the layout in place of single migrations, or null if the layout is fixed. */
    @Nullable
    LayoutChanges layouts() {
        return layouts;
    }

    DiskDamage damage() {
        return damage;
    }

    /** Returns the large points written during fault injection that are known to be committed. */
    Map<Long, ChaosClient.LedgerEntry> ledger() {
        return largePoints.ledger();
    }

    /** Removes the transient node, if any, which restores the initial membership. */
    void removeTransientNode(Duration timeout) {
        transientNode.leave(timeout);
    }

    /** Injects a fault and returns its description. */
    String inject(FaultEvent event) throws IOException {
        int victim = selectVictim(event);
        int peer = 1 + (victim + event.randomBits() % (cluster.size() - 1)) % cluster.size();
        if (event.noisy()) {
            injectNoise();
        }
        return switch (event.kind()) {
            case KILL -> "power cut on node " + victim + ", " + cutPower(1, victim, event);
            case KILL_ALL -> "power cut on all nodes, " + cutPower(cluster.size(), victim, event);
            case KILL_MAJORITY ->
                "power cut on a majority, other nodes isolated, " + cutPower(cluster.size() / 2 + 1, victim, event);
            case PAUSE, LONG_PAUSE -> {
                cluster.pause(victim);
                yield "node " + victim + " paused";
            }
            case DROP_INBOUND -> {
                cluster.isolate(victim, false, true);
                yield "messages to node " + victim + " dropped";
            }
            case DROP_OUTBOUND -> {
                cluster.isolate(victim, true, false);
                yield "messages from node " + victim + " dropped";
            }
            case ISOLATE -> {
                cluster.isolate(victim, true, true);
                yield "node " + victim + " isolated";
            }
            case ONE_LINK_ONE_WAY -> {
                cluster.setLinkBlocked(victim, peer, true);
                yield "messages from node " + victim + " to node " + peer + " dropped";
            }
            case NOISE -> {
                injectNoise();
                yield "messages randomly dropped, duplicated and delayed";
            }
            case DISK_FULL -> fillDisk(victim, event);
            case SLOW_DISK -> {
                cluster.faults(victim).syncDelayUs(SLOW_SYNC_US);
                yield "slow disk on node " + victim;
            }
            case SWAPPED_DISK -> {
                damage.awaitRepaired();
                cluster.swapDisk(victim);
                yield "node " + victim + " restarted on a temporary empty disk";
            }
            case WIPE -> damage.wipe(victim);
            case STORE_BIT_FLIP, JOURNAL_BIT_FLIP, MANIFEST_BIT_FLIP -> damage.flipBit(event, victim);
            case SLOW_CLOCK -> {
                cluster.faults(victim).clockRatePerMille(SLOW_CLOCK_PER_MILLE);
                cluster.isolate(victim, true, true);
                yield "node " + victim + " isolated, with its clock 10 times slower";
            }
            case CLOCK_JUMP -> {
                int jumpMs = 1 + event.randomBits() % MAX_CLOCK_JUMP_MS;
                cluster.faults(victim).advanceClockMs(jumpMs);
                yield "clock of node " + victim + " advanced by " + jumpMs + " ms";
            }
            case MIGRATION -> layouts == null ? migrateShards(event) : layouts.advance();
            case FIGURE_8 -> figureEight.run(random);
            case MEMBERSHIP -> transientNode.advance(event.killsProcess());
            case PARTITION -> networkFaults.partition(victim, event);
            case FIREWALL -> networkFaults.firewall(victim, event);
            case NO_ROUTE -> networkFaults.noRoute(victim, event);
            case BAD_LINK -> {
                String description = networkFaults.badLink(victim, event);
                writeLargePoints();
                yield description;
            }
        };
    }

    private int selectVictim(FaultEvent event) {
        int leader = client.leaderNodeId();
        return event.targetsLeader() && leader > 0 ? leader : 1 + event.randomBits() % cluster.size();
    }

    /**
     * Cuts power to {@code count} nodes. Syncs are stalled first so that there is unsynced data to lose, and a brief
     * wait gives a faulty node time to acknowledge that data. If there are several victims, the other nodes are
     * isolated so that they have no copy of it.
     */
    private String cutPower(int count, int firstVictim, FaultEvent event) throws IOException {
        List<Integer> victims = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            int node = 1 + (firstVictim - 1 + i) % cluster.size();
            if (i < count) {
                victims.add(node);
            } else if (count > 1) {
                cluster.isolate(node, true, true);
            }
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(100, 300)));
        awaitAcknowledgement(NEXT_WRITE_TIMEOUT); // an isolated node may have been a leader
        victims.forEach(node -> cluster.faults(node).syncDelayUs(STALLED_SYNC_US));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(5, 50)));
        cluster.awaitUnsyncedWrites(firstVictim, NEXT_WRITE_TIMEOUT);
        awaitAcknowledgement(PREMATURE_ACK_TIMEOUT);
        victims.forEach(node -> cluster.processes().kill(node));
        int lostSectors = 0;
        for (int node : victims) {
            lostSectors += cluster.cutPower(node, event.isPartialLoss(), random);
        }
        return lostSectors + " sectors lost" + (event.isPartialLoss() ? " (torn writes)" : "");
    }

    private void awaitAcknowledgement(Duration timeout) {
        long startNs = System.nanoTime();
        while (shared.lastWriteNs() < startNs && System.nanoTime() - startNs < timeout.toNanos()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** Fills the disk and writes large points. Files are preallocated, so small writes might never need a new block. */
    private String fillDisk(int victim, FaultEvent event) throws IOException {
        cluster.fillDisk(victim);
        writeLargePoints();
        if (!event.killsProcess()) {
            return "disk full on node " + victim;
        }
        cluster.processes().kill(victim);
        cluster.start(victim);
        return "disk full on node " + victim + ", node restarted";
    }

    private void writeLargePoints() {
        List<Integer> shards = List.copyOf(shared.ledgerShards());
        for (int i = 0; i < LARGE_POINTS; i++) {
            var _ = largePoints.write(client, shared.newPoint(shards.get(i % shards.size())));
        }
    }

    private void injectNoise() throws IOException {
        if (cluster.hasNetwork()) {
            networkFaults.injectNoise();
        }
        for (int node : cluster.processes().nodeIds()) {
            cluster.faults(node).setMessageFaults(50, 50, 100, 20_000);
        }
    }

    /** Migrates every ledger shard to another group. */
    private String migrateShards(FaultEvent event) {
        ShardTable table = client.shards().table();
        List<Integer> groups = client.groupIds();
        List<String> migrations = new ArrayList<>();
        for (int shard : shared.ledgerShards()) {
            int from = table.groupOf(shard);
            int to = groups.get((groups.indexOf(from) + 1 + event.randomBits() % (groups.size() - 1)) % groups.size());
            try {
                client.shards().move(shard, to);
                migrations.add(shard + " to group " + to);
            } catch (GrapeException e) {
                migrations.add(shard + " rejected with " + e.code());
            }
        }
        return "migration of shards " + String.join(", ", migrations);
    }
}
