package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GrapeClient;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import io.grape.platform.testing.Wait;
import io.grape.shards.replicas.Layout;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FixedGroupsTest {
    @Test
    void clusterKeepsItsFixedGroupsWithoutTheSetting(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(
                directory,
                CheckpointSettings.defaults(),
                1,
                TestSettings.groups(16, 2),
                OperationSettings.embedded())) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(Duration.ofMinutes(1))) {
                Wait.until("the fixed layout", () -> client.status().layout() == Layout.FIXED);
            }
            nodes.stop(1);

            nodes.setGroups(TestSettings.groups(16, 0));
            nodes.startAll();

            try (GrapeClient client = nodes.connect(Duration.ofMinutes(1))) {
                assertThatThrownBy(() -> client.admin().unpartition().start())
                        .hasMessageContaining("fixes the number of data groups");
                assertThat(client.status().layout()).isEqualTo(Layout.FIXED);
            }
        }
    }
}
