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

/** Node processes on loopback for a benchmark, with the heap and the collector of {@code ./grape}. One thread. */
public final class BenchCluster implements AutoCloseable {
    /** As {@code ./grape} sets them. */
    public static final List<String> DEFAULT_HEAP = List.of("-Xms192m", "-Xmn128m", "-Xmx512m", "-XX:+UseSerialGC");

    /** How long a busy machine may take for what takes seconds. */
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final long LINKED_AFTER_NS = Duration.ofSeconds(1).toNanos();
    private static final Pattern WARM = Pattern.compile("Kernel warm-up finished");
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final LocalCluster cluster;

    /**
     * What cluster is wanted.
     *
     * @param nodes   processes
     * @param groups  that hold points, or 0 for one a member
     * @param replicas of each group, or 0 for one on each node
     * @param shards  of the cluster, or 0 for as many as usual
     * @param policy  force, async or none
     * @param options of each JVM, the heap among them
     * @param yaml    more of the configuration, whole sections
     */
    public record Wanted(
            int nodes, int groups, int replicas, int shards, String policy, List<String> options, String yaml) {
        /** Three nodes, policy force, everything else as it is by default. */
        public static final Wanted THREE = new Wanted(3, 0, 0, 0, "force", DEFAULT_HEAP, "");

        /** Copies the list. */
        public Wanted {
            options = List.copyOf(options);
        }

        /** The same with more configuration. */
        public Wanted withYaml(String sections) {
            return new Wanted(nodes, groups, replicas, shards, policy, options, sections);
        }

        /** The same with so many groups. */
        public Wanted withGroups(int count) {
            return new Wanted(nodes, count, replicas, shards, policy, options, yaml);
        }

        /** The same with so many shards. */
        public Wanted withShards(int count) {
            return new Wanted(nodes, groups, replicas, count, policy, options, yaml);
        }

        /** The same with other options of the JVMs, after those there are. */
        public Wanted withOptions(List<String> more) {
            List<String> all = new ArrayList<>(options);
            all.addAll(more);
            return new Wanted(nodes, groups, replicas, shards, policy, all, yaml);
        }

        /** The same with so many replicas of each group, whatever the number of nodes. */
        public Wanted withReplicas(int count) {
            return new Wanted(nodes, groups, count, shards, policy, options, yaml);
        }
    }

    private BenchCluster(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Starts the processes on an empty directory; they may still be electing when this returns.
     *
     * @throws IOException if they cannot be started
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

    /** Returns the processes. */
    public LocalCluster processes() {
        return cluster;
    }

    /** Returns the number of nodes. */
    public int size() {
        return cluster.size();
    }

    /** Connects a client that is patient, once a node answers. */
    public GrapeClient connect() {
        return connect(Duration.ofMinutes(1));
    }

    /** Connects a client, once a node answers; its requests are tried for so long. */
    public GrapeClient connect(Duration requestTimeout) {
        return ClusterWatch.connect(cluster, PATIENCE, requestTimeout);
    }

    /** Connects a client that may have as many requests in flight as there can be. */
    public GrapeClient connectBusy(Duration requestTimeout) {
        connect(requestTimeout).close();
        return GrapeClient.connect(ClientConfig.builder()
                .endpoints(cluster.endpoints())
                .connectTimeout(PATIENCE)
                .requestTimeout(requestTimeout)
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .build());
    }

    /** Makes a collection; the groups may still be electing. */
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

    /** Writes the points 0 to {@code ids}, each until it is taken: afterwards every group leads, and has its store. */
    public void awaitWritable(GrapeClient client, CollectionInfo collection, int ids) {
        float[] vector = new float[collection.dimension()];
        Arrays.fill(vector, 1);
        load(client, collection, ids, id -> {
            vector[0] = id;
            return vector;
        });
        }

        /** Upserts the points 0 to {@code ids - 1} in batches, and throws if any is rejected. */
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
                        ingestor.failed() + " of " + ids + " points were not taken: " + refusal.error);
            }
        }
    }

    /** Remembers the first refusal; those who count ask the ingestor itself. */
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
     * Waits until every point of every node is in a graph: to build them takes all processors. A follower may not have applied the last
     * points yet, so they are complete when none has waited for a second.
     *
     * @return since when they are, by {@link System#nanoTime}
     */
    public long awaitLinked(Duration patience) {
        long[] busyNs = {System.nanoTime()};
        Await.until("the graphs to be complete", patience, () -> {
            // To ask takes processors from those who link, and how long they need is a figure.
            LockSupport.parkNanos(LINKED_AFTER_NS / 4);
            try {
                if (sum(scrape(), "grape_index_tail_points") > 0) {
                    busyNs[0] = System.nanoTime();
                }
                return System.nanoTime() - busyNs[0] >= LINKED_AFTER_NS;
            } catch (IOException busy) {
                throw new UncheckedIOException(busy);
            }
        });
        return busyNs[0];
    }

    /** Returns what the system counts of all processes together. */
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

    /** Asks a node for its metrics. */
    public Scrape scrape(int node) throws IOException {
        return Scrape.of(cluster.endpoint(node));
    }

    /** Asks every node for its metrics. */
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

    /** Sends a signal: STOP, CONT. */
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
