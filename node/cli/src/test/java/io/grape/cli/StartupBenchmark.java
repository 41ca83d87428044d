package io.grape.cli;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.QueryResult;
import io.grape.client.collection.WriteResult;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.node.GrapeNode;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Manual benchmark of the time from JVM start to a node's first search response.
 *
 * <p>Usage: {@code main DIRECTORY POINTS DIMENSION ROUNDS}. Creates a data directory with a checkpoint, then
 * repeatedly starts a node process on it and queries it from this warmed-up JVM. Uses {@code DIRECTORY/grape.yaml} if
 * it exists. Rounds cycle through three page cache states: warm; node data evicted (with {@code dd iflag=nocache},
 * which needs no privileges); and everything evicted, including the JDK's files (requires root).
 *
 * <p>With {@code -Dgrape.launcher=./grape}, nodes start through the launcher with its JVM flags, and timing begins
 * when the launcher execs the JVM.
 */
public final class StartupBenchmark {
    private static final int PORT = 9510;
    private static final int BATCH_SIZE = 100;
    private static final int IN_FLIGHT = 16;

    private StartupBenchmark() {}

    /** Runs the benchmark. */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 2) {
            launch(Path.of(arguments[1]));
            return;
        }
        Path home = Path.of(arguments[0]);
        int points = Integer.parseInt(arguments[1]);
        int dimension = Integer.parseInt(arguments[2]);
        int rounds = Integer.parseInt(arguments[3]);
        Path data = home.resolve("data");
        Path config = home.resolve("grape.yaml");
        if (!Files.exists(config)) {
            Files.writeString(
                    config,
                    "node:\n  id: 0\ncluster:\n  members:\n    - { id: 0, endpoint: \"localhost:" + PORT
                            + "\" }\ndata:\n  directory: '" + data + "'\n");
        }
        if (!Files.exists(data)) {
            prepare(NodeConfigFile.load(config), points, dimension);
        }
        float[] query = new float[dimension];
        query[0] = 1;
        System.out.println("Client warm-up round (ignore this result):");
        measureStartup(CacheState.WARM, config, query);
        for (int round = 0; round < rounds; round++) {
            CacheState cacheState = CacheState.values()[round % CacheState.values().length];
            switch (cacheState) {
                case WARM -> {}
                case COLD_DATA -> dropFromCache(data);
                case COLD_MACHINE -> run("sync; echo 3 > /proc/sys/vm/drop_caches");
            }
            measureStartup(cacheState, config, query);
        }
    }

    private enum CacheState {
        WARM,
        COLD_DATA,
        COLD_MACHINE
    }

    /**
     * {@code main launch DIRECTORY}: measures the CPU time of the launching thread, which is independent of machine
     * load.
     */
    private static void launch(Path data) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long beforeNs = threads.getCurrentThreadCpuTime();
        long wallNs = System.nanoTime();
        try (GrapeNode node = GrapeNode.launch(NodeConfig.single(data, PORT))) {
            System.out.printf(
                    "node %d launched: main thread CPU %d ms before launch, %d ms during launch, wall time %d ms%n",
                    node.config().nodeId(),
                    beforeNs / 1_000_000,
                    (threads.getCurrentThreadCpuTime() - beforeNs) / 1_000_000,
                    (System.nanoTime() - wallNs) / 1_000_000);
        }
    }

    private static List<String> command(Path config) {
        String launcher = System.getProperty("grape.launcher");
        if (launcher != null) {
            return List.of(launcher, "serve", "--config", config.toString());
        }
        List<String> command =
                new ArrayList<>(List.of(ProcessHandle.current().info().command().orElseThrow()));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> !flag.startsWith("-Xmx") && !flag.startsWith("-Dgrape.start"))
                .forEach(command::add);
        command.addAll(
                List.of(System.getProperty("grape.start.flags", "-Dnone=1").split(" ")));
        command.addAll(List.of("-Xmx512m", "-cp", System.getProperty("java.class.path"), GrapeCli.class.getName()));
        command.addAll(List.of("serve", "--config", config.toString()));
        return command;
    }

    /** Returns whether the launcher script has exec'd the JVM. */
    private static boolean isJvm(Process process) {
        return process.info().command().orElse("").endsWith("java");
    }

    private static void measureStartup(CacheState cacheState, Path config, float[] query) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command(config));
        builder.environment().putIfAbsent("GRAPE_WARM_UP_MAX_S", "0");
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(config.resolveSibling("node.log").toFile())
                .start();
        while (!isJvm(process) && process.isAlive()) {
            LockSupport.parkNanos(500_000);
        }
        long startNs = System.nanoTime();
        Instant startTime = Instant.now();
        try (GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                .endpoints(List.of("localhost:" + PORT))
                .connectTimeout(Duration.ofSeconds(60))
                .requestTimeout(Duration.ofSeconds(60))
                .build())) {
            long connectedNs = System.nanoTime();
            long connectedCpuMs = cpuMs(process);
            CollectionInfo collection = client.node(0).listCollections().get(0);
            QueryResult first = client.collection(collection)
                    .onNode(0)
                    .query(QueryRequest.nearest(query).limit(10));
            long firstNs = System.nanoTime();
            long firstCpuMs = cpuMs(process);
            String threads = busiestThreads(process.pid());
            client.bulk()
                    .upsert(
                            client.fixedCollection("points").info(),
                            new PointBatch(query.length).add(Long.MAX_VALUE - 7, query));
            long writtenNs = System.nanoTime();
            System.out.printf(
                    "%s: from the start of the JVM: started %d ms, connected %d ms (CPU of the node %d ms), first search %d ms (CPU %d ms,"
                            + " %d hits), first write %d ms (CPU %d ms)%n",
                    cacheState.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    startedMs(config.resolveSibling("node.log"), startTime),
                    (connectedNs - startNs) / 1_000_000,
                    connectedCpuMs,
                    (firstNs - startNs) / 1_000_000,
                    firstCpuMs,
                    first.hits().size(),
                    (writtenNs - startNs) / 1_000_000,
                    cpuMs(process));
            System.out.println("  CPU ms by thread until the first search: " + threads);
        } finally {
            process.destroy();
            process.waitFor();
        }
    }

    /** Returns the startup time according to the node's log, or -1 if it was not logged. */
    private static long startedMs(Path log, Instant startTime) throws IOException {
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(line -> line.contains("GrapeNode Node started"))
                    .map(line -> Instant.parse(line.substring(0, line.indexOf(' '))))
                    .mapToLong(started -> Duration.between(startTime, started).toMillis())
                    .findFirst()
                    .orElse(-1);
        }
    }

    private static long cpuMs(Process process) {
        return process.info().totalCpuDuration().map(Duration::toMillis).orElse(-1L);
    }

    /** Returns the ten threads with the most CPU time, or an empty string on systems other than Linux. */
    private static String busiestThreads(long pid) throws IOException {
        Path tasks = Path.of("/proc", Long.toString(pid), "task");
        if (!Files.isDirectory(tasks)) {
            return "";
        }
        List<Map.Entry<String, Long>> cpuByThread = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
            for (Path thread : threads) {
                String stat = Files.readString(thread.resolve("stat"));
                String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
                String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
                cpuByThread.add(Map.entry(name, 10 * (Long.parseLong(fields[11]) + Long.parseLong(fields[12]))));
            }
        }
        cpuByThread.sort(Map.Entry.<String, Long>comparingByValue().reversed());
        return cpuByThread.stream().limit(10).map(Map.Entry::toString).collect(Collectors.joining(", "));
    }

    /** Loads points through an in-process node, which writes a checkpoint on shutdown. */
    private static void prepare(NodeConfig config, int points, int dimension) throws Exception {
        Random random = new Random(1);
        float[] vector = new float[dimension];
        List<CompletableFuture<WriteResult>> pendingWrites = new ArrayList<>();
        try (GrapeNode node = GrapeNode.launch(config);
                GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                        .endpoints(List.of(node.config().endpoint()))
                        .requestTimeout(Duration.ofSeconds(60))
                        .build())) {
            CollectionInfo collection = client.createCollection("points", dimension, Metric.EUCLIDEAN)
                    .info();
            for (int first = 0; first < points; first += BATCH_SIZE) {
                PointBatch batch = new PointBatch(dimension);
                for (int id = first; id < first + BATCH_SIZE; id++) {
                    for (int i = 0; i < dimension; i++) {
                        vector[i] = (float) random.nextGaussian();
                    }
                    batch.add(id, vector);
                }
                pendingWrites.add(client.bulk().upsertAsync(collection, batch));
                if (pendingWrites.size() == IN_FLIGHT || first + BATCH_SIZE >= points) {
                    pendingWrites.forEach(CompletableFuture::join);
                    pendingWrites.clear();
                }
            }
            awaitIndexed(node);
        }
        System.out.printf("prepared %d points%n", points);
    }

    /** Waits for indexing to finish, because a typical restart has no indexing backlog. */
    private static void awaitIndexed(GrapeNode node) throws Exception {
        while (!node.statusPages().get("/metrics", "").body().contains("grape_unindexed_points 0.0")) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        }
    }

    private static void dropFromCache(Path data) throws Exception {
        run("sync; find '" + data
                + "' -type f | while read f; do dd if=\"$f\" iflag=nocache count=0 2>/dev/null; done");
    }

    private static void run(String script) throws Exception {
        int status = new ProcessBuilder("sh", "-c", script).inheritIO().start().waitFor();
        if (status != 0) {
            throw new IllegalStateException("command exited with status " + status + ": " + script);
        }
    }
}
