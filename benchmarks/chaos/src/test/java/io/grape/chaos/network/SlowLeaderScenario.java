package io.grape.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.admin.ClusterStatus;
import io.grape.platform.testing.Wait;
import io.grape.testbed.DiskMode;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Makes the leader of three node processes slow, with default settings, and prints the latency of the other nodes' clients.
 * The simulator's {@code SlowNodeScenario} has the time limits and the negative controls.
 */
class SlowLeaderScenario {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final int REQUESTS = 120;

    enum Fault {
        SYNCS_HANG,
        SYNCS_TAKE_TWO_SECONDS,
        STOPPED_MOST_OF_THE_TIME
    }

    @Test
    @Tag("slow")
    void leaderWithAHungDiskIsReplaced(@TempDir Path directory) throws IOException {
        slowLeaderIsReplaced(Fault.SYNCS_HANG, directory);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = "SYNCS_HANG", mode = EnumSource.Mode.EXCLUDE)
    void slowLeaderIsReplaced(Fault fault, @TempDir Path directory) throws IOException {
        try (FaultyCluster cluster = startEstablished(directory);
                GrapeClient client =
                        GrapeClient.connect(cluster.processes().clientConfig().build())) {
            int slow = awaitPreferredLeader(client);
            List<Integer> others = NODES.stream().filter(node -> node != slow).toList();
            var isStuttering = new AtomicBoolean(fault == Fault.STOPPED_MOST_OF_THE_TIME);
            try (var load = new RestLoad(cluster, others)) {
                load.requireSuccess("healthy", REQUESTS);
                long startNs = System.nanoTime();
                cluster.faults(slow)
                        .syncDelayUs(
                                switch (fault) {
                                    case SYNCS_HANG -> Integer.MAX_VALUE;
                                    case SYNCS_TAKE_TWO_SECONDS -> 2_000_000;
                                    case STOPPED_MOST_OF_THE_TIME -> 0;
                                });
                CompletableFuture<Void> stutter = CompletableFuture.runAsync(
                        () -> stutter(cluster, slow, isStuttering),
                        task -> Thread.ofPlatform().start(task));
                try {
                    String cause = isStuttering.get() ? "its process is stopped" : "its journal syncs";
                    RestLoad.awaitHealth(cluster, others.getFirst(), "yellow", "node " + slow + " is slow: " + cause);
                    Wait.until("other leaders", () -> !leaders(client).contains(slow));
                    System.out.printf("%s: replaced after %d ms%n", fault, (System.nanoTime() - startNs) / 1_000_000);
                    load.requireSuccess("until replaced", 40);
                    load.requireSuccess(fault.toString(), REQUESTS);
                    assertThat(RestLoad.metric(cluster, others.getFirst(), "grape_node_slow{peer=\"" + slow + "\"}"))
                            .isOne();
                    assertThat(leaders(client)).doesNotContain(slow);
                } finally {
                    isStuttering.set(false);
                    stutter.join();
                    cluster.heal();
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void equallySlowDisksCauseNoElection(@TempDir Path directory) throws IOException {
        try (FaultyCluster cluster = startEstablished(directory);
                GrapeClient client =
                        GrapeClient.connect(cluster.processes().clientConfig().build())) {
            awaitPreferredLeader(client);
            double termChanges = RestLoad.metric(cluster, 1, "grape_raft_term_changes_total");
            NODES.forEach(node -> cluster.faults(node).syncDelayUs(2_000_000));
            try (var load = new RestLoad(cluster, List.of(1))) {
                load.requireSuccess("all syncs take 2 s", 2 * REQUESTS);
            }
            assertThat(RestLoad.metric(cluster, 1, "grape_raft_term_changes_total"))
                    .isEqualTo(termChanges);
            cluster.heal();
        }
    }

    /** A restart ends the first minute of a new cluster, in which no node counts as slow. */
    private static FaultyCluster startEstablished(Path directory) throws IOException {
        var options = new FaultyCluster.Options(
                FaultyCluster.FAST_START_JVM_OPTIONS, 1, _ -> "", DiskMode.SHARED, false, false, null);
        FaultyCluster cluster = FaultyCluster.start(directory, NODES.size(), options.withGateways());
        NODES.forEach(node -> RestLoad.awaitHealth(cluster, node, "green"));
        RestLoad.createCollection(cluster);
        NODES.forEach(node -> cluster.processes().stop(node, Duration.ofMinutes(1)));
        cluster.processes().startAll();
        NODES.forEach(node -> RestLoad.awaitHealth(cluster, node, "green"));
        return cluster;
    }

    /** Returns the leader of the data group, once placement has moved it to the first node. */
    static int awaitPreferredLeader(GrapeClient client) {
        Wait.until("the preferred leader", () -> leaders(client).getLast() == 1);
        return 1;
    }

    private static List<Integer> leaders(GrapeClient client) {
        return client.admin().status().groups().stream()
                .map(ClusterStatus.Group::leaderNodeId)
                .toList();
    }

    private static void stutter(FaultyCluster cluster, int node, AtomicBoolean isOn) {
        try {
            while (isOn.get()) {
                cluster.pause(node);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(320));
                cluster.resume(node);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
