package io.grape.benchmarks.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.benchmarks.process.Program;
import io.grape.cli.GrapeCli;
import io.grape.cli.demo.ClusterWatch;
import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.Hosts;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.node.EmbeddedGrape;
import io.grape.node.config.NodeConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests connectivity between separate hosts and verifies that network faults take effect. Skipped if
 * {@code bin/own-network} fails.
 */
class SeveralHostsScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int REMOTE = 1;
    private static final List<Integer> HERE = List.of(Network.CLIENTS);

    @Test
    void theNetworkOfTheMachineIsLeftAlone() {
        assertThatIOException().isThrownBy(Network::create).withMessageContaining("bin/own-network");
    }

    @Test
    void clientsReachANodeOnAnotherHostAndAgainAfterEachOutage(@TempDir Path directory) throws IOException {
        Program.run(OwnNetwork.command(SeveralHostsScenario.class, directory.toString()));

        assertThat(Files.readAllLines(directory.resolve("node-1/node.log")))
                .filteredOn(line -> line.contains("failed to send"))
                .as("send failures logged while the interface is down")
                .hasSizeBetween(1, 30);
    }

    /** Runs in a private namespace, with node 1 on another host and node 2 embedded in this process. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        ClusterSpec spec = new ClusterSpec(2, directory, GrapeCli.class.getName(), "none", ChaosCluster.SHORT_LIVED);
        try (Network network = Network.create();
                LocalCluster cluster = LocalCluster.create(spec, new OneRemote(network), false)) {
            network.add(REMOTE);
            cluster.start(REMOTE);
            try (EmbeddedGrape embedded = EmbeddedGrape.start(
                            NodeConfigFile.load(directory.resolve("node-2/node.yaml"), Map.of()),
                            own -> own.connectTimeout(PATIENCE));
                    GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                            .endpoint(cluster.endpoint(REMOTE))
                            .connectTimeout(PATIENCE)
                            .build())) {
                awaitAnswer(new ClusterWatch(cluster, embedded.client()));
                ClusterWatch watch = new ClusterWatch(cluster, client);
                long carried = network.carriedBytes();
                awaitAnswer(watch);
                assertThat(network.carriedBytes()).isGreaterThan(carried);
                network.filter(List.of(REMOTE), HERE, Fate.LOST);
                isSilentUntilHealed(network, watch);
                network.filter(HERE, List.of(REMOTE), Fate.PROHIBITED);
                isSilentUntilHealed(network, watch);
                network.withdrawRoute(HERE, REMOTE);
                isSilentUntilHealed(network, watch);
                network.takeDown(REMOTE);
                isSilentUntilHealed(network, watch);
            }
        }
    }

    private static void isSilentUntilHealed(Network network, ClusterWatch watch) throws IOException {
        assertThat(watch.status(REMOTE)).isEmpty();
        network.heal();
        awaitAnswer(watch);
    }

    private static void awaitAnswer(ClusterWatch watch) {
        Await.until(
                "a response from the remote node",
                PATIENCE,
                () -> watch.status(REMOTE).isPresent());
    }

    private record OneRemote(Network network) implements Hosts {
        @Override
        public String address(int nodeId) {
            return network.address(nodeId == REMOTE ? REMOTE : Network.CLIENTS);
        }

        @Override
        public List<String> command(int nodeId, List<String> program) {
            return network.command(REMOTE, program);
        }
    }
}
