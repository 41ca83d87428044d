package io.grape.benchmarks.snapshotinstall;

import io.grape.backup.Backup;
import io.grape.backup.BackupRepository;
import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.report.Report;
import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.testbed.RandomPayload;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/**
 * Measures write latency before, during and after a snapshot is sent to a follower. The follower is kept offline
 * until the other nodes have compacted their logs past its last entry.
 *
 * <p>The follower is either paused and resumed, which isolates the cost of the transfer, or restarted, which includes
 * JVM startup.
 *
 * <p>Two further phases measure operations on the same amount of data: backing up the leader and dropping the
 * collection. Checkpoints run throughout, so every phase includes their cost.
 */
@Command(
        name = "snapshot-install",
        description = "Measures write latency and transfer rate while a follower installs a snapshot.")
public final class SnapshotInstallBenchmark extends ClusterBenchmark {
    private static final int NODES = 3;

    /** Id of the only data group. */
    private static final int GROUP = 1;

    private static final int DIMENSION = 100;
    private static final int WORKLOAD_ID_COUNT = 1_000;
    /** Approximate stored size of a point, excluding its payload. */
    private static final int BYTES_PER_POINT = 500;

    private static final int BATCH_BYTES = 50_000;
    private static final int IN_FLIGHT = 16;

    /** Backlog below which indexing counts as complete. Non-zero because small collections have no graph. */
    private static final int MAX_UNINDEXED_POINTS = 5_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern TRANSFER_STARTED =
            Pattern.compile("(\\S+) INFO +SnapshotReceiver Receiving snapshot: index=(\\d+) .*bytes=(\\d+)");
    private static final Pattern INSTALLED =
            Pattern.compile("(\\S+) INFO +SnapshotReceiver Snapshot installed: index=(\\d+) .*");

    @Option(names = "--size-mib", description = "Amount of data that the follower misses.")
    private int sizeMib = 128;

    @Option(names = "--payload-bytes", description = "Payload size of each 100-dimensional point.")
    private int payloadBytes;

    @Option(names = "--restart", description = "Restart the follower instead of pausing it.")
    private boolean restart;

    @Option(names = "--rate", description = "Writes per second.")
    private int writesPerSecond = 500;

    @Option(names = "--seconds", description = "Duration of the measurements before and after the transfer.")
    private double seconds = 20;

    @Option(names = "--send-mib-per-s", description = "Rate limit for sending snapshots.")
    private int sendMibPerSecond = 64;

    private final Report report = new Report("Snapshot install under traffic");
    private BenchCluster cluster;
    private int leader;

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--size-mib", 4, "--rate", 50, "--seconds", 0.5);
    }

    private int batchPoints() {
        return Math.max(1, BATCH_BYTES / (BYTES_PER_POINT + payloadBytes));
    }

    private int batches() {
        long batchBytes = (long) batchPoints() * (BYTES_PER_POINT + payloadBytes);
        return Math.max(100, (int) (((long) sizeMib << 20) / batchBytes));
    }

    /** Returns a checkpoint interval short enough for each phase to include several checkpoints. */
    private int checkpointEntries() {
        return (int) Math.max(200, Math.min(batches() / 2.0, writesPerSecond * seconds / 3.0));
    }

    @Override
    protected void measure(Path home) throws IOException {
        // With one data group, all the data that the follower misses arrives in a single snapshot.
        try (BenchCluster started = BenchCluster.ofNodes(NODES)
                .set("groups", 1)
                .yaml("checkpoint: {entries: " + checkpointEntries() + ", trailing-entries: 50, send-mib-per-s: "
                        + sendMibPerSecond + "}")
                .start(home)) {
            cluster = started;
            BenchCollection points = cluster.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
            Load writes = points.overwrites(writesPerSecond, WORKLOAD_ID_COUNT);
            measureInstall(points, writes);
            measurePhase("while a backup is taken", writes, () -> backUp(home.resolve("backup")));

            // The files of the dropped collection are deleted after the next checkpoint, within the phase.
            BenchCollection others = cluster.createCollection("others", DIMENSION, Metric.EUCLIDEAN);
            others.write(0, 0).join();
            measurePhase("while the points are dropped", others.overwrites(writesPerSecond, WORKLOAD_ID_COUNT), () -> {
                cluster.client().dropCollection("points");
                BenchCluster.pause(seconds);
            });
        }
        report.metadata("nodes", NODES + " processes on this machine, sync policy force")
                .metadata("writes", writesPerSecond + "/s, open loop, one point each")
                .metadata("points", DIMENSION + " dimensions and " + payloadBytes + " bytes of payload, indexed")
                .metadata("checkpoints", "every " + checkpointEntries() + " entries");
        publish(report, "snapshot-install");
    }

    private void measureInstall(BenchCollection points, Load writes) throws IOException {
        fill(points, 20);
        // A follower paused during its warm-up would resume the warm-up during the snapshot transfer.
        cluster.awaitQuiet();
        writes.run(seconds / 2);
        leader = status(1).leaderNodeId();
        int follower = leader % NODES + 1;
        setOnline(follower, false);
        long checkpointIndex = status(leader).lastIndex() + Math.min(2L * checkpointEntries(), batches() / 2);
        fill(points, batches());
        Duration timeout = TIMEOUT.plusSeconds(sizeMib);
        Await.until("a checkpoint beyond the follower's last index", timeout, () -> {
            fill(points, 1);
            return newestCheckpoint(leader) > checkpointIndex;
        });
        Await.until(
                "indexing", timeout, () -> cluster.scrape(leader).sum("grape_unindexed_points") < MAX_UNINDEXED_POINTS);
        writes.run(4); // allow time for log compaction

        // Measure the baseline only now, because the tail latency of cold JVMs would mask the effect of the snapshot.
        double before = measurePhase("before", writes, () -> BenchCluster.pause(seconds));
        setOnline(follower, true);
        String phase = restart ? "during follower restart and install" : "during snapshot install";
        double during = measurePhase(phase, writes, () -> awaitInstalled(follower, timeout));
        double after = measurePhase("after", writes, () -> BenchCluster.pause(seconds));
        Transfer transfer = Objects.requireNonNull(findTransfer(follower));
        report.metadata(
                        "snapshot",
                        format(transfer.mib()) + " MiB in " + format(transfer.seconds()) + " s, limit "
                                + sendMibPerSecond + " MiB/s")
                .metadata("install", format(transfer.mib() / transfer.seconds()) + " MiB/s")
                .metadata("p99 during / before", format(during / before))
                .metadata("p99 after / before", format(after / before));
    }

    /** Measures writes while an action runs, and returns their p99 latency in milliseconds. */
    private double measurePhase(String name, Load writes, Runnable action) {
        long firstCheckpoint = newestCheckpoint(leader);
        try (BackgroundTask<Outcome> writing = writes.start()) {
            action.run();
            Outcome result = writing.finish();
            long checkpoints = (newestCheckpoint(leader) - firstCheckpoint) / checkpointEntries();
            result.addLatencies(report.row(name).higher("writes/s", 0, result.responsesPerSecond()))
                    .lower("not acknowledged", 0, (double) result.failed())
                    .info("checkpoints", 0, (double) checkpoints)
                    .info("seconds", 1, result.seconds());
            return result.percentileMs(99);
        }
    }

    private void backUp(Path target) {
        try (BackupRepository repository = BackupRepository.open(target.toString(), null);
                GrapeClient reader =
                        GrapeClient.connect(cluster.processes().clientConfig().build())) {
            Backup.to(repository).full(true).run(reader);
        }
    }

    private void setOnline(int node, boolean isOnline) throws IOException {
        LocalCluster processes = cluster.processes();
        if (!restart) {
            Subprocess.run("kill", isOnline ? "-CONT" : "-STOP", Long.toString(processes.pid(node)));
        } else if (isOnline) {
            processes.start(node);
        } else {
            processes.stop(node, TIMEOUT);
        }
    }

    private static String format(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    private NodeStatus status(int node) {
        return cluster.client().node(node).statusAsync(GROUP).join();
    }

    private void awaitInstalled(int follower, Duration timeout) {
        Await.until("node " + follower + " to install a snapshot", timeout, () -> {
            BenchCluster.pause(0.1);
            return findTransfer(follower) != null;
        });
    }

    private record Transfer(double mib, double seconds) {}

    /**
     * Returns the data group's snapshot transfer, or null if it is not yet installed. Metadata group snapshots are
     * excluded by size.
     */
    private @Nullable Transfer findTransfer(int follower) {
        double mib = 0;
        String index = "";
        OffsetDateTime startTime = OffsetDateTime.MIN;
        for (String line : cluster.logged(follower, "SnapshotReceiver")) {
            Matcher started = TRANSFER_STARTED.matcher(line);
            Matcher installed = INSTALLED.matcher(line);
            if (started.matches() && Long.parseLong(started.group(3)) >> 20 >= sizeMib / 2) {
                startTime = OffsetDateTime.parse(started.group(1));
                index = started.group(2);
                mib = Long.parseLong(started.group(3)) / (double) (1 << 20);
            } else if (installed.matches() && installed.group(2).equals(index)) {
                Duration elapsed = Duration.between(startTime, OffsetDateTime.parse(installed.group(1)));
                return new Transfer(mib, elapsed.toMillis() / 1e3);
            }
        }
        return null;
    }

    /** Writes batches of points whose ids follow those of the measured writes. Each batch is one log entry. */
    private void fill(BenchCollection points, int batches) {
        ObjectNode payload = payloadBytes == 0
                ? Payloads.empty()
                : Payloads.parse(RandomPayload.ofLength(payloadBytes, new Random(1)));
        Load load = Load.closed(IN_FLIGHT, batch -> {
            long firstId = WORKLOAD_ID_COUNT + batch * batchPoints();
            return points.api()
                    .upsertAsync(LongStream.range(firstId, firstId + batchPoints())
                            .mapToObj(
                                    id -> Point.of(id, points.randomVector(id)).payload(payload))
                            .toList());
        });
        load.runRequests(batches).requireSuccess();
    }

    /** Returns the index of the data group's latest checkpoint on a node, or 0 if there is none. */
    private long newestCheckpoint(int node) {
        Path checkpoints =
                cluster.processes().dataDirectory(node).resolve("checkpoints").resolve(Integer.toString(GROUP));
        try (Stream<Path> files = Files.walk(checkpoints)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".checkpoint"))
                    .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('.'))))
                    .max()
                    .orElse(0);
        } catch (IOException | UncheckedIOException ex) {
            return 0; // a file was replaced during the listing; the caller retries
        }
    }
}
