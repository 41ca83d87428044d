package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.Repository;
import io.grape.cli.demo.WordVectors;
import io.grape.cli.demo.WriteStream;
import io.grape.cli.demo.WriteVerifier;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Fixture for crash tests: three local node processes with sync policy {@code force}, one collection and a client.
 * Progress is measured in acknowledged writes, which are verified on every node at the end. Not thread-safe.
 */
final class CrashTestCluster implements AutoCloseable {
    static final int NODES = 3;

    /** Uses only the C1 compiler to reduce the cost of frequent restarts. */
    private static final List<String> NODE_JVM_OPTIONS =
            List.of("-Xms32m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final WordVectors words;
    private final Duration timeout;
    private final String reproductionHint;
    private final LocalCluster processes;
    private final GrapeClient client;
    private final ClusterMonitor monitor;
    private final CollectionInfo collection;

    private CrashTestCluster(
            WordVectors words,
            LocalCluster processes,
            GrapeClient client,
            String collection,
            Duration timeout,
            String reproductionHint) {
        this.words = words;
        this.processes = processes;
        this.client = client;
        this.timeout = timeout;
        this.reproductionHint = reproductionHint;
        this.monitor = new ClusterMonitor(processes, client);
        monitor.awaitLeader(timeout);
        this.collection = client.createCollection(collection, words.dimension(), Metric.COSINE)
                .info();
    }

    /**
     * Starts the cluster and creates the collection.
     *
     * @param reproductionHint appended to failure messages to show how to reproduce the run
     */
    static CrashTestCluster start(
            Path directory, String collection, Duration timeout, Duration requestTimeout, String reproductionHint)
            throws IOException {
        ClusterSpec spec = new ClusterSpec(NODES, directory, GrapeCli.class.getName(), "force", NODE_JVM_OPTIONS);
        LocalCluster processes = LocalCluster.create(spec, false);
        try {
            // In dedicated mode each node sees 16 processors. So many indexing threads would starve a restarting node.
            processes.configure("index: { builders: 2 }\n");
            processes.setClusterKey("groups", "per-node");
            processes.startAll();
            GrapeClient client = ClusterMonitor.connect(processes, timeout, requestTimeout);
            return new CrashTestCluster(
                    Repository.words(1000), processes, client, collection, timeout, reproductionHint);
        } catch (IOException | RuntimeException | Error ex) {
            processes.close();
            throw ex;
        }
    }

    LocalCluster processes() {
        return processes;
    }

    GrapeClient client() {
        return client;
    }

    CollectionInfo collection() {
        return collection;
    }

    ClusterMonitor monitor() {
        return monitor;
    }

    /** Starts a background write stream. */
    WriteStream startWrites(int perSecond) {
        WriteStream stream = new WriteStream(client, collection, words, perSecond);
        stream.start();
        return stream;
    }

    void awaitMoreWrites(WriteStream stream, int count) {
        long target = stream.acknowledgedCount() + count;
        await(count + " more acknowledged writes", () -> stream.acknowledgedCount() >= target);
    }

    void await(String description, BooleanSupplier condition) {
        Wait.until(description + reproductionHint, condition::getAsBoolean);
    }

    /** Waits for the replicas to converge, then asserts that every node has every acknowledged write intact. */
    void verifyAllNodes(BitSet acknowledged) {
        monitor.awaitConvergence(timeout);
        for (int nodeId = 1; nodeId <= NODES; nodeId++) {
            WriteVerifier.Result result =
                    new WriteVerifier(words).check(client.collection(collection).onNode(nodeId), acknowledged);
            assertThat(result.checked()).isEqualTo(acknowledged.cardinality());
            assertThat(result.missing())
                    .as("lost on node %d%s", nodeId, reproductionHint)
                    .isEmpty();
            assertThat(result.mismatched())
                    .as("mismatched on node %d%s", nodeId, reproductionHint)
                    .isEmpty();
        }
    }

    @Override
    public void close() {
        client.close();
        processes.close();
    }
}
