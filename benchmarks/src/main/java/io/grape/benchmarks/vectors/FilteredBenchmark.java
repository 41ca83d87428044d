package io.grape.benchmarks.vectors;

import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.FilteredWorkload.Search;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Compares Grape's filtered search with Lucene's and with an exact scan of the matches, and measures what payload
 * indexes add to ingestion. Everything runs in this process, and the engines take turns in each round.
 */
public final class FilteredBenchmark {

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final double TARGET_RECALL = 0.95;
    private static final int[] EF_SWEEP = {10, 20, 40, 80, 160, 320, 640, 1280, 2560};
    private static final int[] DEFAULT_EF = {0};
    private static final int LUCENE_ACORN_PERCENT = 60;
    private static final int WARM_UP_ROWS = 5_000;

    private final FilteredWorkload workload;
    private final int queries;
    private final int rounds;
    private final long minPassNs;

    @FunctionalInterface
    private interface Engine {
        int[] search(Search search, int ef) throws IOException;
    }

    private FilteredBenchmark(FilteredWorkload workload, boolean quick) {
        this.workload = workload;
        this.queries = quick ? 5 : 200;
        this.rounds = quick ? 1 : 3;
        this.minPassNs = quick ? 1 : TimeUnit.MILLISECONDS.toNanos(30);
    }

    /**
     * Runs the benchmark and returns the search report, then the ingestion report.
     *
     * @param quick whether to run only a few queries, once
     * @throws IOException if the data set cannot be read or an index cannot be written
     */
    public static List<Report> run(VectorSet set, boolean quick) throws IOException {
        return new FilteredBenchmark(new FilteredWorkload(Corpus.open(set)), quick).run();
    }

    private List<Report> run() throws IOException {
        List<byte[]> payloads = IntStream.range(0, workload.set().rows())
                .mapToObj(row -> FilteredGrape.payload(workload, row))
                .toList();
        Report ingestion = report(
                "Ingestion, points per CPU second",
                Column.higherIsBetter("without graph", 0),
                Column.higherIsBetter("with graph", 0));
        // Warm up both the payload index and the graph.
        for (int round = 1; round < rounds; round++) {
            try (FilteredGrape grape = FilteredGrape.create(workload, true)) {
                grape.load(payloads);
                grape.buildGraph(WARM_UP_ROWS);
            }
        }
        try (FilteredGrape grape = FilteredGrape.create(workload, false)) {
            ingestion.addRow("no payload index", ingest(grape, payloads));
        }
        try (FilteredGrape grape = FilteredGrape.create(workload, true);
                FilteredLucene lucene = FilteredLucene.open(workload)) {
            ingestion.addRow("five indexed fields", ingest(grape, payloads));
            return List.of(search(grape, lucene), ingestion);
        }
    }

    private static double[] ingest(FilteredGrape grape, List<byte[]> payloads) {
        long startNs = grape.cpuNs();
        grape.load(payloads);
        long loadNs = grape.cpuNs() - startNs;
        grape.buildGraph(Integer.MAX_VALUE);
        return new double[] {payloads.size() * 1e9 / loadNs, payloads.size() * 1e9 / (grape.cpuNs() - startNs)};
    }

    private Report search(FilteredGrape grape, FilteredLucene lucene) throws IOException {
        Map<String, List<Search>> filters = filters();
        Map<String, List<double[]>> results = new LinkedHashMap<>();
        // Round 0 warms up the JIT compiler and both filter caches.
        for (int round = 0; round <= rounds; round++) {
            for (Map.Entry<String, List<Search>> filter : filters.entrySet()) {
                results.computeIfAbsent(filter.getKey(), _ -> new ArrayList<>())
                        .add(compare(grape, lucene, filter.getValue()));
            }
        }
        Report report = report(
                "Filtered search, queries per CPU second at recall " + TARGET_RECALL,
                new Column("matches %", 2),
                Column.higherIsBetter("default recall", 3),
                Column.higherIsBetter("Grape, default ef", 0),
                Column.higherIsBetter("Grape", 0),
                new Column("Lucene", 0),
                new Column("Lucene, ACORN", 0),
                new Column("exact scan", 0));
        results.forEach((name, values) -> report.addRounds(name, values.subList(1, values.size())));
        filters.forEach((name, searches) -> report.metadata(
                "default plans, " + name,
                searches.stream()
                        .collect(Collectors.groupingBy(grape::plan, TreeMap::new, Collectors.counting()))
                        .toString()));
        return report.metadata("Lucene filter cache hits", lucene.cacheHitPercent() + " %");
    }

    private Map<String, List<Search>> filters() {
        Map<String, List<Search>> filters = new LinkedHashMap<>();
        for (double percent : new double[] {0.01, 0.1, 1, 10, 50, 99}) {
            filters.put(
                    "random " + percent + " %",
                    IntStream.range(0, queries)
                            .mapToObj(query -> workload.random(query, percent))
                            .toList());
        }
        for (int topics : new int[] {90, 50, 10, 1}) {
            filters.put(
                    "without nearest " + topics + " % of topics",
                    IntStream.range(0, queries)
                            .mapToObj(query -> workload.distant(query, topics))
                            .toList());
        }
        return filters;
    }

    private double[] compare(FilteredGrape grape, FilteredLucene lucene, List<Search> searches) throws IOException {
        Engine planned = (search, ef) -> grape.search(search, ef, false);
        RecallCurve.Point defaults =
                sweep(planned, searches, DEFAULT_EF).points().getFirst();
        return new double[] {
            100
                    * searches.stream().mapToInt(Search::matches).average().orElseThrow()
                    / workload.set().rows(),
            defaults.recall(),
            defaults.perCpuSecond(),
            throughput(planned, searches),
            throughput((search, ef) -> lucene.search(search, ef, 0), searches),
            throughput((search, ef) -> lucene.search(search, ef, LUCENE_ACORN_PERCENT), searches),
            throughput((search, _) -> grape.search(search, 0, true), searches)
        };
    }

    private double throughput(Engine engine, List<Search> searches) throws IOException {
        return sweep(engine, searches, EF_SWEEP).atRecall(TARGET_RECALL).perCpuSecond();
    }

    /** Raises {@code ef} until the target recall is reached. */
    private RecallCurve sweep(Engine engine, List<Search> searches, int[] efValues) throws IOException {
        RecallCurve curve = new RecallCurve("", efValues);
        int[][] hits = new int[queries][];
        double recall = 0;
        for (int i = 0; i < efValues.length && recall < TARGET_RECALL; i++) {
            for (long totalNs = 0; totalNs < minPassNs; ) {
                long[] latenciesNs = new long[queries];
                long startCpuNs = THREADS.getCurrentThreadCpuTime();
                for (int query = 0; query < queries; query++) {
                    long startNs = System.nanoTime();
                    hits[query] = engine.search(searches.get(query), efValues[i]);
                    latenciesNs[query] = System.nanoTime() - startNs;
                }
                long cpuNs = THREADS.getCurrentThreadCpuTime() - startCpuNs;
                if (totalNs == 0) {
                    recall = IntStream.range(0, queries)
                                    .mapToDouble(query -> workload.recall(searches.get(query), hits[query]))
                                    .sum()
                            / queries;
                }
                curve.add(
                        i,
                        new DriverProcess.Pass(
                                new DriverProcess.Timing(
                                        LongStream.of(latenciesNs).sum(), cpuNs),
                                new int[0],
                                latenciesNs),
                        recall);
                totalNs += cpuNs;
            }
        }
        return curve;
    }

    private Report report(String title, Column... columns) throws IOException {
        VectorSet set = workload.set();
        return new Report(title, List.of(columns))
                .metadata(MachineInfo.describe(set.directory()))
                .metadata("dataset", set.name() + ", " + set.rows() + " rows");
    }
}
