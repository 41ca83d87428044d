package io.grape.benchmarks.qdrant;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.cli.demo.cluster.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** Qdrant processes that form one cluster. */
public final class QdrantCluster implements AutoCloseable {
    private final List<QdrantProcess> peers = new ArrayList<>();

    private QdrantCluster() {}

    /** Starts peers in subdirectories, and waits until all of them vote. */
    public static QdrantCluster start(Path program, Path directory, int size) throws IOException {
        QdrantCluster cluster = new QdrantCluster();
        List<QdrantProcess> peers = cluster.peers;
        try {
            while (peers.size() < size) {
                Path home = Files.createDirectories(directory.resolve("peer-" + peers.size()));
                peers.add(QdrantProcess.startPeer(program, home, peers.isEmpty() ? null : peers.getFirst()));
            }
            Await.until(
                    "all peers to join",
                    BenchCluster.TIMEOUT,
                    () -> cluster.nodes().stream()
                            .map(node -> node.call("GET", "/cluster"))
                            .allMatch(status -> status.path("peers").size() == size
                                    && status.at("/raft_info/is_voter").asBoolean(false)));
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the addresses of the peers. */
    public List<ApiServer> nodes() {
        return peers.stream().map(QdrantProcess::api).toList();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(peers);
    }
}
