package io.grape.benchmarks.chaos;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GetResult;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.Position;
import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Verifies that streams reconnect after an outage: every client must be able to write a point and read it from every
 * node. Without this check, the remaining quorum would mask a broken stream until the next restart repaired it. Not
 * thread-safe.
 */
final class Reunion {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final ChaosCluster cluster;
    private final CollectionInfo collection;
    private final ChaosClient.Shared shared;
    private final LongSummaryStatistics tookNs = new LongSummaryStatistics();

    Reunion(ChaosCluster cluster, CollectionInfo collection, ChaosClient.Shared shared) {
        this.cluster = cluster;
        this.collection = collection;
        this.shared = shared;
    }

    /** Waits until every client passes the check. Returns a violation on timeout. */
    Optional<String> await(List<GrapeClient> clients) throws IOException {
        long beginNs = System.nanoTime();
        List<Integer> shards = List.copyOf(shared.keptShards());
        for (int done = 0; done < clients.size(); ) {
            Optional<String> missing = attempt(clients.get(done), shards.get(done % shards.size()));
            if (missing.isEmpty()) {
                done++;
            } else if (System.nanoTime() - beginNs > PATIENCE.toNanos()) {
                return Optional.of("not recovered " + PATIENCE.toSeconds() + " s after a fault: client " + done + " " + missing.get());
            } else {
                LockSupport.parkNanos(PAUSE.toNanos());
                // A node that ran out of disk space may have exited after healing.
                cluster.processes().startAll();
            }
        }
        tookNs.accept(System.nanoTime() - beginNs);
        return Optional.empty();
    }

    private Optional<String> attempt(GrapeClient client, int shard) {
        Map.Entry<Long, Integer> point = shared.newPoint(shard);
        String step = "write";
        try {
            PointBatch batch =
                    new PointBatch(ChaosClient.DIMENSION).add(point.getKey(), ChaosClient.vector(point.getValue()));
            Position written = client.upsert(collection, batch).position();
            for (int node = 1; node <= cluster.size(); node++) {
                step = "read its write from node " + node;
                GetResult read = client.node(node)
                        .getAsync(collection, new long[] {point.getKey()}, false, Consistency.atLeast(List.of(written)))
                        .join();
                if (read.presentCount() == 0) {
                    return Optional.of("cannot find its write on node " + node);
                }
            }
            return Optional.empty();
        } catch (GrapeException | CompletionException failed) {
            return Optional.of("cannot " + step + ": " + failed.getMessage());
        }
    }

    /** Returns a summary of the recovery times. */
    String summary() {
        return tookNs.getCount() == 0
                ? "no recoveries recorded"
                : String.format(
                        Locale.ROOT,
                        "%d, recovery time mean %.1f s, max %.1f s",
                        tookNs.getCount(),
                        tookNs.getAverage() / 1e9,
                        tookNs.getMax() / 1e9);
    }
}
