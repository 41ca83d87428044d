package io.grape.chaos;

import io.grape.chaos.FaultEvent.Kind;
import io.grape.cli.demo.ClusterMonitor;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Destroys data on one node at a time, and requires the cluster to repair it without an operator. Each fault first waits
 * for earlier repairs, because damage to a majority is not repaired automatically. Methods throw {@link GrapeException}
 * with {@code TIMED_OUT} if damage is not detected or not repaired. Not thread-safe.
 */
final class DiskDamage {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int METADATA_GROUP = 0;

    private final FaultyCluster cluster;
    private final GrapeClient client;
    private final ClusterMonitor monitor;
    private final int collectionId;
    private final RandomGenerator random;
    /** By node, the numbers of the log lines between a bit flip and its repair. */
    private final Map<Integer, BitSet> repairLines = new HashMap<>();

    private long waitedNs;
    private int wipes;
    private int flips;
    private int detectedFlips;

    private interface Check {
        /** Returns what is still wrong, if anything. */
        Optional<String> problem() throws IOException;
    }

    DiskDamage(FaultyCluster cluster, GrapeClient client, int collectionId, RandomGenerator random) {
        this.cluster = cluster;
        this.client = client;
        this.monitor = new ClusterMonitor(cluster.processes(), client);
        this.collectionId = collectionId;
        this.random = random;
    }

    /** Restarts a node on an empty disk. The repair overlaps with later faults. */
    String wipe(int node) throws IOException {
        awaitRepaired();
        cluster.wipeDisk(node);
        wipes++;
        return "disk of node " + node + " wiped";
    }

    /** Flips a bit and waits for the repair, so that the log check can reject any later report of corruption. */
    String flipBit(FaultEvent event, int node) throws IOException {
        awaitRepaired();
        Path data = cluster.processes().dataDirectory(node);
        int firstLine = readLog(node).size();
        Kind kind = event.kind();
        // A restart discards the rows after the checkpoint, and any damage to them. A running node would
        // replace a manifest before its scrub reads it.
        boolean isRunning = kind == Kind.STORE_BIT_FLIP || (kind == Kind.JOURNAL_BIT_FLIP && !event.killsProcess());
        if (isRunning) {
            cluster.pause(node);
        } else {
            cluster.processes().kill(node);
        }
        Optional<BitFlip> flip = switch (kind) {
            case STORE_BIT_FLIP -> BitFlip.inStore(data, collectionId, random);
            case JOURNAL_BIT_FLIP -> BitFlip.inJournal(data, random);
            default -> BitFlip.inManifest(data, random);
        };
        cluster.resume(node);
        if (flip.isEmpty()) {
            return "node " + node + " has no data yet for " + kind;
        }
        flips++;
        Path file = flip.get().file();
        String description = "bit flipped on " + (isRunning ? "running" : "stopped") + " node " + node + " in byte "
                + flip.get().offset() + " of " + data.relativize(file);
        try {
            // A running node may replace the file before anything reads the damaged byte.
            await(() -> isDetected(node, firstLine) || (isRunning && !flip.get().isPresent())
                    ? Optional.empty()
                    : Optional.of(description + " is not detected"));
            // A discarded store stays on disk until a later checkpoint.
            await(() -> kind != Kind.STORE_BIT_FLIP && flip.get().isPresent()
                    ? Optional.of(description + " is still on disk")
                    : Optional.empty());
            await(() -> unrepaired().map(problem -> description + ": " + problem));
        } finally {
            repairLines
                    .computeIfAbsent(node, _ -> new BitSet())
                    .set(firstLine, readLog(node).size());
        }
        detectedFlips += isDetected(node, firstLine) ? 1 : 0;
        return description;
    }

    private boolean isDetected(int node, int firstLine) throws IOException {
        return readLog(node).stream().skip(firstLine).anyMatch(NodeLogChecker::reportsCorruption);
    }

    private List<String> readLog(int node) throws IOException {
        return Files.readAllLines(cluster.processes().log(node));
    }

    /** Returns a node's log without the reports of injected corruption. */
    List<String> logWithoutInjectedCorruption(int node) throws IOException {
        List<String> lines = readLog(node);
        BitSet excused = repairLines.getOrDefault(node, new BitSet());
        return IntStream.range(0, lines.size())
                .filter(i -> !excused.get(i) || !NodeLogChecker.reportsCorruption(lines.get(i)))
                .mapToObj(lines::get)
                .toList();
    }

    /** Waits until every planned replica is an intact voter that follows a leader. */
    void awaitRepaired() throws IOException {
        await(this::unrepaired);
    }

    private Optional<String> unrepaired() {
        try {
            ReplicaPlacement placement = client.admin().placement();
            List<String> problems = new ArrayList<>();
            checkReplicas(METADATA_GROUP, placement.metadata(), problems);
            placement.groups().stream()
                    .filter(group -> group.shards() > 0)
                    .forEach(group -> checkReplicas(group.groupId(), group.replicas(), problems));
            // A repair may have begun while the replicas were queried.
            if (!placement.isSettled() || !client.admin().placement().isSettled()) {
                problems.add("placement is not settled: " + placement);
            }
            return problems.stream().findFirst();
        } catch (GrapeException e) {
            return Optional.of("placement is unavailable: " + e.getMessage());
        }
    }

    private void checkReplicas(int group, List<ReplicaPlacement.Replica> replicas, List<String> problems) {
        for (int i = 0; i < replicas.size() && problems.isEmpty(); i++) {
            int node = replicas.get(i).nodeId();
            Optional<NodeStatus> status = monitor.status(node, group);
            if (status.filter(DiskDamage::isIntact).isEmpty()) {
                problems.add("group " + group + " is not repaired on node " + node + ": " + status);
            }
        }
    }

    private static boolean isIntact(NodeStatus status) {
        return status.isParticipating()
                && !status.isQuarantined()
                && status.leaderNodeId() >= 0
                && status.appliedIndex() > 0;
    }

    private void await(Check check) throws IOException {
        long startNs = System.nanoTime();
        for (Optional<String> problem = check.problem(); problem.isPresent(); problem = check.problem()) {
            if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                throw new GrapeException(ErrorCode.TIMED_OUT, "after " + TIMEOUT.toSeconds() + " s, " + problem.get());
            }
            cluster.processes().startAll();
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        waitedNs += System.nanoTime() - startNs;
    }

    /** Returns the total time spent waiting for detection and repair. */
    long waitedNs() {
        return waitedNs;
    }

    String summary() {
        return wipes + " disks wiped, " + flips + " bits flipped, " + detectedFlips
                + " of them detected before the file was replaced";
    }
}
