package io.grape.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GrapeClient;
import io.grape.testbed.DiskMode;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.Mutant;
import io.grape.testbed.network.FilterRule;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three node processes with default settings on slow links, and on paths that drop long datagrams. */
@Tag("slow")
class OrdinaryNetworkScenario {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final String TERM_CHANGES = "grape_raft_term_changes_total";
    private static final String ELECTIONS = "term changes during the batches";

    private enum Case {
        LARGE_BATCHES,
        LARGE_BATCHES_WITH_DEFECT,
        SMALL_MTU,
        SMALL_MTU_WITH_LONG_DATAGRAMS,
        LEADER_BEHIND_BLACK_HOLE
    }

    @Test
    void largeBatchesOnSlowLinksCauseNoElection(@TempDir Path directory) throws IOException {
        run(Case.LARGE_BATCHES, directory);
    }

    @Test
    void electionsAreDetectedIfHeartbeatsWaitBehindData(@TempDir Path directory) {
        assertThatThrownBy(() -> run(Case.LARGE_BATCHES_WITH_DEFECT, directory)).hasMessageContaining(ELECTIONS);
    }

    @Test
    void pathMtuOf1280Works(@TempDir Path directory) throws IOException {
        run(Case.SMALL_MTU, directory);
    }

    @Test
    void healthNamesTheSettingIfDatagramsExceedThePathMtu(@TempDir Path directory) throws IOException {
        run(Case.SMALL_MTU_WITH_LONG_DATAGRAMS, directory);
    }

    @Test
    void leaderWhoseDataIsDroppedIsReplaced(@TempDir Path directory) throws IOException {
        run(Case.LEADER_BEHIND_BLACK_HOLE, directory);
    }

    private static void run(Case selected, Path directory) throws IOException {
        System.out.print(Subprocess.run(
                NamespaceLauncher.command(OrdinaryNetworkScenario.class, directory.toString(), selected.name())));
    }

    public static void main(String[] arguments) throws IOException {
        Case selected = Case.valueOf(arguments[1]);
        List<String> jvmOptions = new ArrayList<>(FaultyCluster.FAST_START_JVM_OPTIONS);
        if (selected == Case.SMALL_MTU_WITH_LONG_DATAGRAMS) {
            jvmOptions.add("-Daeron.mtu.length=1408");
        }
        Mutant defect = selected == Case.LARGE_BATCHES_WITH_DEFECT ? Mutant.HEARTBEATS_BEHIND_DATA : null;
        var options = new FaultyCluster.Options(jvmOptions, 1, _ -> "", DiskMode.SHARED, true, false, defect);
        try (FaultyCluster cluster = FaultyCluster.start(Path.of(arguments[0]), NODES.size(), options.withGateways());
                GrapeClient client =
                        GrapeClient.connect(cluster.processes().clientConfig().build())) {
            NODES.forEach(node -> RestLoad.awaitHealth(cluster, node, "green"));
            RestLoad.createCollection(cluster);
            int leader = SlowLeaderScenario.awaitPreferredLeader(client);
            switch (selected) {
                case LARGE_BATCHES, LARGE_BATCHES_WITH_DEFECT -> sendLargeBatches(cluster);
                case SMALL_MTU -> {
                    limitMtu(cluster);
                    try (var load = new RestLoad(cluster, NODES)) {
                        load.requireSuccess("MTU 1280", 400);
                    }
                    NODES.forEach(node -> RestLoad.awaitHealth(cluster, node, "green"));
                }
                case SMALL_MTU_WITH_LONG_DATAGRAMS -> {
                    limitMtu(cluster);
                    NODES.forEach(node -> RestLoad.awaitHealth(cluster, node, "aeron.mtu.length"));
                }
                case LEADER_BEHIND_BLACK_HOLE -> {
                    List<Integer> others =
                            NODES.stream().filter(node -> node != leader).toList();
                    cluster.network().filter(List.of(leader), others, FilterRule.DROP_LARGE);
                    try (var load = new RestLoad(cluster, others)) {
                        load.requireSuccess("black hole", 400);
                    }
                    RestLoad.awaitHealth(cluster, others.getFirst(), "yellow", "heartbeats of node " + leader);
                }
            }
        }
    }

    private static void limitMtu(FaultyCluster cluster) throws IOException {
        for (int node : NODES) {
            cluster.network().limitMtu(node, 1_280);
        }
    }

    /** Sends batches of 6 MB through all nodes at once, beside small requests. */
    private static void sendLargeBatches(FaultyCluster cluster) throws IOException {
        for (int node : NODES) {
            cluster.network().throttle(node, 100);
        }
        String point = "{\"id\": %d, \"vector\": [0, 1], \"payload\": {\"text\": \"" + "x".repeat(20_000) + "\"}}";
        String batch = "{\"points\": "
                + IntStream.range(100, 400).mapToObj(point::formatted).toList() + "}";
        double termChanges = RestLoad.metric(cluster, 1, TERM_CHANGES);
        try (var load = new RestLoad(cluster, NODES)) {
            for (int round = 0; round < 4; round++) {
                long startNs = System.nanoTime();
                List<CompletableFuture<String>> responses = NODES.stream()
                        .map(node ->
                                RestLoad.send(cluster, node, "PUT", RestLoad.COLLECTION + "/points?wait=true", batch))
                        .toList();
                List<String> outcomes =
                        responses.stream().map(CompletableFuture::join).toList();
                System.out.printf("three batches took %d ms%n", (System.nanoTime() - startNs) / 1_000_000);
                assertThat(RestLoad.metric(cluster, 1, TERM_CHANGES))
                        .as(ELECTIONS)
                        .isEqualTo(termChanges);
                assertThat(outcomes).allMatch(outcome -> outcome.startsWith("200"));
            }
            load.requireSuccess("beside large batches", 1);
        }
        long sentMb = cluster.network().bytesSentToNodes() / 1_000_000;
        System.out.printf("sent %d MB to the nodes%n", sentMb);
        // Twelve batches reach a gateway and two followers, and eight of them a leader elsewhere: 264 MB.
        assertThat(sentMb).isLessThan(450);
    }
}
