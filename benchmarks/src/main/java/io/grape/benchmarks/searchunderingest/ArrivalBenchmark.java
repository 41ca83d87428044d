package io.grape.benchmarks.searchunderingest;

import io.grape.benchmarks.cluster.Background;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.data.FloatRows;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.Searcher;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Measures open-loop search latency in three phases: idle, during ingest with one indexing thread, and after all
 * points are indexed. Every search scans the unindexed rows, so latency grows with the indexing backlog. The report
 * includes the backlog and the recall at the end of each phase.
 *
 * <p>Each round uses a new collection, and latencies are merged across rounds. Kernel writeback runs about every 30
 * seconds and stalls searches. Rounds of equal length could all miss it, so the benchmark syncs all files once per 30
 * seconds of ingest.
 */
public final class ArrivalBenchmark {
    private static final long BUDGET_BYTES = 16L << 30;
    private static final int MIN_LINKED = 10_000;
    private static final double SECONDS_A_FORCE = 30;

    private final VectorSet set;
    private final Settings settings;
    private final VectorCollection collection;
    private final PointFeed feed;
    private final PrintWriter out;

    /**
     * Benchmark parameters.
     *
     * @param arrivals points ingested per second
     * @param searches searches per second, from one thread
     * @param beam candidate list size of each search
     * @param seconds duration of each phase
     * @param rounds number of rounds, at least 1
     */
    public record Settings(int arrivals, int searches, int beam, double seconds, int rounds) {
        /** Returns whether files are synced during the given zero-based round. */
        boolean forcesIn(int round) {
            return round % Math.max(1, (int) (SECONDS_A_FORCE / seconds)) == 0;
        }
    }

    /** Search latencies and ingest rate during a phase, with the indexing backlog and recall at its end. */
    private record Stretch(SearchSchedule.Outcome searches, double arrivals, double tail, double recall) {
        /** Merges the search latencies and keeps the worse of each other value. */
        Stretch plus(Stretch other) {
            return new Stretch(
                    searches.plus(other.searches),
                    Math.min(arrivals, other.arrivals),
                    Math.max(tail, other.tail),
                    Math.min(recall, other.recall));
        }
    }

    /** Results of one round. Only the last round has a fully indexed phase. */
    private record Round(int before, Stretch idle, Stretch busy, Optional<Stretch> linked) {}

    private ArrivalBenchmark(
            VectorSet set, Settings settings, VectorCollection collection, PointFeed feed, PrintWriter out) {
        this.set = set;
        this.settings = settings;
        this.collection = collection;
        this.feed = feed;
        this.out = out;
    }

    /**
     * Runs the benchmark.
     *
     * @param set dataset; its last rows are ingested during the run and the rest are preloaded
     * @param directory working directory for the collection; deleted afterwards
     * @throws IOException if files cannot be read or written
     */
    public static Report run(VectorSet set, Path directory, Settings settings, PrintWriter out) throws IOException {
        // The warm-up ingests an additional 50%.
        int arriving = (int) (settings.arrivals() * settings.seconds() * 3 / 2);
        if (set.rows() - arriving < MIN_LINKED) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    set.name() + " has " + set.rows() + " rows; ingesting " + arriving + " would leave fewer than " + MIN_LINKED + " to preload; lower --seconds or --rate");
        }
        List<Round> rounds = new ArrayList<>();
        do {
            rounds.add(round(set, directory, settings, set.rows() - arriving, rounds.size(), out));
        } while (rounds.size() < settings.rounds());
        return withRows(report(set, settings, directory, rounds.getLast()), settings, rounds);
    }

    private static Round round(VectorSet set, Path directory, Settings settings, int linked, int round, PrintWriter out)
            throws IOException {
        Directories.remove(directory);
        VectorShape shape = new VectorShape(set.dimension(), set.angular() ? Metric.COSINE : Metric.EUCLIDEAN);
        try (ExecutorService pages = Executors.newSingleThreadExecutor();
                VectorCollection collection = VectorCollection.open(
                        PointStoreConfig.of(directory, shape, BUDGET_BYTES).helpedBy(pages),
                        IndexConfig.of(set.dimension()))) {
            PointFeed feed = new PointFeed(collection, FloatRows.map(set.baseFile(), set.dimension()), set.dimension());
            return new ArrivalBenchmark(set, settings, collection, feed, out).measure(linked, round);
        } finally {
            Directories.remove(directory);
        }
    }

    private Round measure(int linked, int round) throws IOException {
        try (Searcher searcher = collection.newSearcher();
                Background links = Background.run("indexer", this::linker)) {
            feed.addThrough(linked);
            awaitLinked(links);
            SearchSchedule schedule = new SearchSchedule(
                    searcher, FloatRows.map(set.queryFile(), set.dimension()), set.dimension(), settings.beam());
            // The first exact search causes deoptimization, so trigger it well before measuring.
            schedule.recall();
            // Scanning unindexed rows is a separate code path that also needs warming up.
            arrive(schedule, settings.seconds() / 2);
            awaitLinked(links);
            double idleRecall = schedule.recall();
            SearchSchedule.Outcome idle = schedule.run(settings.searches(), settings.seconds());
            int before = feed.added();
            SearchSchedule.Outcome busy =
                    settings.forcesIn(round) ? arriveAndForce(schedule) : arrive(schedule, settings.seconds());
            double rate = (feed.added() - before) / settings.seconds();
            Stretch arriving = new Stretch(busy, rate, (double) collection.tailRows(), schedule.recall());
            Optional<Stretch> after = Optional.empty();
            if (round + 1 >= settings.rounds()) {
                awaitLinked(links);
                after = Optional.of(
                        new Stretch(schedule.run(settings.searches(), settings.seconds()), 0, 0, schedule.recall()));
            }
            return new Round(before, new Stretch(idle, 0, 0, idleRecall), arriving, after);
        }
    }

    /** Runs searches while a background thread ingests points. */
    private SearchSchedule.Outcome arrive(SearchSchedule schedule, double seconds) {
        // Cap the row count even if the searches overrun, because the next phase needs the remaining rows.
        int count = Math.min(set.rows(), feed.added() + (int) (settings.arrivals() * seconds));
        try (Background arrivals = Background.run("ingest", ended -> feed.addAt(settings.arrivals(), count, ended))) {
            SearchSchedule.Outcome outcome = schedule.run(settings.searches(), seconds);
            arrivals.check();
            return outcome;
        }
    }

    private SearchSchedule.Outcome arriveAndForce(SearchSchedule schedule) {
        CompletableFuture<Void> forced = CompletableFuture.runAsync(
                this::forceFiles,
                CompletableFuture.delayedExecutor(
                        (long) (settings.seconds() * 1_000 / 2),
                        TimeUnit.MILLISECONDS));
        SearchSchedule.Outcome outcome = arrive(schedule, settings.seconds());
        forced.join();
        return outcome;
    }

    /** Syncs all data files. This includes the id map, which a checkpoint leaves to kernel writeback. */
    private void forceFiles() {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(collection.points().directory(), "*-[0-9]*")) {
            for (Path file : files) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.force(false);
                } catch (NoSuchFileException e) {
                    out.println(file + " was replaced before it could be synced");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitLinked(Background links) {
        while (collection.tailRows() > 0 || collection.stats().graphNodes() == 0) {
            links.check();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        out.println(feed.added() + " points indexed");
        out.flush();
    }

    private void linker(Background.Ended ended) {
        IndexBuilder builder = new IndexBuilder();
        builder.add(collection);
        // Use the same backoff as a node. With shorter sleeps, a virtual CPU stays busy on its host.
        IdleStrategy idle =
                new BackoffIdleStrategy(0, 0, TimeUnit.MILLISECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(50));
        while (!ended.isEnded()) {
            idle.idle(builder.doWork());
        }
    }

    private static Report withRows(Report report, Settings settings, List<Round> rounds) {
        Stretch idle = rounds.stream().map(Round::idle).reduce(Stretch::plus).orElseThrow();
        Stretch busy = rounds.stream().map(Round::busy).reduce(Stretch::plus).orElseThrow();
        report.row("idle", row(idle, idle));
        report.row("during ingest", row(busy, idle));
        report.row("idle, fully indexed", row(rounds.getLast().linked().orElseThrow(), idle));
        for (int i = 0; rounds.size() > 1 && i < rounds.size(); i++) {
            Round round = rounds.get(i);
            report.row(
                    "during ingest, round " + (i + 1) + (settings.forcesIn(i) ? ", files synced" : ""),
                    row(round.busy(), round.idle()));
        }
        return report;
    }

    private static double[] row(Stretch stretch, Stretch idle) {
        SearchSchedule.Outcome outcome = stretch.searches();
        return new double[] {
            stretch.arrivals(),
            outcome.searches(),
            outcome.micros(50),
            outcome.micros(99),
            outcome.micros(99.9),
            outcome.serviceMicros(99),
            outcome.micros(99) / idle.searches().micros(99),
            stretch.tail(),
            stretch.recall()
        };
    }

    private static Report report(VectorSet set, Settings settings, Path directory, Round last) throws IOException {
        return new Report(
                        "Search under ingest: " + set.name(),
                        List.of(
                                new Column("points/s", 0),
                                new Column("searches", 0),
                                Column.lower("p50 us", 0),
                                Column.lower("p99 us", 0),
                                Column.lower("p99.9 us", 0),
                                Column.lower("service time p99 us", 0),
                                Column.lower("p99 / idle", 2),
                                Column.lower("final unindexed rows", 0),
                                Column.higher("recall@10 at the end", 3)))
                .facts(Machine.describe(directory.toAbsolutePath().getParent()))
                .fact("vectors", last.before() + " before ingest, " + set.dimension() + " dimensions")
                .fact("searches", settings.searches() + " per second from one thread; latency from the scheduled time")
                .fact("beam", Integer.toString(settings.beam()))
                .fact("rounds", Integer.toString(settings.rounds()))
                .fact("threads", "one busy-spinning searcher, one writer, one indexer");
    }
}
