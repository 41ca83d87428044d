package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs each benchmark from the command line at the smallest size that still exercises the measured behavior. Timings
 * are not checked, because two tests run at a time and most disable C2.
 */
class SmallestBenchmarksScenario {
    private static final List<String> WITH_BOTH_COMPILERS = List.of("-Xmx512m", "-XX:+UseSerialGC");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path out;

    /** Enables concurrency per method. A class-level annotation would also let other classes run alongside this one. */
    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Retention(RetentionPolicy.RUNTIME)
    @interface SideBySide {}

    @SideBySide
    void aClusterThatGrowsAndShrinksMovesShardsAndLosesNothing() throws Exception {
        CommandRun run = bench("scale-out --points 500 --shards 16 --searches 10 --writes 10 --seconds 0.5 --dir DIR");

        assertThat(run.figure("shard rebalance", "shards sealed")).isPositive();
        assertThat(run.printed()).containsPattern("writes lost\\W+0 of [1-9]");
    }

    @SideBySide
    void aLeaderIsLostInEachWayAndANodeMissesWhatItShould() throws Exception {
        CommandRun run =
                bench("failover --times 1 --groups 32 --idle-seconds 1.2 --entries 500 --partitions 1 --dir DIR");

        assertThat(run.printed()).contains("| leader killed", "| leader isolated", "| leader paused");
        assertThat(run.figure("missed 500 entries", "entries missed")).isPositive();
        assertThat(run.figure("a new node", "entries missed")).isGreaterThan(500);
    }

    @SideBySide
    void everyLevelOfConsistencyAndLuceneFindTheNeighbours() throws Exception {
        CommandRun run = bench("system --set random-8 --rows 256 --seconds 0.05 --dir DIR --work WORK");

        for (String row : List.of("Grape, linearizable", "Grape, at least", "Grape, local", "Lucene, one process")) {
            assertThat(run.figure(row, "recall@10")).as(row).isGreaterThan(0.8);
        }
    }

    @SideBySide
    void oursAndThePeersCommitEntriesInEveryKindOfCell() throws Exception {
        CommandRun run = bench("replication --peers aeron-cluster --policies force --sizes 512 --rates 100"
                + " --windows 4 --load-percent 50 --rounds 1 --seconds 0.3 --warm-up 0.3 --dir DIR");

        for (String row : List.of("Grape, force, 100/s", "Grape, force, window 4", "Aeron Cluster")) {
            assertThat(run.figure(row, "p50 us")).as(row).isPositive();
            assertThat(run.figure(row, "CPU us/entry")).as(row).isPositive();
        }
    }

    @SideBySide
    void aFollowerThatStoodStillTakesASnapshot() throws Exception {
        CommandRun run = bench("snapshot-install --size-mib 4 --payload-bytes 16000 --rate 50 --seconds 0.5 --dir DIR");

        assertThat(run.printed()).containsPattern("snapshot\\W+[1-9][0-9.]* MiB in");
    }

    @SideBySide
    void theLoadOfEachReplicaIsCounted() throws Exception {
        CommandRun run = bench("balance --nodes 3 --seconds 0.2 --dir DIR");

        assertThat(run.figure("500 writes/s: journal", "node 3")).isPositive();
    }

    @SideBySide
    void ingestMeasuresOneNodeAndThree() throws Exception {
        CommandRun run = bench("ingest --points 1000 --dimension 8 --rounds 1 --dir DIR");

        for (String row : List.of("one node", "3 nodes")) {
            assertThat(run.figure(row, "points/s")).as(row).isPositive();
        }
    }

    @SideBySide
    void storesOfOneNodeAndOfThreeFindTheNeighbours() throws Exception {
        CommandRun run = bench("stores --no-peers --set random-8 --rows 256 --seconds 0.2 --dir DIR --work WORK");

        assertThat(run.figure("Grape", "recall@10")).isGreaterThan(0.8);
    }

    @SideBySide
    void theLongHaulSeesWhatNodesAllocate() throws Exception {
        CommandRun run = bench("memory --minutes 0.02 --warm-up 0.005 --points 100 --writes 50 --searches 10"
                + " --idle-seconds 0.1 --dir DIR");

        assertThat(run.figure("node 3", "allocated KiB/s")).isPositive();
    }

    /** Resource usage may still be growing in such a short run, so either result is accepted. */
    @SideBySide
    void theSoakMeetsNoOtherErrorsThanItAsksForAndEndsByItsVerdict() throws Exception {
        CommandRun run = run(ChaosCluster.SHORT_LIVED, "soak --minutes 0.05 --points 200 --rate 20 --dir DIR")
                .assertReported();

        assertThat(run.printed()).contains("No unexpected errors");
        assertThat(run.exitCode()).isEqualTo(run.printed().contains("RESOURCE GROWTH") ? 1 : 0);
        assertThat(run.figure("sessions, node 1", "max")).isPositive();
    }

    @SideBySide
    void indexesAreBuiltAndSearched() throws Exception {
        CommandRun run = bench(
                WITH_BOTH_COMPILERS,
                "vectors --quick --set random-8 --rows 256 --peers lucene,jvector --work WORK");

        assertThat(run.printed()).containsIgnoringCase("| lucene").containsIgnoringCase("| jvector");
    }

    @SideBySide
    void jmhReportsBytesBesideTime() throws Exception {
        CommandRun run = bench("micro --quick RouterBenchmark.groupOf$");

        assertThat(run.figure("RouterBenchmark.groupOf", "B/op")).isLessThan(1);
    }

    @SideBySide
    void allRunsWhatIsNotLeftOut() throws Exception {
        List<String> others = AllCommand.runs(true).keySet().stream()
                .filter(name -> !name.equals("ingest"))
                .toList();

        CommandRun run = bench("all --quick --dir DIR --without " + String.join(",", others));

        assertThat(run.printed()).containsOnlyOnce("# bench ");
        assertThat(run.figure("ingest", "failed")).isZero();
    }

    @SideBySide
    void chaosPlaysFigureEight() throws Exception {
        assertThat(chaos("figure-8")).contains("figure 8");
    }

    @SideBySide
    void chaosChangesTheMembers() throws Exception {
        assertThat(chaos("membership")).contains("node 4");
    }

    /** Injects one fault of a kind that the short chaos scenario may not reach, and returns the output. */
    private String chaos(String fault) throws Exception {
        List<String> arguments = List.of(
                "chaos",
                "--seed",
                "1",
                "--minutes",
                "0.01",
                "--faults",
                fault,
                "--shared-disk",
                "--dir",
                out.toString());
        String printed = CommandRun.grape(ChaosCluster.SHORT_LIVED, arguments, out)
                .assertEndedWell()
                .printed();
        assertThat(printed).contains("LINEARIZABLE", "1 runs, 0 with violations");
        return printed;
    }

    private CommandRun bench(String arguments) throws Exception {
        return bench(ChaosCluster.SHORT_LIVED, arguments);
    }

    private CommandRun bench(List<String> options, String arguments) throws Exception {
        return run(options, arguments).assertEndedWell().assertReported();
    }

    /** @param arguments space-separated arguments; each upper-case word is replaced with a temporary directory */
    private CommandRun run(List<String> options, String arguments) throws Exception {
        Stream<String> words = Stream.of(("bench " + arguments).split(" "))
                .map(word -> word.matches("[A-Z]+") ? out.resolve(word).toString() : word);
        return CommandRun.grape(
                options,
                Stream.concat(words, Stream.of("--out", out.toString())).toList(),
                out);
    }
}
