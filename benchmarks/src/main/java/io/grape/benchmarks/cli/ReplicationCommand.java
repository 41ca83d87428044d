package io.grape.benchmarks.cli;

import io.grape.benchmarks.replication.ReplicationBenchmark;
import io.grape.benchmarks.replication.Workload;
import io.grape.benchmarks.report.Report;
import io.grape.transport.Channels;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench replication}: compares commit latency and throughput with other Raft implementations. */
@Command(
        name = "replication",
        mixinStandardHelpOptions = true,
        description = "Compares commit latency and throughput on three nodes with other Raft implementations.")
final class ReplicationCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(
            names = "--rates",
            split = ",",
            defaultValue = "1000,5000",
            paramLabel = "N",
            description = "Open-loop rates in entries per second (default: ${DEFAULT-VALUE}).")
    private List<Integer> rates;

    @Option(
            names = "--windows",
            split = ",",
            defaultValue = "1,64,256,1024",
            paramLabel = "N",
            description = "Closed-loop window sizes, in entries in flight (default: ${DEFAULT-VALUE}).")
    private List<Integer> windows;

    @Option(
            names = "--load-percent",
            split = ",",
            defaultValue = "50,80",
            paramLabel = "PERCENT",
            description = "Open-loop rates as percentages of each system's peak closed-loop throughput"
                    + " (default: ${DEFAULT-VALUE}).")
    private List<Integer> loadPercents;

    @Option(
            names = "--sizes",
            split = ",",
            defaultValue = "64,512,1024,3072",
            paramLabel = "BYTES",
            description = "Entry sizes (default: ${DEFAULT-VALUE}).")
    private List<Integer> sizes;

    @Option(
            names = "--policies",
            split = ",",
            defaultValue = "force,none",
            paramLabel = "NAME",
            description =
                    "Sync policies: force (fsync on a majority) or none (page cache only) (default: ${DEFAULT-VALUE}).")
    private List<String> policies;

    @Option(
            names = "--peers",
            split = ",",
            defaultValue = ReplicationBenchmark.BASELINES,
            paramLabel = "NAME",
            description = "Systems to compare with Grape (default: ${DEFAULT-VALUE}).")
    private List<String> peers;

    @Option(names = "--no-peers", description = "Benchmark Grape only.")
    private boolean noPeers;

    @Option(
            names = "--groups",
            defaultValue = "1",
            description = "Number of Grape data groups: 1 matches the other systems' single log; 0 means one per node"
                    + " (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Option(
            names = "--rounds",
            defaultValue = "4",
            description = "Number of rounds per system under test (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description = "Duration of each measurement (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--warm-up",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description = "Warm-up time before the first measurement (default: ${DEFAULT-VALUE}).")
    private double warmUpSeconds;

    @Option(
            names = "--idle",
            defaultValue = "backoff",
            description = "Idle strategy: backoff, yield or busy-spin (default: ${DEFAULT-VALUE}).")
    private String idleStrategy;

    @Option(
            names = "--mtu",
            paramLabel = "BYTES",
            description = "Maximum datagram size for Grape and Aeron Cluster; use 1408 to model a real network"
                    + " (default: ${DEFAULT-VALUE}, Grape's loopback MTU).")
    private int mtuLength = Channels.LOOPBACK_MTU_LENGTH;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/replication",
            description = "Directory for temporary data, on the disk under test (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--sizes", "--rates", "--windows", "--load-percent", "--seconds", "--warm-up", "--rounds")
                .excludes("--no-peers", "--peers");
        Workload load = bench.isQuick()
                ? new Workload(List.of(512), List.of(1000), List.of(64), List.of(50), 2, 3, idleStrategy, mtuLength)
                : new Workload(sizes, rates, windows, loadPercents, seconds, warmUpSeconds, idleStrategy, mtuLength);
        for (String policy : policies) {
            Map<String, Report> reports = ReplicationBenchmark.run(
                    directory, policy, noPeers ? List.of() : peers, groups, load, bench.isQuick() ? 1 : rounds);
            for (Map.Entry<String, Report> report : reports.entrySet()) {
                bench.publishReport(report.getValue(), report.getKey());
            }
        }
        return 0;
    }
}
