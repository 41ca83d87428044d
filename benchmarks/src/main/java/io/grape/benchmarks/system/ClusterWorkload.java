package io.grape.benchmarks.system;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.SearchHit;
import io.grape.client.SearchResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Ingest and search operations that the system benchmark runs against a Grape cluster. Not thread-safe. */
final class ClusterWorkload {
    static final int K = 10;

    private final BenchCluster cluster;
    private final GrapeClient client;
    private final CollectionInfo collection;
    private final Corpus corpus;

    ClusterWorkload(BenchCluster cluster, GrapeClient client, CollectionInfo collection, Corpus corpus) {
        this.cluster = cluster;
        this.client = client;
        this.collection = collection;
        this.corpus = corpus;
    }

    /** Upserts every row once and returns the elapsed seconds. */
    double ingestAll() {
        long startNs = System.nanoTime();
        float[] vector = new float[corpus.set().dimension()];
        BenchCluster.load(client, collection, corpus.rowCount(), id -> {
            corpus.read(id, vector);
            return vector;
        });
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Waits until every point is indexed and returns the elapsed seconds. */
    double awaitIndexed() {
        long startNs = System.nanoTime();
        return (cluster.awaitIndexed(BenchCluster.TIMEOUT.multipliedBy(6)) - startNs) / 1e9;
    }

    CompletableFuture<SearchResult> search(long number, Consistency consistency) {
        return client.searchAsync(collection, corpus.query(number), K, consistency);
    }

    /** Returns the mean recall over all queries. */
    double recall(Consistency consistency) {
        long hits = 0;
        int[] resultIds = new int[K];
        for (int query = 0; query < corpus.queryCount(); query++) {
            List<SearchHit> nearest = search(query, consistency).join().hits();
            for (int i = 0; i < nearest.size(); i++) {
                resultIds[i] = (int) nearest.get(i).id();
            }
            hits += corpus.countHits(query, resultIds, nearest.size());
        }
        return hits / (double) (K * corpus.queryCount());
    }

    static double[] rowValues(Outcome result) {
        return new double[] {
            result.responsesPerSecond(),
            result.percentileMs(50),
            result.percentileMs(99),
            result.percentileMs(99.9),
            result.percentileMs(100),
            result.failed()
        };
    }
}
