package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.admin.Rebalance;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.Point;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.node.GrapeNode;
import io.grape.node.TestNode;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardTable;
import io.grape.shards.planner.MoveReason;
import io.grape.shards.rebalance.MoveState;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code grape rebalance} against one node with two data groups. */
@Tag("extended")
class RebalanceCommandTest {
    private static final int SHARDS = 64;
    private static final int MOVED_SHARDS = 6;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private final TestNode testNode;

    RebalanceCommandTest(@TempDir Path directory) {
        testNode = new TestNode(directory, SHARDS, 2);
    }

    private int run(String... args) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return GrapeCli.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    }

    private String rebalance(String... subcommand) {
        String[] args = new String[subcommand.length + 3];
        args[0] = "rebalance";
        System.arraycopy(subcommand, 0, args, 1, subcommand.length);
        args[subcommand.length + 1] = "-e";
        args[subcommand.length + 2] = testNode.endpoint();
        assertThat(run(args)).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString();
    }

    private static int shardCount(ShardTable table, int groupId) {
        int count = 0;
        for (int shard = 0; shard < table.shardCount(); shard++) {
            count += table.groupOf(shard) == groupId ? 1 : 0;
        }
        return count;
    }

    @Test
    void pausedRebalanceSurvivesRestartAndCompletes() {
        try (GrapeNode node = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            assertThat(node.leaderNodeId()).isZero();
            CollectionInfo points =
                    client.createCollection("points", 2, Metric.DOT).info();
            assertThat(rebalance("status")).contains("64 shards", "no runs yet");
            assertThat(rebalance("plan")).contains("No shards need to move", "lower bound");
            unbalance(client);
            assertThat(rebalance("plan"))
                    .contains("18.75 %", "count", "group   2 ->   1")
                    .doesNotContain("No shards");
            assertThat(rebalance("run", "--dry-run", "--json"))
                    .contains("\"running\":false", "\"reason\":\"count\"", "\"state\":\"waits\"");

            assertThat(rebalance("pause")).contains("paused");
            assertThat(rebalance("run")).contains("Started rebalance run 1");
            Wait.until("the run to start", () -> client.shards().rebalance().isRunning());
            Rebalance paused = client.shards().rebalance();
            assertThat(paused.isPaused()).isTrue();
            assertThat(paused.count(MoveState.PENDING)).isEqualTo(MOVED_SHARDS);
            assertThat(client.shards().run().runId()).isEqualTo(1);
            assertThat(rebalance("status")).contains("run 1 in progress, paused", "[....", "0 of 6 shards");

            // Write only after planning: the measured load of these writes could otherwise add moves to the plan.
            PointBatch batch = new PointBatch(2);
            for (int id = 0; id < 500; id++) {
                batch.add(id, new float[] {id, 1});
            }
            client.bulk().upsert(points, batch);
        }
        // The plan and the paused state both survive a restart.
        try (GrapeNode node = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            assertThat(node.leaderNodeId()).isZero();
            assertThat(client.shards().rebalance().isPaused()).isTrue();
            assertThat(rebalance("resume")).contains("run 1 in progress");
            Wait.until(
                    "balance",
                    () -> shardCount(client.shards().table(), 1) == SHARDS / 2
                            && !client.shards().rebalance().isRunning());
            Rebalance finished = client.shards().rebalance();
            assertThat(finished.count(MoveState.DONE)).isEqualTo(MOVED_SHARDS);
            assertThat(finished.moves()).extracting(Rebalance.Move::reason).containsOnly(MoveReason.COUNT);
            assertThat(finished.isAutomatic()).isTrue();
            assertThat(rebalance("status")).contains("run 1 finished", "6 of 6 shards", "##] 100 %");
            assertThat(rebalance("status", "--json")).contains("\"run\":1", "\"state\":\"done\"");
            assertThat(client.fixedCollection("points").count().points()).isEqualTo(500);
            assertThat(client.shards().run().moves()).isEmpty();
            assertReportsOversizedKey(client);
        }
    }

    private void assertReportsOversizedKey(GrapeClient client) {
        client.dropCollectionPermanently("points");
        CollectionClient tenants = client.createCollection(
                "tenants", CollectionSchema.of(1, Metric.DOT).sharding(Sharding.BY_KEY));
        tenants.createShardKey(ShardKey.of("acme"));
        tenants.withShardKey(ShardKey.of("acme"))
                .upsert(IntStream.range(0, 30)
                        .mapToObj(id -> Point.of(id, new float[] {1}, Map.of("text", "x".repeat(100_000))))
                        .toList());
        Wait.until("the sizes", () -> client.shards().plan().summary().contains("sizes are balanced"));
        assertThat(rebalance("plan")).contains("too large to balance", "acme");
        assertThat(rebalance("status")).contains("too large to balance", "acme", "30 points");
        assertThat(rebalance("status", "--json")).contains("\"largestKey\":\"acme\"");
    }

    private static void unbalance(GrapeClient client) {
        List<Integer> groupOneShards = IntStream.range(0, SHARDS)
                .filter(shard -> client.shards().table().groupOf(shard) == 1)
                .limit(MOVED_SHARDS)
                .boxed()
                .toList();
        groupOneShards.forEach(shard -> client.shards().move(shard, 2));
        Wait.until("shards to migrate", () -> shardCount(client.shards().table(), 2) == SHARDS / 2 + MOVED_SHARDS);
    }

    @Test
    void formatsProgressBarsAndDurations() {
        assertThat(RebalanceReport.progressBar(0, 0)).isEqualTo("[" + ".".repeat(30) + "]   0 %");
        assertThat(RebalanceReport.progressBar(1, 2)).isEqualTo("[" + "#".repeat(15) + ".".repeat(15) + "]  50 %");
        assertThat(RebalanceReport.progressBar(3, 2)).endsWith("] 100 %");
        assertThat(RebalanceReport.formatDuration(Duration.ofSeconds(9))).isEqualTo("9 s");
        assertThat(RebalanceReport.formatDuration(Duration.ofSeconds(69))).isEqualTo("1 min 09 s");
        assertThat(RebalanceReport.formatDuration(Duration.ofSeconds(7300))).isEqualTo("2 h 01 min");
    }
}
