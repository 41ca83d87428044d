package io.grape.benchmarks.soak;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.report.LineChart;
import io.grape.benchmarks.report.LineChart.Axis;
import io.grape.benchmarks.report.Report;
import io.grape.cli.OptionRules;
import io.grape.testbed.process.NodeLaunchCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs mixed load on three nodes, samples their resource usage, and checks each {@link Resource} for growth. */
@Command(
        name = "soak",
        description = {
            "Runs mixed load on three nodes and checks for leaks of memory, threads, files and sessions.",
            "Exits with code 1 if resource growth exceeds the printed threshold or an unexpected error occurs."
        },
        footerHeading = "%nExamples:%n",
        footer = "  grape bench soak --minutes 20 --svg charts")
public final class SoakBenchmark extends ClusterBenchmark {
    /**
     * Checkpoint interval in entries, per minute of run time. Short runs need frequent checkpoints, because the files
     * of a dropped collection remain until the next one.
     */
    private static final int CHECKPOINT_ENTRIES_PER_MINUTE = 100;

    private static final int MAX_CHECKPOINT_ENTRIES = 2_000;
    private static final int NODES = 3;
    private static final int HEAP_MIB = 192;
    private static final int MAX_SAMPLES = 40;
    private static final int SAMPLES_PER_MINUTE = 8;

    @Option(names = "--minutes", description = "Duration of the load.")
    private double minutes = 20;

    @Option(names = "--points", description = "Number of points, which are overwritten repeatedly.")
    private int points = 20_000;

    @Option(names = "--rate", description = "Operations per second, for writes and reads separately.")
    private int operationsPerSecond = 100;

    private final Report report = new Report("Soak");

    /** The samples of one resource on one node. */
    private record Series(Resource resource, int node, LineChart chart, List<Double> values) {}

    @Override
    protected void validate(OptionRules rules) {
        rules.positive("--minutes", "--points", "--rate");
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--minutes", 0.5, "--points", 2_000);
    }

    @Override
    protected void measure(Path home) throws IOException {
        progress("Growth limit: %s", Resource.describeRule());
        int entries = Math.clamp(Math.round(minutes * CHECKPOINT_ENTRIES_PER_MINUTE), 4, MAX_CHECKPOINT_ENTRIES);
        List<String> fixedHeap =
                List.of("-Xms" + HEAP_MIB + "m", "-Xmx" + HEAP_MIB + "m", "-XX:+AlwaysPreTouch", "-XX:+UseSerialGC");
        try (BenchCluster cluster = BenchCluster.ofNodes(NODES)
                .program(NodeLaunchCommand.of(fixedHeap))
                .yaml("checkpoint: {entries: " + entries + ", trailing-entries: 500}")
                .start(home)) {
            SoakLoad load = new SoakLoad(cluster, points);
            try (load) {
                load.start(operationsPerSecond);
                sample(cluster).forEach(this::evaluate);
            }
            report.metadata("load", minutes + " minutes on " + NODES + " processes, policy force: " + load.completed())
                    .metadata("expected errors", load.expectedErrors())
                    .metadata("unexpected errors", load.unexpectedErrors())
                    .metadata("flat", Resource.describeRule());
            publish(report, "soak");
            if (load.hasErrors()) {
                fail("UNEXPECTED ERRORS occurred");
            } else {
                progress("No unexpected errors");
            }
        }
    }

    private List<Series> sample(BenchCluster cluster) throws IOException {
        List<Series> all = new ArrayList<>();
        for (Resource resource : Resource.values()) {
            LineChart chart =
                    report.chart("Soak: " + resource.label(), Axis.linear("seconds"), Axis.linear(resource.label()));
            for (int node = 1; node <= NODES; node++) {
                all.add(new Series(resource, node, chart, new ArrayList<>()));
            }
        }
        int samples = Math.clamp(Math.round(minutes * SAMPLES_PER_MINUTE), Resource.MIN_SAMPLES, MAX_SAMPLES);
        long startNs = System.nanoTime();
        for (int i = 1; i <= samples; i++) {
            double dueSeconds = minutes * 60 * i / samples;
            BenchCluster.pause(dueSeconds - (System.nanoTime() - startNs) / 1e9);
            cluster.processes().requireRunning();
            for (Series series : all) {
                double value = series.resource().sample(cluster, series.node(), HEAP_MIB);
                series.values().add(value);
                series.chart().add("node " + series.node(), dueSeconds, value);
            }
            progress("Sample %d of %d", i, samples);
        }
        return all;
    }

    private void evaluate(Series series) {
        String name = series.resource().label() + ", node " + series.node();
        Resource.Trend trend = series.resource().evaluate(series.values());
        report.row(name)
                .info("first third", 1, trend.earlyMedian())
                .info("last third", 1, trend.lateMedian())
                .info("min", 1, Collections.min(series.values()))
                .info("max", 1, Collections.max(series.values()))
                .higher("flat", 0, trend.isStable() ? 1 : 0);
        if (!trend.isStable()) {
            fail("RESOURCE GROWTH: " + name);
        }
    }
}
