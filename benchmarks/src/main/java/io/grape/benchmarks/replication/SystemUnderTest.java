package io.grape.benchmarks.replication;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.Fork;
import io.grape.cli.demo.cluster.Await;
import io.grape.testbed.process.Subprocess;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/**
 * A running cluster of three member processes, which may not have a leader yet.
 *
 * @param name product, version and durability setting, for the report
 * @param pids process ids of the members
 * @param connector connects a client, in the client's process
 * @param members what to close in order to stop the members
 */
record SystemUnderTest(
        String name, List<Long> pids, Fork.Task<LogClient> connector, List<? extends AutoCloseable> members)
        implements AutoCloseable {
    static SystemUnderTest grape(String name, BenchCluster cluster, String idleStrategy) {
        List<String> endpoints = cluster.processes().endpoints();
        return new SystemUnderTest(
                name, cluster.pids(), () -> new GrapeLogClient(endpoints, idleStrategy), List.of(cluster));
    }

    /** Starts Aeron Cluster at a file sync level: 0 writes to the page cache only, and 1 syncs to disk. */
    static SystemUnderTest aeronCluster(Path directory, int syncLevel, String idleStrategy, List<String> jvmOptions)
            throws IOException {
        List<Integer> ports = FreePorts.find(ReplicationBenchmark.MEMBERS * AeronMember.PORTS_PER_MEMBER);
        String portList = ports.stream().map(String::valueOf).collect(Collectors.joining(","));
        List<Subprocess> members = new ArrayList<>();
        for (int member = 0; member < ReplicationBenchmark.MEMBERS; member++) {
            Path home = directory.resolve("member-" + member);
            List<?> arguments = List.of(member, portList, home, syncLevel, idleStrategy);
            members.add(Subprocess.startJava(AeronMember.class, jvmOptions, home.resolve("member.log"), arguments));
        }
        String endpoints = AeronMember.ingressEndpoints(ports);
        String name = "Aeron Cluster 1.51.0, file sync level " + syncLevel;
        return of(name, members, () -> new AeronLogClient(endpoints, idleStrategy));
    }

    /** Starts three {@link BareLogMember}s, of which the first is the leader. */
    static SystemUnderTest bareLog(Path directory, boolean sync, List<String> jvmOptions) throws IOException {
        List<Integer> ports = FreePorts.find(ReplicationBenchmark.MEMBERS);
        List<Subprocess> members = new ArrayList<>();
        for (int member = 0; member < ports.size(); member++) {
            Path home = directory.resolve("member-" + member);
            List<Object> arguments = new ArrayList<>(List.of(home, sync, member));
            arguments.addAll(ports);
            members.add(Subprocess.startJava(BareLogMember.class, jvmOptions, home.resolve("member.log"), arguments));
            Path ready = home.resolve(BareLogMember.READY_FILE);
            Await.until("the member in " + home, Duration.ofMinutes(1), () -> Files.exists(ready));
        }
        String leaderPort = ports.getFirst().toString();
        return of("Bare storing log, " + (sync ? "force" : "none"), members, () -> new BareLogClient(leaderPort));
    }

    private static SystemUnderTest of(String name, List<Subprocess> members, Fork.Task<LogClient> connector) {
        return new SystemUnderTest(name, members.stream().map(Subprocess::pid).toList(), connector, members);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(members);
    }
}
