package io.grape.benchmarks.scaleout;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Wanted;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.scaleout.Foreground.Seen;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GetResult;
import io.grape.client.GrapeClient;
import io.grape.client.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.shards.ShardTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Scales a cluster from three nodes to five and back under search and write load, killing one node during each
 * transition.
 *
 * <p>This exercises replica moves, group creation and retirement, and shard migration. At the end, the benchmark
 * verifies that every acknowledged point is present.
 */
public final class GrowthBenchmark {
    private static final int FIRST = 3;
    private static final int JOINING = 2;
    private static final int REPLICAS = 3;
    private static final int DIMENSION = 100;
    private static final int READ_AT_ONCE = 500;
    private static final Duration BETWEEN_QUESTIONS = Duration.ofMillis(250);
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final List<Column> COLUMNS = List.of(
            Column.higher("searches/s", 0),
            Column.lower("search p50 ms", 2),
            Column.lower("search p99 ms", 2),
            Column.lower("p99 / before", 2),
            Column.lower("searches not answered", 0),
            Column.higher("writes/s", 0),
            Column.lower("write p50 ms", 2),
            Column.lower("write p99 ms", 2),
            Column.lower("write p99 / before", 2),
            Column.lower("writes not acknowledged", 0),
            Column.lower("seconds", 1),
            new Column("CPU steal %", 1));
    private static final List<Column> MOVED = List.of(
            new Column("MiB", 1),
            Column.higher("MiB/s", 1),
            Column.higher("points/s", 0),
            Column.lower("seconds", 1),
            new Column("shards sealed", 0),
            Column.lower("sealed p50 ms", 1),
            Column.lower("sealed p99 ms", 1));

    private final Settings settings;
    private final BenchCluster cluster;
    private final MovedData data;
    private final PrintWriter progress;
    private final Report users;
    private final Report moved;
    private @Nullable Seen before;

    /**
     * Benchmark parameters.
     *
     * @param points number of preloaded points
     * @param shards number of shards; two fifths of them migrate in each direction
     * @param searches searches per second
     * @param writes single-point writes per second
     * @param seconds duration of each steady-state phase
     */
    public record Settings(int points, int shards, int searches, int writes, double seconds) {}

    private GrowthBenchmark(Settings settings, BenchCluster cluster, PrintWriter progress, Path home)
            throws IOException {
        this.settings = settings;
        this.cluster = cluster;
        this.data = new MovedData(cluster);
        this.progress = progress;
        this.users = new Report("Scaling from 3 nodes to 5 and back: client throughput and latency", COLUMNS)
                .facts(Machine.describe(home))
                .fact("nodes", "processes on this machine, sync policy force, " + REPLICAS + " replicas per group")
                .fact("shards", Integer.toString(settings.shards()))
                .fact(
                        "points",
                        settings.points() + " preloaded random vectors, " + DIMENSION + " dimensions, Euclidean")
                .fact(
                        "users",
                        "open loop, latency from the scheduled time; linearizable searches, k 10; single-point writes");
        this.moved = new Report("Scaling from 3 nodes to 5 and back: data transferred", MOVED).facts(Machine.describe(home));
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; deleted afterwards
     * @return the client latency report followed by the data transfer report
     * @throws IOException if a process fails
     */
    public static List<Report> run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path home = Directories.fresh(directory.toAbsolutePath());
        Wanted wanted = Wanted.THREE.withReplicas(REPLICAS).withShards(settings.shards());
        try (BenchCluster cluster = BenchCluster.start(home.resolve("nodes"), wanted)) {
            GrowthBenchmark benchmark = new GrowthBenchmark(settings, cluster, progress, home);
            benchmark.measure();
            return List.of(benchmark.users, benchmark.moved);
        } finally {
            Directories.remove(home);
        }
    }

    private void say(String line) {
        progress.println(line);
        progress.flush();
    }

    private void measure() throws IOException {
        try (GrapeClient client = cluster.connect(Duration.ofMinutes(1));
                GrapeClient operator = cluster.connect(Duration.ofMinutes(1))) {
            CollectionInfo collection = cluster.collection(client, "points", DIMENSION, Metric.EUCLIDEAN);
            Foreground foreground =
                    new Foreground(client, collection, settings.points(), settings.searches(), settings.writes());
            BenchCluster.load(client, collection, settings.points(), foreground::vector);
            cluster.awaitLinked(PATIENCE); // indexing would slow down the baseline phase
            var _ = data.look();
            say("Points loaded; starting the baseline phase");
            stretch(foreground, settings.seconds() / 2); // warm-up
            row("before", stretch(foreground, settings.seconds()));
            change(
                    "3 to 5 nodes",
                    foreground,
                    operator,
                    List.of(
                            new Step("nodes 4 and 5 join", this::join),
                            new Step("node 2 killed during replica moves", this::killTheSecond),
                            new Step("shard rebalance", this::spread)));
            row("5 nodes", stretch(foreground, settings.seconds()));
            change(
                    "5 to 3 nodes",
                    foreground,
                    operator,
                    List.of(
                            new Step("nodes 4 and 5 are drained", this::drain),
                            new Step("node 1 killed during drain", this::killTheFirst),
                            new Step("nodes 4 and 5 leave", this::leave),
                            new Step("shards migrate off retired groups", this::retire)));
            row("after", stretch(foreground, settings.seconds()));
            check(client, collection, foreground);
        }
    }

    private static Seen stretch(Foreground foreground, double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
        return foreground.until(() -> System.nanoTime() - endNs >= 0);
    }

    /** An admin operation that runs concurrently with the client workload. */
    private interface Action {
        void run(GrapeClient operator) throws IOException;
    }

    /** One step of a resize, reported as its own row. */
    private record Step(String name, Action action) {}

    private void change(String name, Foreground foreground, GrapeClient operator, List<Step> steps) throws IOException {
        Seen all = Seen.NOTHING;
        for (Step step : steps) {
            Seen seen = step(step, foreground, operator);
            row(step.name(), seen);
            all = all.plus(seen);
        }
        row(name + ", total", all);
    }

    private Seen step(Step step, Foreground foreground, GrapeClient operator) throws IOException {
        say("Phase: " + step.name());
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        long beginNs = System.nanoTime();
                        step.action().run(operator);
                        double seconds = (System.nanoTime() - beginNs) / 1e9;
                        // Scraping a cold JVM can take seconds. Do it while the workload runs, so that no time goes
                        // unmeasured.
                        moved(step.name(), data.look(), seconds);
                    } catch (IOException | RuntimeException failed) {
                        failure.set(failed);
                    }
                },
                "operator");
        thread.start();
        Seen seen = foreground.until(() -> !thread.isAlive());
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IOException("admin operation failed in step: " + step.name(), failed);
        }
        return seen;
    }

    private void moved(String name, MovedData.Moved sums, double seconds) {
        moved.row(
                name,
                sums.bytes() / (1 << 20),
                sums.bytes() / (1 << 20) / seconds,
                sums.bytes() / (Float.BYTES * DIMENSION) / seconds,
                seconds,
                (double) sums.sealedNs().getTotalCount(),
                sums.sealedMillis(50),
                sums.sealedMillis(99));
    }

    private void join(GrapeClient operator) throws IOException {
        for (int joined = 0; joined < JOINING; joined++) {
            int node = cluster.processes().addJoining();
            operator.admin().addNode(node, cluster.processes().endpoint(node));
            cluster.processes().start(node);
        }
        await(
                operator,
                "node 4 to receive its first replica",
                placement -> !placement.groupsOf(FIRST + 1).isEmpty());
    }

    private void killTheSecond(GrapeClient operator) throws IOException {
        killAndRestart(2);
        await(
                operator,
                "the placement of five groups to converge",
                placement -> serving(placement) == FIRST + JOINING && placement.isSettled());
    }

    private void spread(GrapeClient operator) {
        operator.shards().run();
        Await.until("the shard rebalance to finish", PATIENCE, () -> isDone(operator));
    }

    private void drain(GrapeClient operator) {
        int last = FIRST + JOINING;
        for (int node = last; node > FIRST; node--) {
            operator.admin().drain(node);
        }
        await(
                operator,
                "the first replica to move off node 5",
                placement -> placement.groupsOf(last).size() < REPLICAS);
    }

    private void killTheFirst(GrapeClient operator) throws IOException {
        int last = FIRST + JOINING;
        killAndRestart(1);
        await(
                operator,
                "nodes 4 and 5 to be drained",
                placement -> placement.groupsOf(last).isEmpty()
                        && placement.groupsOf(last - 1).isEmpty()
                        && placement.isSettled());
    }

    private void leave(GrapeClient operator) {
        for (int node = FIRST + JOINING; node > FIRST; node--) {
            int gone = node;
            operator.admin().removeNode(gone);
            await(operator, "node " + gone + " to be removed", placement -> !placement.hasNode(gone));
            cluster.processes().stop(gone, Duration.ofSeconds(30));
        }
    }

    /** Waits until the groups created for the added nodes own no shards. */
    private void retire(GrapeClient operator) {
        Await.until(
                "all shards to migrate back to three groups",
                PATIENCE,
                () -> isDone(operator) && owners(operator) == FIRST);
    }

    private static long owners(GrapeClient operator) {
        ShardTable table = operator.shards().table();
        return IntStream.range(0, table.shardCount())
                .map(table::groupOf)
                .distinct()
                .count();
    }

    private void killAndRestart(int node) throws IOException {
        say("Killing node " + node);
        cluster.processes().kill(node);
        cluster.processes().start(node);
    }

    private static long serving(ReplicaPlacement placement) {
        return placement.groups().stream()
                .filter(group -> group.phase() == ReplicaPlacement.Phase.SERVING)
                .count();
    }

    private static boolean isDone(GrapeClient operator) {
        // Poll slowly, because each status request adds load on the metadata group leader.
        LockSupport.parkNanos(BETWEEN_QUESTIONS.toNanos());
        try {
            return !operator.shards().rebalance().isRunning();
        } catch (GrapeException notNow) {
            return false;
        }
    }

    private static void await(GrapeClient operator, String what, Predicate<ReplicaPlacement> until) {
        Await.until(what, PATIENCE, () -> {
            try {
                return until.test(operator.admin().placement());
            } catch (GrapeException notNow) {
                return false;
            }
        });
    }

    private void row(String name, Seen seen) {
        Outcome searches = seen.searches();
        Outcome writes = seen.writes();
        if (before == null) {
            before = seen;
        }
        say(String.format(
                Locale.ROOT,
                "%s: %.1f s, searches p50 %.0f p99 %.0f ms, writes p50 %.0f p99 %.0f ms",
                name,
                searches.seconds(),
                searches.millis(50),
                searches.millis(99),
                writes.millis(50),
                writes.millis(99)));
        users.row(
                name,
                searches.perSecond(),
                searches.millis(50),
                searches.millis(99),
                searches.millis(99) / before.searches().millis(99),
                (double) searches.failed(),
                writes.perSecond(),
                writes.millis(50),
                writes.millis(99),
                writes.millis(99) / before.writes().millis(99),
                (double) writes.failed(),
                searches.seconds(),
                searches.stolenPercent());
        for (Outcome outcome : List.of(searches, writes)) {
            if (!outcome.failure().isEmpty()) {
                users.fact("first failure, " + name, outcome.failure());
            }
        }
    }

    private void check(GrapeClient client, CollectionInfo collection, Foreground foreground) {
        long[] ids = foreground.acknowledged();
        long absent = 0;
        for (int from = 0; from < ids.length; from += READ_AT_ONCE) {
            long[] some = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + READ_AT_ONCE));
            GetResult got = client.get(collection, some, true, Consistency.LINEARIZABLE);
            for (int i = 0; i < some.length; i++) {
                absent += got.points().get(i).isPresent() ? 0 : 1;
            }
        }
        long points = client.on(collection).count(Consistency.LINEARIZABLE).points();
        users.fact("acknowledged writes lost", absent + " of " + ids.length);
        users.fact(
                "final point count",
                points + "; " + (settings.points() + ids.length) + " acknowledged (unacknowledged writes may also be present)");
        if (absent > 0 || points < settings.points() + ids.length) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT, absent + " acknowledged writes were lost; the collection has " + points + " points");
        }
    }
}
