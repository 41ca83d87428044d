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
        List<String> args = Arrays.asList(arguments);
        VectorSet set = new VectorSet(
                args.get(0),
                Integer.parseInt(args.get(1)),
                Metric.valueOf(args.get(8)),
                Integer.parseInt(args.get(2)),
                Integer.parseInt(args.get(3)),
                Path.of(args.get(4)));
        Corpus corpus = Corpus.open(set);
        double seconds = Double.parseDouble(args.get(6));
        int threads = Integer.parseInt(args.get(7));
        try (LuceneStore store = new LuceneStore(Path.of(args.get(5)), set.isAngular());
                ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            ingest(store, corpus);
            for (String ef : args.subList(9, args.size())) {
                search(store, corpus, Integer.parseInt(ef), seconds, threads, pool);
            }
            pool.shutdown();
            if (!pool.awaitTermination(1, TimeUnit.MINUTES)) {
                throw new IOException("searches did not finish within 1 minute");
            }
        }
    }

    private static void ingest(LuceneStore store, Corpus corpus) throws IOException {
        long startNs = System.nanoTime();
        float[] vector = new float[corpus.set().dimension()];
        for (int row = 0; row < corpus.rowCount(); row++) {
            corpus.read(row, vector);
            store.upsert(row, vector);
        }
        store.commit();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        int segments = store.open();
        System.out.println(new LuceneResult("ingest", corpus.rowCount() / seconds, 0, 0, 0, 0, segments).format());
    }

    private static void search(
            LuceneStore store, Corpus corpus, int ef, double seconds, int threads, ExecutorService pool)
            throws IOException {
        long hits = 0;
        int[] resultIds = new int[K];
        for (int i = 0; i < corpus.queryCount(); i++) {
            int count = store.search(corpus.query(i), ef, resultIds);
            hits += corpus.countHits(i, resultIds, count);
        }
        double recall = hits / (double) (K * corpus.queryCount());
        ClosedLoop loop = new ClosedLoop(
                threads,
                number -> CompletableFuture.runAsync(() -> store.searchAndDiscard(corpus.query(number), ef), pool));
        loop.run(seconds / 4); // same warm-up as for Grape
        Outcome result = loop.run(seconds);
        System.out.println(new LuceneResult(
                        "ef " + ef,
                        result.responsesPerSecond(),
                        result.percentileMs(50),
                        result.percentileMs(99),
                        result.percentileMs(99.9),
                        result.failed(),
                        recall)
                .format());
    }
}
