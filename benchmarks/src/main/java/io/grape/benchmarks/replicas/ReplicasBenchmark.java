package io.grape.benchmarks.replicas;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.benchmarks.qdrant.QdrantCluster;
import io.grape.benchmarks.qdrant.QdrantPeer;
import io.grape.benchmarks.report.Report;
import io.grape.cli.OptionRules;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the same writes against new clusters of three nodes, one cluster at a time. */
@Command(
        name = "replicas",
        description = {
            "Compares three replicas with Qdrant's: writes to a new cluster, agreement after racing writes, and failover.",
            "Qdrant is skipped if it is not found."
        },
        footerHeading = "%nExamples:%n",
        footer = "  grape bench replicas --quick")
public final class ReplicasBenchmark extends ClusterBenchmark {
    @Option(names = "--systems", split = ",", description = "Any of grape, qdrant and qdrant-strong.")
    private List<Target> targets = List.of(Target.values());

    @Option(names = "--periods", description = "Successive periods of writes.")
    private int periods = 3;

    @Option(names = "--seconds", description = "Duration of a period.")
    private double seconds = 15;

    @Option(
            names = "--races",
            paramLabel = "POINTS",
            description = "Points that are written through all nodes at once.")
    private int races = 500;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "Time between those writes and comparing the nodes.")
    private double settleSeconds = 3;

    @Option(
            names = "--failover",
            paramLabel = "SECONDS",
            description = "Maximum wait for writes after killing the leader.")
    private double failoverSeconds = 15;

    @Mixin
    private QdrantPeer qdrant;

    private enum Target {
        GRAPE,
        QDRANT,
        QDRANT_STRONG;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Override
    protected void validate(OptionRules rules) {
        rules.positive("--periods", "--seconds", "--races", "--settle", "--failover");
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--periods", 2, "--seconds", 0.3, "--races", 20, "--settle", 0.1);
    }

    @Override
    protected void measure(Path home) throws IOException {
        Report report = new Report("Three replicas")
                .metadata(
                        "writes",
                        ReplicaSet.WRITERS + " REST writers insert one point of " + ReplicaSet.DIMENSION
                                + " dimensions at a time, in periods of " + seconds + " s from readiness")
                .metadata(
                        "disagreements",
                        "of " + races + " points, " + settleSeconds
                                + " s after each was written through all nodes at once")
                .metadata(
                        "gap",
                        "longest time without an acknowledged write after killing the leader; in Qdrant, the peer with the highest id");
        Path program = qdrant.program();
        for (Target target : targets) {
            progress("Measuring %s", target);
            Path directory = Directories.recreate(home.resolve(target.toString()));
            if (target == Target.GRAPE) {
                measureGrape(directory, report);
            } else if (program != null) {
                measureQdrant(target == Target.QDRANT_STRONG, program, directory, report);
            } else {
                report.metadata("left out: Qdrant", "not on the PATH; use --qdrant");
            }
        }
        publish(report, "replicas");
    }

    private void measureGrape(Path directory, Report report) throws IOException {
        try (BenchCluster cluster =
                BenchCluster.ofNodes(ReplicaSet.NODES).set("groups", 0).start(directory)) {
            List<ApiServer> nodes = cluster.processes().nodeIds().stream()
                    .map(node -> ApiServer.of(cluster, node))
                    .toList();
            measure("Grape", new ReplicaSet(nodes, false), () -> leaderOfData(cluster) - 1, report);
        }
    }

    /** A new cluster has one data group by default. */
    private static int leaderOfData(BenchCluster cluster) {
        int group = cluster.client().groupIds().getLast();
        int leader = cluster.processes().nodeIds().stream()
                .filter(node ->
                        cluster.client().node(node).statusAsync(group).join().isLeader())
                .findFirst()
                .orElseThrow();
        cluster.disconnect();
        return leader;
    }

    private void measureQdrant(boolean isStrong, Path program, Path directory, Report report) throws IOException {
        try (QdrantCluster cluster = QdrantCluster.start(program, directory, ReplicaSet.NODES)) {
            List<ApiServer> nodes = cluster.nodes();
            ApiServer highest = Collections.max(
                    nodes,
                    Comparator.comparing(node ->
                            node.call("GET", "/cluster").required("peer_id").bigIntegerValue()));
            String name = isStrong ? "Qdrant, strong" : "Qdrant, default";
            // Writes wait for consensus to mark the replica as dead, which then needs an election first.
            String role = highest.call("GET", "/cluster").at("/raft_info/role").asString("unknown");
            report.metadata("Qdrant", qdrant.describe(highest)).metadata(name + ": Raft role of the killed peer", role);
            measure(name, new ReplicaSet(nodes, isStrong), () -> nodes.indexOf(highest), report);
        }
    }

    private void measure(String name, ReplicaSet replicas, IntSupplier leader, Report report) {
        Report.Row row = report.row(name);
        for (int period = 1; period <= periods; period++) {
            Outcome writes = replicas.write(seconds);
            row.higher("writes/s " + period, 0, writes.responsesPerSecond())
                    .lower("p50 ms " + period, 1, writes.percentileMs(50))
                    .lower("p99 ms " + period, 1, writes.percentileMs(99));
        }
        row.lower("disagreements", 0, (double) replicas.race(races, settleSeconds));
        ReplicaSet.Gap gap = replicas.kill(leader.getAsInt(), failoverSeconds);
        row.lower("gap ms", 0, gap.ms());
        if (!gap.hasResumed()) {
            report.metadata(
                    name + ": gap", "writes had not resumed " + failoverSeconds + " s after the kill; " + gap.error());
        }
    }
}
