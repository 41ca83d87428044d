package io.grape.benchmarks.cli;

import io.grape.benchmarks.replication.Load;
import io.grape.benchmarks.replication.ReplicationBenchmark;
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

/** {@code grape bench replication}: the commit round trip and its throughput, beside peers. */
@Command(
        name = "replication",
        mixinStandardHelpOptions = true,
        description =
                "Three processes and a client: commit round trip at fixed rates and throughput, beside peers in turns.")
final class ReplicationCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(
            names = "--rates",
            split = ",",
            defaultValue = "1000,5000",
            paramLabel = "N",
            description = "Entries a second, open loop (default: ${DEFAULT-VALUE}).")
    private List<Integer> rates;

    @Option(
            names = "--windows",
            split = ",",
            defaultValue = "1,64,256,1024",
            paramLabel = "N",
            description = "Entries in flight, closed loop (default: ${DEFAULT-VALUE}).")
    private List<Integer> windows;

    @Option(
            names = "--load-percent",
            split = ",",
            defaultValue = "50,80",
            paramLabel = "PERCENT",
            description = "Rates of each contender's own, open loop: so much of the most that it took with any window"
                    + " (default: ${DEFAULT-VALUE}).")
    private List<Integer> shares;

    @Option(
            names = "--sizes",
            split = ",",
            defaultValue = "64,512,1024,3072",
            paramLabel = "BYTES",
            description = "Of an entry (default: ${DEFAULT-VALUE}).")
    private List<Integer> sizes;

    @Option(
            names = "--policies",
            split = ",",
            defaultValue = "force,none",
            paramLabel = "NAME",
            description = "force: a majority of disks; none: page cache (default: ${DEFAULT-VALUE}).")
    private List<String> policies;

    @Option(
            names = "--peers",
            split = ",",
            defaultValue = ReplicationBenchmark.PEERS,
            paramLabel = "NAME",
            description = "Beside ours (default: ${DEFAULT-VALUE}).")
    private List<String> peers;

    @Option(names = "--no-peers", description = "Ours alone.")
    private boolean alone;

    @Option(
            names = "--groups",
            defaultValue = "1",
            description = "Of ours: 1 is one log, as the peers have; 0 is one for each node, as it is by default"
                    + " (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Option(names = "--rounds", defaultValue = "4", description = "Of each contender (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--seconds", defaultValue = "5", description = "Of each cell (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--warm-up",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description = "Warm-up time before the first measurement (default: ${DEFAULT-VALUE}).")
    private double warmUp;

    @Option(
            names = "--idle",
            defaultValue = "backoff",
            description = "How threads wait: backoff, yield or busy-spin (default: ${DEFAULT-VALUE}).")
    private String idle;

    @Option(
            names = "--mtu",
            paramLabel = "BYTES",
            description =
                    "Of the longest datagram of ours and of Aeron Cluster; 1408 is as between machines (default: ${DEFAULT-VALUE}, as ours on loopback).")
    private int mtuLength = Channels.LOOPBACK_MTU_LENGTH;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/replication",
            description = "On the disk to measure (default: ${DEFAULT-VALUE}); what is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        Load load = bench.isQuick()
                ? new Load(List.of(512), List.of(1000), List.of(64), List.of(50), 2, 3, idle, mtuLength)
                : new Load(
                        sizes,
                        rates,
                        windows,
                        shares,
                        seconds,
                        warmUp,
                        idle,
                        mtuLength);
        for (String policy : policies) {
            Map<String, Report> reports = ReplicationBenchmark.run(
                    directory, policy, alone ? List.of() : peers, groups, load, bench.isQuick() ? 1 : rounds);
            for (Map.Entry<String, Report> report : reports.entrySet()) {
                bench.finish(report.getValue(), report.getKey());
            }
        }
        return 0;
    }
}
