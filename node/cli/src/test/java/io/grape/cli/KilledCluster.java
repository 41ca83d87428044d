package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.ClusterWatch;
import io.grape.cli.demo.ReadBack;
import io.grape.cli.demo.Repository;
import io.grape.cli.demo.WordVectors;
import io.grape.cli.demo.WriteStream;
import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.codecs.sbe.Metric;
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
final class KilledCluster implements AutoCloseable {
    static final int NODES = 3;

    /** Uses only the C1 compiler to reduce the cost of frequent restarts. */
    private static final List<String> NODE_JVM =
            List.of("-Xms32m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final WordVectors words;
    private final Duration patience;
    private final String hint;
    private final LocalCluster processes;
    private final GrapeClient client;
    private final ClusterWatch watch;
    private final CollectionInfo collection;

    private KilledCluster(
            WordVectors words,
            LocalCluster processes,
            GrapeClient client,
            String collection,
            Duration patience,
            String hint) {
        this.words = words;
        this.processes = processes;
        this.client = client;
        this.patience = patience;
        this.hint = hint;
        this.watch = new ClusterWatch(processes, client);
        watch.awaitLeader(patience);
        this.collection = client.createCollection(collection, words.dimension(), Metric.COSINE);
    }

    /**
     * Starts the cluster and creates the collection.
     *
     * @param hint appended to failure messages to show how to reproduce the run
     */
    static KilledCluster start(
            Path directory, String collection, Duration patience, Duration requestTimeout, String hint)
            throws IOException {
        ClusterSpec spec = new ClusterSpec(NODES, directory, GrapeCli.class.getName(), "force", NODE_JVM);
        LocalCluster processes = LocalCluster.create(spec, false);
        try {
            processes.startAll();
            GrapeClient client = ClusterWatch.connect(processes, patience, requestTimeout);
            return new KilledCluster(Repository.words(1000), processes, client, collection, patience, hint);
        } catch (IOException | RuntimeException | Error failed) {
            processes.close();
            throw failed;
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

    ClusterWatch watch() {
        return watch;
    }

    /** Starts a background write stream. */
    WriteStream write(int perSecond) {
        WriteStream stream = new WriteStream(client, collection, words, perSecond);
        stream.start();
        return stream;
    }

    void awaitMoreWrites(WriteStream stream, int count) {
        long target = stream.acknowledgedCount() + count;
        await(count + " more acknowledged writes", () -> stream.acknowledgedCount() >= target);
    }

    void await(String what, BooleanSupplier condition) {
        Await.until(what + hint, patience, condition);
    }

    /** Waits for the replicas to converge, then asserts that every node has every acknowledged write intact. */
    void readBackFromEachNode(BitSet acknowledged) {
        watch.awaitSameState(patience);
        for (int nodeId = 1; nodeId <= NODES; nodeId++) {
            ReadBack.Result result = new ReadBack(words).check(client.node(nodeId), collection, acknowledged);
            assertThat(result.checked()).isEqualTo(acknowledged.cardinality());
            assertThat(result.absent()).as("lost on node %d%s", nodeId, hint).isEmpty();
            assertThat(result.wrong())
                    .as("mismatched on node %d%s", nodeId, hint)
                    .isEmpty();
        }
    }

    @Override
    public void close() {
        client.close();
        processes.close();
    }
}
