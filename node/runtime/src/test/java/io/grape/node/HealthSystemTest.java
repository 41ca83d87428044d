package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.admin.ClusterStatus;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.model.schema.Metric;
import io.grape.node.config.CheckpointSettings;
import io.grape.platform.file.PlatformFiles;
import io.grape.platform.testing.Wait;
import io.grape.shards.health.ClusterHealth;
import io.grape.store.config.NodeLimits;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.StoreDisposal;
import io.grape.transport.LinkFaults;
import io.grape.transport.SendOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stalls parts of a cluster whose nodes all stay reachable, and compares what clients and nodes report. */
@Timeout(300)
@Tag("extended")
class HealthSystemTest {
    private static final int GROUP = 1;
    private static final List<Integer> NODES = List.of(1, 2, 3);

    /** Shortens the time until a stall is reported. */
    private static final int HEALTH_CLOCK_RATE = 4;

    private static final int NONE = -1;

    @TempDir
    private static Path directory;

    private static TestNodes nodes;
    private static GrapeClient client;
    private static CollectionInfo points;
    private static volatile int frozenNode = NONE;
    private static volatile String frozenThread = "";
    private static volatile int starvedNode = NONE;

    private int leader;
    private int follower;

    /** Drops the entries for one node, and delivers its heartbeats. */
    private static final class EntryLoss implements LinkFaults {
        @Override
        public SendOutcome send(Link link, int peerNodeId, DirectBuffer message, int offset, int length, long nowNs) {
            boolean isAppend =
                    new MessageHeaderDecoder().wrap(message, offset).templateId() == AppendEntriesDecoder.TEMPLATE_ID;
            return peerNodeId == starvedNode && isAppend && length > 1024
                    ? SendOutcome.SENT
                    : link.offer(peerNodeId, message, offset, length);
        }
    }

    @BeforeAll
    static void start() {
        nodes = new TestNodes(directory, CheckpointSettings.defaults());
        for (int nodeId : NODES) {
            nodes.start(
                    nodeId,
                    NodeLimits.defaults(),
                    new NodeEnvironment(new EntryLoss(), new PlatformFiles(), () -> readClock(nodeId)));
        }
        client = nodes.connect(Duration.ofMinutes(1));
        points = client.createCollection("points", 256, Metric.DOT).info();
    }

    @AfterAll
    static void stop() {
        CloseHelper.closeAll(client, nodes);
    }

    /** Every thread reads the clock, so that is where one can be frozen. */
    private static long readClock(int nodeId) {
        String thread = Thread.currentThread().getName();
        while (nodeId == frozenNode && thread.startsWith(frozenThread)) {
            LockSupport.parkNanos(10_000_000);
        }
        return System.nanoTime() * (thread.equals("health") ? HEALTH_CLOCK_RATE : 1);
    }

    @BeforeEach
    @AfterEach
    void healAndAwaitGreen() {
        frozenNode = NONE;
        starvedNode = NONE;
        await(ClusterHealth.GREEN, "");
        leader = TestNodes.awaitStableLeader(client, GROUP);
        follower = leader % NODES.size() + 1;
    }

    @Test
    void reachableFollowerThatDoesNotReplicateIsNotGreen() {
        starvedNode = follower;
        write();

        await(ClusterHealth.YELLOW, "group 1 on node " + follower + " is not replicating");
        assertThat(page(leader, "/metrics")).contains("grape_health{status=\"green\"} 0");
    }

    @Test
    void frozenApplyThreadOfTheLeaderIsRedBeforeAnyWrite() {
        freeze(leader, "apply");

        await(ClusterHealth.RED, "node " + leader + ": an apply thread has been stalled");
        assertThat(page(leader, "/readyz")).contains("unavailable", "apply thread");
        assertThat(page(leader, "/livez")).contains("ok");
    }

    @ParameterizedTest
    @CsvSource({"apply,an apply thread", "sync,a journal sync"})
    void frozenThreadOfAFollowerIsYellow(String thread, String subject) {
        int metadataLeader = client.admin().status().leaderNodeId();
        int victim = follower == metadataLeader ? follower % NODES.size() + 1 : follower;
        freeze(victim, thread);
        write();

        await(ClusterHealth.YELLOW, "node " + victim + ": " + subject + " has been stalled");
    }

    @Test
    void nodeReportsItsOwnStalledPipeline() {
        freeze(follower, "pipeline");

        Wait.until("the report", () -> page(follower, "/readyz").contains("a pipeline thread has been stalled"));
    }

    @Test
    void statusAnswersWhileApplyIsFrozenInsideAnEntry() {
        client.createCollection("dropped", 2, Metric.DOT);
        var release = new CompletableFuture<Void>();
        nodes.node(follower).replicas().get(GROUP).view().state().stores().setDisposal(new StoreDisposal() {
            @Override
            public void beforeDiscard(CollectionStore store) {
                release.join();
            }

            @Override
            public void discard(CollectionStore store) {
                store.close();
            }
        });
        try {
            CompletableFuture.runAsync(() -> client.dropCollection("dropped"));
            Wait.until(
                    "a status without a hash",
                    () -> client.node(follower).statusAsync(GROUP).join().stateHash() == 0);
        } finally {
            release.complete(null);
        }
    }

    private static void freeze(int nodeId, String thread) {
        frozenThread = thread;
        frozenNode = nodeId;
    }

    private static void write() {
        client.bulk().upsert(points, new PointBatch(256).add(1, new float[256]));
    }

    /** Waits until the client and every node report the health and the reason. */
    private static void await(ClusterHealth health, String reason) {
        Wait.until(health + " " + reason, () -> {
            ClusterStatus status = client.admin().status();
            return status.health() == health
                    && status.reasons().toString().contains(reason)
                    && NODES.stream()
                            .map(nodeId -> page(nodeId, "/cluster/health"))
                            .allMatch(page -> page.contains("\"" + health.label() + "\"") && page.contains(reason));
        });
    }

    private static String page(int nodeId, String path) {
        return nodes.node(nodeId).statusPages().get(path, "").body();
    }
}
