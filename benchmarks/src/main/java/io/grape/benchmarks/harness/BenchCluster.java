package io.grape.benchmarks.harness;

import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.Jcmd;
import io.grape.testbed.process.NodeLaunchCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Node processes on loopback, with the launcher's JVM options. Closing it also closes its clients. Not thread-safe. */
public final class BenchCluster implements AutoCloseable {
    /** Timeout for operations that normally take seconds, with a margin for busy machines. */
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration INDEX_TIMEOUT = Duration.ofHours(24);
    private static final long INDEX_SETTLE_NS = Duration.ofSeconds(1).toNanos();
    private static final double QUIET_CPU_PERCENT = 15;

    private final LocalCluster cluster;
    private final List<GrapeClient> clients = new ArrayList<>();

    /** The configuration of a cluster. By default, every node leads a group, has a replica of all groups and syncs its log. */
    public static final class Builder {
        private final int nodes;
        private final Map<String, Object> clusterKeys = new HashMap<>(Map.of("groups", "per-node", "replicas", 0));
        private List<String> program = NodeLaunchCommand.of(List.of());
        private String syncPolicy = "force";
        private String yaml = "";
        private boolean hasTls;

        private Builder(int nodes) {
            this.nodes = nodes;
        }

        /** Sets a key of the {@code cluster} section, such as {@code groups}, {@code replicas} or {@code shards}. */
        public Builder set(String key, int value) {
            clusterKeys.put(key, value);
            return this;
        }

        /** Appends another section to each node's configuration. */
        public Builder yaml(String section) {
            yaml += section + "\n";
            return this;
        }

        /** Sets the sync policy: force, async or none. */
        public Builder syncPolicy(String policy) {
            syncPolicy = policy;
            return this;
        }

        /** Sets the command that starts a node; see {@link NodeLaunchCommand}. */
        public Builder program(List<String> command) {
            program = command;
            return this;
        }

        /** Sets whether Aeron connections use TLS. */
        public Builder tls(boolean enabled) {
            hasTls = enabled;
            return this;
        }

        /** Starts the nodes in a subdirectory, which is cleared first, and waits until they are ready. */
        public BenchCluster start(Path parent) throws IOException {
            Path home = Directories.recreate(parent.toAbsolutePath().resolve("nodes"));
            LocalCluster processes = LocalCluster.create(new ClusterSpec(nodes, home, program, syncPolicy), false);
            BenchCluster cluster = new BenchCluster(processes);
            try {
                for (Map.Entry<String, Object> key : clusterKeys.entrySet()) {
                    processes.setClusterKey(key.getKey(), key.getValue());
                }
                processes.configure(yaml);
                if (hasTls) {
                    processes.enableTls();
                }
                cluster.startNodes();
                return cluster;
            } catch (IOException | RuntimeException e) {
                cluster.close();
                throw e;
            }
        }
    }

    /** Takes over processes that have been started elsewhere, such as nodes with injectable faults. */
    public BenchCluster(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the builder of a cluster of the given size. */
    public static Builder ofNodes(int count) {
        return new Builder(count);
    }

    private void startNodes() throws IOException {
        cluster.startAll();
        awaitReady(TIMEOUT);
    }

    /** Waits until all nodes, which must have been started, are ready. */
    public void awaitReady(Duration timeout) {
        cluster.awaitGateways(timeout);
        Await.until("readiness", timeout, () -> cluster.nodeIds().stream().allMatch(this::isReady));
    }

    /** Stops all nodes cleanly, starts them again and waits until they are ready. */
    public void restart() throws IOException {
        for (int node : cluster.nodeIds()) {
            if (cluster.stop(node, TIMEOUT) < 0) {
                throw new IOException("node " + node + " did not stop within " + TIMEOUT.toSeconds() + " s");
            }
        }
        startNodes();
    }

    /** Returns the node processes. */
    public LocalCluster processes() {
        return cluster;
    }

    /** Returns a node's configuration file. */
    public Path configFile(int node) {
        return cluster.log(node).resolveSibling("node.yaml");
    }

    /** Returns the first client, which is connected on demand. */
    public GrapeClient client() {
        return clients.isEmpty() ? connect(config -> config) : clients.getFirst();
    }

    /** Connects another client. Its request timeout is one minute unless {@code settings} changes it. */
    public GrapeClient connect(UnaryOperator<ClientConfig.Builder> settings) {
        ClientConfig.Builder defaults =
                cluster.clientConfig().connectTimeout(TIMEOUT).requestTimeout(REQUEST_TIMEOUT);
        clients.add(GrapeClient.connect(settings.apply(defaults).build()));
        return clients.getLast();
    }

    /** Closes all clients. */
    public void disconnect() {
        clients.forEach(GrapeClient::close);
        clients.clear();
    }

    /** Creates a collection through the first client. */
    public BenchCollection createCollection(String name, int dimension, Metric metric) {
        return new BenchCollection(client().createCollection(name, dimension, metric));
    }

    /** Creates a collection with the dimension and metric of a dataset. */
    public BenchCollection createCollection(String name, VectorSet set) {
        return createCollection(name, set.dimension(), set.isAngular() ? Metric.COSINE : Metric.EUCLIDEAN);
    }

    /** Waits until every node is nearly idle, so that startup, warm-up and compilation do not affect a measurement. */
    public void awaitQuiet() {
        Await.until(
                "the nodes to become idle",
                TIMEOUT,
                () -> Arrays.stream(cpuPercent(1)).allMatch(percent -> percent < QUIET_CPU_PERCENT));
    }

    /**
     * Waits until all nodes have indexed all points. Followers may still be applying writes, so the backlog must stay
     * empty for one second.
     *
     * @return the seconds from this call until a backlog was last observed
     */
    public double awaitIndexed() {
        long startNs = System.nanoTime();
        long[] lastBacklogNs = {startNs};
        Await.until("indexing to finish", INDEX_TIMEOUT, () -> {
            // Poll infrequently: scraping takes CPU from indexing, which is being timed.
            LockSupport.parkNanos(INDEX_SETTLE_NS / 4);
            if (cluster.nodeIds().stream().anyMatch(node -> scrape(node).sum("grape_unindexed_points") > 0)) {
                lastBacklogNs[0] = System.nanoTime();
            }
            return System.nanoTime() - lastBacklogNs[0] >= INDEX_SETTLE_NS;
        });
        return (lastBacklogNs[0] - startNs) / 1e9;
    }

    /** Returns the process ids of the nodes. */
    public List<Long> pids() {
        return cluster.nodeIds().stream().map(cluster::pid).toList();
    }

    /** Returns the CPU time and resident memory of a node. */
    public ProcStat usage(int node) {
        return ProcStat.of(cluster.pid(node));
    }

    /** Waits for a duration and returns the percentage of a core that each node used meanwhile. */
    public double[] cpuPercent(double seconds) {
        List<ProcStat> before = pids().stream().map(ProcStat::of).toList();
        pause(seconds);
        return IntStream.range(0, before.size())
                .mapToDouble(i ->
                        ProcStat.of(pids().get(i)).cpuSeconds() - before.get(i).cpuSeconds())
                .map(cpuSeconds -> 100 * cpuSeconds / seconds)
                .toArray();
    }

    /** Blocks for the whole duration, even if the thread is unparked. */
    public static void pause(double seconds) {
        long endNs = System.nanoTime() + Math.round(seconds * 1e9);
        while (endNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }

    /** Makes a node release unused memory, and returns the bytes of heap that remain in use. */
    public double collectGarbage(int node) throws IOException {
        Jcmd.run(cluster.pid(node), "GC.run", "System.trim_native_heap");
        Scrape metrics = scrape(node);
        return metrics.sum("jvm_memory_used_bytes", "area=\"heap\"")
                - metrics.sum("jvm_memory_pool_used_bytes", "Eden");
    }

    /** Fetches the metrics of a node; see {@link #fetch}. */
    public Scrape scrape(int node) {
        return Scrape.parse(fetch(node, "/metrics"));
    }

    /** Fetches a page from a node's HTTP server, or throws {@link UncheckedIOException}. */
    public String fetch(int node, String path) {
        try {
            var connection = URI.create(cluster.httpUrl(node) + path).toURL().openConnection();
            connection.setReadTimeout((int) REQUEST_TIMEOUT.toMillis());
            try (InputStream page = connection.getInputStream()) {
                return new String(page.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isReady(int node) {
        try {
            fetch(node, "/readyz");
            return true;
        } catch (UncheckedIOException unavailable) {
            return false;
        }
    }

    /** Returns the lines of a node's log that contain a text. The log spans restarts. */
    public List<String> logged(int node, String text) {
        try (Stream<String> lines = Files.lines(cluster.log(node))) {
            return lines.filter(line -> line.contains(text)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        disconnect();
        cluster.close();
    }
}
