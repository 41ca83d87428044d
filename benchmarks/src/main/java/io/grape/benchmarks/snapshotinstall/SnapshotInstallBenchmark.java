package io.grape.benchmarks.snapshotinstall;

import io.grape.backup.BackupRepository;
import io.grape.backup.BackupWriter;
import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Config;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.client.PointBatch;
import io.grape.client.WriteResult;
import io.grape.model.schema.Metric;
import io.grape.testbed.RandomPayload;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
public final class SnapshotInstallBenchmark {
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
    private static final List<Column> COLUMNS = List.of(
            Column.higherIsBetter("writes/s", 0),
            Column.lowerIsBetter("p50 ms", 2),
            Column.lowerIsBetter("p99 ms", 2),
            Column.lowerIsBetter("p99.9 ms", 2),
            Column.lowerIsBetter("max ms", 1),
            Column.lowerIsBetter("not acknowledged", 0),
            new Column("checkpoints", 0),
            new Column("seconds", 1));

    private final BenchCluster bench;
    private final LocalCluster cluster;
    private final GrapeClient client;
    private final Settings settings;

    /**
     * Benchmark parameters.
     *
     * @param sizeMib amount of data written while the follower is offline
     * @param payloadBytes payload size of each of those points
     * @param restart whether to restart the follower instead of pausing it
     * @param writesPerSecond rate of the measured writes
     * @param seconds duration of the phases before and after the transfer
     * @param sendMibPerSecond the leader's rate limit for sending snapshots
     */
    public record Settings(
            int sizeMib, int payloadBytes, boolean restart, int writesPerSecond, double seconds, int sendMibPerSecond) {
        int batchPoints() {
            return Math.max(1, BATCH_BYTES / (BYTES_PER_POINT + payloadBytes));
        }

        int batches() {
            long batchBytes = (long) batchPoints() * (BYTES_PER_POINT + payloadBytes);
            return Math.max(100, (int) (((long) sizeMib << 20) / batchBytes));
        }

        /** Returns a checkpoint interval short enough for each phase to include several checkpoints. */
        int checkpointEntries() {
            return (int) Math.max(200, Math.min(batches() / 2.0, writesPerSecond * seconds / 3.0));
        }
    }

    private SnapshotInstallBenchmark(BenchCluster bench, GrapeClient client, Settings settings) {
        this.bench = bench;
        this.cluster = bench.processes();
        this.client = client;
        this.settings = settings;
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; files created in it are deleted afterwards
     * @throws IOException if a process or the disk fails
     */
    public static Report run(Path directory, Settings settings) throws IOException {
        Path workDir = directory.toAbsolutePath().resolve("install");
        // With one data group, all the data that the follower misses arrives in a single snapshot.
        Config spec = Config.THREE_NODES
                .withGroups(1)
                .withYaml("checkpoint:\n  entries: " + settings.checkpointEntries()
                        + "\n  trailing-entries: 50\n  send-mib-per-s: " + settings.sendMibPerSecond() + "\n");
        try (BenchCluster cluster = BenchCluster.start(workDir, spec);
                GrapeClient client = cluster.connect(TIMEOUT)) {
            return new SnapshotInstallBenchmark(cluster, client, settings).measure(workDir);
        } finally {
            Directories.deleteRecursively(workDir);
        }
    }

    private Report measure(Path workDir) throws IOException {
        CollectionInfo collection = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
        write(collection, 0, 20);

        OpenLoop writes = writeLoad(collection);
        bench.processes().awaitGateways(BenchCluster.TIMEOUT);
        // A follower paused during its warm-up would resume the warm-up during the snapshot transfer.
        bench.awaitWarmUp();
        writes.runUntil(after(settings.seconds() / 2));

        int leader = status(1).leaderNodeId();
        int follower = leader % NODES + 1;
        suspendFollower(follower);
        long suspendIndex = status(leader).lastIndex();
        write(collection, 1, settings.batches());
        long compactedIndex = suspendIndex + 2L * settings.checkpointEntries();
        Await.until("a checkpoint beyond the follower's last index", TIMEOUT, () -> {
            write(collection, 0, 1);
            return newestCheckpoint(leader) > Math.min(compactedIndex, suspendIndex + settings.batches() / 2);
        });
        awaitIndexed(leader);
        writes.runUntil(after(4)); // allow time for log compaction

        // Measure the baseline only now, because the tail latency of cold JVMs would mask the effect of the snapshot.
        Report report = new Report("Snapshot install under traffic", COLUMNS);
        Outcome before = measurePhase(report, "before", leader, () -> writes.runUntil(after(settings.seconds())));
        resumeFollower(follower);
        Outcome during = measurePhase(
                report,
                settings.restart() ? "during follower restart and install" : "during snapshot install",
                leader,
                () -> writes.runUntil(installed(follower)));
        Outcome later = measurePhase(report, "after", leader, () -> writes.runUntil(after(settings.seconds())));

        Transfer transfer = Objects.requireNonNull(findTransfer(follower));
        measureBackup(report, writes, leader, workDir.resolve("backup"));
        measureDrop(report, collection, leader);
        return report.metadata(MachineInfo.describe(workDir))
                .metadata("nodes", NODES + " processes on this machine, sync policy force")
                .metadata(
                        "writes",
                        settings.writesPerSecond() + "/s, open loop, one point with " + DIMENSION + " dimensions each")
                .metadata(
                        "points",
                        DIMENSION + " dimensions and " + settings.payloadBytes() + " bytes of payload, all indexed"
                                + " before the follower rejoins")
                .metadata("checkpoints", "every " + settings.checkpointEntries() + " entries")
                .metadata(
                        "snapshot",
                        format(transfer.mib(), "MiB") + " in " + format(transfer.seconds(), "s") + ", limit "
                                + settings.sendMibPerSecond() + " MiB/s")
                .metadata("install", format(transfer.mib() / transfer.seconds(), "MiB/s"))
                .metadata("p99 during / before", format(during.percentileMs(99) / before.percentileMs(99), ""))
                .metadata("p99 after / before", format(later.percentileMs(99) / before.percentileMs(99), ""));
    }

    /** Measures writes while a backup is written to the disk that the nodes use. */
    private void measureBackup(Report report, OpenLoop writes, int leader, Path target) {
        CompletableFuture<?> backup = CompletableFuture.runAsync(() -> {
            try (BackupRepository repository = BackupRepository.open(target.toString(), null);
                    GrapeClient reader =
                            GrapeClient.connect(cluster.clientConfig().build())) {
                BackupWriter.create(reader, repository, true);
            }
        });
        measurePhase(report, "while a backup is taken", leader, () -> writes.runUntil(backup::isDone));
        backup.join();
    }

    /**
     * Measures writes to another collection while this one is dropped. Its files are deleted after the next
     * checkpoint, within the phase.
     */
    private void measureDrop(Report report, CollectionInfo collection, int leader) {
        CollectionInfo other = client.createCollection("others", DIMENSION, Metric.EUCLIDEAN);
        write(other, 0, 1);
        CompletableFuture<?> dropped = CompletableFuture.runAsync(() -> client.dropCollection(collection.name()));
        measurePhase(
                report,
                "while the points are dropped",
                leader,
                () -> writeLoad(other).run(settings.seconds()));
        dropped.join();
    }

    /** Returns a workload that overwrites a small set of points, so that the dataset does not grow. */
    private OpenLoop writeLoad(CollectionInfo collection) {
        float[] vector = new float[DIMENSION];
        return new OpenLoop(settings.writesPerSecond(), number -> {
            vector[0] = number;
            return client.upsertAsync(collection, new PointBatch(DIMENSION).add(number % WORKLOAD_ID_COUNT, vector));
        });
    }

    private void suspendFollower(int follower) throws IOException {
        if (settings.restart()) {
            cluster.stop(follower, TIMEOUT);
        } else {
            bench.signal(follower, "STOP");
        }
    }

    private void resumeFollower(int follower) throws IOException {
        if (settings.restart()) {
            cluster.start(follower);
        } else {
            bench.signal(follower, "CONT");
        }
    }

    /** Waits for indexing to finish, so that its CPU usage does not distort the measurement. */
    private void awaitIndexed(int leader) {
        Await.until("indexing of " + settings.sizeMib() + " MiB", scaledTimeout(), () -> {
            try {
                return bench.scrape(leader).sum("grape_unindexed_points") < MAX_UNINDEXED_POINTS;
            } catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        });
    }

    private Duration scaledTimeout() {
        return TIMEOUT.plusSeconds(settings.sizeMib());
    }

    private static String format(double value, String unit) {
        return Double.isNaN(value)
                ? "-"
                : String.format(Locale.ROOT, "%.2f %s", value, unit).trim();
    }

    private interface Phase {
        Outcome run();
    }

    private Outcome measurePhase(Report report, String name, int leader, Phase phase) {
        long first = newestCheckpoint(leader);
        Outcome result = phase.run();
        report.addRow(
                name,
                result.responsesPerSecond(),
                result.percentileMs(50),
                result.percentileMs(99),
                result.percentileMs(99.9),
                result.percentileMs(100),
                (double) result.failed(),
                Math.floor((double) (newestCheckpoint(leader) - first) / settings.checkpointEntries()),
                result.seconds());
        return result;
    }

    private NodeStatus status(int node) {
        return client.node(node).statusAsync(GROUP).join();
    }

    private static BooleanSupplier after(double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
        return () -> System.nanoTime() - endNs > 0;
    }

    /** Returns a condition that polls the follower's log file every 100 ms until the snapshot is installed. */
    private BooleanSupplier installed(int follower) {
        long deadlineNs = System.nanoTime() + scaledTimeout().toNanos();
        return new BooleanSupplier() {
            private long nextPollNs = System.nanoTime();
            private boolean seen;

            @Override
            public boolean getAsBoolean() {
                long nowNs = System.nanoTime();
                if (!seen && nowNs - nextPollNs > 0) {
                    nextPollNs = nowNs + 100_000_000;
                    seen = findTransfer(follower) != null;
                    if (nowNs - deadlineNs > 0) {
                        throw new IllegalStateException(
                                "timed out waiting for node " + follower + " to install a snapshot; see its log");
                    }
                }
                return seen;
            }
        };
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
        for (String line : bench.readLog(follower)) {
            Matcher started = TRANSFER_STARTED.matcher(line);
            Matcher installed = INSTALLED.matcher(line);
            if (started.matches() && Long.parseLong(started.group(3)) >> 20 >= settings.sizeMib() / 2) {
                startTime = OffsetDateTime.parse(started.group(1));
                index = started.group(2);
                mib = Long.parseLong(started.group(3)) / (double) (1 << 20);
            } else if (installed.matches() && installed.group(2).equals(index)) {
                double seconds = Duration.between(startTime, OffsetDateTime.parse(installed.group(1)))
                                .toMillis()
                        / 1e3;
                return new Transfer(mib, seconds);
            }
        }
        return null;
    }

    private void write(CollectionInfo collection, int round, int batches) {
        Random random = new Random(round);
        List<CompletableFuture<WriteResult>> responses = new ArrayList<>();
        float[] vector = new float[DIMENSION];
        byte[] payload = RandomPayload.ofLength(settings.payloadBytes(), random);
        for (int batch = 0; batch < batches; batch++) {
            PointBatch points = new PointBatch(DIMENSION);
            for (int i = 0; i < settings.batchPoints(); i++) {
                for (int component = 0; component < DIMENSION; component++) {
                    vector[component] = random.nextFloat();
                }
                points.add(
                        ((long) round << 32) + 1_000_000 + (long) batch * settings.batchPoints() + i, vector, payload);
            }
            responses.add(client.upsertAsync(collection, points));
            if (responses.size() == IN_FLIGHT || batch == batches - 1) {
                responses.forEach(CompletableFuture::join);
                responses.clear();
            }
        }
    }

    /** Returns the index of the data group's latest checkpoint on a node, or 0 if there is none. */
    private long newestCheckpoint(int node) {
        Path checkpoints = cluster.dataDirectory(node).resolve("checkpoints").resolve(Integer.toString(GROUP));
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
