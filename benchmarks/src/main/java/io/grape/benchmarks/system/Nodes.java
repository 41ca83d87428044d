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
final class Nodes {
    static final int K = 10;

    private final BenchCluster cluster;
    private final GrapeClient client;
    private final CollectionInfo collection;
    private final Corpus corpus;

    Nodes(BenchCluster cluster, GrapeClient client, CollectionInfo collection, Corpus corpus) {
        this.cluster = cluster;
        this.client = client;
        this.collection = collection;
        this.corpus = corpus;
    }

    /** Upserts every row once and returns the elapsed seconds. */
    double ingestAll() {
        long beginNs = System.nanoTime();
        float[] vector = new float[corpus.set().dimension()];
        BenchCluster.load(client, collection, corpus.count(), id -> {
            corpus.read(id, vector);
            return vector;
        });
        return (System.nanoTime() - beginNs) / 1e9;
    }

    /** Waits until every point is indexed and returns the elapsed seconds. */
    double awaitLinked() {
        long beginNs = System.nanoTime();
        return (cluster.awaitLinked(BenchCluster.PATIENCE.multipliedBy(6)) - beginNs) / 1e9;
    }

    CompletableFuture<SearchResult> search(long number, Consistency consistency) {
        return client.searchAsync(collection, corpus.query(number), K, consistency);
    }

    /** Returns the mean recall over all queries. */
    double recall(Consistency consistency) {
        long hits = 0;
        int[] found = new int[K];
        for (int query = 0; query < corpus.queryCount(); query++) {
            List<SearchHit> near = search(query, consistency).join().hits();
            for (int i = 0; i < near.size(); i++) {
                found[i] = (int) near.get(i).id();
            }
            hits += corpus.hits(query, found, near.size());
        }
        return hits / (double) (K * corpus.queryCount());
    }

    static double[] figures(Outcome outcome) {
        return new double[] {
            outcome.perSecond(),
            outcome.millis(50),
            outcome.millis(99),
            outcome.millis(99.9),
            outcome.millis(100),
            outcome.failed()
        };
    }
}
