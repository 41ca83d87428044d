package io.grape.benchmarks.text;

import io.grape.benchmarks.harness.BenchmarkCommand;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.cli.OptionRules;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code grape bench bm25}: both engines index the same seeded texts, and take turns at the same queries. */
@Command(
        name = "bm25",
        description = "Compares BM25 search with Lucene's top-k search.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench bm25 --texts 200000")
public final class Bm25Benchmark extends BenchmarkCommand {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final int VOCABULARY = 100_000;
    private static final int MIN_WORDS = 11;

    /** Lucene rounds greater lengths, so its scores could not be compared. */
    private static final int MAX_WORDS = 39;

    /** Lucene uses the actual average length, and Grape the expected one. */
    private static final double SCORE_TOLERANCE = 0.02;

    private static final int QUERIES = 100;
    private static final int ROUNDS = 3;
    private static final int DELETE_INTERVAL = 100;

    @Option(names = "--texts", description = "Number of texts.")
    private int texts = 1_000_000;

    @Option(names = "--warm-up-seconds", description = "Duration of the searches before the first measurement.")
    private int warmUpSeconds = 20;

    @Option(names = "--work", paramLabel = "DIR", description = "Directory for the indexes.")
    private Path work = Path.of("target/bench");

    private final SplittableRandom random = new SplittableRandom(1);

    private record Workload(String name, List<String> queries, int limit) {}

    @Override
    protected void validate(OptionRules rules) {
        rules.notNegative("--texts", "--warm-up-seconds");
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--texts", 5_000, "--warm-up-seconds", 0);
    }

    @Override
    protected void run() throws IOException {
        List<Workload> workloads = List.of(workload(2, 10), workload(4, 10), workload(8, 10), workload(8, 100));
        Path directory = Files.createTempDirectory(Files.createDirectories(work), "bm25-");
        Report report = new Report("BM25 search, mean CPU time")
                .metadata(MachineInfo.describe(directory))
                .metadata("texts", Integer.toString(texts));
        try (TextEngine grape = GrapeTexts.create(directory.resolve("grape"), (MIN_WORDS + MAX_WORDS) / 2.0);
                TextEngine lucene = LuceneTexts.create(directory.resolve("lucene"))) {
            load(List.of(grape, lucene));
            long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
            do {
                for (Workload workload : workloads) {
                    checkScores(grape, lucene, workload);
                }
            } while (System.nanoTime() - endNs < 0);
            compare(grape, lucene, workloads, report);
            for (TextEngine engine : List.of(grape, lucene)) {
                for (int id = 0; id < texts; id += DELETE_INTERVAL) {
                    engine.delete(id);
                }
                engine.refresh();
            }
            Workload deleted = new Workload(
                    "1 % deleted, 8 words, top 10", workloads.get(2).queries(), 10);
            endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds) / 2;
            while (System.nanoTime() - endNs < 0) {
                meanMs(grape, deleted);
                meanMs(lucene, deleted);
            }
            compare(grape, lucene, List.of(deleted), report);
        } finally {
            Directories.deleteRecursively(directory);
        }
        publish(report, "bm25");
    }

    private void load(List<TextEngine> engines) throws IOException {
        long startNs = System.nanoTime();
        for (int id = 0; id < texts; id++) {
            String text =
                    words().limit(random.nextInt(MIN_WORDS, MAX_WORDS + 1)).collect(Collectors.joining(" "));
            for (TextEngine engine : engines) {
                engine.add(id, text);
            }
        }
        for (TextEngine engine : engines) {
            engine.refresh();
        }
        progress("indexed %,d texts in %.0f s", texts, (System.nanoTime() - startNs) / 1e9);
    }

    /** Follows Zipf's law: the frequency of a word is inversely proportional to its rank. */
    private Stream<String> words() {
        return Stream.generate(() -> "w" + (int) Math.pow(VOCABULARY, random.nextDouble()));
    }

    private Workload workload(int words, int limit) {
        List<String> queries = Stream.generate(
                        () -> words().distinct().limit(words).collect(Collectors.joining(" ")))
                .limit(QUERIES)
                .toList();
        return new Workload(words + " words, top " + limit, queries, limit);
    }

    private void checkScores(TextEngine grape, TextEngine lucene, Workload workload) throws IOException {
        for (String query : workload.queries()) {
            double[] actual = grape.search(query, workload.limit());
            double[] expected = lucene.search(query, workload.limit());
            if (actual.length != expected.length
                    || IntStream.range(0, actual.length)
                            .anyMatch(i -> Math.abs(actual[i] / expected[i] - 1) > SCORE_TOLERANCE)) {
                fail("scores of '" + query + "' differ: " + Arrays.toString(actual) + " and "
                        + Arrays.toString(expected));
                return;
            }
        }
    }

    private static void compare(TextEngine grape, TextEngine lucene, List<Workload> workloads, Report report)
            throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            for (Workload workload : workloads) {
                double grapeMs = meanMs(grape, workload);
                double luceneMs = meanMs(lucene, workload);
                report.round(workload.name())
                        .lower("Grape ms", 3, grapeMs)
                        .info("Lucene ms", 3, luceneMs)
                        .lower("ratio", 2, grapeMs / luceneMs);
            }
        }
    }

    private static double meanMs(TextEngine engine, Workload workload) throws IOException {
        long startNs = THREADS.getCurrentThreadCpuTime();
        for (String query : workload.queries()) {
            engine.search(query, workload.limit());
        }
        return (THREADS.getCurrentThreadCpuTime() - startNs) / 1e6 / QUERIES;
    }
}
