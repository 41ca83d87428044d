package io.grape.cli;

import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.ClusterRecord;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import io.grape.raft.journal.JournalBackEnd;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code grape cluster}: sets up or partitions a cluster, or manages a local multi-process one for development and evaluation. */
@Command(
        name = "cluster",
        description = "Sets up a secure cluster, partitions one, or manages a local development cluster.",
        subcommands = {ClusterInitCommand.class, LayoutCommand.Partition.class, LayoutCommand.Unpartition.class},
        footer = {
            "  grape cluster init cluster --hosts db1,db2,db3",
            "  grape cluster partition --dry-run",
            "  grape cluster start --nodes 3",
            "  grape cluster status",
            "  grape cluster stop",
            "Local nodes listen on the loopback interface. Data is kept across restarts."
        })
final class ClusterCommand extends BaseCommand implements Runnable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration GREEN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    /** The {@code --directory} option shared by the subcommands. */
    static final class DirectoryOption {
        @Option(
                names = "--directory",
                paramLabel = "DIR",
                description = "Cluster directory. Default: ~/.grape/cluster (.grape/cluster in a source checkout)")
        private @Nullable Path directory;

        Path path() {
            return directory == null ? GrapeHome.workDirectory().resolve("cluster") : directory.toAbsolutePath();
        }
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Missing subcommand: init, partition, unpartition, start, stop or status");
    }

    @Command(
            description = "Starts a local cluster in the background and waits until it has a leader and has warmed up.",
            footer = "  grape cluster start --nodes 3")
    int start(
            @Mixin DirectoryOption directoryOption,
            @Option(
                            names = "--nodes",
                            defaultValue = "3",
                            description = "Number of nodes, 1 to 9. Default: ${DEFAULT-VALUE}")
                    int nodes,
            @Option(
                            names = "--sync",
                            defaultValue = "force",
                            description = "Journal fsync policy: force, async or none. Default: ${DEFAULT-VALUE}")
                    String syncPolicy,
            @Option(
                            names = "--journal",
                            defaultValue = "write",
                            description = "Journal back end: write or mapped. Default: ${DEFAULT-VALUE}")
                    String journal)
            throws IOException {
        JournalBackEnd backEnd = JournalBackEnd.ofConfigName(journal);
        Path directory = PrivateFiles.createDirectories(directoryOption.path());
        Optional<ClusterRecord> existing = ClusterRecord.read(directory);
        if (existing.isPresent() && !existing.get().running().isEmpty()) {
            throw new GrapeException(
                    ErrorCode.DATA_LOCKED,
                    "the cluster in " + directory + " " + alreadyRunningMessage(existing.get(), directory));
        }
        if (existing.isPresent() && existing.get().members().size() != nodes) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the cluster in " + directory + " was created with "
                            + existing.get().members().size() + " nodes, but --nodes is " + nodes
                            + "; use the original node count or a different --directory");
        }
        ClusterSpec clusterSpec =
                ClusterSpec.sharingMachine(nodes, directory, GrapeCli.class.getName(), syncPolicy, List.of());
        try (LocalCluster cluster = LocalCluster.create(clusterSpec, true)) {
            cluster.configure("journal: { back-end: " + backEnd.configName() + " }\n");
            if (existing.isEmpty()) {
                cluster.setClusterKey("initial-groups", 1);
            }
            cluster.enableWarmUp();
            cluster.startAll();
            awaitLeader(cluster);
            cluster.awaitGateways(START_TIMEOUT);
            ClusterRecord.of(cluster).write(directory);
            cluster.leaveRunning();
            PrintWriter out = out();
            for (int nodeId = 1; nodeId <= nodes; nodeId++) {
                out.printf(
                        "node %d  %s  http %s  grpc %s  pid %d  log %s%n",
                        nodeId,
                        cluster.endpoint(nodeId),
                        cluster.httpUrl(nodeId),
                        cluster.grpcUrl(nodeId),
                        cluster.pid(nodeId),
                        cluster.log(nodeId));
            }
            out.println("grape status --endpoints " + String.join(",", cluster.endpoints()));
            awaitWarmUp(cluster);
        }
        return ExitCode.OK;
    }

    private void awaitWarmUp(LocalCluster cluster) {
        if (!"0".equals(System.getenv("GRAPE_WARM_UP_MAX_S"))) {
            err().println(
                            "The nodes answer requests already, and are faster once they have warmed up. Waiting for that;"
                                    + " GRAPE_WARM_UP_MAX_S=0 skips it.");
        }
        // A lasting problem is left for the status to explain.
        long deadlineNs = System.nanoTime() + READY_TIMEOUT.toNanos();
        Await.until("the warm-up", START_TIMEOUT, () -> cluster.isReady() || System.nanoTime() - deadlineNs > 0);
    }

    private static String alreadyRunningMessage(ClusterRecord cluster, Path directory) {
        StringBuilder text = new StringBuilder("is already running; stop it with 'grape cluster stop'");
        for (ClusterRecord.Member member : cluster.members()) {
            if (member.process().isEmpty()) {
                text.append("; node ")
                        .append(member.nodeId())
                        .append(" is down, restart it with: grape serve --config ")
                        .append(directory.resolve("node-" + member.nodeId()).resolve("node.yaml"));
            }
        }
        return text.toString();
    }

    private static void awaitLeader(LocalCluster cluster) {
        ClientConfig config = cluster.clientConfig()
                .connectTimeout(START_TIMEOUT)
                .requestTimeout(START_TIMEOUT)
                .build();
        try (GrapeClient client = GrapeClient.connect(config)) {
            // A linearizable read completes only after a quorum has confirmed the leader.
            client.listCollections();
            // The other groups elect their leaders separately. A lasting problem is left for the status to explain.
            long deadlineNs = System.nanoTime() + GREEN_TIMEOUT.toNanos();
            Await.until(
                    "green health",
                    START_TIMEOUT,
                    () -> ClusterReport.of(client).exitCode() == ExitCode.OK || System.nanoTime() - deadlineNs > 0);
        } catch (GrapeException ex) {
            cluster.requireRunning();
            throw ex;
        }
    }

    @Command(description = "Stops the local cluster and keeps its data.", footer = "  grape cluster stop")
    int stop(@Mixin DirectoryOption directoryOption) throws IOException {
        Path directory = directoryOption.path();
        ClusterRecord cluster = requireCluster(directory);
        int running = cluster.running().size();
        int killed = cluster.stop(STOP_TIMEOUT);
        out().println("Stopped " + running + (running == 1 ? " node" : " nodes")
                + (killed > 0 ? " (" + killed + " timed out and required SIGKILL)" : ""));
        return killed == 0 ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    @Command(description = "Shows the status of the local cluster.", footer = "  grape cluster status --json")
    int status(@Mixin DirectoryOption directoryOption, @Mixin ResultPrinter printer) throws IOException {
        ClusterRecord cluster = requireCluster(directoryOption.path());
        int running = cluster.running().size();
        if (running == 0) {
            throw new GrapeException(
                    ErrorCode.TIMED_OUT, "the local cluster is not running; start it with 'grape cluster start'");
        }
        ClientConfig config = ClientConfig.builder()
                .endpoints(cluster.endpoints())
                .credentials(ClientOptions.credentials(null))
                .build();
        try (GrapeClient client = GrapeClient.connect(config)) {
            return StatusCommand.print(client, spec.commandLine(), printer);
        }
    }

    private static ClusterRecord requireCluster(Path directory) throws IOException {
        return ClusterRecord.read(directory)
                .orElseThrow(() -> new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "no cluster found in " + directory + "; create one with 'grape cluster start'"));
    }
}
