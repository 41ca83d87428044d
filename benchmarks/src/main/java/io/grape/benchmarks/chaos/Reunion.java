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
 * After a fault that may have outlasted the streams: each client must write again, and read what it wrote from every node. A stream that stays dead
 * would otherwise be hidden by the majority, and mended by the next kill. One thread.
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

    /** Waits for it; returns what was violated, if it does not come. */
    Optional<String> await(List<GrapeClient> clients) throws IOException {
        long beginNs = System.nanoTime();
        List<Integer> shards = List.copyOf(shared.keptShards());
        for (int done = 0; done < clients.size(); ) {
            Optional<String> missing = attempt(clients.get(done), shards.get(done % shards.size()));
            if (missing.isEmpty()) {
                done++;
            } else if (System.nanoTime() - beginNs > PATIENCE.toNanos()) {
                return Optional.of(PATIENCE.toSeconds() + " s after a fault client " + done + " " + missing.get());
            } else {
                LockSupport.parkNanos(PAUSE.toNanos());
                // One that had met a full disk may have ended late.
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
                    return Optional.of("does not find its write on node " + node);
                }
            }
            return Optional.empty();
        } catch (GrapeException | CompletionException failed) {
            return Optional.of("cannot " + step + ": " + failed.getMessage());
        }
    }

    /** Returns how long it took, for people. */
    String summary() {
        return tookNs.getCount() == 0
                ? "none came to an end"
                : String.format(
                        Locale.ROOT,
                        "%d, after which all worked again in %.1f s on average, %.1f at most",
                        tookNs.getCount(),
                        tookNs.getAverage() / 1e9,
                        tookNs.getMax() / 1e9);
    }
}
