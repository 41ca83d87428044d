package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.WriteStream;
import io.grape.client.GrapeClient;
import io.grape.shards.ShardTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates shards under write load in a three-process cluster, and kills the leader of the source, destination or
 * metadata group with SIGKILL mid-migration.
 */
@Tag("slow")
class MigrationCrashSystemTest {
    private static final int MOVED_SHARDS = 6;
    private static final int WRITES_PER_SECOND = 300;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    @DisplayName("acknowledgedWritesSurviveLeaderKillsDuringMigration (N=3, RF=3, sync=force)")
    void acknowledgedWritesSurviveLeaderKillsDuringMigration() throws IOException {
        try (CrashTestCluster cluster = CrashTestCluster.start(directory, "moves", TIMEOUT, REQUEST_TIMEOUT, "")) {
            BitSet acknowledged;
            try (WriteStream stream = cluster.startWrites(WRITES_PER_SECOND)) {
                cluster.awaitMoreWrites(stream, 100);
                // Node N is the preferred leader of group N. Kill the source leader, the destination leader, then the
                // metadata leader.
                moveAndKill(cluster, stream, 1, 2, 1);
                moveAndKill(cluster, stream, 2, 3, 3);
                cluster.await("a metadata leader", () -> cluster.client().leaderNodeId() > 0);
                moveAndKill(cluster, stream, 3, 1, cluster.client().leaderNodeId());
                cluster.awaitMoreWrites(stream, 50);
                acknowledged = stream.stop();
            }
            cluster.verifyAllNodes(acknowledged);
            assertThat(cluster.client().collection(cluster.collection()).count().points())
                    .isGreaterThanOrEqualTo(acknowledged.cardinality());
        }
    }

    private static void moveAndKill(CrashTestCluster cluster, WriteStream stream, int from, int to, int victimNodeId)
            throws IOException {
        GrapeClient client = cluster.client();
        ShardTable table = client.shards().table();
        List<Integer> shards = IntStream.range(0, table.shardCount())
                .filter(shard -> table.groupOf(shard) == from)
                .limit(MOVED_SHARDS)
                .boxed()
                .toList();
        shards.forEach(shard -> client.shards().move(shard, to));
        cluster.await(
                "the first shard to migrate",
                () -> shards.stream().anyMatch(shard -> client.shards().table().groupOf(shard) == to));
        cluster.processes().kill(victimNodeId);
        cluster.awaitMoreWrites(stream, 50);
        cluster.processes().start(victimNodeId);
        // Migration requests are acknowledged after they commit in the metadata group, so a leader change cannot lose
        // them.
        cluster.await(
                "all shards to migrate",
                () -> shards.stream().allMatch(shard -> client.shards().table().groupOf(shard) == to));
    }
}
