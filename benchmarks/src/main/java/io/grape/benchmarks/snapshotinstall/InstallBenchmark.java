package io.grape.benchmarks.snapshotinstall;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Wanted;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.client.PointBatch;
import io.grape.client.WriteResult;
import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.Metric;
import io.grape.store.checkpoint.CheckpointCopy;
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
 * A follower is gone, points are written until the others' logs begin after its last entry, and it comes back: it needs a snapshot.
 * Writes arrive on a schedule before, while it is sent and after.
 *
 * <p>The follower's process is paused and goes on, so that what is measured is data in flight; or it is stopped and started, so that the
 * start of a JVM is part of it.
 *
 * <p>Two more things that move as many bytes follow: a backup of the leader, and the drop of the collection.
 *
 * <p>Checkpoints are taken all the time, so what taking one costs is part of every row.
 */
public final class InstallBenchmark {
    private static final int NODES = 3;

    /** The only group of points. */
    private static final int GROUP = 1;

    private static final int DIMENSION = 100;
    private static final int ARRIVING_IDS = 1_000;
    /** What a point takes in a store besides its payload. */
    private static final int BYTES_A_POINT = 500;

    private static final int BATCH_BYTES = 50_000;
    private static final int IN_FLIGHT = 16;

    /** Points that no graph holds yet; a small collection never has one. */
    private static final int HARDLY_ANY = 5_000;

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Pattern ARRIVING =
            Pattern.compile("(\\S+) INFO +SnapshotReceiver snapshot arriving index=(\\d+) .*bytes=(\\d+)");
    private static final Pattern INSTALLED =
            Pattern.compile("(\\S+) INFO +SnapshotReceiver snapshot installed index=(\\d+) .*");
    private static final List<Column> COLUMNS = List.of(
            Column.higher("writes/s", 0),
            Column.lower("p50 ms", 2),
            Column.lower("p99 ms", 2),
            Column.lower("p99.9 ms", 2),
            Column.lower("max ms", 1),
            Column.lower("not acknowledged", 0),
            new Column("checkpoints", 0),
            new Column("seconds", 1));

    private final BenchCluster bench;
    private final LocalCluster cluster;
    private final GrapeClient client;
    private final Settings settings;

    /**
     * How large and how long.
     *
     * @param sizeMib         of the points that the follower misses
     * @param payloadBytes    of each of these points, besides its vector
     * @param restart         whether the follower is stopped and started, not paused
     * @param perSecond       writes that arrive
     * @param seconds         of the rows before and after
     * @param sendMibPerSecond most that a leader sends of a snapshot
     */
    public record Settings(
            int sizeMib, int payloadBytes, boolean restart, int perSecond, double seconds, int sendMibPerSecond) {
        int batchPoints() {
            return Math.max(1, BATCH_BYTES / (BYTES_A_POINT + payloadBytes));
        }

        int batches() {
            long batchBytes = (long) batchPoints() * (BYTES_A_POINT + payloadBytes);
            return Math.max(100, (int) (((long) sizeMib << 20) / batchBytes));
        }

        /** A checkpoint often enough that some are taken in each row. */
        int checkpointEntries() {
            return (int) Math.max(200, Math.min(batches() / 2.0, perSecond * seconds / 3.0));
        }
    }

    private InstallBenchmark(BenchCluster bench, GrapeClient client, Settings settings) {
        this.bench = bench;
        this.cluster = bench.processes();
        this.client = client;
        this.settings = settings;
    }

    /**
     * Runs it.
     *
     * @param directory on the disk to measure; what is made there is removed
     * @throws IOException if a process or the disk fails
     */
    public static Report run(Path directory, Settings settings) throws IOException {
        Path home = directory.toAbsolutePath().resolve("install");
        // One data group: all that the follower misses comes as one snapshot.
        Wanted wanted = Wanted.THREE
                .withGroups(1)
                .withYaml("checkpoint:\n  entries: " + settings.checkpointEntries()
                        + "\n  trailing-entries: 50\n  send-mib-per-s: " + settings.sendMibPerSecond() + "\n");
        try (BenchCluster cluster = BenchCluster.start(home, wanted);
                GrapeClient client = cluster.connect(PATIENCE)) {
            return new InstallBenchmark(cluster, client, settings).measure(home);
        } finally {
            Directories.remove(home);
        }
    }

    private Report measure(Path home) throws IOException {
        CollectionInfo collection = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
        write(collection, 0, 20);

        OpenLoop arrivals = arrivals(collection);
        // A follower that is paused in the middle of its warm-up would go on with it beside the snapshot.
        bench.awaitWarm();
        arrivals.until(after(settings.seconds() / 2));

        int leader = status(1).leaderNodeId();
        int follower = leader % NODES + 1;
        leave(follower);
        long stoppedAt = status(leader).lastIndex();
        write(collection, 1, settings.batches());
        long goneAfter = stoppedAt + 2L * settings.checkpointEntries();
        Await.until("a checkpoint past the follower", PATIENCE, () -> {
            write(collection, 0, 1);
            return newestCheckpoint(leader) > Math.min(goneAfter, stoppedAt + settings.batches() / 2);
        });
        awaitLinked(leader);
        arrivals.until(after(4)); // the log is compacted behind it

        // Only now: young JVMs have a tail of their own, beside which anything would look flat.
        Report report = new Report("Snapshot install under traffic", COLUMNS);
        Outcome before = row(report, "before", leader, () -> arrivals.until(after(settings.seconds())));
        comeBack(follower);
        Outcome during = row(
                report,
                settings.restart() ? "while a follower starts and takes it" : "while a follower takes it",
                leader,
                () -> arrivals.until(installed(follower)));
        Outcome later = row(report, "after", leader, () -> arrivals.until(after(settings.seconds())));

        Transfer transfer = Objects.requireNonNull(transfer(follower));
        backUp(report, arrivals, leader, home.resolve("backup"));
        drop(report, collection, leader);
        return report.facts(Machine.describe(home))
                .fact("nodes", NODES + " processes on this machine, policy force")
                .fact("writes", settings.perSecond() + "/s, open loop, one point of " + DIMENSION + " components each")
                .fact(
                        "points",
                        DIMENSION + " components and " + settings.payloadBytes() + " bytes of payload, all linked"
                                + " before the follower comes back")
                .fact("checkpoints", "every " + settings.checkpointEntries() + " entries")
                .fact(
                        "snapshot",
                        text(transfer.mib(), "MiB") + " in " + text(transfer.seconds(), "s") + ", limit "
                                + settings.sendMibPerSecond() + " MiB/s")
                .fact(
                        "install",
                        text(transfer.mib() / transfer.seconds(), "MiB/s"))
                .fact("p99 during / before", text(during.millis(99) / before.millis(99), ""))
                .fact("p99 after / before", text(later.millis(99) / before.millis(99), ""));
    }

    /** Copies the leader's checkpoint to the disk that the nodes are on. */
    private void backUp(Report report, OpenLoop arrivals, int leader, Path target) {
        CompletableFuture<?> copied =
                CompletableFuture.runAsync(() -> CheckpointCopy.copy(cluster.dataDirectory(leader), target, null, ClusterState::savedTable));
        row(report, "while a backup is taken", leader, () -> arrivals.until(copied::isDone));
        copied.join();
    }

    /** Writes go to another collection. The files of this one are deleted behind the next checkpoint, of which the row has several. */
    private void drop(Report report, CollectionInfo collection, int leader) {
        CollectionInfo other = client.createCollection("others", DIMENSION, Metric.EUCLIDEAN);
        write(other, 0, 1);
        CompletableFuture<?> dropped = CompletableFuture.runAsync(() -> client.dropCollection(collection.name()));
        row(
                report,
                "while the points are dropped",
                leader,
                () -> arrivals(other).run(settings.seconds()));
        dropped.join();
    }

    /** Writes of a few points over and over, so that this traffic does not make the data grow. */
    private OpenLoop arrivals(CollectionInfo collection) {
        float[] vector = new float[DIMENSION];
        return new OpenLoop(settings.perSecond(), number -> {
            vector[0] = number;
            return client.upsertAsync(collection, new PointBatch(DIMENSION).add(number % ARRIVING_IDS, vector));
        });
    }

    private void leave(int follower) throws IOException {
        if (settings.restart()) {
            cluster.stop(follower, PATIENCE);
        } else {
            bench.signal(follower, "STOP");
        }
    }

    private void comeBack(int follower) throws IOException {
        if (settings.restart()) {
            cluster.start(follower);
        } else {
            bench.signal(follower, "CONT");
        }
    }

    /** Waits until the graphs hold every point: to build them takes both processors, which is not what is measured. */
    private void awaitLinked(int leader) {
        Await.until("graphs of " + settings.sizeMib() + " MiB", patience(), () -> {
            try {
                return bench.scrape(leader).sum("grape_index_tail_points") < HARDLY_ANY;
            } catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        });
    }

    private Duration patience() {
        return PATIENCE.plusSeconds(settings.sizeMib());
    }

    private static String text(double figure, String unit) {
        return Double.isNaN(figure)
                ? "-"
                : String.format(Locale.ROOT, "%.2f %s", figure, unit).trim();
    }

    private interface Stretch {
        Outcome run();
    }

    private Outcome row(Report report, String name, int leader, Stretch stretch) {
        long first = newestCheckpoint(leader);
        Outcome outcome = stretch.run();
        report.row(
                name,
                outcome.perSecond(),
                outcome.millis(50),
                outcome.millis(99),
                outcome.millis(99.9),
                outcome.millis(100),
                (double) outcome.failed(),
                Math.floor((double) (newestCheckpoint(leader) - first) / settings.checkpointEntries()),
                outcome.seconds());
        return outcome;
    }

    private NodeStatus status(int node) {
        return client.node(node).statusAsync(GROUP).join();
    }

    private static BooleanSupplier after(double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
        return () -> System.nanoTime() - endNs > 0;
    }

    /** Looks into the follower's log ten times a second. */
    private BooleanSupplier installed(int follower) {
        long giveUpNs = System.nanoTime() + patience().toNanos();
        return new BooleanSupplier() {
            private long nextNs = System.nanoTime();
            private boolean seen;

            @Override
            public boolean getAsBoolean() {
                long nowNs = System.nanoTime();
                if (!seen && nowNs - nextNs > 0) {
                    nextNs = nowNs + 100_000_000;
                    seen = transfer(follower) != null;
                    if (nowNs - giveUpNs > 0) {
                        throw new IllegalStateException("node " + follower + " took no snapshot; see its log");
                    }
                }
                return seen;
            }
        };
    }

    private record Transfer(double mib, double seconds) {}

    /** Returns the snapshot that brought the points, or null while it is not installed; group 0 may get one, too. */
    private @Nullable Transfer transfer(int follower) {
        double mib = 0;
        String index = "";
        OffsetDateTime begun = OffsetDateTime.MIN;
        for (String line : bench.logOf(follower)) {
            Matcher arriving = ARRIVING.matcher(line);
            Matcher installed = INSTALLED.matcher(line);
            if (arriving.matches() && Long.parseLong(arriving.group(3)) >> 20 >= settings.sizeMib() / 2) {
                begun = OffsetDateTime.parse(arriving.group(1));
                index = arriving.group(2);
                mib = Long.parseLong(arriving.group(3)) / (double) (1 << 20);
            } else if (installed.matches() && installed.group(2).equals(index)) {
                double seconds = Duration.between(begun, OffsetDateTime.parse(installed.group(1)))
                                .toMillis()
                        / 1e3;
                return new Transfer(mib, seconds);
            }
        }
        return null;
    }

    private void write(CollectionInfo collection, int round, int batches) {
        Random random = new Random(round);
        List<CompletableFuture<WriteResult>> answers = new ArrayList<>();
        float[] vector = new float[DIMENSION];
        byte[] payload = new byte[settings.payloadBytes()];
        for (int batch = 0; batch < batches; batch++) {
            PointBatch points = new PointBatch(DIMENSION);
            for (int i = 0; i < settings.batchPoints(); i++) {
                for (int component = 0; component < DIMENSION; component++) {
                    vector[component] = random.nextFloat();
                }
                random.nextBytes(payload);
                points.add(
                        ((long) round << 32) + 1_000_000 + (long) batch * settings.batchPoints() + i, vector, payload);
            }
            answers.add(client.upsertAsync(collection, points));
            if (answers.size() == IN_FLIGHT || batch == batches - 1) {
                answers.forEach(CompletableFuture::join);
                answers.clear();
            }
        }
    }

    /** Index of the newest checkpoint of the group at a node, 0 if there is none. */
    private long newestCheckpoint(int node) {
        Path checkpoints = cluster.dataDirectory(node).resolve("checkpoints").resolve(Integer.toString(GROUP));
        try (Stream<Path> files = Files.walk(checkpoints)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".checkpoint"))
                    .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('.'))))
                    .max()
                    .orElse(0);
        } catch (IOException | UncheckedIOException ex) {
            return 0; // a file that was replaced while it was looked at; the caller asks again
        }
    }
}
