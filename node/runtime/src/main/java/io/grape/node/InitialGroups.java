package io.grape.node;

import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import java.util.List;

/**
 * Restores the number of data groups with which a single node founded its cluster. A new node has one, but its directory
 * may have been created with another setting.
 */
final class InitialGroups {
    private InitialGroups() {}

    /** Returns the configuration with the data directory's number filled in, unless it sets its own. */
    static NodeConfig resolve(NodeConfig config) {
        GroupSettings groups = config.groups();
        if (!groups.isOnePerNode()
                || groups.initialGroups() > 0
                || !config.initialMembers().equals(List.of(config.nodeId()))) {
            return config;
        }
        int count = DataDirectory.storedGroups(config.dataDirectory()).orElse(1);
        return count <= 1 || count > groups.shards() ? config : config.withGroups(groups.withInitialGroups(count));
    }
}
