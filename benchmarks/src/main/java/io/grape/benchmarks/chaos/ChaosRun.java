package io.grape.benchmarks.chaos;

import io.grape.benchmarks.chaos.network.Network;
import io.grape.benchmarks.chaos.nodes.BrokenBuild;
import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.benchmarks.chaos.nodes.Disks;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.NodeYaml;
import io.grape.cli.demo.ClusterWatch;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.StoredPoint;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.simulation.linearizability.CheckReport;
import io.grape.simulation.linearizability.LinearizabilityChecker;
import io.grape.simulation.linearizability.history.History.Positions;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.store.group.OwnedShards;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A single chaos test run. Starts a cluster, injects scheduled faults under client load, heals the cluster, and then
 * checks durability and linearizability. Not thread-safe.
 */
public final class ChaosRun {
    private static final String COLLECTION = "chaos";
    private static final Duration FORMING = Duration.ofMinutes(5);
    private static final Duration HEALING = Duration.ofMinutes(5);
    private static final Duration ATTEMPT = Duration.ofSeconds(15);
    private static final int CLIENTS = 4;
    private static final int OPERATIONS_PER_SECOND = 60;
    private static final int READ_BACK = 256;

    /** Startup can take a minute on a busy machine, and a power cut during startup has no writes to lose. */
    private static final Duration WRITES_AGAIN = Duration.ofSeconds(90);

    /** Lowers the defaults so that a short run exercises checkpoints, snapshots and segment recycling. */
    private static final String SHORT_LOGS = """
            journal:
              segment-mib: 4
            checkpoint:
              entries: 150
              trailing-entries: 100
            """;

    private final Settings settings;
    private final RandomGenerator random;
    private final PrintWriter progress;
    private final ChaosCluster cluster;
    private final GrapeClient watchClient;
    private final ClusterWatch watch;
    private final List<ChaosClient> clients = new ArrayList<>();
    private final ClientThreads threads = new ClientThreads();
    private final List<String> did = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final ChaosClient.Shared shared;
    private final Conductor conductor;
    private final Schedule schedule;
    private final Reunion reunion;
    private final Traffic traffic = new Traffic();
    private @Nullable PinnedReader pinned;
    private final long beginNs = System.nanoTime();

    /**
     * Parameters of a run.
     *
     * @param seed seed for the fault schedule and the clients
     * @param nodes number of node processes
     * @param groups number of data groups, or 0 for one per node
     * @param duration how long to inject faults
     * @param directory parent directory for data and logs, which are deleted if the run passes
     * @param disks how node storage is provided
     * @param defect name of a {@link BrokenBuild}, or null to run unmodified code
     * @param faults names of the fault kinds to inject, or empty for all
     */
    public record Settings(
            long seed,
            int nodes,
            int groups,
            Duration duration,
            Path directory,
            Disks disks,
            @Nullable String defect,
            List<String> faults) {
        /** Makes an immutable copy of the list. */
        public Settings {
            faults = List.copyOf(faults);
        }

        /** Returns a command that reproduces this fault schedule, given the same network mode. */
        public String command() {
            return "./grape chaos --seed " + seed + " --nodes " + nodes + " --minutes " + duration.toMillis() / 60_000.0
                    + (groups == 0 ? "" : " --groups " + groups)
                    + (faults.isEmpty() ? "" : " --faults " + String.join(",", faults))
                    + (defect == null ? "" : " --defect " + defect)
                    + (disks == Disks.SHARED ? " --shared-disk" : "");
        }

        /** Returns whether nodes authenticate each new stream with a shared secret. Enabled for odd seeds. */
        boolean hasSecret() {
            return seed % 2 != 0;
        }
    }

    private ChaosRun(Settings settings, PrintWriter progress, ChaosCluster cluster) {
        this.settings = settings;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(settings.seed());
        this.progress = progress;
        this.cluster = cluster;
        this.watchClient = ClusterWatch.connect(cluster.processes(), FORMING, Duration.ofSeconds(5));
        this.watch = new ClusterWatch(cluster.processes(), watchClient);
        watch.awaitLeader(FORMING);
        CollectionInfo collection = createCollection();
        this.shared = new ChaosClient.Shared(watchClient.shards().table(), collection.id());
        this.conductor = new Conductor(
                cluster,
                watchClient,
                collection,
                shared,
                RandomGeneratorFactory.of("L64X128MixRandom").create(~settings.seed()));
        this.schedule = new Schedule(random, settings.faults(), cluster.hasNetwork());
        this.reunion = new Reunion(cluster, collection, shared);
    }

    /**
     * Validates the fault and defect names for {@link Settings} without starting any process.
     *
     * @throws IllegalArgumentException if a name is unknown or the fault is unavailable on this machine
     */
    public static void requireKnown(List<String> faults, @Nullable String defect) throws IOException {
        Schedule.kinds(faults, Network.isOurs());
        if (defect != null) {
            BrokenBuild.of(defect);
        }
    }

    /**
     * Runs the test in a {@link Network} if this process has its own network namespace, otherwise on loopback.
     *
     * @param progress receives one line per injected fault
     * @throws IOException if a process or file operation fails unexpectedly
     */
    public static ChaosResult run(Settings settings, PrintWriter progress) throws IOException {
        Path directory = settings.directory().toAbsolutePath().resolve("chaos-" + settings.seed());
        Directories.remove(directory);
        BrokenBuild defect = settings.defect() == null ? null : BrokenBuild.of(settings.defect());
        String ofAll = SHORT_LOGS + (settings.hasSecret() ? secretIn(directory) : "");
        // Limits differ per node, so each new leader has to replicate a change of limits.
        IntFunction<String> configuration = node -> ofAll + NodeYaml.limitsFor(settings.groups()) + "  max-clients: "
                + (100 + node) + "\n  max-collections: " + (10 + node) + "\n";
        ChaosCluster.Build build = new ChaosCluster.Build(
                ChaosCluster.SHORT_LIVED, settings.groups(), configuration, settings.disks(), Network.isOurs(), defect);
        ChaosResult result;
        try (ChaosCluster cluster = ChaosCluster.start(directory, settings.nodes(), build)) {
            ChaosRun run = new ChaosRun(settings, progress, cluster);
            try {
                result = run.run();
            } finally {
                run.watchClient.close();
            }
        }
        if (result.violations().isEmpty()) {
            Directories.remove(directory);
        }
        return result;
    }

    /** Writes a new cluster secret and returns the configuration section that refers to it. */
    private static String secretIn(Path directory) throws IOException {
        Files.writeString(
                Files.createDirectories(directory).resolve("secret"),
                UUID.randomUUID().toString());
        return "security:\n  cluster-secret-file: ../secret\n";
    }

    private ChaosResult run() throws IOException {
        startClients();
        long endNs = System.nanoTime() + settings.duration().toNanos();
        while (System.nanoTime() < endNs && violations.isEmpty()) {
            play(schedule.next());
        }
        boolean isHealed = awaitHealed();
        violations.addAll(stopClients());
        if (isHealed) {
            readBack();
        }
        CheckReport report = check();
        NodeLogs logs = readLogs();
        violations.addAll(logs.violations());
        return new ChaosResult(
                settings.seed(),
                settings.nodes(),
                did,
                clients.stream().mapToInt(client -> client.history().size()).sum(),
                shared.answered(),
                clients.stream().mapToInt(client -> client.ledger().size()).sum(),
                List.of(
                        "disks: " + settings.disks().meaning(),
                        "network: " + (cluster.hasNetwork() ? "one namespace per node; " + traffic.summary() : "loopback; only Raft messages are dropped"),
                        "outages: " + reunion.summary(),
                        (settings.hasSecret() ? "nodes (authenticated): " : "nodes: ") + logs.summary(),
                        "history: " + report.toString().lines().findFirst().orElse("")),
                violations);
    }

    private NodeLogs readLogs() throws IOException {
        NodeLogs logs = new NodeLogs();
        for (int node = 1; node <= cluster.processes().size(); node++) {
            Path log = cluster.processes().log(node);
            if (Files.exists(log)) {
                try (Stream<String> lines = Files.lines(log)) {
                    logs.read(node, lines);
                }
            }
        }
        return logs;
    }

    /** Retries until every group has a leader, which can exceed the request timeout on a busy machine. */
    private CollectionInfo createCollection() {
        long deadlineNs = System.nanoTime() + FORMING.toNanos();
        while (true) {
            try {
                return watchClient.createCollection(COLLECTION, ChaosClient.DIMENSION, Metric.EUCLIDEAN);
            } catch (GrapeException notYet) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw notYet;
                }
            }
        }
    }

    private void startClients() {
        for (int i = 0; i < CLIENTS; i++) {
            RandomGenerator own = RandomGeneratorFactory.of("L64X128MixRandom").create(settings.seed() * 31 + i);
            ChaosClient client =
                    new ChaosClient(i, cluster.processes().endpoints(), COLLECTION, shared, own, OPERATIONS_PER_SECOND);
            clients.add(client);
            threads.start("chaos-client-" + i, client);
        }
        RandomGenerator own = RandomGeneratorFactory.of("L64X128MixRandom").create(settings.seed() * 31 + CLIENTS);
        PinnedReader reader = new PinnedReader(CLIENTS, cluster.processes().endpoints(), COLLECTION, shared, own);
        pinned = reader;
        threads.start("chaos-pinned-reader", reader);
    }

    private List<String> stopClients() {
        clients.forEach(ChaosClient::stop);
        if (pinned != null) {
            pinned.stop();
        }
        return threads.join();
    }

    private void play(Episode episode) throws IOException {
        String what = conductor.hurt(episode);
        String line = String.format(
                Locale.ROOT,
                "%6.1f s  %s%s, for %d ms",
                (System.nanoTime() - beginNs) / 1e9,
                what,
                episode.noisy() ? ", noisy links" : "",
                episode.lastsMs());
        did.add(line);
        progress.println(line);
        progress.flush();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(episode.lastsMs()));
        cluster.heal();
        if (episode.kind().breaksStreams()) {
            reunion.await(clients.stream().map(ChaosClient::connection).toList())
                    .ifPresent(violations::add);
        }
        awaitWrite(System.nanoTime());
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(episode.quietMs()));
        if (cluster.hasNetwork()) {
            traffic.afterFault(cluster.network().carriedBytes()).ifPresent(violations::add);
        }
    }

    /** Waits for writes to resume, with probability 3/4, so that most faults hit an active cluster. */
    private void awaitWrite(long healedNs) throws IOException {
        boolean waits = random.nextInt(4) > 0;
        while (waits && shared.lastWriteNs() < healedNs && System.nanoTime() - healedNs < WRITES_AGAIN.toNanos()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            cluster.processes().startAll();
        }
    }

    /**
     * Waits for the replicas to converge. Restarts nodes before each attempt, because a node that ran out of disk
     * space may exit some time after space is freed.
     */
    private boolean awaitHealed() throws IOException {
        long deadlineNs = System.nanoTime() + HEALING.toNanos();
        while (true) {
            cluster.heal();
            try {
                watch.awaitLeader(ATTEMPT);
                conductor.end(ATTEMPT);
                // Keep the clients running briefly, so that verification covers writes made after the last fault.
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                stopClients();
                watch.awaitSameState(ATTEMPT);
                return true;
            } catch (GrapeException notYet) {
                if (notYet.code() != ErrorCode.TIMED_OUT
                        || System.nanoTime() - deadlineNs > 0
                        || !readLogs().violations().isEmpty()) {
                    violations.add("replicas did not converge; last error: " + notYet.getMessage());
                    return false;
                }
            }
        }
    }

    private void readBack() {
        Map<Long, ChaosClient.Kept> ledger = new HashMap<>();
        clients.forEach(client -> ledger.putAll(client.ledger()));
        readBack(ledger, READ_BACK);
        readBack(conductor.ledger(), 1);
        ChaosClient reader = clients.getFirst();
        for (long key = 1; key <= reader.lastKey(); key++) {
            reader.read(key, Consistency.LINEARIZABLE);
        }
    }

    private void readBack(Map<Long, ChaosClient.Kept> ledger, int atOnce) {
        long[] ids =
                ledger.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
        CollectionInfo collection = watchClient.collection(COLLECTION);
        for (int node = 1; node <= cluster.size(); node++) {
            for (int from = 0; from < ids.length; from += atOnce) {
                long[] some = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + atOnce));
                for (StoredPoint point :
                        watchClient.node(node).get(collection, some, true).points()) {
                    judge(node, point, Objects.requireNonNull(ledger.get(point.id())));
                }
            }
        }
    }

    private void judge(int node, StoredPoint point, ChaosClient.Kept kept) {
        float[] vector = point.vector();
        if (vector == null) {
            violations.add("point " + point.id() + " was acknowledged or read but is missing on node " + node);
        } else if (OwnedShards.indexOf(point.version()) != kept.version() || vector[0] != kept.value()) {
            violations.add("point " + point.id() + " on node " + node + " has the wrong version or value: found version " + point.version() + ", expected " + kept.version());
        }
    }

    private CheckReport check() {
        List<HistoryRecorder> recorders =
                new ArrayList<>(clients.stream().map(ChaosClient::history).toList());
        clients.forEach(ChaosClient::close);
        if (pinned != null) {
            recorders.add(pinned.history());
            pinned.close();
        }
        CheckReport report = new LinearizabilityChecker()
                .check(HistoryRecorder.merge(Positions.AT_LEAST, recorders.toArray(HistoryRecorder[]::new)));
        for (CheckReport.Violation violation : report.violations()) {
            violations.add("not linearizable: " + violation.explanation());
        }
        if (!report.undecidedKeys().isEmpty()) {
            violations.add("linearizability check was inconclusive for keys " + report.undecidedKeys());
        }
        return report;
    }
}
