package io.grape.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.grape.cli.GrapeCli;
import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.Hosts;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.node.EmbeddedGrape;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.network.FilterRule;
import io.grape.testbed.network.Network;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests connectivity between separate hosts and verifies that network faults take effect. Skipped if
 * {@code bin/own-network} fails.
 */
@Tag("extended")
class MultiHostScenario {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int REMOTE_NODE = 1;
    private static final List<Integer> LOCAL_HOSTS = List.of(Network.CLIENT_HOST);

    @Test
    void createRequiresPrivateNamespace() {
        assertThatIOException().isThrownBy(Network::create).withMessageContaining("bin/own-network");
    }

    @Test
    @Tag("slow")
    void clientsReconnectToRemoteNodeAfterEachOutage(@TempDir Path directory) throws IOException {
        Subprocess.run(NamespaceLauncher.command(MultiHostScenario.class, directory.toString()));

        assertThat(Files.readAllLines(directory.resolve("node-1/node.log")))
                .filteredOn(line -> line.contains("failed to send"))
                .as("send failures logged while the interface is down")
                .hasSizeBetween(1, 30);
    }

    /** Runs in a private namespace, with node 1 on another host and node 2 embedded in this process. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        ClusterSpec spec =
                new ClusterSpec(2, directory, GrapeCli.class.getName(), "none", FaultyCluster.FAST_START_JVM_OPTIONS);
        try (Network network = Network.create();
                LocalCluster cluster = LocalCluster.create(spec, new SingleRemoteHost(network), false)) {
            cluster.setClusterKey("groups", "per-node");
            network.addHost(REMOTE_NODE);
            cluster.start(REMOTE_NODE);
            try (EmbeddedGrape embedded = EmbeddedGrape.start(
                            NodeConfigFile.load(directory.resolve("node-2/node.yaml"), Map.of()),
                            builder -> builder.connectTimeout(TIMEOUT));
                    GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                            .endpoint(cluster.endpoint(REMOTE_NODE))
                            .connectTimeout(TIMEOUT)
                            .build())) {
                awaitResponse(new ClusterMonitor(cluster, embedded.client()));
                ClusterMonitor monitor = new ClusterMonitor(cluster, client);
                long initialBytes = network.bytesSentToNodes();
                awaitResponse(monitor);
                assertThat(network.bytesSentToNodes()).isGreaterThan(initialBytes);
                network.filter(List.of(REMOTE_NODE), LOCAL_HOSTS, FilterRule.DROP_ALL);
                assertUnreachableUntilHealed(network, monitor);
                network.filter(LOCAL_HOSTS, List.of(REMOTE_NODE), FilterRule.REJECT_HOST_PROHIBITED);
                assertUnreachableUntilHealed(network, monitor);
                network.withdrawRoute(LOCAL_HOSTS, REMOTE_NODE);
                assertUnreachableUntilHealed(network, monitor);
                network.disableInterface(REMOTE_NODE);
                assertUnreachableUntilHealed(network, monitor);
            }
        }
    }

    private static void assertUnreachableUntilHealed(Network network, ClusterMonitor monitor) throws IOException {
        assertThat(monitor.status(REMOTE_NODE)).isEmpty();
        network.heal();
        awaitResponse(monitor);
    }

    private static void awaitResponse(ClusterMonitor monitor) {
        Wait.until(
                "a response from the remote node",
                () -> monitor.status(REMOTE_NODE).isPresent());
    }

    private record SingleRemoteHost(Network network) implements Hosts {
        @Override
        public String address(int nodeId) {
            return network.address(nodeId == REMOTE_NODE ? REMOTE_NODE : Network.CLIENT_HOST);
        }

        @Override
        public List<String> command(int nodeId, List<String> program) {
            return network.command(REMOTE_NODE, program);
        }
    }
}
