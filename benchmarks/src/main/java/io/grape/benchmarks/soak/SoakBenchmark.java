package io.grape.benchmarks.soak;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.LineChart;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.testbed.process.NodeLaunchCommand;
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

/** Runs mixed load on three nodes, samples their resource usage, and checks each {@link Resource} for growth. */
public final class SoakBenchmark {
    /**
     * Checkpoint interval in entries, per minute of run time. Short runs need frequent checkpoints, because the files
     * of a dropped collection remain until the next one.
     */
    private static final int CHECKPOINT_ENTRIES_PER_MINUTE = 100;

    private static final int MAX_CHECKPOINT_ENTRIES = 2_000;
    private static final int NODES = 3;
    private static final int HEAP_MIB = 192;
    private static final List<Column> COLUMNS = List.of(
            new Column("first third", 1),
            new Column("last third", 1),
            new Column("min", 1),
            new Column("max", 1),
            Column.higherIsBetter("flat", 0));

    private SoakBenchmark() {}

    /**
     * Soak test parameters.
     *
     * @param minutes duration of the load
     * @param samples number of evenly spaced samples per node
     * @param points number of points, which are overwritten repeatedly
     * @param operationsPerSecond rate of the writer and of the reader
     */
    public record Settings(double minutes, int samples, int points, int operationsPerSecond) {
        /** Validates the duration and the sample count. */
        public Settings {
            if (samples < Resource.MIN_SAMPLES || minutes <= 0) {
                throw new IllegalArgumentException("a soak test requires a positive duration and at least "
                        + Resource.MIN_SAMPLES + " samples, but got minutes=" + minutes + " samples=" + samples);
            }
        }
    }

    /**
     * The result of a soak test.
     *
     * @param report report with one row per node and resource
     * @param isStable whether every resource stayed within its growth limit on every node
     * @param hasErrors whether any unexpected error occurred
     */
    public record Result(Report report, boolean isStable, boolean hasErrors) {}

    /**
     * Runs the soak test.
     *
     * @param directory parent directory for node data, which is deleted afterwards
     * @throws IOException if a process or file operation fails
     */
    public static Result run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path runDirectory = directory.toAbsolutePath().resolve("soak");
        deleteRecursively(runDirectory);
        Files.createDirectories(runDirectory);
        ClusterSpec spec = new ClusterSpec(
                NODES,
                runDirectory,
                NodeLaunchCommand.of(List.of(
                        "-Xms" + HEAP_MIB + "m", "-Xmx" + HEAP_MIB + "m", "-XX:+AlwaysPreTouch", "-XX:+UseSerialGC")),
                "force");
        progress.println("Growth limit: " + Resource.describeRule());
        progress.flush();
        try (LocalCluster cluster = LocalCluster.create(spec, false)) {
            for (int node = 1; node <= NODES; node++) {
                // Checkpoint and compact often, even in a short run, to expose leaks in those paths.
                int entries = Math.clamp(
                        Math.round(settings.minutes() * CHECKPOINT_ENTRIES_PER_MINUTE), 4, MAX_CHECKPOINT_ENTRIES);
                Files.writeString(
                        runDirectory.resolve("node-" + node).resolve("node.yaml"),
                        "checkpoint:\n  entries: " + entries + "\n  trailing-entries: 500\n",
                        StandardOpenOption.APPEND);
            }
            cluster.startAll();
            return measure(cluster, runDirectory, settings, progress);
        } finally {
            deleteRecursively(runDirectory);
        }
    }

    private static Result measure(LocalCluster cluster, Path runDirectory, Settings settings, PrintWriter progress)
            throws IOException {
        List<List<ResourceSample>> samples = new ArrayList<>();
        SoakLoad load = new SoakLoad(cluster.endpoints(), settings.points(), settings.operationsPerSecond());
        try (HttpClient http = HttpClient.newHttpClient();
                load) {
            load.populate();
            cluster.awaitGateways(BenchCluster.TIMEOUT);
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
            long intervalNs = (long) (settings.minutes() * TimeUnit.MINUTES.toNanos(1) / settings.samples());
            for (int i = 1; i <= settings.samples(); i++) {
                parkUntil(startNs + i * intervalNs);
                cluster.requireRunning();
                for (int node = 0; node < NODES; node++) {
                    ResourceSample sample = probes.get(node).sample((System.nanoTime() - startNs) / 1e9);
                    samples.get(node).add(sample);
                    print(progress, node + 1, sample, load);
                }
            }
        }
        return evaluate(samples, load, runDirectory, settings);
    }

    private static void print(PrintWriter progress, int node, ResourceSample sample, SoakLoad load) {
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
                load.completedOperations(),
                load.errorSummary(false));
        progress.flush();
    }

    private static void parkUntil(long deadlineNs) {
        for (long remainingNs = deadlineNs - System.nanoTime();
                remainingNs > 0;
                remainingNs = deadlineNs - System.nanoTime()) {
            LockSupport.parkNanos(remainingNs);
        }
    }

    private static Result evaluate(
            List<List<ResourceSample>> samples, SoakLoad load, Path runDirectory, Settings settings)
            throws IOException {
        Report report = new Report("Soak", COLUMNS)
                .metadata(MachineInfo.describe(runDirectory))
                .metadata(
                        "load",
                        settings.minutes() + " minutes on " + NODES + " processes, policy force: "
                                + load.operationSummary())
                .metadata("expected errors", load.errorSummary(true))
                .metadata("unexpected errors", load.errorSummary(false))
                .metadata("flat", Resource.describeRule());
        boolean isStable = true;
        for (Resource resource : Resource.values()) {
            List<LineChart.Series> series = new ArrayList<>();
            for (int node = 0; node < samples.size(); node++) {
                List<ResourceSample> nodeSamples = samples.get(node);
                Resource.Trend trend = resource.evaluate(nodeSamples);
                double[] values = nodeSamples.stream()
                        .mapToDouble(resource::usage)
                        .sorted()
                        .toArray();
                report.addRow(
                        resource.label() + ", node " + (node + 1),
                        trend.earlyMedian(),
                        trend.lateMedian(),
                        values[0],
                        values[values.length - 1],
                        trend.isStable() ? 1 : 0);
                isStable &= trend.isStable();
                series.add(new LineChart.Series(
                        "node " + (node + 1),
                        nodeSamples.stream()
                                .map(sample -> new LineChart.Point(sample.seconds(), resource.usage(sample)))
                                .toList()));
            }
            report.addChart(new LineChart(
                    "Soak: " + resource.label(), Axis.linear("seconds"), Axis.linear(resource.label()), series));
        }
        return new Result(report, isStable, load.hasErrors());
    }

    private static void deleteRecursively(Path directory) throws IOException {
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
