package io.grape.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import org.junit.jupiter.api.Test;

class NodeRegistryTest {
    private static final int MOST = 64;

    private static NodeRegistry joined(NodeRegistry registry, int nodeId) {
        String endpoint = "host:" + nodeId;
        assertThat(registry.judge(nodeId, endpoint)).as("node %d", nodeId).isEqualTo(ErrorCode.OK);
        return registry.with(nodeId, endpoint);
    }

    /** Replacement nodes get new ids, so removed nodes accumulate over time. */
    @Test
    void nodesThatLeftTakeNoRoomFromThoseThatCome() {
        NodeRegistry registry = NodeRegistry.EMPTY;
        for (int node = 10; node < 10 + 2 * MOST; node++) {
            registry = joined(registry, node).with(node, "");
        }
        assertThat(registry.judge(1, "")).as("removing an initial member").isEqualTo(ErrorCode.OK);
        assertThat(registry.isRemoved(10)).isTrue();
    }

    @Test
    void thereIsAMostToTheNodesThatWereAdded() {
        NodeRegistry registry = NodeRegistry.EMPTY;
        for (int node = 10; node < 10 + MOST; node++) {
            registry = joined(registry, node);
        }
        assertThat(registry.judge(9, "host:9")).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
        assertThat(registry.judge(10, "host:10")).as("repeated addition").isEqualTo(ErrorCode.OK);
        assertThat(registry.judge(10, "")).isEqualTo(ErrorCode.OK);
        joined(registry.with(10, ""), 9);
    }
}
