package io.grape.benchmarks.streaming;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.stores.EfTuning;
import io.grape.benchmarks.stores.GrapeRestStore;
import io.grape.benchmarks.stores.Peers;
import io.grape.benchmarks.stores.StreamingStore;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.cli.OptionRules;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Runs each streaming workload against a new server of each system, sequentially on the same machine. */
@Command(
        name = "streaming",
        aliases = "search-under-ingest",
        description = {
            "Plots search latency, recall, CPU and disk use from a cold start, while points are overwritten or deleted.",
            "Redis, PostgreSQL and OpenSearch are skipped if they are not found."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  grape bench streaming --quick", "  grape bench streaming --systems grape,redis"})
public final class StreamingBenchmark extends ClusterBenchmark {
    private static final int CHURN_PHASES = 3;
    private static final int SAMPLES_PER_PHASE = 5;
    private static final int CLUSTERS = 32;
    private static final int TUNING_SEARCHES = 300;
    private static final int FIRST_SEARCHES = 100;
    private static final int MAINTENANCE_DELAY_SECONDS = 15;

    @Option(
            names = "--systems",
            split = ",",
            description = "Any of grape (one node), cluster, redis, postgres and opensearch.")
    private List<Target> targets = List.of(Target.values());

    @Option(names = "--workloads", split = ",", description = "Any of overwrite and window.")
    private List<Workload> workloads = List.of(Workload.values());

    @Option(names = "--set", description = Datasets.NAMES)
    private String datasetName = "glove-100";

    @Option(names = "--rows", description = "Points to load.")
    private int rows = 20_000;

    @Option(names = "--rate", description = "Points upserted per second after the load.")
    private int rate = 500;

    @Option(names = "--searches", description = "Searches per second.")
    private int searchesPerSecond = 50;

    @Option(names = "--seconds", description = "Duration of the writes after the load. Each later phase takes a third.")
    private double seconds = 45;

    @Option(names = "--recall", description = "Recall to which every system is tuned before measuring throughput.")
    private double targetRecall = 0.95;

    @Option(
            names = "--opensearch",
            paramLabel = "DIR",
            description = "The bin directory of OpenSearch with the k-NN plugin, if not on the PATH.")
    private @Nullable Path openSearch;

    @Mixin
    private Peers peers;

    @Mixin
    private Datasets datasets;

    private Corpus corpus;
    private Report report;

    private enum Workload {
        OVERWRITE,
        WINDOW
    }

    private enum Target {
        GRAPE("Grape, one node"),
        CLUSTER("Grape, three nodes"),
        REDIS("Redis"),
        POSTGRES("pgvector"),
        OPENSEARCH("OpenSearch");

        private final String label;

        Target(String label) {
            this.label = label;
        }

        /** Returns the system that starts fastest among those with the same client library. */
        Target withSameClient() {
            return this == CLUSTER || this == OPENSEARCH ? GRAPE : this;
        }
    }

    @Override
    protected void validate(OptionRules rules) {
        rules.noEffectIf(!targets.contains(Target.REDIS), "without redis in --systems", "--redis")
                .noEffectIf(!targets.contains(Target.POSTGRES), "without postgres in --systems", "--postgres")
                .noEffectIf(!targets.contains(Target.OPENSEARCH), "without opensearch in --systems", "--opensearch")
                .noEffectIf(!workloads.contains(Workload.OVERWRITE), "without overwrite in --workloads", "--recall")
                .positive("--rate", "--searches", "--seconds", "--recall");
        require(rows >= Runbook.BULK_BATCH, "--rows must be at least " + Runbook.BULK_BATCH + ", but is " + rows);
        require(targetRecall <= 1, "--recall must be at most 1, but is " + targetRecall);
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--set", "random-8", "--rows", 300, "--rate", 200, "--seconds", 1.5);
    }

    private double phaseSeconds() {
        return seconds / CHURN_PHASES;
    }

    private int batchesPerPhase() {
        return (int) Math.ceil(rate * phaseSeconds() / Runbook.PACED_BATCH);
    }

    private int rowsAfter(int phases) {
        return Math.toIntExact(rows + (long) phases * batchesPerPhase() * Runbook.PACED_BATCH);
    }

    @Override
    protected void measure(Path home) throws IOException {
        // Throughput takes two more phases, and the cost of writes one turnover. No vector is written twice.
        int needed = Math.max(rowsAfter(CHURN_PHASES + 2), 2 * rows);
        corpus = Corpus.open(datasets.prepare(datasetName, needed));
        require(
                corpus.rowCount() >= needed,
                "the run needs " + needed + " vectors, but " + datasetName + " has " + corpus.rowCount()
                        + "; reduce --rows, --rate or --seconds");
        List<float[]> vectors = IntStream.range(0, needed).mapToObj(corpus::row).toList();
        if (!common.isQuick()) {
            for (Target target :
                    targets.stream().map(Target::withSameClient).distinct().toList()) {
                warmUpClient(target, vectors, home);
            }
        }
        for (Workload workload : workloads) {
            String name = workload.name().toLowerCase(Locale.ROOT);
            report = newReport(name);
            try {
                measureWorkload(workload, vectors, home);
            } finally {
                publish(report, "streaming-" + name); // keeps the other systems' results if one fails
            }
        }
    }

    private Report newReport(String workload) {
        return new Report("Streaming, " + workload + ", " + datasetName + ", " + rows + " points")
                .metadata(
                        "writes",
                        "one at a time, no payloads; load in batches of " + Runbook.BULK_BATCH + ", then " + rate
                                + " upserts per second in batches of " + Runbook.PACED_BATCH)
                .metadata(
                        "searches",
                        "k 10, " + searchesPerSecond + " per second on " + StreamingRun.SEARCH_THREADS
                                + " threads; Grape's default ef, peers " + Peers.DEFAULT_EF)
                .metadata("latency", "of answered searches, including queueing; shed searches (429) are not retried");
    }

    private @Nullable StreamingStore start(Target target, Path home) throws IOException {
        Path directory = Directories.recreate(home.resolve("store"));
        return switch (target) {
            case GRAPE -> GrapeRestStore.start(1, directory, corpus.set());
            case CLUSTER -> GrapeRestStore.start(3, directory, corpus.set());
            case REDIS -> peers.streamingRedis(directory, corpus.set());
            case POSTGRES -> peers.streamingPostgres(directory, corpus.set());
            case OPENSEARCH -> Peers.streamingOpenSearch(openSearch, directory, corpus.set());
        };
    }

    /** Compiles this JVM's code against a server that is then discarded, so that only the measured server is cold. */
    private void warmUpClient(Target target, List<float[]> vectors, Path home) throws IOException {
        try (StreamingStore store = start(target, home)) {
            if (store != null) {
                progress("Warming up the client of %s", target.label);
                Runbook runbook = Runbook.overwriting(vectors, Runbook.BULK_BATCH, Runbook.PACED_BATCH);
                StreamingRun run = new StreamingRun(store, runbook, corpus::query);
                run.write(runbook.load(), StreamingRun.UNPACED);
                try (var _ = run.saturate();
                        var _ = run.searchAt(searchesPerSecond);
                        var _ = run.sampleEvery(1)) {
                    run.churnFor(phaseSeconds() / 2, rate);
                }
            }
        }
    }

    private void measureWorkload(Workload workload, List<float[]> vectors, Path home) throws IOException {
        boolean isOverwrite = workload == Workload.OVERWRITE;
        Runbook runbook = isOverwrite
                ? Runbook.overwriting(vectors, rows, Runbook.PACED_BATCH)
                : Runbook.sliding(KMeans.cluster(vectors.subList(0, rowsAfter(CHURN_PHASES)), CLUSTERS), rows);
        List<Window> churn = runbook.churn().stream()
                .filter(window -> window.to() <= rowsAfter(CHURN_PHASES))
                .toList();
        Timeline timeline = new Timeline(report);
        for (Target target : targets) {
            progress("Measuring %s: %s", workload, target.label);
            try (StreamingStore store = start(target, home)) {
                if (store == null) {
                    report.metadata("left out: " + target.label, "not installed, or without support for this dataset");
                    continue;
                }
                StreamingRun run = new StreamingRun(store, runbook, corpus::query);
                measurePhases(target.label, run, runbook.load(), churn, timeline);
                report.metadata(target.label, store.settings())
                        .row(target.label + ": whole run")
                        .lower("memory MiB", 0, ProcStat.proportionalBytes(store.pids()) / ProcStat.MIB);
                if (isOverwrite) {
                    measureThroughput(target.label, store, run);
                }
                if (isOverwrite && target == Target.GRAPE) {
                    measureWarmNode((GrapeRestStore) store, vectors);
                }
            }
        }
    }

    private void measurePhases(
            String system, StreamingRun run, List<Window> load, List<Window> churn, Timeline timeline)
            throws IOException {
        Sample first = run.sample();
        Map<String, Sample> phaseEnds = new LinkedHashMap<>();
        var samples = run.sampleEvery(phaseSeconds() / SAMPLES_PER_PHASE);
        var searches = run.searchAt(searchesPerSecond);
        try (samples;
                searches) {
            run.write(load, StreamingRun.UNPACED);
            phaseEnds.put("load", run.sample());
            for (int i = 0; i < CHURN_PHASES; i++) {
                run.write(churn.subList(i * churn.size() / CHURN_PHASES, (i + 1) * churn.size() / CHURN_PHASES), rate);
                phaseEnds.put("churn " + (i + 1), run.sample());
            }
            BenchCluster.pause(phaseSeconds());
            phaseEnds.put("search only", run.sample());
        }
        Sample previous = first;
        for (Map.Entry<String, Sample> phase : phaseEnds.entrySet()) {
            addPhase(system + ": " + phase.getKey(), searches.finish(), previous, phase.getValue());
            previous = phase.getValue();
        }
        addPhase(system + ": whole run", searches.finish(), first, previous)
                .lower("CPU s with startup", 1, previous.cpuSeconds());
        timeline.add(system, samples.finish(), searches.finish());
    }

    private Report.Row addPhase(String name, Searches searches, Sample start, Sample end) {
        Searches phase = searches.dueBetween(start.timeNs(), end.timeNs());
        double elapsedSeconds = end.secondsSince(start);
        return phase.addTo(report, name)
                .info("seconds", 1, elapsedSeconds)
                .higher("searches/s", 0, phase.answered().size() / elapsedSeconds)
                .higher("upserts/s", 0, (end.upserted() - start.upserted()) / elapsedSeconds)
                .lower("CPU cores", 2, end.coresSince(start))
                .lower("disk MiB", 1, end.diskMib());
    }

    private void measureThroughput(String system, StreamingStore store, StreamingRun run) throws IOException {
        int tuningSearches = common.isQuick() ? TUNING_SEARCHES / 10 : TUNING_SEARCHES;
        int ef = EfTuning.smallestEf(candidate -> {
            store.setEf(candidate);
            return run.saturateWhile(number -> number < tuningSearches).recall() >= targetRecall;
        });
        store.setEf(ef);
        report.metadata(
                "throughput",
                StreamingRun.THROUGHPUT_THREADS
                        + " searches in flight during overwrites, with the smallest ef that reached recall "
                        + targetRecall + " without writes");
        try (var searches = run.saturate()) {
            run.churnFor(phaseSeconds(), rate); // warm-up
            Sample start = run.sample();
            run.churnFor(phaseSeconds(), rate);
            Sample end = run.sample();
            addPhase(system + ": throughput", searches.finish(), start, end).info("ef", 0, ef);
        }
    }

    /** Compares overwrites with inserts, and a restarted node with a warm one. The node's code is compiled by now. */
    private void measureWarmNode(GrapeRestStore store, List<float[]> vectors) throws IOException {
        String system = Target.GRAPE.label;
        Runbook runbook = Runbook.overwriting(vectors.subList(0, 2 * rows), rows, Runbook.BULK_BATCH);
        StreamingRun run = new StreamingRun(store, runbook, corpus::query);
        store.clear();
        store.cluster().awaitIndexed(); // the first scrape is expensive, and must not count towards the inserts
        store.cluster().awaitQuiet();
        measureCost(system + ": insert", store.cluster(), run, runbook.load());
        measureCost(system + ": overwrite", store.cluster(), run, runbook.churn());
        run.searchAt(searchesPerSecond, FIRST_SEARCHES).addTo(report, system + ": before restart");
        store.cluster().restart();
        run.searchAt(searchesPerSecond, FIRST_SEARCHES).addTo(report, system + ": after restart");
    }

    private void measureCost(String name, BenchCluster cluster, StreamingRun run, List<Window> writes) {
        double startSeconds = ProcStat.totalCpuSeconds(cluster.pids());
        run.write(writes, StreamingRun.UNPACED);
        // Some maintenance starts only once the collection has been idle for a while.
        BenchCluster.pause(common.isQuick() ? 0 : MAINTENANCE_DELAY_SECONDS);
        cluster.awaitIndexed();
        cluster.awaitQuiet();
        report.row(name)
                .lower("CPU us/point", 0, 1e6 * (ProcStat.totalCpuSeconds(cluster.pids()) - startSeconds) / rows);
    }
}
