package io.grape.benchmarks.cluster;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.BatchIngestor;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.NodeLaunchCommand;
import io.grape.testbed.process.NodeYaml;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of node processes on loopback, for benchmarks. By default, nodes use the same heap and garbage collector
 * as {@code ./grape}. Not thread-safe.
 */
public final class BenchCluster implements AutoCloseable {
    /** The heap and garbage collector options that {@code ./grape} uses. */
    public static final List<String> DEFAULT_JVM_OPTIONS =
            List.of("-Xms192m", "-Xmn128m", "-Xmx512m", "-XX:+UseSerialGC");

    /** Timeout for operations that normally take seconds, with a margin for busy machines. */
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final long INDEX_SETTLE_NS = Duration.ofSeconds(1).toNanos();
    private static final Pattern WARM_UP_FINISHED = Pattern.compile("Kernel warm-up finished");
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final LocalCluster cluster;

    /**
     * Cluster configuration.
     *
     * @param nodes number of node processes
     * @param groups number of data groups, or 0 for one per node
     * @param replicas replication factor, or 0 to replicate to every node
     * @param shards number of shards, or 0 for the default
     * @param policy sync policy: force, async or none
     * @param options JVM options, including the heap size
     * @param yaml complete YAML sections to append to each node's configuration
     */
    public record Config(
            int nodes, int groups, int replicas, int shards, String policy, List<String> options, String yaml) {
        /** Three nodes with sync policy {@code force} and otherwise default settings. */
        public static final Config THREE_NODES = new Config(3, 0, 0, 0, "force", DEFAULT_JVM_OPTIONS, "");

        /** Makes an immutable copy of the list. */
        public Config {
            options = List.copyOf(options);
        }

        /** Returns a copy with the given YAML sections. */
        public Config withYaml(String sections) {
            return new Config(nodes, groups, replicas, shards, policy, options, sections);
        }

        /** Returns a copy with the given number of groups. */
        public Config withGroups(int count) {
            return new Config(nodes, count, replicas, shards, policy, options, yaml);
        }

        /** Returns a copy with the given number of shards. */
        public Config withShards(int count) {
            return new Config(nodes, groups, replicas, count, policy, options, yaml);
        }

        /** Returns a copy with the given JVM options appended. */
        public Config withOptions(List<String> extraOptions) {
            List<String> combined = new ArrayList<>(options);
            combined.addAll(extraOptions);
            return new Config(nodes, groups, replicas, shards, policy, combined, yaml);
        }

        /** Returns a copy with the given replication factor. */
        public Config withReplicas(int count) {
            return new Config(nodes, groups, count, shards, policy, options, yaml);
        }
    }

    private BenchCluster(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Clears the directory and starts the nodes. Does not wait for leader election.
     *
     * @throws IOException if a node cannot be started
     */
    public static BenchCluster start(Path directory, Config config) throws IOException {
        return start(directory, config, false);
    }

    /** Like {@link #start(Path, Config)}, optionally with TLS on all Aeron connections. */
    public static BenchCluster start(Path directory, Config config, boolean hasTls) throws IOException {
        LocalCluster cluster = create(directory, config);
        if (hasTls) {
            cluster.enableTls();
        }
        cluster.startAll();
        return new BenchCluster(cluster);
    }

    private static LocalCluster create(Path directory, Config config) throws IOException {
        Path home = Directories.recreate(directory.toAbsolutePath());
        ClusterSpec spec =
                new ClusterSpec(config.nodes(), home, NodeLaunchCommand.of(config.options()), config.policy());
        LocalCluster cluster = LocalCluster.create(spec, false);
        for (int node = 1; node <= config.nodes(); node++) {
            Path file = configFile(home, node);
            NodeYaml.setClusterKey(file, "groups", config.groups());
            NodeYaml.setClusterKey(file, "replicas", config.replicas());
            if (config.shards() > 0) {
                NodeYaml.setClusterKey(file, "shards", config.shards());
            }
            Files.writeString(file, config.yaml(), StandardOpenOption.APPEND);
        }
        return cluster;
    }

    private static Path configFile(Path home, int node) {
        return home.resolve("node-" + node).resolve("node.yaml");
    }

    /** Returns the node processes. */
    public LocalCluster processes() {
        return cluster;
    }

    /** Returns the number of nodes. */
    public int size() {
        return cluster.size();
    }

    /** Connects a client with a one-minute request timeout. Blocks until a node responds. */
    public GrapeClient connect() {
        return connect(Duration.ofMinutes(1));
    }

    /** Connects a client with the given request timeout. Blocks until a node responds. */
    public GrapeClient connect(Duration requestTimeout) {
        return ClusterMonitor.connect(cluster, TIMEOUT, requestTimeout);
    }

    /** Connects a client that allows the maximum number of in-flight requests. */
    public GrapeClient connectWithMaxInFlight(Duration requestTimeout) {
        connect(requestTimeout).close();
        return GrapeClient.connect(cluster.clientConfig()
                .connectTimeout(TIMEOUT)
                .requestTimeout(requestTimeout)
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .build());
    }

    /** Creates a collection, retrying while the groups elect their leaders. */
    public CollectionInfo createCollection(GrapeClient client, String name, int dimension, Metric metric) {
        // Gateways start beside their nodes, and must be up before anything is measured or scraped.
        cluster.awaitGateways(TIMEOUT);
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            cluster.requireRunning();
            try {
                return client.createCollection(name, dimension, metric);
            } catch (GrapeException e) {
                if (e.code() != ErrorCode.TIMED_OUT || System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
            }
        }
    }

    /**
     * Writes {@code pointCount} placeholder points, to ensure that every group has a leader and has created its
     * store.
     */
    public void awaitWritable(GrapeClient client, CollectionInfo collection, int pointCount) {
        float[] vector = new float[collection.dimension()];
        Arrays.fill(vector, 1);
        load(client, collection, pointCount, id -> {
            vector[0] = id;
            return vector;
        });
    }

    /** Upserts {@code pointCount} points with consecutive ids from 0, in batches. Throws if any is rejected. */
    public static void load(
            GrapeClient client, CollectionInfo collection, int pointCount, IntFunction<float[]> vectors) {
        FirstErrorListener listener = new FirstErrorListener();
        try (BatchIngestor ingestor = new BatchIngestor(client, collection, 128, 32, listener)) {
            for (int id = 0; id < pointCount; id++) {
                ingestor.add(id, vectors.apply(id), null);
            }
            ingestor.flush();
            if (ingestor.failed() > 0) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        "failed to write " + ingestor.failed() + " of " + pointCount + " points: " + listener.error);
            }
        }
    }

    /** Records the first error. The ingestor itself counts the failures. */
    private static final class FirstErrorListener implements BatchIngestor.Listener {
        private volatile @Nullable GrapeException error;

        @Override
        public void onAcknowledged(long[] ids, int count, WriteResult result) {}

        @Override
        public void onFailed(long[] ids, int count, GrapeException cause) {
            if (error == null) {
                error = cause;
            }
        }
    }

    /** Waits until every node has finished its warm-up. */
    public void awaitWarmUp() {
        for (int node : cluster.nodeIds()) {
            Await.until("the warm-up of node " + node, TIMEOUT, () -> {
                cluster.requireRunning();
                return readLog(node).stream().anyMatch(WARM_UP_FINISHED.asPredicate());
            });
        }
    }

    /** Returns the lines that a node has logged. */
    public List<String> readLog(int node) {
        try {
            return Files.readAllLines(cluster.log(node));
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Waits until all nodes have indexed all points, because indexing competes for every CPU. Followers may still be
     * applying writes, so the backlog must stay empty for one second.
     *
     * @return the {@link System#nanoTime} at which a backlog was last observed
     */
    public long awaitIndexed(Duration timeout) {
        long[] lastBacklogNs = {System.nanoTime()};
        Await.until("indexing to finish", timeout, () -> {
            // Poll infrequently: scraping takes CPU from indexing, which is being timed.
            LockSupport.parkNanos(INDEX_SETTLE_NS / 4);
            try {
                if (sum(scrape(), "grape_unindexed_points") > 0) {
                    lastBacklogNs[0] = System.nanoTime();
                }
                return System.nanoTime() - lastBacklogNs[0] >= INDEX_SETTLE_NS;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return lastBacklogNs[0];
    }

    /** Returns the total CPU time and resident memory of all nodes. */
    public ProcStat usage() throws IOException {
        double cpuSeconds = 0;
        long residentBytes = 0;
        for (int node = 1; node <= size(); node++) {
            ProcStat stat = ProcStat.of(cluster.pid(node));
            cpuSeconds += stat.cpuSeconds();
            residentBytes += stat.residentBytes();
        }
        return new ProcStat(cpuSeconds, residentBytes);
    }

    /** Fetches the metrics of one node. */
    public Scrape scrape(int node) throws IOException {
        return Scrape.of(cluster.endpoint(node));
    }

    /** Fetches the metrics of every node. */
    public List<Scrape> scrape() throws IOException {
        List<Scrape> scrapes = new ArrayList<>();
        for (String endpoint : cluster.endpoints()) {
            scrapes.add(Scrape.of(endpoint));
        }
        return scrapes;
    }

    /** Returns the sum of a metric over nodes. */
    public static double sum(List<Scrape> scrapes, String metric) {
        return scrapes.stream().mapToDouble(scrape -> scrape.sum(metric)).sum();
    }

    /** Sends a signal, such as STOP or CONT, to a node. */
    public void signal(int node, String name) throws IOException {
        Subprocess.run("kill", "-" + name, Long.toString(cluster.pid(node)));
    }

    @Override
    public void close() {
        for (int node = 1; node <= size(); node++) {
            cluster.stop(node, STOP_TIMEOUT);
        }
        cluster.close();
    }
}
