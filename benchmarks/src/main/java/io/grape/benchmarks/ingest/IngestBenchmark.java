package io.grape.benchmarks.ingest;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Wanted;
import io.grape.benchmarks.cluster.ThreadTimes;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.BarChart;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.cli.ingest.IngestProgress;
import io.grape.cli.ingest.IngestResult;
import io.grape.cli.ingest.IngestRun;
import io.grape.cli.ingest.IngestSettings;
import io.grape.cli.ingest.format.ReadOptions;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.codecs.sbe.Metric;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The bar of ingestion: at least 90 % of what the journal sustains for the same bytes, in one run. One file, taken in by {@code grape
 * ingest}'s own code from this process, into node processes with policy force; the contenders take turns, and each begins with an empty
 * disk.
 */
public final class IngestBenchmark {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int[] FLUSH_BYTES = {128 << 10, 1 << 20};
    private static final int MOST_NODES = 3;
    private static final String COLLECTION = "points";
    private static final List<Column> COLUMNS = List.of(
            Column.higher("points/s", 0),
            Column.higher("MB/s of messages", 1),
            Column.higher("of one journal", 2),
            Column.higher("of as many journals at once", 2),
            Column.lower("seconds", 1),
            Column.lower("processor us a point", 1));

    private final Path home;
    private final Settings settings;
    private final PrintWriter progress;
    /** Rounds of figures of each contender; the seconds alone, as the ratios need the whole round. */
    private final Map<String, List<double[]>> rounds = new LinkedHashMap<>();
    /** Of each cluster's last round, by thread. */
    private final Map<String, String> threads = new LinkedHashMap<>();

    private final Map<String, Double> processorMicros = new LinkedHashMap<>();

    /**
     * How much.
     *
     * @param points    of 100 components unless told otherwise
     * @param dimension components
     * @param rounds    of each contender, in turns
     * @param inFlight  writes without an answer
     */
    public record Settings(int points, int dimension, int rounds, int inFlight) {
        /** Points of the longest message that nodes take, as {@code grape ingest} fills it. */
        int pointsPerMessage(int maxMessageLength) {
            int points = 1;
            while (points < 1024 && PointBatch.encodedLength(points + 1, dimension, 0) <= maxMessageLength) {
                points++;
            }
            return points;
        }
    }

    private IngestBenchmark(Path home, Settings settings, PrintWriter progress) {
        this.home = home;
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Runs it.
     *
     * @param directory on the disk to measure; what is made there is removed
     * @param progress  a line for each round of each contender
     * @throws IOException if a process or the disk fails
     */
    public static Report run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path home = directory.toAbsolutePath().resolve("ingest");
        remove(home);
        Files.createDirectories(home);
        try {
            return new IngestBenchmark(home, settings, progress).measure();
        } finally {
            remove(home);
        }
    }

    private Report measure() throws IOException {
        Path file = writeFile();
        int maxMessageLength = 128 << 10;
        for (int round = 0; round < settings.rounds(); round++) {
            Map<String, Double> seconds = new LinkedHashMap<>();
            for (int nodes = 1; nodes <= MOST_NODES; nodes += MOST_NODES - 1) {
                for (int flush : FLUSH_BYTES) {
                    seconds.put(journals(nodes, flush), journal(nodes, maxMessageLength, flush));
                }
                ingest(nodes, file, seconds);
            }
            note(round, seconds);
        }
        return report(maxMessageLength);
    }

    private static String journals(int count, int flushBytes) {
        return (count == 1 ? "journal" : count + " journals at once") + ", written " + (flushBytes >> 10)
                + " KiB at a time";
    }

    private static String cluster(int nodes) {
        return nodes == 1 ? "one node" : nodes + " nodes, " + nodes + " replicas";
    }

    /** The ratios of a round are of that round: what else the machine did then hit all alike. */
    private void note(int round, Map<String, Double> seconds) {
        double one = fastest(seconds, 1);
        for (Map.Entry<String, Double> each : seconds.entrySet()) {
            double took = each.getValue();
            boolean isSeveral = each.getKey().startsWith(MOST_NODES + " ");
            double rate = settings.points() / took;
            rounds.computeIfAbsent(each.getKey(), name -> new ArrayList<>()).add(new double[] {
                rate,
                rate * messageBytesPerPoint() / 1e6,
                one / took,
                fastest(seconds, isSeveral ? MOST_NODES : 1) / took,
                took,
                processorMicros.getOrDefault(each.getKey(), Double.NaN)
            });
            progress.printf(
                    Locale.ROOT, "round %d  %-48s %8.2f s  %,12.0f points/s%n", round + 1, each.getKey(), took, rate);
        }
        progress.flush();
    }

    private static double fastest(Map<String, Double> seconds, int journals) {
        double least = Double.POSITIVE_INFINITY;
        for (int flush : FLUSH_BYTES) {
            least = Math.min(least, seconds.getOrDefault(journals(journals, flush), Double.POSITIVE_INFINITY));
        }
        return least;
    }

    private double messageBytesPerPoint() {
        int points = settings.pointsPerMessage(128 << 10);
        return (double) PointBatch.encodedLength(points, settings.dimension(), 0) / points;
    }

    private double journal(int count, int maxMessageLength, int flushBytes) throws IOException {
        Path directory = home.resolve("journals");
        Files.createDirectories(directory);
        int perMessage = settings.pointsPerMessage(maxMessageLength);
        int entries = (settings.points() + perMessage - 1) / perMessage;
        int bytes = (int) PointBatch.encodedLength(perMessage, settings.dimension(), 0);
        try {
            return JournalBaseline.seconds(directory, count, entries, bytes, flushBytes);
        } finally {
            remove(directory);
        }
    }

    /** Twice: what the first file finds is a cluster that has just been started, whose code is still being compiled. */
    private void ingest(int nodes, Path file, Map<String, Double> seconds) throws IOException {
        Path directory = home.resolve("nodes");
        Wanted wanted = new Wanted(nodes, 0, 0, 0, "force", BenchCluster.DEFAULT_HEAP, "");
        try (BenchCluster cluster = BenchCluster.start(directory, wanted);
                GrapeClient client = cluster.connect(PATIENCE)) {
            String first = cluster(nodes) + ", just started";
            seconds.put(first, ingest(cluster.processes(), client, file, first));
            client.dropCollection(COLLECTION);
            cluster.awaitWarm();
            seconds.put(cluster(nodes), ingest(cluster.processes(), client, file, cluster(nodes)));
        } finally {
            remove(directory);
        }
    }

    private double ingest(LocalCluster cluster, GrapeClient client, Path file, String name) throws IOException {
        client.createCollection(COLLECTION, settings.dimension(), Metric.EUCLIDEAN);
        ThreadTimes before = times(cluster);
        IngestResult result = take(cluster, file);
        ThreadTimes used = times(cluster).since(before);
        processorMicros.put(name, used.total() * 1e6 / settings.points());
        threads.put(name, used.microsPer(settings.points()));
        progress.println("  processor us a point: " + threads.get(name));
        long held = client.collection(COLLECTION).points();
        if (held != settings.points() || result.points() != settings.points()) {
            throw new IOException(held + " points are in, of " + settings.points());
        }
        return result.elapsedNs() / 1e9;
    }

    /** Of the nodes and of this process, which reads the file and sends. */
    private static ThreadTimes times(LocalCluster cluster) throws IOException {
        long[] processes = new long[cluster.size() + 1];
        for (int node = 1; node <= cluster.size(); node++) {
            processes[node] = cluster.pid(node);
        }
        processes[0] = ProcessHandle.current().pid();
        return ThreadTimes.of(processes);
    }

    private IngestResult take(LocalCluster cluster, Path file) throws IOException {
        IngestSettings how = new IngestSettings(
                settings.inFlight(),
                Double.POSITIVE_INFINITY,
                null,
                PATIENCE,
                Duration.ofSeconds(1),
                home.resolve(COLLECTION + ".state"),
                home.resolve(COLLECTION + ".rejects"));
        IngestRun.Request request = new IngestRun.Request(
                file, ReadOptions.DEFAULTS, COLLECTION, Metric.EUCLIDEAN, 1024, IngestRun.Resume.NEVER);
        IngestProgress silent = new IngestProgress(new PrintWriter(Writer.nullWriter()), false, System.nanoTime());
        return new IngestRun(
                        () -> ClientConfig.builder()
                                .endpoints(cluster.endpoints())
                                .connectTimeout(PATIENCE),
                        request,
                        how)
                .run(silent);
    }

    private Path writeFile() throws IOException {
        Path file = home.resolve("points.fvecs");
        Random random = new Random(20_26);
        ByteBuffer row = ByteBuffer.allocate(Integer.BYTES + settings.dimension() * Float.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
            for (int point = 0; point < settings.points(); point++) {
                row.clear().putInt(settings.dimension());
                for (int i = 0; i < settings.dimension(); i++) {
                    row.putFloat((float) random.nextGaussian());
                }
                out.write(row.array());
            }
        }
        return file;
    }

    private Report report(int maxMessageLength) throws IOException {
        Report report = new Report("Ingestion beside the journal", COLUMNS)
                .facts(Machine.describe(home))
                .fact(
                        "points",
                        String.format(Locale.ROOT, "%,d of %d components", settings.points(), settings.dimension()))
                .fact(
                        "writes",
                        "of up to " + settings.pointsPerMessage(maxMessageLength) + " points, " + settings.inFlight()
                                + " without an answer")
                .fact("policy", "force: a majority of disks holds a write that is answered")
                .fact(
                        "journal",
                        "the same messages into the journal alone, staged by one thread and forced by another; "
                                + "the ratios are to the faster of its rows, round by round")
                .fact(
                        "several nodes",
                        "processes on this machine and this disk, which takes every byte once for each of them: "
                                + "beside them stand as many journals at once")
                .fact("bar", "0.90 of one journal for one node, of as many journals for several")
                .fact("rounds", settings.rounds() + " in turns");
        threads.forEach((name, used) -> report.fact("processor us a point, " + name + ", last round", used));
        List<BarChart.Bar> bars = new ArrayList<>();
        rounds.forEach((name, figures) -> {
            report.rounds(name, figures);
            double[] rates =
                    figures.stream().mapToDouble(each -> each[0]).sorted().toArray();
            bars.add(
                    rates.length == 1
                            ? new BarChart.Bar(rates[0])
                            : new BarChart.Bar(Report.median(rates), rates[0], rates[rates.length - 1]));
        });
        report.chart(new BarChart(
                "Points a second: journal alone, and ingestion",
                Axis.linear("points/s"),
                List.copyOf(rounds.keySet()),
                List.of(new BarChart.Series("points/s", bars))));
        return report;
    }

    private static void remove(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.deleteIfExists(file);
            }
        }
    }
}
