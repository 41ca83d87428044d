package io.grape.benchmarks.system;

import io.grape.benchmarks.cluster.ClosedLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Child process that runs the ingest and search workloads on Lucene and prints the results for
 * {@code SystemBenchmark}.
 *
 * <p>Arguments: dataset name, dimension, row count, query count, dataset directory, index directory, seconds per
 * search workload, thread count, metric, then the {@code ef} values to measure.
 */
final class LuceneMain {
    private static final int K = 10;

    private LuceneMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> given = Arrays.asList(arguments);
        VectorSet set = new VectorSet(
                given.get(0),
                Integer.parseInt(given.get(1)),
                Metric.valueOf(given.get(8)),
                Integer.parseInt(given.get(2)),
                Integer.parseInt(given.get(3)),
                Path.of(given.get(4)));
        Corpus corpus = Corpus.open(set);
        double seconds = Double.parseDouble(given.get(6));
        int threads = Integer.parseInt(given.get(7));
        try (LuceneStore store = new LuceneStore(Path.of(given.get(5)), set.angular());
                ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            ingest(store, corpus);
            for (String width : given.subList(9, given.size())) {
                search(store, corpus, Integer.parseInt(width), seconds, threads, pool);
            }
            pool.shutdown();
            if (!pool.awaitTermination(1, TimeUnit.MINUTES)) {
                throw new IOException("searches did not finish within 1 minute");
            }
        }
    }

    private static void ingest(LuceneStore store, Corpus corpus) throws IOException {
        long beginNs = System.nanoTime();
        float[] vector = new float[corpus.set().dimension()];
        for (int row = 0; row < corpus.count(); row++) {
            corpus.read(row, vector);
            store.upsert(row, vector);
        }
        store.commit();
        double seconds = (System.nanoTime() - beginNs) / 1e9;
        int segments = store.open();
        System.out.println(new LuceneLine("ingest", corpus.count() / seconds, 0, 0, 0, 0, segments).print());
    }

    private static void search(
            LuceneStore store, Corpus corpus, int width, double seconds, int threads, ExecutorService pool)
            throws IOException {
        long hits = 0;
        int[] found = new int[K];
        for (int i = 0; i < corpus.queryCount(); i++) {
            int count = store.search(corpus.query(i), width, found);
            hits += corpus.hits(i, found, count);
        }
        double recall = hits / (double) (K * corpus.queryCount());
        ClosedLoop loop = new ClosedLoop(
                threads,
                number -> CompletableFuture.runAsync(() -> store.searchOnce(corpus.query(number), width), pool));
        loop.run(seconds / 4); // same warm-up as for Grape
        Outcome outcome = loop.run(seconds);
        System.out.println(new LuceneLine(
                        "ef " + width,
                        outcome.perSecond(),
                        outcome.millis(50),
                        outcome.millis(99),
                        outcome.millis(99.9),
                        outcome.failed(),
                        recall)
                .print());
    }
}
