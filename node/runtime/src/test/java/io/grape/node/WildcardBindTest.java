package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.node.config.NodeConfigFile;
import io.grape.server.TestPorts;
import io.grape.server.security.ServerKey;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class WildcardBindTest {
    @Test
    void clientReachesANodeByTheAddressThatDebianGivesItsOwnHostName(@TempDir Path directory) {
        int port = TestPorts.free();
        String endpoint = "127.0.1.1:" + port;
        var settings = Map.of(
                ServerKey.VARIABLE,
                UUID.randomUUID().toString(),
                "GRAPE_AERON_BIND",
                "0.0.0.0:" + port,
                "GRAPE_SECURITY_INSECURE",
                "true");
        try (GrapeNode _ = GrapeNode.launch(NodeConfigFile.single(directory, endpoint, settings));
                GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                        .endpoint(endpoint)
                        .credentials(ServerKey.credentials(settings))
                        .build())) {
            assertThat(client.listCollections()).isEmpty();
        }
    }
}
