package io.grape.benchmarks.soak;

import io.grape.benchmarks.cluster.NodeProgram;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.LineChart;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Runs mixed load on three nodes, samples their resource usage, and checks each {@link Quantity} for growth. */
public final class Soak {
    /**
     * Checkpoint interval in entries, per minute of run time. Short runs need frequent checkpoints, because the files
     * of a dropped collection remain until the next one.
     */
    private static final int CHECKPOINT_ENTRIES_A_MINUTE = 100;

    private static final int MOST_CHECKPOINT_ENTRIES = 2_000;
    private static final int NODES = 3;
    private static final int HEAP_MIB = 192;
    private static final List<Column> COLUMNS = List.of(
            new Column("first third", 1),
            new Column("last third", 1),
            new Column("min", 1),
            new Column("max", 1),
            Column.higher("flat", 0));

    private Soak() {}

    /**
     * Soak test parameters.
     *
     * @param minutes duration of the load
     * @param samples number of evenly spaced samples per node
     * @param points number of points, which are overwritten repeatedly
     * @param perSecond rate of the writer and of the reader
     */
    public record Settings(double minutes, int samples, int points, int perSecond) {
        /** Validates the duration and the sample count. */
        public Settings {
            if (samples < Quantity.LEAST_SAMPLES || minutes <= 0) {
                throw new IllegalArgumentException(
                        "a soak test requires a positive duration and at least " + Quantity.LEAST_SAMPLES + " samples, but got minutes=" + minutes + " samples=" + samples);
            }
        }
    }

    /**
     * The result of a soak test.
     *
     * @param report report with one row per node and resource
     * @param isFlat whether every resource stayed within its growth limit on every node
     * @param hasErrors whether any unexpected error occurred
     */
    public record Result(Report report, boolean isFlat, boolean hasErrors) {}

    /**
     * Runs the soak test.
     *
     * @param directory parent directory for node data, which is deleted afterwards
     * @throws IOException if a process or file operation fails
     */
    public static Result run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path home = directory.toAbsolutePath().resolve("soak");
        remove(home);
        Files.createDirectories(home);
        ClusterSpec spec = new ClusterSpec(
                NODES,
                home,
                NodeProgram.of(List.of(
                        "-Xms" + HEAP_MIB + "m", "-Xmx" + HEAP_MIB + "m", "-XX:+AlwaysPreTouch", "-XX:+UseSerialGC")),
                "force");
        progress.println("Growth limit: " + Quantity.rule());
        progress.flush();
        try (LocalCluster cluster = LocalCluster.create(spec, false)) {
            for (int node = 1; node <= NODES; node++) {
                // Checkpoint and compact often, even in a short run, to expose leaks in those paths.
                int entries = Math.clamp(
                        Math.round(settings.minutes() * CHECKPOINT_ENTRIES_A_MINUTE), 4, MOST_CHECKPOINT_ENTRIES);
                Files.writeString(
                        home.resolve("node-" + node).resolve("node.yaml"),
                        "checkpoint:\n  entries: " + entries + "\n  trailing-entries: 500\n",
                        StandardOpenOption.APPEND);
            }
            cluster.startAll();
            return measure(cluster, home, settings, progress);
        } finally {
            remove(home);
        }
    }

    private static Result measure(LocalCluster cluster, Path home, Settings settings, PrintWriter progress)
            throws IOException {
        List<List<Sample>> samples = new ArrayList<>();
        SoakLoad load = new SoakLoad(cluster.endpoints(), settings.points(), settings.perSecond());
        try (HttpClient http = HttpClient.newHttpClient();
                load) {
            load.fill();
            List<NodeProbe> probes = new ArrayList<>();
            for (int node = 1; node <= NODES; node++) {
                samples.add(new ArrayList<>());
                probes.add(new NodeProbe(
                        cluster.pid(node),
                        HEAP_MIB,
                        cluster.dataDirectory(node),
                        URI.create("http://" + cluster.endpoint(node) + "/metrics"),
                        http));
            }
            load.start();
            long startNs = System.nanoTime();
            long stepNs = (long) (settings.minutes() * TimeUnit.MINUTES.toNanos(1) / settings.samples());
            for (int i = 1; i <= settings.samples(); i++) {
                awaitNs(startNs + i * stepNs);
                cluster.requireRunning();
                for (int node = 0; node < NODES; node++) {
                    Sample sample = probes.get(node).sample((System.nanoTime() - startNs) / 1e9);
                    samples.get(node).add(sample);
                    print(progress, node + 1, sample, load);
                }
            }
        }
        return judge(samples, load, home, settings);
    }

    private static void print(PrintWriter progress, int node, Sample sample, SoakLoad load) {
        progress.printf(
                Locale.ROOT,
                "%6.0f s  node %d  heap %.1f  off-heap %.1f MiB  threads %.0f  files %.0f  mappings %.0f  sessions %.0f"
                        + "  disk %.0f MiB  done %,d  errors %s%n",
                sample.seconds(),
                node,
                sample.heapMib(),
                sample.nativeMib(),
                sample.threads(),
                sample.files(),
                sample.mappings(),
                sample.sessions(),
                sample.diskMib(),
                load.done(),
                load.errors(false));
        progress.flush();
    }

    private static void awaitNs(long atNs) {
        for (long leftNs = atNs - System.nanoTime(); leftNs > 0; leftNs = atNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    private static Result judge(List<List<Sample>> samples, SoakLoad load, Path home, Settings settings)
            throws IOException {
        Report report = new Report("Soak", COLUMNS)
                .facts(Machine.describe(home))
                .fact("load", settings.minutes() + " minutes on " + NODES + " processes, policy force: " + load.kinds())
                .fact("expected errors", load.errors(true))
                .fact("unexpected errors", load.errors(false))
                .fact("flat", Quantity.rule());
        boolean isFlat = true;
        for (Quantity quantity : Quantity.values()) {
            List<LineChart.Series> series = new ArrayList<>();
            for (int node = 0; node < samples.size(); node++) {
                List<Sample> ofNode = samples.get(node);
                Quantity.Verdict verdict = quantity.judge(ofNode);
                double[] figures =
                        ofNode.stream().mapToDouble(quantity::of).sorted().toArray();
                report.row(
                        quantity.label() + ", node " + (node + 1),
                        verdict.before(),
                        verdict.after(),
                        figures[0],
                        figures[figures.length - 1],
                        verdict.isFlat() ? 1 : 0);
                isFlat &= verdict.isFlat();
                series.add(new LineChart.Series(
                        "node " + (node + 1),
                        ofNode.stream()
                                .map(each -> new LineChart.Point(each.seconds(), quantity.of(each)))
                                .toList()));
            }
            report.chart(new LineChart(
                    "Soak: " + quantity.label(), Axis.linear("seconds"), Axis.linear(quantity.label()), series));
        }
        return new Result(report, isFlat, load.hasErrors());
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
