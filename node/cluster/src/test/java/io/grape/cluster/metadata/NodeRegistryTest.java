package io.grape.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import org.junit.jupiter.api.Test;

class NodeRegistryTest {
    private static final int MAX_NODES = 64;

    private static NodeRegistry addNode(NodeRegistry registry, int nodeId) {
        String endpoint = "host:" + nodeId;
        assertThat(registry.validate(nodeId, endpoint)).as("node %d", nodeId).isEqualTo(ErrorCode.OK);
        return registry.with(nodeId, endpoint);
    }

    /** Replacement nodes get new ids, so removed nodes accumulate over time. */
    @Test
    void removedNodesDoNotCountTowardsLimit() {
        NodeRegistry registry = NodeRegistry.EMPTY;
        for (int node = 10; node < 10 + 2 * MAX_NODES; node++) {
            registry = addNode(registry, node).with(node, "");
        }
        assertThat(registry.validate(1, "")).as("removing an initial member").isEqualTo(ErrorCode.OK);
        assertThat(registry.isRemoved(10)).isTrue();
    }

    @Test
    void limitsNumberOfAddedNodes() {
        NodeRegistry registry = NodeRegistry.EMPTY;
        for (int node = 10; node < 10 + MAX_NODES; node++) {
            registry = addNode(registry, node);
        }
        assertThat(registry.validate(9, "host:9")).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
        assertThat(registry.validate(10, "host:10")).as("repeated addition").isEqualTo(ErrorCode.OK);
        assertThat(registry.validate(10, "")).isEqualTo(ErrorCode.OK);
        addNode(registry.with(10, ""), 9);
    }
}
