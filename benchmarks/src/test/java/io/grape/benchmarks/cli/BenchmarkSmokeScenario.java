package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.process.NodeLaunchCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each benchmark once from the command line at the smallest size that still exercises the measured behavior. Timings
 * are not checked, because most runs disable C2.
 */
@Tag("slow")
class BenchmarkSmokeScenario {
    private static final List<String> C2_JVM_OPTIONS = List.of("-Xmx512m", "-XX:+UseSerialGC");

    @TempDir
    private Path outputDirectory;

    @Test
    void scaleOutMigratesShardsWithoutDataLoss() throws Exception {
        CommandResult result = bench("scale-out --quick --dir DIR");

        assertThat(result.tableValue("shard rebalance", "shards sealed")).isPositive();
        assertThat(result.output()).containsPattern("writes lost\\W+0 of [1-9]");
    }

    @Test
    void failoverCoversEveryLeaderFaultAndCatchUp() throws Exception {
        CommandResult result = bench("failover --quick --groups 32 --idle-seconds 1.2 --dir DIR");

        assertThat(result.output()).contains("| leader killed", "| leader isolated", "| leader paused");
        assertThat(result.tableValue("missed 500 entries", "entries missed")).isPositive();
        assertThat(result.tableValue("a new node", "entries missed")).isGreaterThan(500);
    }

    @Test
    void systemReachesRecallAtEveryConsistencyLevel() throws Exception {
        CommandResult result = bench("system --quick --dir DIR --work WORK");

        for (String row : List.of("Grape, linearizable", "Grape, at least", "Grape, local", "Lucene, one process")) {
            assertThat(result.tableValue(row, "recall@10")).as(row).isGreaterThan(0.8);
        }
    }

    @Test
    void replicationCommitsEntriesInEveryLoadMode() throws Exception {
        CommandResult result = bench("replication --quick --peers log-only,bare-store,aeron-cluster --dir DIR");

        for (String row : List.of(
                "Grape, force, 100/s",
                "Grape, force, window 4",
                "Grape without storage",
                "Aeron Cluster",
                "Bare storing log")) {
            assertThat(result.tableValue(row, "p50 us")).as(row).isPositive();
            assertThat(result.tableValue(row, "server CPU us/entry")).as(row).isPositive();
        }
    }

    @Test
    void searchWithAKeyTakesFewerRequests() throws Exception {
        CommandResult result = bench("search-cost --quick --dir DIR");

        assertThat(result.tableValue("3 nodes, key", "requests")).isBetween(0.9, 2.0);
        assertThat(result.tableValue("3 nodes, no key", "requests")).isGreaterThan(2.5);
    }

    @Test
    void aFourthFullCopyReadsNoMoreRowsPerSearch() throws Exception {
        CommandResult result = bench("layouts --quick --dir DIR");

        assertThat(result.tableValue("4 nodes, full copies", "rows read"))
                .isLessThan(1.1 * result.tableValue("3 nodes, full copies", "rows read"));
        assertThat(result.tableValue("3 nodes, partitioned", "commit p50 ms")).isPositive();
    }

    @Test
    void balanceReportsLoadPerNode() throws Exception {
        CommandResult result = bench("balance --quick --dir DIR");

        assertThat(result.tableValue("500 writes/s: journal", "node 3")).isPositive();
    }

    @Test
    void streamingKeepsRecallDuringOverwrites() throws Exception {
        CommandResult result = bench("streaming --quick --systems grape --workloads overwrite --dir DIR --work WORK");

        for (String phase : List.of("whole run", "throughput", "after restart")) {
            assertThat(result.tableValue("Grape, one node: " + phase, "recall@10"))
                    .as(phase)
                    .isGreaterThan(0.9);
            assertThat(result.tableValue("Grape, one node: " + phase, "failed"))
                    .as(phase)
                    .isZero();
        }
        assertThat(result.tableValue("Grape, one node: overwrite", "CPU us/point"))
                .isPositive();
    }

    @Test
    void streamingKeepsRecallWhileClustersAreDeleted() throws Exception {
        CommandResult result = bench("streaming --quick --systems cluster --workloads window --dir DIR --work WORK");

        assertThat(result.tableValue("Grape, three nodes: whole run", "recall@10"))
                .isGreaterThan(0.95);
        assertThat(result.tableValue("Grape, three nodes: whole run", "failed")).isZero();
        assertThat(result.tableValue("Grape, three nodes: whole run", "disk MiB"))
                .isPositive();
    }

    @Test
    void bm25ScoresAgreeWithLucene() throws Exception {
        assertThat(bench("bm25 --quick --work WORK").tableValue("4 words", "ratio"))
                .isPositive()
                .isFinite();
    }

    @Test
    void filteredReachesRecallWithEveryEngine() throws Exception {
        CommandResult result = bench("vectors --filtered --quick --set random-8 --rows 256 --work WORK");

        for (String row : List.of("random 0.01", "random 99", "without nearest 50")) {
            assertThat(result.tableValue(row, "default recall")).as(row).isBetween(0.95, 1.0);
            for (String engine : List.of("Grape", "Lucene", "Lucene, ACORN", "exact scan")) {
                assertThat(result.tableValue(row, engine))
                        .as("%s: %s", row, engine)
                        .isPositive()
                        .isFinite();
            }
        }
        assertThat(result.tableValue("random 50", "matches %")).isEqualTo(50);
        assertThat(result.tableValue("five indexed fields", "with graph")).isPositive();
        assertThat(result.output()).containsPattern("Lucene filter cache hits\\W+[1-9]");
    }

    @Test
    void growthReportsRowsReadWithAndWithoutAutomaticIndexes() throws Exception {
        CommandResult result = bench("growth --quick --dir DIR");

        assertThat(result.tableValue("no automatic index: nearest", "large rows read"))
                .isGreaterThan(4_000);
        assertThat(result.tableValue("nearest, unindexed", "large rows read")).isBetween(20.0, 100.0);
        assertThat(result.tableValue("multi-vector", "small rows read")).isEqualTo(100);
    }

    /** Another Grape node stands in for Qdrant. */
    @Test
    void queriesComparesEveryKindOverBothProtocols() throws Exception {
        CommandResult result = benchWithPeer("queries --quick --qdrant-build stand-in --dir DIR --work WORK");

        for (String protocol : List.of("REST", "gRPC")) {
            for (String row : List.of("nearest", "facet", "scroll 256", "write: one point", "geometric mean")) {
                assertThat(result.tableValue(protocol + ": " + row, "ratio"))
                        .as("%s: %s", protocol, row)
                        .isPositive()
                        .isFinite();
            }
            assertThat(result.tableValue(protocol + ": nearest", "Qdrant int8 ms"))
                    .isPositive();
        }
        assertThat(result.tableValue("filter 10 %", "Qdrant recall@10")).isGreaterThanOrEqualTo(0.95);
        assertThat(result.tableValue("Qdrant int8", "anonymous MiB")).isPositive();
        assertThat(result.output()).contains("build: stand-in", "- losses: ").doesNotContain("unequal work");
    }

    @Test
    void queriesSendsEveryFeatureOverBothProtocols() throws Exception {
        CommandResult result =
                benchWithPeer("queries --suite features --configurations default --quick --dir DIR --work WORK");

        for (String protocol : List.of("REST", "gRPC")) {
            for (String row : List.of("learned sparse", "filter: phrase", "matrix pairs", "write: update a vector")) {
                assertThat(result.tableValue(protocol + ": " + row, "ratio"))
                        .as("%s: %s", protocol, row)
                        .isPositive();
            }
        }
        assertThat(result.output()).doesNotContain("unequal work");
    }

    @Test
    void visibilityReportsEachRateAndHalfOfThePeak() throws Exception {
        CommandResult result = bench("visibility --quick --no-peers --dir DIR");

        assertThat(result.tableValue("Grape, 200/s", "visible p50 ms")).isPositive();
        assertThat(result.tableValue("Grape, 200/s", "failed searches")).isZero();
        assertThat(result.tableValue("Grape, half of the peak", "commit p99 ms"))
                .isPositive();
    }

    @Test
    void storesFindsQdrantByUrl() throws Exception {
        CommandResult result = benchWithPeer("stores --quick --systems qdrant,qdrant-int8 --dir DIR --work WORK");

        for (String row : List.of("Qdrant, gRPC", "Qdrant, REST", "Qdrant int8, gRPC", "Qdrant int8, REST")) {
            assertThat(result.tableValue(row, "recall@10")).as(row).isGreaterThan(0.9);
            assertThat(result.from("The same searches with a filter").tableValue(row, "recall@10"))
                    .as(row)
                    .isGreaterThan(0.9);
        }
    }

    @Test
    void replicasAgreeAndResumeWritesAfterTheLeaderIsKilled() throws Exception {
        CommandResult result = bench("replicas --quick --systems grape --dir DIR");

        assertThat(result.tableValue("Grape", "writes/s 2")).isPositive();
        assertThat(result.tableValue("Grape", "disagreements")).isZero();
        assertThat(result.tableValue("Grape", "gap ms")).isPositive();
        assertThat(result.output()).doesNotContain("had not resumed");
    }

    @Test
    void storesMeasuresEveryApi() throws Exception {
        CommandResult result = bench("stores --quick --no-peers --dir DIR --work WORK");

        for (String api :
                List.of("one node", "one node, callbacks", "one node, gRPC", "one node, REST", "3 replicas")) {
            assertThat(result.tableValue("Grape, " + api, "recall@10")).as(api).isGreaterThan(0.9);
            for (String column : List.of("p50 us", "server CPU us", "searches/s", "points/s")) {
                assertThat(result.tableValue("Grape, " + api, column))
                        .as("%s: %s", api, column)
                        .isPositive();
            }
        }
        CommandResult filtered = result.from("The same searches with a filter");
        for (String api : List.of("one node", "one node, gRPC", "one node, REST", "3 replicas")) {
            assertThat(filtered.tableValue("Grape, " + api, "recall@10"))
                    .as(api)
                    .isGreaterThan(0.9);
        }
        assertThat(result.tableValue("idle node", "resident MiB")).isPositive();
    }

    @Test
    void capacityReportsCostPerPointAndRecallInEveryCacheState() throws Exception {
        CommandResult result = bench("capacity --quick --dir DIR");
        assertThat(result.tableValue("load and index", "CPU seconds")).isPositive();
        assertThat(result.tableValue("disk, collection", "bytes/point")).isGreaterThan(1_300);
        assertThat(result.tableValue("graph, codes", "bytes/point")).isGreaterThanOrEqualTo(192);
        for (String row : List.of(
                "after the load", "cached, 10 %", "first after a kill", "evicted, 0.5 %", "during compaction")) {
            assertThat(result.tableValue(row, "recall@10")).as(row).isGreaterThan(0.9);
        }
    }

    @Test
    void capacityContinuesFromKeptData(@TempDir Path kept) throws Exception {
        bench("capacity --quick --dir DIR --data " + kept);

        CommandResult resumed = bench("capacity --quick --dir DIR --data " + kept);

        assertThat(resumed.output()).doesNotContain("load and index");
        assertThat(resumed.tableValue("first after a kill", "recall@10")).isGreaterThan(0.9);
    }

    /** Resource usage may still be growing in such a short run, so either result is accepted. */
    @Test
    void soakHasNoUnexpectedErrorsAndExitCodeMatchesResult() throws Exception {
        CommandResult result = run(
                        FaultyCluster.FAST_START_JVM_OPTIONS, "soak --minutes 0.05 --points 200 --rate 20 --dir DIR")
                .assertValidReports();

        assertThat(result.output()).contains("No unexpected errors");
        assertThat(result.exitCode()).isEqualTo(result.output().contains("RESOURCE GROWTH") ? 1 : 0);
        assertThat(result.tableValue("sessions, node 1", "max")).isPositive();
    }

    @Test
    void indexesAreBuiltAndSearched() throws Exception {
        CommandResult result =
                bench(C2_JVM_OPTIONS, "vectors --quick --set random-8 --rows 256 --peers lucene,jvector --work WORK");

        assertThat(result.output()).containsIgnoringCase("| lucene").containsIgnoringCase("| jvector");
        assertThat(result.tableValue("in process", "speedup")).isPositive();
    }

    @Test
    void microReportsBytesPerOperation() throws Exception {
        CommandResult result = bench("micro --quick RouterBenchmark.groupOf$");

        assertThat(result.tableValue("RouterBenchmark.groupOf", "B/op")).isLessThan(1);
    }

    @Test
    void allRunsOnlyBalanceWhenTheOthersAreExcluded() throws Exception {
        List<String> excluded = AllCommand.benchmarkNames().stream()
                .filter(name -> !name.equals("balance"))
                .toList();

        CommandResult result = bench("all --quick --dir DIR --without " + String.join(",", excluded));

        assertThat(result.output()).containsOnlyOnce("# bench ");
        assertThat(result.tableValue("balance", "failed")).isZero();
        assertThat(result.tableValue("points", "node 3")).isPositive();
    }

    private CommandResult benchWithPeer(String arguments) throws Exception {
        try (BenchCluster peer = BenchCluster.ofNodes(1)
                .program(NodeLaunchCommand.of(FaultyCluster.FAST_START_JVM_OPTIONS))
                .start(outputDirectory.resolve("peer"))) {
            return bench(arguments + " --qdrant-url " + peer.processes().httpUrl(1) + ","
                    + peer.processes().grpcUrl(1));
        }
    }

    private CommandResult bench(String arguments) throws Exception {
        return bench(FaultyCluster.FAST_START_JVM_OPTIONS, arguments);
    }

    private CommandResult bench(List<String> options, String arguments) throws Exception {
        return run(options, arguments).assertSucceeded().assertValidReports();
    }

    /** @param arguments space-separated arguments; each upper-case word is replaced with a temporary directory */
    private CommandResult run(List<String> options, String arguments) throws Exception {
        Stream<String> words = Stream.of(("bench " + arguments).split(" "))
                .map(word ->
                        word.matches("[A-Z]+") ? outputDirectory.resolve(word).toString() : word);
        return CommandResult.runGrape(
                options,
                Stream.concat(words, Stream.of("--out", outputDirectory.toString()))
                        .toList(),
                outputDirectory);
    }
}
