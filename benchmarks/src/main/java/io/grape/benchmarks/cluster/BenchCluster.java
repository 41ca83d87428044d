package io.grape.benchmarks.cluster;

import io.grape.benchmarks.process.Program;
import io.grape.cli.demo.ClusterWatch;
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
import io.grape.codecs.sbe.Metric;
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
    public static final List<String> DEFAULT_HEAP = List.of("-Xms192m", "-Xmn128m", "-Xmx512m", "-XX:+UseSerialGC");

    /** Timeout for operations that normally take seconds, with a margin for busy machines. */
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final long LINKED_AFTER_NS = Duration.ofSeconds(1).toNanos();
    private static final Pattern WARM = Pattern.compile("Kernel warm-up finished");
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
    public record Wanted(
            int nodes, int groups, int replicas, int shards, String policy, List<String> options, String yaml) {
        /** Three nodes with sync policy {@code force} and otherwise default settings. */
        public static final Wanted THREE = new Wanted(3, 0, 0, 0, "force", DEFAULT_HEAP, "");

        /** Makes an immutable copy of the list. */
        public Wanted {
            options = List.copyOf(options);
        }

        /** Returns a copy with the given YAML sections. */
        public Wanted withYaml(String sections) {
            return new Wanted(nodes, groups, replicas, shards, policy, options, sections);
        }

        /** Returns a copy with the given number of groups. */
        public Wanted withGroups(int count) {
            return new Wanted(nodes, count, replicas, shards, policy, options, yaml);
        }

        /** Returns a copy with the given number of shards. */
        public Wanted withShards(int count) {
            return new Wanted(nodes, groups, replicas, count, policy, options, yaml);
        }

        /** Returns a copy with the given JVM options appended. */
        public Wanted withOptions(List<String> more) {
            List<String> all = new ArrayList<>(options);
            all.addAll(more);
            return new Wanted(nodes, groups, replicas, shards, policy, all, yaml);
        }

        /** Returns a copy with the given replication factor. */
        public Wanted withReplicas(int count) {
            return new Wanted(nodes, groups, count, shards, policy, options, yaml);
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
    public static BenchCluster start(Path directory, Wanted wanted) throws IOException {
        LocalCluster cluster = create(directory, wanted);
        cluster.startAll();
        return new BenchCluster(cluster);
    }

    private static LocalCluster create(Path directory, Wanted wanted) throws IOException {
        Path home = Directories.fresh(directory.toAbsolutePath());
        ClusterSpec spec = new ClusterSpec(wanted.nodes(), home, NodeProgram.of(wanted.options()), wanted.policy());
        LocalCluster cluster = LocalCluster.create(spec, false);
        for (int node = 1; node <= wanted.nodes(); node++) {
            Path file = configuration(home, node);
            NodeYaml.setOfCluster(file, "groups", wanted.groups());
            NodeYaml.setOfCluster(file, "replicas", wanted.replicas());
            NodeYaml.setOfCluster(file, "shards", wanted.shards());
            Files.writeString(file, wanted.yaml(), StandardOpenOption.APPEND);
        }
        return cluster;
    }

    private static Path configuration(Path home, int node) {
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
        return ClusterWatch.connect(cluster, PATIENCE, requestTimeout);
    }

    /** Connects a client that allows the maximum number of in-flight requests. */
    public GrapeClient connectBusy(Duration requestTimeout) {
        connect(requestTimeout).close();
        return GrapeClient.connect(ClientConfig.builder()
                .endpoints(cluster.endpoints())
                .connectTimeout(PATIENCE)
                .requestTimeout(requestTimeout)
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .build());
    }

    /** Creates a collection, retrying while the groups elect their leaders. */
    public CollectionInfo collection(GrapeClient client, String name, int dimension, Metric metric) {
        long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            cluster.requireRunning();
            try {
                return client.createCollection(name, dimension, metric);
            } catch (GrapeException notYet) {
                if (notYet.code() != ErrorCode.TIMED_OUT || System.nanoTime() - deadlineNs > 0) {
                    throw notYet;
                }
            }
        }
    }

    /** Writes {@code ids} placeholder points, to ensure that every group has a leader and has created its store. */
    public void awaitWritable(GrapeClient client, CollectionInfo collection, int ids) {
        float[] vector = new float[collection.dimension()];
        Arrays.fill(vector, 1);
        load(client, collection, ids, id -> {
            vector[0] = id;
            return vector;
        });
        }

        /** Upserts {@code ids} points with consecutive ids from 0, in batches. Throws if any is rejected. */
        public static void load(GrapeClient client, CollectionInfo collection, int ids, IntFunction<float[]> vectors) {
        FirstRefusal refusal = new FirstRefusal();
        try (BatchIngestor ingestor = new BatchIngestor(client, collection, 128, 32, refusal)) {
            for (int id = 0; id < ids; id++) {
                ingestor.add(id, vectors.apply(id), null);
            }
            ingestor.flush();
            if (ingestor.failed() > 0) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        "failed to write " + ingestor.failed() + " of " + ids + " points: " + refusal.error);
            }
        }
    }

    /** Records the first error. The ingestor itself counts the failures. */
    private static final class FirstRefusal implements BatchIngestor.Listener {
        private volatile @Nullable GrapeException error;

        @Override
        public void onAcknowledged(long[] ids, int count, WriteResult result) {}

        @Override
        public void onFailed(long[] ids, int count, GrapeException refused) {
            if (error == null) {
                error = refused;
            }
        }
    }

    /** Waits until every node has finished its warm-up. */
    public void awaitWarm() {
        for (int node : cluster.nodeIds()) {
            Await.until("the warm-up of node " + node, PATIENCE, () -> {
                cluster.requireRunning();
                return logOf(node).stream().anyMatch(WARM.asPredicate());
            });
        }
    }

    /** Returns the lines that a node has logged. */
    public List<String> logOf(int node) {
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
    public long awaitLinked(Duration patience) {
        long[] busyNs = {System.nanoTime()};
        Await.until("indexing to finish", patience, () -> {
            // Poll infrequently: scraping takes CPU from indexing, which is being timed.
            LockSupport.parkNanos(LINKED_AFTER_NS / 4);
            try {
                if (sum(scrape(), "grape_unindexed_points") > 0) {
                    busyNs[0] = System.nanoTime();
                }
                return System.nanoTime() - busyNs[0] >= LINKED_AFTER_NS;
            } catch (IOException busy) {
                throw new UncheckedIOException(busy);
            }
        });
        return busyNs[0];
    }

    /** Returns the total CPU time and resident memory of all nodes. */
    public ProcStat usage() throws IOException {
        double cpuSeconds = 0;
        long residentBytes = 0;
        for (int node = 1; node <= size(); node++) {
            ProcStat one = ProcStat.of(cluster.pid(node));
            cpuSeconds += one.cpuSeconds();
            residentBytes += one.residentBytes();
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
        Program.run("kill", "-" + name, Long.toString(cluster.pid(node)));
    }

    @Override
    public void close() {
        for (int node = 1; node <= size(); node++) {
            cluster.stop(node, STOP_TIMEOUT);
        }
        cluster.close();
    }
}
