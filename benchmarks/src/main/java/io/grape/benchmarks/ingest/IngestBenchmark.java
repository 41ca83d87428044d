package io.grape.benchmarks.ingest;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.ingest.Import;
import io.grape.ingest.IngestResult;
import io.grape.model.schema.Metric;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how fast {@code grape ingest} imports a file into one node and into three. Each round starts a new cluster. */
@Command(name = "ingest", description = "Measures the import rate of a file into one node and into three.")
public final class IngestBenchmark extends ClusterBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String COLLECTION = "points";

    @Option(names = "--points", description = "Number of points in the file.")
    private int points = 330_000;

    @Option(names = "--dimension", description = "Vector dimension.")
    private int dimension = 100;

    @Option(names = "--rounds", description = "Number of rounds per cluster size, interleaved.")
    private int rounds = 3;

    @Option(names = "--in-flight", description = "Maximum number of unacknowledged writes.")
    private int inFlight = 16;

    private final Report report = new Report("File import");

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--points", 1_000, "--rounds", 1);
    }

    @Override
    protected void measure(Path home) throws IOException {
        Path file = writeFile(home.resolve("points.fvecs"));
        for (int round = 0; round < rounds; round++) {
            ingestTwice(1, file, "one node");
            ingestTwice(3, file, "3 nodes, 3 replicas");
        }
        report.metadata("points", points + " with " + dimension + " dimensions")
                .metadata("requests in flight", Integer.toString(inFlight))
                .metadata("nodes", "processes that share this machine and disk, sync policy force");
        publish(report, "ingest");
    }

    /** Imports the file into a cold cluster, and again after JIT warm-up. */
    private void ingestTwice(int nodes, Path file, String name) throws IOException {
        try (BenchCluster cluster = BenchCluster.ofNodes(nodes).start(file.getParent())) {
            ingest(cluster, file, name + ", just started");
            cluster.client().dropCollection(COLLECTION);
            cluster.awaitQuiet();
            ingest(cluster, file, name);
        }
    }

    private void ingest(BenchCluster cluster, Path file, String name) throws IOException {
        cluster.createCollection(COLLECTION, dimension, Metric.EUCLIDEAN);
        // This process is the client, and the nodes are its descendants.
        List<Long> self = List.of(ProcessHandle.current().pid());
        double cpuBefore = ProcStat.totalCpuSeconds(self);
        double seconds = importFile(cluster.processes(), file).elapsedNs() / 1e9;
        double cpuSeconds = ProcStat.totalCpuSeconds(self) - cpuBefore;
        long stored = cluster.client().collection(COLLECTION).info().points();
        if (stored != points) {
            throw new IOException("import is incomplete: collection has " + stored + " points, expected " + points);
        }
        report.round(name)
                .higher("points/s", 0, points / seconds)
                .lower("seconds", 1, seconds)
                .lower("CPU us/point", 1, 1e6 * cpuSeconds / points);
        progress("%s: %,.0f points/s", name, points / seconds);
    }

    private IngestResult importFile(LocalCluster cluster, Path file) throws IOException {
        return Import.into(COLLECTION)
                .create(true)
                .metric(Metric.EUCLIDEAN)
                .inFlight(inFlight)
                .stallTimeout(TIMEOUT)
                .resume(Import.Resume.NEVER)
                .run(cluster.clientConfig().connectTimeout(TIMEOUT).build(), file);
    }

    private Path writeFile(Path file) throws IOException {
        ByteBuffer row = ByteBuffer.allocate(Integer.BYTES + dimension * Float.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(dimension);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            for (int point = 0; point < points; point++) {
                row.asFloatBuffer().put(Points.randomVector(point, dimension));
                out.write(row.array());
            }
        }
        return file;
    }
}
