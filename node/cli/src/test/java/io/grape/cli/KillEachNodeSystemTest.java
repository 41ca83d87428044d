package io.grape.cli;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.WriteStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills each node of a three-process cluster in turn with SIGKILL while a client writes.
 *
 * <p>The seed determines the number of acknowledged writes before each kill, but not OS scheduling. Use
 * {@code -Dgrape.seed=N} to repeat a kill schedule.
 */
class KillEachNodeSystemTest {
    private static final int KILLS = scaled(4);
    private static final int WRITES_PER_SECOND = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final long seed = Long.getLong("grape.seed", 20_261_123L);
    private final SplittableRandom random = new SplittableRandom(seed);

    @TempDir
    private Path directory;

    @Test
    @Tag("dedicated")
    void writesContinueAfterTheLeaderIsKilled() throws IOException {
        try (CrashTestCluster cluster =
                        CrashTestCluster.start(directory, "kills", TIMEOUT, REQUEST_TIMEOUT, "; seed " + seed);
                WriteStream stream = cluster.startWrites(WRITES_PER_SECOND)) {
            killAndRestart(
                    cluster, stream, cluster.monitor().awaitLeader(TIMEOUT).nodeId());

            cluster.verifyAllNodes(stream.stop());
        }
    }

    @Test
    @DisplayName("acknowledgedWritesSurviveRepeatedKills (N=3, RF=3, sync=force)")
    @Tag("slow")
    void acknowledgedWritesSurviveRepeatedKills() throws IOException {
        try (CrashTestCluster cluster =
                CrashTestCluster.start(directory, "kills", TIMEOUT, REQUEST_TIMEOUT, "; seed " + seed)) {
            BitSet acknowledged;
            try (WriteStream stream = cluster.startWrites(WRITES_PER_SECOND)) {
                for (int kill = 0; kill < KILLS; kill++) {
                    killAndRestart(cluster, stream, 1 + kill % CrashTestCluster.NODES);
                }
                cluster.awaitMoreWrites(stream, 100);
                acknowledged = stream.stop();
            }
            assertThat(acknowledged.cardinality()).isGreaterThan(KILLS * 50);
            cluster.verifyAllNodes(acknowledged);

            cluster.processes().kill(CrashTestCluster.NODES);
            assertThat(status(cluster))
                    .contains("2 of 3 nodes up")
                    .containsPattern(CrashTestCluster.NODES + " +TIMED_OUT: no response from");

            // Kill all nodes, so that recovery depends only on persisted state.
            for (int nodeId = 1; nodeId <= CrashTestCluster.NODES; nodeId++) {
                cluster.processes().kill(nodeId);
            }
            cluster.processes().startAll();
            cluster.monitor().awaitLeader(TIMEOUT);
            cluster.verifyAllNodes(acknowledged);
        }
    }

    @Test
    @Tag("slow")
    void acknowledgedWritesSurviveKillsOfAllNodesThatSwitchTheJournalBackEnd() throws IOException {
        try (CrashTestCluster cluster =
                        CrashTestCluster.start(directory, "kills", TIMEOUT, REQUEST_TIMEOUT, "; seed " + seed);
                WriteStream stream = cluster.startWrites(WRITES_PER_SECOND)) {
            cluster.processes().configure("journal: { back-end: write }\n");
            for (String backEnd : List.of("mapped", "mapped", "write")) {
                cluster.awaitMoreWrites(stream, random.nextInt(200, 600));
                for (int nodeId : cluster.processes().nodeIds()) {
                    cluster.processes().kill(nodeId);
                    Path config = directory.resolve("node-" + nodeId).resolve("node.yaml");
                    Files.writeString(
                            config, Files.readString(config).replaceFirst("back-end: \\w+", "back-end: " + backEnd));
                }
                cluster.processes().startAll();
                cluster.monitor().awaitLeader(TIMEOUT);
            }
            cluster.awaitMoreWrites(stream, 100);
            cluster.verifyAllNodes(stream.stop());
        }
    }

    private static String status(CrashTestCluster cluster) {
        StringWriter out = new StringWriter();
        String endpoints = String.join(",", cluster.processes().endpoints());
        GrapeCli.run(new PrintWriter(out, true), new PrintWriter(out, true), "status", "-e", endpoints);
        return out.toString();
    }

    private void killAndRestart(CrashTestCluster cluster, WriteStream stream, int nodeId) throws IOException {
        cluster.awaitMoreWrites(stream, random.nextInt(50, 400));
        cluster.processes().kill(nodeId);
        // The other two nodes form a quorum, so writes must continue.
        cluster.awaitMoreWrites(stream, random.nextInt(1, 300));
        cluster.processes().start(nodeId);
        // Half of the time, allow the next kill before this node has recovered.
        if (random.nextBoolean()) {
            cluster.await(
                    "node " + nodeId + " to restart",
                    () -> cluster.monitor().status(nodeId).isPresent());
        }
    }
}
