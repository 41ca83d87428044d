package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.OperationSettings;
import io.grape.node.config.SecuritySettings;
import io.grape.server.TestPorts;
import io.grape.server.http.HttpSettings;
import io.grape.server.security.KeyFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTelemetryTest {
    @TempDir
    private Path directory;

    @Test
    void httpPortConflictLeaksNoThreads() throws Exception {
        Path keys = directory.resolve("keys.yaml");
        KeyFile.write(keys, List.of());
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HttpSettings http = new HttpSettings(true, HttpSettings.LOOPBACK, occupied.getLocalPort(), null, null);
            NodeConfig config = NodeConfig.single(directory.resolve("data"), TestPorts.free())
                    .withOperation(new OperationSettings(http, new SecuritySettings(keys, 10, null, true)));
            assertThatThrownBy(() -> GrapeNode.launch(config))
                    .isInstanceOf(GrapeException.class)
                    .hasMessageContaining("http.port");
        }
        Set<Thread> leaked = new HashSet<>(Thread.getAllStackTraces().keySet());
        leaked.removeAll(before);
        leaked.removeIf(thread -> !thread.getName().equals("grape-keys"));
        for (Thread thread : leaked) {
            thread.join(5_000);
        }
        assertThat(leaked).noneMatch(Thread::isAlive);
    }
}
