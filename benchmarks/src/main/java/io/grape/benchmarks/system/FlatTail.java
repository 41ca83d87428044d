package io.grape.benchmarks.system;

import io.grape.benchmarks.cluster.Background;
import io.grape.benchmarks.cluster.Background.Ended;
import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.Baseline;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.LineChart;
import io.grape.benchmarks.report.chart.LineChart.Point;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.SearchResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches that arrive on a schedule while nothing else goes on, while points are loaded, while shards move, and while a node is lost and
 * comes back. The thread that measures searches; what goes on beside it has a thread and a client of its own.
 *
 * <p>Loads and moves come twice: the first time a node runs much of their code uncompiled, and compiles it on the same processors.
 */
final class FlatTail {
    private static final int PACED_POINTS_PER_SECOND = 1_000;
    private static final int VICTIM = 3;
    private static final int MOST_ATTEMPTS = 500;
    private static final int AGAIN_MS = 2;
    private static final int MOST_MISSED = 10_000;
    private static final Duration LINKING = BenchCluster.PATIENCE.multipliedBy(6);
    private static final double[] PERCENTILES = {0, 25, 50, 75, 90, 95, 99, 99.5, 99.9};
    private static final List<Column> COLUMNS = List.of(
            Column.higher("searches/s", 0),
            Column.lower("p50 ms", 2),
            Column.lower("p99 ms", 2),
            Column.lower("p99.9 ms", 2),
            Column.lower("max ms", 1),
            Column.lower("not answered", 0),
            Column.lower("p99 / idle", 2),
            new Column("points written", 0),
            new Column("shards moved", 0),
            Column.lower("searched again", 0),
            new Column("seconds", 1),
            new Column("kept by the host %", 1));

    private final BenchCluster cluster;
    private final GrapeClient client;
    private final CollectionInfo collection;
    private final Corpus corpus;
    private final SystemBenchmark.Settings settings;
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong moved = new AtomicLong();
    private final AtomicLong again = new AtomicLong();
    private final List<LineChart.Series> lines = new ArrayList<>();
    private long nextNumber;
    private @Nullable Baseline idle;

    FlatTail(
            BenchCluster cluster,
            GrapeClient client,
            CollectionInfo collection,
            Corpus corpus,
            SystemBenchmark.Settings settings) {
        this.cluster = cluster;
        this.client = client;
        this.collection = collection;
        this.corpus = corpus;
        this.settings = settings;
        this.nextNumber = corpus.count() + 1L;
    }

    /** Something that goes on beside the searches, until it is told to stop. */
    private interface Beside {
        void run(GrapeClient own, BooleanSupplier stopped);
    }

    Report measure(Path home, PrintWriter progress) throws IOException {
        Report report = new Report(
                        "Flat tail: searches while other things go on, "
                                + corpus.set().name(),
                        COLUMNS)
                .facts(Machine.describe(home))
                .fact(
                        "searches",
                        settings.rate() + "/s, open loop, latency from the intended time, linearizable, k " + Nodes.K)
                .fact(
                        "points",
                        corpus.count() + " of " + corpus.set().dimension() + " components before the first phase")
                .fact(
                        "bar",
                        "p99 at most twice that of the idle phase; the loss of a node is shown beside it and has no bar")
                .fact(
                        "bulk load",
                        "as fast as the cluster takes it; the paced one " + PACED_POINTS_PER_SECOND + " points/s")
                .fact(
                        "phases",
                        "each begins with every point in a graph; but for the recovery, before which " + toMiss()
                                + " points are written that the node missed");
        search(2_000_000_000L, settings.seconds() / 4); // warms up
        phase(report, progress, "idle", null);
        for (String time : List.of("", ", again")) {
            phase(
                    report,
                    progress,
                    "bulk load, paced" + time,
                    (own, stopped) -> load(own, stopped, PACED_POINTS_PER_SECOND));
            phase(report, progress, "bulk load" + time, (own, stopped) -> load(own, stopped, 0));
            phase(report, progress, "rebalance" + time, this::rebalance);
        }
        lose(report, progress);
        report.chart(new LineChart(
                "Searches while other things go on",
                Axis.percentiles(),
                Axis.logarithmic("ms from the intended time"),
                lines));
        return report;
    }

    /** Each begins with complete graphs: what the one before has written would be compared point by point by every search, and linked meanwhile. */
    private void phase(Report report, PrintWriter progress, String name, @Nullable Beside beside) {
        cluster.awaitLinked(LINKING);
        progress.println("phase: " + name);
        progress.flush();
        written.set(0);
        moved.set(0);
        Outcome outcome;
        // If what goes on beside them dies, the searches were alone: that is an error, and no row.
        try (Background _ = Background.run("beside", ended -> beside(beside, ended))) {
            outcome = search(0, settings.seconds());
        }
        row(report, name, outcome);
    }

    private void beside(@Nullable Beside beside, Ended ended) {
        if (beside != null) {
            try (GrapeClient own = cluster.connect()) {
                beside.run(own, ended::isEnded);
            }
        }
    }

    private Outcome search(long first, double seconds) {
        return loop(first).run(seconds);
    }

    private OpenLoop loop(long first) {
        return new OpenLoop(settings.rate(), number -> search(corpus.query(first + number), MOST_ATTEMPTS));
    }

    /** While shards move, answers may not add up; whoever searches then searches again, and the time counts. */
    private CompletableFuture<SearchResult> search(float[] query, int attempts) {
        return client.searchAsync(collection, query, Nodes.K, Consistency.LINEARIZABLE)
                .exceptionallyCompose(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    boolean isMoving = cause instanceof GrapeException refused
                            && (refused.code() == ErrorCode.NOT_OWNER || refused.code() == ErrorCode.MIGRATING);
                    if (!isMoving || attempts == 1) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    again.incrementAndGet();
                    return CompletableFuture.runAsync(
                                    () -> {}, CompletableFuture.delayedExecutor(AGAIN_MS, TimeUnit.MILLISECONDS))
                            .thenCompose(later -> search(query, attempts - 1));
                });
    }

    private void row(Report report, String name, Outcome outcome) {
        double[] figures = Nodes.figures(outcome);
        if (idle == null) {
            idle = new Baseline(figures[2], outcome.stolenPercent()).explainIn(report);
        }
        report.row(
                name,
                figures[0],
                figures[1],
                figures[2],
                figures[3],
                figures[4],
                figures[5],
                idle.ratioOf(figures[2]),
                (double) written.get(),
                (double) moved.get(),
                (double) again.getAndSet(0),
                outcome.seconds(),
                outcome.stolenPercent());
        if (!outcome.failure().isEmpty()) {
            report.fact("first failure, " + name, outcome.failure());
        }
        List<Point> points = new ArrayList<>();
        for (double percentile : PERCENTILES) {
            points.add(new Point(Axis.percentile(percentile), outcome.millis(percentile)));
        }
        lines.add(new LineChart.Series(name, points));
    }

    /** New points, of the same rows; a rate of 0 is as fast as they are taken. */
    private void load(GrapeClient own, BooleanSupplier stopped, int perSecond) {
        long beginNs = System.nanoTime();
        long[] added = {0};
        long taken = Nodes.ingest(own, collection, corpus, nextNumber, () -> {
            added[0]++;
            while (perSecond > 0
                    && !stopped.getAsBoolean()
                    && System.nanoTime() - beginNs < added[0] * TimeUnit.SECONDS.toNanos(1) / perSecond) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
            return stopped.getAsBoolean();
        });
        nextNumber += added[0];
        written.addAndGet(taken);
    }

    /** One shard after the other to the next group, as {@code grape rebalance move} asks for it. */
    private void rebalance(GrapeClient own, BooleanSupplier stopped) {
        List<Integer> groups = own.groupIds();
        for (int shard = 0; !stopped.getAsBoolean(); shard++) {
            ShardTable table = own.shards().table();
            int at = shard % table.shardCount();
            int to = groups.get((groups.indexOf(table.groupOf(at)) + 1) % groups.size());
            try {
                own.shards().move(at, to);
            } catch (GrapeException again) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                continue;
            }
            while (!stopped.getAsBoolean() && own.shards().table().groupOf(at) != to) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
            moved.addAndGet(own.shards().table().groupOf(at) == to ? 1 : 0);
        }
    }

    /** A node is killed, then others lead; then it comes back, catches up, and gets its group again. */
    private void lose(Report report, PrintWriter progress) throws IOException {
        written.set(0);
        moved.set(0);
        cluster.awaitLinked(LINKING);
        progress.println("phase: a node is killed, then it recovers");
        progress.flush();
        cluster.processes().kill(VICTIM);
        row(report, "a node is killed", search(0, settings.seconds() / 2));
        long missed = Nodes.ingest(client, collection, corpus, nextNumber, counted(toMiss()));
        nextNumber += toMiss();
        cluster.processes().start(VICTIM);
        Outcome back = search(0, settings.seconds());
        written.set(missed);
        row(report, "node recovery", back);
        cluster.awaitSameState(client);
    }

    private int toMiss() {
        return Math.min(MOST_MISSED, corpus.count());
    }

    private static BooleanSupplier counted(int points) {
        int[] left = {points};
        return () -> left[0]-- == 0;
    }
}
