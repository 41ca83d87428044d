package io.grape.benchmarks.system;

import io.grape.benchmarks.harness.Fork;
import io.grape.benchmarks.system.SystemBenchmark.Searches;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** The results of ingesting and searching a dataset with Lucene. */
record LuceneRun(double loadSeconds, int segments, Map<Integer, Searches> searchesByEf) implements Serializable {
    private static final List<Integer> EF_VALUES = List.of(32, 64, 128);

    static Fork.Task<LuceneRun> task(VectorSet set, String index, int threads, double seconds) {
        // A VectorSet is not serializable, because it has a path.
        String name = set.name();
        int dimension = set.dimension();
        Metric metric = set.metric();
        int rows = set.rows();
        int queries = set.queries();
        String directory = set.directory().toString();
        return () -> {
            Corpus corpus = Corpus.open(new VectorSet(name, dimension, metric, rows, queries, Path.of(directory)));
            return measure(corpus, Path.of(index), threads, seconds);
        };
    }

    private static LuceneRun measure(Corpus corpus, Path index, int threads, double seconds) throws IOException {
        try (LuceneStore store = new LuceneStore(index, corpus.set().isAngular());
                ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            long startNs = System.nanoTime();
            for (int row = 0; row < corpus.rowCount(); row++) {
                store.upsert(row, corpus.row(row));
            }
            store.commit();
            LuceneRun run = new LuceneRun((System.nanoTime() - startNs) / 1e9, store.open(), new TreeMap<>());
            for (int ef : EF_VALUES) {
                Function<float[], CompletableFuture<int[]>> search =
                        query -> CompletableFuture.supplyAsync(() -> store.search(query, ef), pool);
                run.searchesByEf().put(ef, Searches.measure(corpus, search, threads, seconds));
            }
            return run;
        }
    }
}
