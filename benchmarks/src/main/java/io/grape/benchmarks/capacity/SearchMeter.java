package io.grape.benchmarks.capacity;

import io.grape.benchmarks.capacity.Documents.Subset;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Measures searches of one server, one at a time, and adds a row for each state of the server. Not thread-safe. */
final class SearchMeter {
    private static final int WARM_UP_SEARCHES_PER_QUERY = 50;
    private static final int WARM_UP_QUERIES = 10;

    private final Documents documents;
    private final NearestDocuments nearest;
    private final Report report;
    private final LongSupplier pid;
    private final String searchThread;

    /** Finds the ten nearest points of a subset, and returns their ids after checking their payloads. */
    interface Search {
        int[] run(float[] query, Subset subset);
    }

    SearchMeter(Documents documents, NearestDocuments nearest, Report report, LongSupplier pid, String searchThread) {
        this.documents = documents;
        this.nearest = nearest;
        this.report = report;
        this.pid = pid;
        this.searchThread = searchThread;
    }

    /** Repeats a few other queries, which compiles the code without loading the pages of the measured ones. */
    void warmUpCode(Search search) {
        for (int i = 0; i < WARM_UP_SEARCHES_PER_QUERY * nearest.queries(); i++) {
            search.run(documents.query(nearest.queries() + i % WARM_UP_QUERIES), Subset.ALL);
        }
    }

    /** Runs each query once without reporting it, and returns the recall. */
    double recall(Search search, Subset subset) {
        return IntStream.range(0, nearest.queries())
                .mapToDouble(query -> nearest.recall(subset, query, search.run(documents.query(query), subset)))
                .average()
                .orElseThrow();
    }

    /** Measures the queries after running them once, so that their pages are in memory. */
    void measureCached(String state, Search search, Subset subset) {
        recall(search, subset);
        measure(state, search, subset);
    }

    void measure(String state, Search search, Subset subset) {
        measureUntil(state, search, subset, () -> true);
    }

    /** Runs every query, and repeats them until a condition holds. */
    void measureUntil(String state, Search search, Subset subset, BooleanSupplier isDone) {
        List<float[]> queries =
                IntStream.range(0, nearest.queries()).mapToObj(documents::query).toList();
        List<int[]> results = new ArrayList<>();
        DiskUsage before = DiskUsage.of(pid.getAsLong(), searchThread);
        Outcome outcome = Load.serial(number ->
                        results.add(search.run(queries.get((int) (number % queries.size())), subset)))
                .runUntil(() -> results.size() >= queries.size() && isDone.getAsBoolean())
                .requireSuccess();
        DiskUsage after = DiskUsage.of(pid.getAsLong(), searchThread);
        double recall = IntStream.range(0, results.size())
                .mapToDouble(i -> nearest.recall(subset, i % queries.size(), results.get(i)))
                .average()
                .orElseThrow();
        long searchBytes = after.searchBytes() - before.searchBytes();
        report.row(state)
                .higher("recall@10", 3, recall)
                .lower("p50 ms", 2, outcome.percentileMs(50))
                .lower("p99 ms", 1, outcome.percentileMs(99))
                .lower("max ms", 1, outcome.percentileMs(100))
                .lower("faults/query", 1, (double) (after.searchFaults() - before.searchFaults()) / results.size())
                .lower("KiB read/query", 0, searchBytes / 1024.0 / results.size())
                .lower("other MiB read", 0, (after.totalBytes() - before.totalBytes() - searchBytes) / ProcStat.MIB);
    }
}
