package io.grape.benchmarks.growth;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.testbed.process.NodeLaunchCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the rows that each request of {@code bench growth} reads from a node with default settings, at two sizes. */
@Tag("slow")
class RowsReadScenario {
    /** Large enough to have a graph and automatic indexes. */
    private static final int SMALL = 2_000;

    private static final int LARGE = 20_000;
    private static final int DIMENSION = 8;
    private static final int REQUESTS = 10;

    private static final Map<QueryKind, Double> smallScans = new EnumMap<>(QueryKind.class);
    private static final Map<QueryKind, Double> largeScans = new EnumMap<>(QueryKind.class);
    private static BenchCluster cluster;
    private static QueryWorkload small;
    private static QueryWorkload large;

    @BeforeAll
    static void load(@TempDir Path directory) throws IOException {
        cluster = BenchCluster.ofNodes(1)
                .set("groups", 1)
                .program(NodeLaunchCommand.of(List.of("-Xmx512m", "-XX:+UseSerialGC")))
                .start(directory);
        small = QueryWorkload.loadChunks(cluster, SMALL, DIMENSION);
        large = QueryWorkload.loadChunks(cluster, LARGE, DIMENSION);
        cluster.awaitIndexed();
        for (QueryKind kind : QueryKind.UNINDEXED) {
            smallScans.put(kind, rowsRead(small, kind, 1));
            largeScans.put(kind, rowsRead(large, kind, 1));
        }
        List.of(small, large).forEach(QueryWorkload::awaitAutomaticIndexes);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"NEAREST_UNINDEXED, 1", "GROUPS_UNINDEXED, 2", "DELETE_UNINDEXED, 1"})
    void firstRequestOnUnindexedFieldMakesFewPassesOverThePayloads(QueryKind kind, int maxPasses) {
        // A write counts its last slice just after it replies, so the lower bounds leave a margin.
        assertThat(smallScans.get(kind))
                .isBetween(SMALL / 2.0, maxPasses * SMALL + 2 * rowsRead(small, QueryKind.NEAREST));
        assertThat(largeScans.get(kind))
                .isBetween(LARGE / 2.0, maxPasses * LARGE + 2 * rowsRead(large, QueryKind.NEAREST));
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_NONE,
            names = {"NEAREST_RANGE|MULTI_VECTOR", "FACET.*", "ORDER_BY.*"})
    void tenTimesThePointsCostAtMostTwiceTheRowsAndFiveSearches(QueryKind kind) {
        assertThat(rowsRead(large, kind))
                .isPositive()
                .isLessThanOrEqualTo(2 * rowsRead(small, kind))
                .isLessThanOrEqualTo(5 * rowsRead(large, QueryKind.NEAREST));
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_ANY,
            names = {"FACET.*", "ORDER_BY.*"})
    void facetsAndOrderingReadOnlyTheIndex(QueryKind kind) {
        assertThat(rowsRead(small, kind)).isZero();
        assertThat(rowsRead(large, kind)).isZero();
    }

    /** At least half of the points match. The planner scans their codes while that is faster than the graph. */
    @Test
    void rangeFilterDoesNotReadAllOfManyMatches() {
        assertThat(rowsRead(large, QueryKind.NEAREST_RANGE)).isBetween(10.0, LARGE / 2.0);
    }

    @Test
    void multiVectorSearchReadsEachPointOnce() {
        assertThat(rowsRead(QueryWorkload.loadMultiVectors(cluster, 100, DIMENSION), QueryKind.MULTI_VECTOR))
                .isEqualTo(100);
    }

    private static double rowsRead(QueryWorkload workload, QueryKind kind) {
        return rowsRead(workload, kind, REQUESTS);
    }

    private static double rowsRead(QueryWorkload workload, QueryKind kind, int requests) {
        // Requests read the rows that the indexes have not reached, such as those that another test has changed.
        workload.awaitPayloadIndexes();
        return workload.measure(kind, requests, Double.POSITIVE_INFINITY).rowsRead();
    }
}
