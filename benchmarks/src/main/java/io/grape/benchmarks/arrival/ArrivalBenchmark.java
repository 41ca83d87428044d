package io.grape.benchmarks.arrival;

import io.grape.benchmarks.cluster.Background;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.data.FloatRows;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.Searcher;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import io.grape.vectors.priority.ThreadPriority;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Searches on a schedule, first while nothing else happens, then while points arrive and one thread links what it can. What is not linked yet
 * is scanned by every search, so the stretch gets harder the longer it lasts; at its end the table says how much that was, and how
 * many of the nearest were found then. Last, the same points are searched when all are linked.
 */
public final class ArrivalBenchmark {
    private static final long BUDGET_BYTES = 16L << 30;
    private static final int MIN_LINKED = 10_000;
    private static final long IDLE_NS = 100_000;

    private final VectorSet set;
    private final Settings settings;
    private final VectorCollection collection;
    private final PointFeed feed;
    private final PrintWriter out;

    /**
     * What is wanted.
     *
     * @param arrivals points a second
     * @param searches a second, of one thread
     * @param beam     of each search
     * @param seconds  of each stretch
     * @param nice     added to the value of the threads that search and write, where the system allows it
     */
    public record Settings(int arrivals, int searches, int beam, double seconds, int nice) {}

    private ArrivalBenchmark(
            VectorSet set, Settings settings, VectorCollection collection, PointFeed feed, PrintWriter out) {
        this.set = set;
        this.settings = settings;
        this.collection = collection;
        this.feed = feed;
        this.out = out;
    }

    /**
     * Runs it.
     *
     * @param set       its last rows arrive, the others are there before
     * @param directory for the points; what is made there is removed
     * @throws IOException if files cannot be read or written
     */
    public static Report run(VectorSet set, Path directory, Settings settings, PrintWriter out) throws IOException {
        // Half as many before, to warm up.
        int arriving = (int) (settings.arrivals() * settings.seconds() * 3 / 2);
        if (set.rows() - arriving < MIN_LINKED) {
            throw new IllegalArgumentException(set.name() + " has " + set.rows() + " rows, of which " + arriving
                    + " are to arrive: fewer than " + MIN_LINKED + " would be there before; lower --seconds or --rate");
        }
        Directories.remove(directory);
        VectorShape shape = new VectorShape(set.dimension(), set.angular() ? Metric.COSINE : Metric.EUCLIDEAN);
        try (VectorCollection collection = VectorCollection.open(
                PointStoreConfig.of(directory, shape, BUDGET_BYTES), IndexConfig.of(set.dimension()))) {
            PointFeed feed = new PointFeed(collection, FloatRows.map(set.baseFile(), set.dimension()), set.dimension());
            return new ArrivalBenchmark(set, settings, collection, feed, out).run(set.rows() - arriving, directory);
        } finally {
            Directories.remove(directory);
        }
    }

    private Report run(int linked, Path directory) throws IOException {
        try (Searcher searcher = collection.newSearcher();
                Background links = Background.run("links", this::linker)) {
            feed.addThrough(linked);
            awaitLinked(links);
            SearchSchedule schedule = new SearchSchedule(
                    searcher, FloatRows.map(set.queryFile(), set.dimension()), set.dimension(), settings.beam());
            // The first exact search has compiled code thrown away: now, and not just before a stretch.
            schedule.recall();
            // What searches run while rows wait is other code, which has to be compiled too.
            arrive(schedule, settings.seconds() / 2);
            awaitLinked(links);
            // Only now, as a node does when its kernels are compiled. The thread that writes inherits it.
            int nice = ThreadPriority.add(settings.nice()) ? settings.nice() : 0;
            double idleRecall = schedule.recall();
            SearchSchedule.Outcome idle = schedule.run(settings.searches(), settings.seconds());
            int before = feed.added();
            SearchSchedule.Outcome busy = arrive(schedule, settings.seconds());
            double rate = (feed.added() - before) / settings.seconds();
            double[] arriving = row(busy, idle, rate, (double) collection.tailRows(), schedule.recall());
            awaitLinked(links);
            SearchSchedule.Outcome after = schedule.run(settings.searches(), settings.seconds());
            Report report =
                    report(directory, before).fact("nice value of those that search and write", Integer.toString(nice));
            report.row("idle", row(idle, idle, 0, 0, idleRecall));
            report.row("points arrive", arriving);
            report.row("idle, all of them linked", row(after, idle, 0, 0, schedule.recall()));
            return report;
        } finally {
            ThreadPriority.reset();
        }
    }

    /** Searches while points arrive. */
    private SearchSchedule.Outcome arrive(SearchSchedule schedule, double seconds) {
        // No more than were planned, even if the searches fall behind: the next stretch needs the others.
        int count = Math.min(set.rows(), feed.added() + (int) (settings.arrivals() * seconds));
        try (Background arrivals = Background.run("arrivals", ended -> feed.addAt(settings.arrivals(), count, ended))) {
            SearchSchedule.Outcome outcome = schedule.run(settings.searches(), seconds);
            arrivals.check();
            return outcome;
        }
    }

    private void awaitLinked(Background links) {
        while (collection.tailRows() > 0 || collection.stats().graphNodes() == 0) {
            links.check();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        out.println(feed.added() + " points are linked");
        out.flush();
    }

    private void linker(Background.Ended ended) {
        IndexBuilder builder = new IndexBuilder();
        builder.add(collection);
        builder.onStart();
        while (!ended.isEnded()) {
            if (builder.doWork() == 0) {
                LockSupport.parkNanos(IDLE_NS);
            }
        }
    }

    private static double[] row(
            SearchSchedule.Outcome outcome, SearchSchedule.Outcome idle, double arrivals, double tail, double recall) {
        return new double[] {
            arrivals,
            outcome.searches(),
            outcome.micros(50),
            outcome.micros(99),
            outcome.micros(99.9),
            outcome.serviceMicros(99),
            outcome.micros(99) / idle.micros(99),
            tail,
            recall
        };
    }

    private Report report(Path directory, int linked) throws IOException {
        return new Report(
                        "Searches while points arrive: " + set.name(),
                        List.of(
                                new Column("points/s", 0),
                                new Column("searches", 0),
                                Column.lower("p50 us", 0),
                                Column.lower("p99 us", 0),
                                Column.lower("p99.9 us", 0),
                                Column.lower("p99 of the search alone us", 0),
                                Column.lower("p99 to idle", 2),
                                Column.lower("rows not linked at the end", 0),
                                Column.higher("recall@10 at the end", 3)))
                .facts(Machine.describe(directory.toAbsolutePath().getParent()))
                .fact("vectors", linked + " of " + set.dimension() + " components before any arrive")
                .fact("searches", settings.searches() + " a second from one thread; latency from the intended time")
                .fact("beam", Integer.toString(settings.beam()))
                .fact("threads", "one searches and never sleeps, one writes, one links");
    }
}
