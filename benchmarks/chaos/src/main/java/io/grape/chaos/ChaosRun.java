package io.grape.chaos;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.node.config.PlacementSettings;
import io.grape.raft.journal.JournalBackEnd;
import io.grape.shards.ShardTable;
import io.grape.simulation.linearizability.CheckReport;
import io.grape.simulation.linearizability.LinearizabilityChecker;
import io.grape.simulation.linearizability.history.History.Positions;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.testbed.DiskMode;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.Mutant;
import io.grape.testbed.network.Network;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.NodeYaml;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A single chaos test run. Starts a cluster, injects scheduled faults under client load, heals the cluster, and then
 * checks durability and linearizability. Not thread-safe.
 */
public final class ChaosRun {
    private static final String COLLECTION = "chaos";
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);
    private static final int CLIENTS = 4;
    private static final int ATOMIC_CLIENTS = 2;
    private static final int OPERATIONS_PER_SECOND = 60;
    private static final int VERIFY_BATCH_SIZE = 256;

    /** Startup can take a minute on a busy machine, and a power cut during startup has no writes to lose. */
    private static final Duration WRITE_RESUME_TIMEOUT = Duration.ofSeconds(90);

    private final Settings settings;
    private final RandomGenerator random;
    private final PrintWriter progress;
    private final FaultyCluster cluster;
    private final GrapeClient monitorClient;
    private final ClusterMonitor monitor;
    private final List<ChaosClient> clients = new ArrayList<>();
    private final Map<String, GatewayClient> gatewayClients = new LinkedHashMap<>();
    private final ClientThreads threads = new ClientThreads();
    private final List<String> faultLog = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final ChaosClient.SharedState shared;
    private final Nemesis nemesis;
    private final FaultSchedule schedule;
    private final RecoveryCheck recoveryCheck;
    private final BackupCheck backups;
    private final HistoryCheck pastTimes;
    private final PurgeCheck purges;
    private final AtomicCheck atomicWrites;
    private final TrafficCheck traffic = new TrafficCheck();
    private @Nullable PinnedReader pinnedReader;
    private final long startNs = System.nanoTime();

    /**
     * Parameters of a run.
     *
     * @param seed seed for the fault schedule and the clients
     * @param nodes number of node processes
     * @param groups number of data groups, 0 for one per node, or {@link FaultyCluster#FULL_COPIES}
     * @param duration how long to inject faults, excluding the time spent waiting for repairs
     * @param directory parent directory for data and logs, which are deleted if the run passes
     * @param disks how node storage is provided
     * @param defect name of a {@link Mutant}, or null to run unmodified code
     * @param faults names of the fault kinds to inject, or empty for all
     * @param threading threading mode of the nodes
     * @param journal journal back end of the nodes
     */
    public record Settings(
            long seed,
            int nodes,
            int groups,
            Duration duration,
            Path directory,
            DiskMode disks,
            @Nullable String defect,
            List<String> faults,
            Threading threading,
            JournalBackEnd journal) {
        /** Makes an immutable copy of the list. */
        public Settings {
            faults = List.copyOf(faults);
        }

        /** Returns a command that reproduces this fault schedule, given the same network mode. */
        public String command() {
            return "./grape chaos --seed " + seed + " --nodes " + nodes + " --minutes " + duration.toMillis() / 60_000.0
                    + (groups > 0 ? " --groups " + groups : "")
                    + (groups == FaultyCluster.FULL_COPIES ? " --full-copies" : "")
                    + (faults.isEmpty() ? "" : " --faults " + String.join(",", faults))
                    + (defect == null ? "" : " --defect " + defect)
                    + " --threading " + threading + (journal == JournalBackEnd.MAPPED ? " --mapped-journal" : "")
                    + (disks == DiskMode.SHARED ? " --shared-disk" : "");
        }

        /** Returns whether nodes and clients use TLS. Enabled for odd seeds. */
        boolean hasTls() {
            return seed % 2 != 0;
        }
    }

    private ChaosRun(Settings settings, PrintWriter progress, FaultyCluster cluster) {
        this.settings = settings;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(settings.seed());
        this.progress = progress;
        this.cluster = cluster;
        this.monitorClient = ClusterMonitor.connect(cluster.processes(), STARTUP_TIMEOUT, Duration.ofSeconds(5));
        this.monitor = new ClusterMonitor(cluster.processes(), monitorClient);
        monitor.awaitLeader(STARTUP_TIMEOUT);
        CollectionInfo collection =
                createCollection(COLLECTION, CollectionSchema.of(ChaosClient.DIMENSION, Metric.EUCLIDEAN));
        this.shared = new ChaosClient.SharedState(monitorClient.shards().table(), collection.id());
        this.nemesis = new Nemesis(
                cluster,
                monitorClient,
                collection,
                shared,
                RandomGeneratorFactory.of("L64X128MixRandom").create(~settings.seed()),
                settings.groups() == FaultyCluster.FULL_COPIES ? new LayoutChanges(monitorClient) : null);
        this.schedule = new FaultSchedule(random, settings.faults(), cluster.hasNetwork());
        this.backups = new BackupCheck(
                cluster.processes(), settings.directory().resolve("chaos-" + settings.seed(), "backups"));
        this.pastTimes = new HistoryCheck(cluster.processes(), new SplittableRandom(settings.seed()));
        this.purges = new PurgeCheck(cluster.processes());
        this.atomicWrites = new AtomicCheck(
                cluster.processes(), createCollection("atomic", AtomicCheck.SCHEMA), shared.ledgerShards());
        this.recoveryCheck = new RecoveryCheck(cluster, collection, shared);
    }

    /**
     * Validates the fault and defect names for {@link Settings} without starting any process.
     *
     * @throws IllegalArgumentException if a name is unknown or the fault is unavailable on this machine
     */
    public static void validateNames(List<String> faults, @Nullable String defect) throws IOException {
        FaultSchedule.selectKinds(faults, Network.hasPrivateNamespace());
        if (defect != null) {
            Mutant.of(defect);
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
        Directories.deleteRecursively(directory);
        Mutant defect = settings.defect() == null ? null : Mutant.of(settings.defect());

        // Limits differ per node, so each new leader has to replicate a change of limits.
        IntFunction<String> configuration = node -> shortLogConfig(settings.journal())
                + settings.threading().configuration(node) + NodeYaml.limitsFor(settings.groups()) + "  max-clients: "
                + (100 + node) + "\n  max-collections: " + (10 + node) + "\n";
        FaultyCluster.Options options = new FaultyCluster.Options(
                settings.threading().jvmOptions(),
                settings.groups(),
                configuration,
                settings.disks(),
                Network.hasPrivateNamespace(),
                settings.hasTls(),
                defect);
        ChaosResult result;
        try (FaultyCluster cluster = FaultyCluster.start(directory, settings.nodes(), options.withGateways())) {
            ChaosRun run = new ChaosRun(settings, progress, cluster);
            try {
                result = run.run();
            } finally {
                run.atomicWrites.close();
                run.monitorClient.close();
            }
        }
        if (result.violations().isEmpty()) {
            Directories.deleteRecursively(directory);
        }
        return result;
    }

    private ChaosResult run() throws IOException {
        startClients();
        injectFaults();
        boolean isHealed = awaitHealed();
        violations.addAll(stopClients());
        if (isHealed) {
            verifyLedger();
            atomicWrites.finish(random).ifPresent(violations::add);
            backups.finish().ifPresent(violations::add);
            pastTimes.finish().ifPresent(violations::add);
            purges.finish().ifPresent(violations::add);
        }
        CheckReport report = checkLinearizability();
        NodeLogChecker logs = readLogs();
        violations.addAll(logs.violations());
        return new ChaosResult(
                settings.seed(),
                settings.nodes(),
                faultLog,
                clients.stream().mapToInt(client -> client.history().size()).sum(),
                shared.responseCount(),
                clients.stream().mapToInt(client -> client.ledger().size()).sum(),
                List.of(
                        "disks: " + settings.disks().description(),
                        "network: "
                                + (cluster.hasNetwork()
                                        ? "one namespace per node; " + traffic.summary()
                                        : "loopback; only Raft messages are dropped"),
                        "gateways: "
                                + gatewayClients.entrySet().stream()
                                        .map(entry -> entry.getKey() + " "
                                                + entry.getValue().summary())
                                        .collect(Collectors.joining(", ")),
                        "damage: " + nemesis.damage().summary(),
                        "layout: "
                                + (nemesis.layouts() == null
                                        ? "fixed"
                                        : nemesis.layouts().summary()),
                        "atomic: " + atomicWrites.summary(),
                        "backups: " + backups.summary(),
                        "past: " + pastTimes.summary(),
                        "purges: " + purges.summary(),
                        "outages: " + recoveryCheck.summary(),
                        "nodes (" + settings.threading() + (settings.hasTls() ? ", TLS): " : "): ") + logs.summary(),
                        "history: " + report.toString().lines().findFirst().orElse("")),
                violations);
    }

    private void injectFaults() throws IOException {
        long endNs = System.nanoTime() + settings.duration().toNanos();
        try {
            while (System.nanoTime() - nemesis.damage().waitedNs() < endNs && violations.isEmpty()) {
                runFault(schedule.next());
            }
            if (violations.isEmpty()) {
                for (FaultEvent event : schedule.remainingDamage()) {
                    runFault(event);
                }
                nemesis.damage().awaitRepaired();
            }
            // A short run must also complete both directions, and other faults must overlap them.
            long limitNs = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
            while (violations.isEmpty()
                    && nemesis.layouts() != null
                    && !nemesis.layouts().hasCompletedBoth()) {
                if (System.nanoTime() > limitNs) {
                    violations.add("the layout did not change in both directions: "
                            + nemesis.layouts().summary());
                }
                runFault(FaultEvent.generate(FaultEvent.Kind.MIGRATION, random));
                runFault(FaultEvent.generate(FaultEvent.Kind.KILL, random));
            }
        } catch (GrapeException e) {
            violations.add(e.toString());
        }
    }

    private NodeLogChecker readLogs() throws IOException {
        NodeLogChecker logs = new NodeLogChecker();
        for (int node = 1; node <= cluster.processes().size(); node++) {
            if (Files.exists(cluster.processes().log(node))) {
                logs.scan(node, nemesis.damage().logWithoutInjectedCorruption(node).stream());
            }
        }
        return logs;
    }

    /** Retries until every group has a leader, which can exceed the request timeout on a busy machine. */
    private CollectionInfo createCollection(String name, CollectionSchema schema) {
        long deadlineNs = System.nanoTime() + STARTUP_TIMEOUT.toNanos();
        while (true) {
            try {
                return monitorClient.createCollection(name, schema).info();
            } catch (GrapeException e) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
            }
        }
    }

    private void startClients() {
        for (int i = 0; i < CLIENTS; i++) {
            ChaosClient client =
                    new ChaosClient(i, cluster.processes(), COLLECTION, shared, clientRandom(i), OPERATIONS_PER_SECOND);
            clients.add(client);
            threads.start("chaos-client-" + i, client);
        }
        PinnedReader reader = new PinnedReader(CLIENTS, cluster.processes(), COLLECTION, shared, clientRandom(CLIENTS));
        threads.start("chaos-backups", backups);
        threads.start("chaos-history", pastTimes);
        threads.start("chaos-purges", purges);
        pinnedReader = reader;
        threads.start("chaos-pinned-reader", reader);
        startGatewayClient("REST", CLIENTS + 1, node -> new RestApi(cluster.httpUrl(node), COLLECTION));
        startGatewayClient("gRPC", CLIENTS + 2, node -> new GrpcApi(cluster.grpcUrl(node), COLLECTION));
        for (int i = 0; i < ATOMIC_CLIENTS; i++) {
            RandomGenerator own = clientRandom(CLIENTS + 3 + i);
            threads.start("chaos-atomic-" + i, () -> atomicWrites.run(own));
        }
    }

    private void startGatewayClient(String protocol, int clientId, IntFunction<GatewayApi> connect) {
        List<GatewayApi> gateways =
                IntStream.rangeClosed(1, cluster.size()).mapToObj(connect).toList();
        GatewayClient client = new GatewayClient(clientId, gateways, shared, clientRandom(clientId));
        gatewayClients.put(protocol, client);
        threads.start("chaos-" + protocol, client);
    }

    private RandomGenerator clientRandom(int clientId) {
        return RandomGeneratorFactory.of("L64X128MixRandom").create(settings.seed() * 31 + clientId);
    }

    private List<String> stopClients() {
        clients.forEach(ChaosClient::stop);
        if (pinnedReader != null) {
            pinnedReader.stop();
        }
        gatewayClients.values().forEach(GatewayClient::stop);
        atomicWrites.stop();
        backups.stop();
        pastTimes.stop();
        purges.stop();
        return threads.join();
    }

    private void runFault(FaultEvent event) throws IOException {
        String description = nemesis.inject(event);
        String line = String.format(
                Locale.ROOT,
                "%6.1f s  %s%s, for %d ms",
                (System.nanoTime() - startNs) / 1e9,
                description,
                event.noisy() ? ", noisy links" : "",
                event.durationMs());
        faultLog.add(line);
        progress.println(line);
        progress.flush();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(event.durationMs()));
        cluster.heal();
        if (event.kind().breaksStreams()) {
            recoveryCheck
                    .await(clients.stream().map(ChaosClient::connection).toList())
                    .ifPresent(violations::add);
        }
        awaitWrite(System.nanoTime());
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(event.quietMs()));
        if (cluster.hasNetwork()) {
            traffic.afterFault(cluster.network().bytesSentToNodes()).ifPresent(violations::add);
        }
    }

    /** Waits for writes to resume, with probability 3/4, so that most faults hit an active cluster. */
    private void awaitWrite(long healedNs) throws IOException {
        boolean shouldWait = random.nextInt(4) > 0;
        while (shouldWait
                && shared.lastWriteNs() < healedNs
                && System.nanoTime() - healedNs < WRITE_RESUME_TIMEOUT.toNanos()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            cluster.processes().startAll();
        }
    }

    /**
     * Waits for the replicas to converge. Restarts nodes before each attempt, because a node that ran out of disk
     * space may exit some time after space is freed.
     */
    private boolean awaitHealed() throws IOException {
        long deadlineNs = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        while (true) {
            cluster.heal();
            try {
                monitor.awaitLeader(ATTEMPT_TIMEOUT);
                nemesis.removeTransientNode(ATTEMPT_TIMEOUT);
                // Keep the clients running briefly, so that verification covers writes made after the last fault.
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                stopClients();
                Await.until("replicas and shards to stop moving", ATTEMPT_TIMEOUT, this::isSettled);
                monitor.awaitConvergence(ATTEMPT_TIMEOUT);
                return true;
            } catch (GrapeException e) {
                if (e.code() != ErrorCode.TIMED_OUT
                        || System.nanoTime() - deadlineNs > 0
                        || !readLogs().violations().isEmpty()) {
                    violations.add("replicas did not converge; last error: " + e.getMessage());
                    return false;
                }
            }
        }
    }

    private boolean isSettled() {
        ReplicaPlacement placement = monitorClient.admin().placement();
        return !monitorClient.shards().rebalance().isRunning()
                && placement.isSettled()
                && matchesCachedTable(placement)
                && (nemesis.layouts() == null
                        ? placement.groups().stream().allMatch(this::isEmptyOrFullyReplicated)
                        : nemesis.layouts().isComplete());
    }

    private boolean isEmptyOrFullyReplicated(ReplicaPlacement.Group group) {
        int replicas = Math.min(cluster.size(), PlacementSettings.defaults().replicas());
        return group.shards() == 0
                || (group.phase() == ReplicaPlacement.Phase.SERVING
                        && group.replicas().size() == replicas);
    }

    /** The ledger check selects nodes by the client's shard table, which may lag behind the last migration. */
    private boolean matchesCachedTable(ReplicaPlacement placement) {
        ShardTable table = monitorClient.shards().table();
        return placement.groups().stream()
                .allMatch(group -> group.shards()
                        == IntStream.range(0, table.shardCount())
                                .filter(shard -> table.groupOf(shard) == group.groupId())
                                .count());
    }

    private void verifyLedger() {
        Map<Long, ChaosClient.LedgerEntry> ledger = new HashMap<>();
        clients.forEach(client -> ledger.putAll(client.ledger()));
        verifyLedger(ledger, VERIFY_BATCH_SIZE);
        verifyLedger(nemesis.ledger(), 1);
        ChaosClient reader = clients.getFirst();
        for (long key = 1; key <= reader.lastKey(); key++) {
            reader.read(key, Consistency.LINEARIZABLE);
        }
    }

    private void verifyLedger(Map<Long, ChaosClient.LedgerEntry> ledger, int batchSize) {
        LedgerCheck check = new LedgerCheck(ledger);
        CollectionInfo collection = monitorClient.fixedCollection(COLLECTION).info();
        ReplicaPlacement placement = monitorClient.admin().placement();
        for (int node = 1; node <= cluster.size(); node++) {
            List<Integer> groups = placement.groupsOf(node).stream()
                    .map(ReplicaPlacement.Group::groupId)
                    .toList();
            long[] ids = ledger.keySet().stream()
                    .mapToLong(Long::longValue)
                    .filter(id -> groups.contains(
                            ShardOwner.of(monitorClient, collection, id).groupId()))
                    .sorted()
                    .toArray();
            for (int from = 0; from < ids.length; from += batchSize) {
                long[] batch = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + batchSize));
                RetrieveRequest request = RetrieveRequest.of(batch).withVectors(VectorSelector.ALL);
                check.verify(
                        node,
                        batch,
                        monitorClient.collection(collection).onNode(node).retrieve(request));
            }
        }
        violations.addAll(check.violations());
    }

    private CheckReport checkLinearizability() {
        List<HistoryRecorder> recorders =
                new ArrayList<>(clients.stream().map(ChaosClient::history).toList());
        gatewayClients.values().forEach(client -> recorders.add(client.history()));
        clients.forEach(ChaosClient::close);
        if (pinnedReader != null) {
            recorders.add(pinnedReader.history());
            pinnedReader.close();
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

    /** Lowers the defaults so that a short run exercises checkpoints, snapshots and segment recycling. */
    private static String shortLogConfig(JournalBackEnd journal) {
        return """
            journal:
              segment-mib: 16
              back-end: %s
            checkpoint:
              entries: 150
              trailing-entries: 100
            """.formatted(journal.configName());
    }
}
