package io.grape.benchmarks.vectors;

import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.driver.DriverMain;
import io.grape.benchmarks.vectors.driver.GrapeIndex;
import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/** Compares the rate of in-process searches of one Grape index on two threads and on one, in alternating rounds. */
public final class SearchScaling {
    private static final int ROUNDS = 5;
    private static final int PASSES = 10;

    private SearchScaling() {}

    /** Measures the index that has been built for a dataset. */
    public static Report measure(VectorSet set, boolean quick) throws IOException {
        byte[] queries = Files.readAllBytes(set.queryFile());
        int searches = (quick ? 1 : PASSES) * set.queries();
        Path directory = set.directory().resolve(IndexEngine.GRAPE);
        Column column = Column.dense(0, set.dimension(), set.metric());
        List<double[]> rounds = new ArrayList<>();
        Kernels.startProbe().join();
        try (PointStore store = GrapeIndex.openStore(directory, column);
                GraphIndexer indexer = store.newIndexer(0, GraphConfig.of(set.dimension()))) {
            indexer.buildWork(set.rows());
            if (indexer.indexedRows() != set.rows()) {
                throw new IOException(directory + " has " + indexer.indexedRows() + " indexed rows instead of "
                        + set.rows() + "; run the phase BUILD");
            }
            Runnable task = () -> {
                UnsafeBuffer buffer = new UnsafeBuffer(queries);
                SearchParameters parameters = new SearchParameters();
                try (StoreView view = store.newView()) {
                    for (int i = 0; i < searches; i++) {
                        int offset = i % set.queries() * set.dimension() * Float.BYTES;
                        view.begin().search(column, buffer, offset, DriverMain.K, parameters);
                        view.end();
                    }
                }
            };
            task.run();
            for (int round = 0; round < (quick ? 1 : ROUNDS); round++) {
                double one = searches * runsPerSecond(task, 1);
                double two = searches * runsPerSecond(task, 2);
                rounds.add(new double[] {one, two, two / one});
            }
        }
        Report report = new Report(
                set.name() + ": searches per second by thread count, default ef",
                List.of(
                        Report.Column.higherIsBetter("one thread", 0),
                        Report.Column.higherIsBetter("two threads", 0),
                        Report.Column.higherIsBetter("speedup", 2)));
        report.addRounds("in process", rounds);
        return report.metadata(MachineInfo.describe(directory));
    }

    private static double runsPerSecond(Runnable task, int threads) {
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            long startNs = System.nanoTime();
            Stream.generate(() -> CompletableFuture.runAsync(task, pool))
                    .limit(threads)
                    .toList()
                    .forEach(CompletableFuture::join);
            return threads * 1e9 / (System.nanoTime() - startNs);
        }
    }
}
