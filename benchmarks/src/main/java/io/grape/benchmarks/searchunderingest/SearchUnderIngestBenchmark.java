package io.grape.benchmarks.searchunderingest;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.data.FloatRows;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.testbed.process.Directories;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.Searcher;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Metric;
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
import java.util.function.BooleanSupplier;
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
public final class SearchUnderIngestBenchmark {
    private static final long BUDGET_BYTES = 16L << 30;
    private static final int MIN_PRELOADED_ROWS = 10_000;
    private static final double SYNC_INTERVAL_SECONDS = 30;

    private final VectorSet set;
    private final Settings settings;
    private final VectorCollection collection;
    private final PointFeed feed;
    private final PrintWriter out;

    /**
     * Benchmark parameters.
     *
     * @param pointsPerSecond points ingested per second
     * @param searchesPerSecond searches per second, from one thread
     * @param ef candidate list size of each search
     * @param seconds duration of each phase
     * @param rounds number of rounds, at least 1
     */
    public record Settings(int pointsPerSecond, int searchesPerSecond, int ef, double seconds, int rounds) {
        /** Returns whether files are synced during the given zero-based round. */
        boolean syncsInRound(int round) {
            return round % Math.max(1, (int) (SYNC_INTERVAL_SECONDS / seconds)) == 0;
        }
    }

    /** Search latencies and ingest rate during a phase, with the indexing backlog and recall at its end. */
    private record PhaseResult(
            OpenLoopSearcher.Latencies searches, double pointsPerSecond, double unindexedRows, double recall) {
        /** Merges the search latencies and keeps the worse of each other value. */
        PhaseResult plus(PhaseResult other) {
            return new PhaseResult(
                    searches.plus(other.searches),
                    Math.min(pointsPerSecond, other.pointsPerSecond),
                    Math.max(unindexedRows, other.unindexedRows),
                    Math.min(recall, other.recall));
        }
    }

    /** Results of one round. Only the last round has a fully indexed phase. */
    private record Round(
            int initialRows, PhaseResult idle, PhaseResult underIngest, Optional<PhaseResult> fullyIndexed) {}

    private SearchUnderIngestBenchmark(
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
        int ingestRows = (int) (settings.pointsPerSecond() * settings.seconds() * 3 / 2);
        if (set.rows() - ingestRows < MIN_PRELOADED_ROWS) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    set.name() + " has " + set.rows() + " rows; ingesting " + ingestRows + " would leave fewer than "
                            + MIN_PRELOADED_ROWS + " to preload; lower --seconds or --rate");
        }
        List<Round> rounds = new ArrayList<>();
        do {
            rounds.add(runRound(set, directory, settings, set.rows() - ingestRows, rounds.size(), out));
        } while (rounds.size() < settings.rounds());
        return withRows(newReport(set, settings, directory, rounds.getLast()), settings, rounds);
    }

    private static Round runRound(
            VectorSet set, Path directory, Settings settings, int preloadedRows, int round, PrintWriter out)
            throws IOException {
        Directories.deleteRecursively(directory);
        var params = List.of(io.grape.vectors.model.Column.dense(
                0, set.dimension(), set.isAngular() ? Metric.COSINE : Metric.EUCLIDEAN));
        try (ExecutorService preallocator = Executors.newSingleThreadExecutor();
                VectorCollection collection = VectorCollection.open(
                        PointStoreConfig.of(directory, params, BUDGET_BYTES).withPreallocator(preallocator),
                        IndexConfig.defaults())) {
            PointFeed feed = new PointFeed(collection, FloatRows.map(set.baseFile(), set.dimension()), set.dimension());
            return new SearchUnderIngestBenchmark(set, settings, collection, feed, out).measure(preloadedRows, round);
        } finally {
            Directories.deleteRecursively(directory);
        }
    }

    private Round measure(int preloadedRows, int round) throws IOException {
        try (Searcher searcher = collection.newSearcher();
                BackgroundTask<?> indexer = BackgroundTask.run("indexer", this::runIndexer)) {
            feed.addUpTo(preloadedRows);
            awaitIndexed(indexer);
            OpenLoopSearcher schedule = new OpenLoopSearcher(
                    searcher, FloatRows.map(set.queryFile(), set.dimension()), set.dimension(), settings.ef());
            // The first exact search causes deoptimization, so trigger it well before measuring.
            schedule.recall();
            // Scanning unindexed rows is a separate code path that also needs warming up.
            searchDuringIngest(schedule, settings.seconds() / 2);
            awaitIndexed(indexer);
            double idleRecall = schedule.recall();
            OpenLoopSearcher.Latencies idle = schedule.run(settings.searchesPerSecond(), settings.seconds());
            int initialRows = feed.addedCount();
            OpenLoopSearcher.Latencies underIngest = settings.syncsInRound(round)
                    ? searchDuringIngestAndSync(schedule)
                    : searchDuringIngest(schedule, settings.seconds());
            double rate = (feed.addedCount() - initialRows) / settings.seconds();
            PhaseResult ingestPhase =
                    new PhaseResult(underIngest, rate, (double) collection.backlogRows(), schedule.recall());
            Optional<PhaseResult> after = Optional.empty();
            if (round + 1 >= settings.rounds()) {
                awaitIndexed(indexer);
                after = Optional.of(new PhaseResult(
                        schedule.run(settings.searchesPerSecond(), settings.seconds()), 0, 0, schedule.recall()));
            }
            return new Round(initialRows, new PhaseResult(idle, 0, 0, idleRecall), ingestPhase, after);
        }
    }

    /** Runs searches while a background thread ingests points. */
    private OpenLoopSearcher.Latencies searchDuringIngest(OpenLoopSearcher schedule, double seconds) {
        // Cap the row count even if the searches overrun, because the next phase needs the remaining rows.
        int count = Math.min(set.rows(), feed.addedCount() + (int) (settings.pointsPerSecond() * seconds));
        try (BackgroundTask<?> writer = BackgroundTask.run(
                "ingest", stopSignal -> feed.addAtRate(settings.pointsPerSecond(), count, stopSignal))) {
            OpenLoopSearcher.Latencies result = schedule.run(settings.searchesPerSecond(), seconds);
            writer.throwIfFailed();
            return result;
        }
    }

    private OpenLoopSearcher.Latencies searchDuringIngestAndSync(OpenLoopSearcher schedule) {
        CompletableFuture<Void> syncFuture = CompletableFuture.runAsync(
                this::syncFiles,
                CompletableFuture.delayedExecutor((long) (settings.seconds() * 1_000 / 2), TimeUnit.MILLISECONDS));
        OpenLoopSearcher.Latencies result = searchDuringIngest(schedule, settings.seconds());
        syncFuture.join();
        return result;
    }

    /** Syncs all data files. This includes the id map, which a checkpoint leaves to kernel writeback. */
    private void syncFiles() {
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

    private void awaitIndexed(BackgroundTask<?> indexer) {
        while (collection.backlogRows() > 0 || collection.stats().graphNodes() == 0) {
            indexer.throwIfFailed();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        out.println(feed.addedCount() + " points indexed");
        out.flush();
    }

    private void runIndexer(BooleanSupplier stopSignal) {
        IndexBuilder builder = new IndexBuilder();
        builder.add(collection);
        // Use the same backoff as a node. With shorter sleeps, a virtual CPU stays busy on its host.
        IdleStrategy idle =
                new BackoffIdleStrategy(0, 0, TimeUnit.MILLISECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(50));
        while (!stopSignal.getAsBoolean()) {
            idle.idle(builder.doWork());
        }
    }

    private static Report withRows(Report report, Settings settings, List<Round> rounds) {
        PhaseResult idle =
                rounds.stream().map(Round::idle).reduce(PhaseResult::plus).orElseThrow();
        PhaseResult underIngest = rounds.stream()
                .map(Round::underIngest)
                .reduce(PhaseResult::plus)
                .orElseThrow();
        report.addRow("idle", rowValues(idle, idle));
        report.addRow("during ingest", rowValues(underIngest, idle));
        report.addRow(
                "idle, fully indexed", rowValues(rounds.getLast().fullyIndexed().orElseThrow(), idle));
        for (int i = 0; rounds.size() > 1 && i < rounds.size(); i++) {
            Round round = rounds.get(i);
            report.addRow(
                    "during ingest, round " + (i + 1) + (settings.syncsInRound(i) ? ", files synced" : ""),
                    rowValues(round.underIngest(), round.idle()));
        }
        return report;
    }

    private static double[] rowValues(PhaseResult phase, PhaseResult idle) {
        OpenLoopSearcher.Latencies result = phase.searches();
        return new double[] {
            phase.pointsPerSecond(),
            result.searchCount(),
            result.micros(50),
            result.micros(99),
            result.micros(99.9),
            result.serviceMicros(99),
            result.micros(99) / idle.searches().micros(99),
            phase.unindexedRows(),
            phase.recall()
        };
    }

    private static Report newReport(VectorSet set, Settings settings, Path directory, Round last) throws IOException {
        return new Report(
                        "Search under ingest: " + set.name(),
                        List.of(
                                new Column("points/s", 0),
                                new Column("searches", 0),
                                Column.lowerIsBetter("p50 us", 0),
                                Column.lowerIsBetter("p99 us", 0),
                                Column.lowerIsBetter("p99.9 us", 0),
                                Column.lowerIsBetter("service time p99 us", 0),
                                Column.lowerIsBetter("p99 / idle", 2),
                                Column.lowerIsBetter("final unindexed rows", 0),
                                Column.higherIsBetter("recall@10 at the end", 3)))
                .metadata(MachineInfo.describe(directory.toAbsolutePath().getParent()))
                .metadata("vectors", last.initialRows() + " before ingest, " + set.dimension() + " dimensions")
                .metadata(
                        "searches",
                        settings.searchesPerSecond() + " per second from one thread; latency from the scheduled time")
                .metadata("ef", Integer.toString(settings.ef()))
                .metadata("rounds", Integer.toString(settings.rounds()))
                .metadata("threads", "one busy-spinning searcher, one writer, one indexer");
    }
}
