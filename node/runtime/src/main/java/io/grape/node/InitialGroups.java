package io.grape.node;

import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.store.recovery.ClusterIdentity;
import java.util.List;

/**
 * Chooses the number of data groups with which a single node founds a cluster: one per pipeline thread. Several
 * founders must agree whatever their hardware, so they create one group each.
 */
final class InitialGroups {
    private InitialGroups() {}

    /** Returns the configuration with the automatic choice filled in. A data directory keeps its first choice. */
    static NodeConfig resolve(NodeConfig config) {
        GroupSettings groups = config.groups();
        if (!groups.isOnePerNode()
                || groups.initialGroups() > 0
                || !config.initialMembers().equals(List.of(config.nodeId()))) {
            return config;
        }
        // A recovered node brings its own groups, and configured joiners expect one.
        boolean isFree = config.members().size() == 1
                && ClusterIdentity.read(config.dataDirectory()).clusterId() == 0;
        int count = DataDirectory.storedGroups(config.dataDirectory()).orElse(isFree ? config.pipelineThreads() : 1);
        return count <= 1 || count > groups.shards() ? config : config.withGroups(groups.withInitialGroups(count));
    }
}
