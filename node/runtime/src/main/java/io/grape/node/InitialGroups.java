package io.grape.node;

import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;

/**
 * Restores the number of data groups with which a node's cluster was founded. The default depends on the replication
 * factor, which may have changed since.
 */
final class InitialGroups {
    private InitialGroups() {}

    /** Returns the configuration with the data directory's number filled in, unless it sets its own. */
    static NodeConfig resolve(NodeConfig config) {
        GroupSettings groups = config.groups();
        if (groups.isFixed() || groups.initialGroups() > 0) {
            return config;
        }
        int count = DataDirectory.storedGroups(config.dataDirectory()).orElse(config.groupCount());
        return count == config.groupCount() || count > groups.shards()
                ? config
                : config.withGroups(groups.withInitialGroups(count));
    }
}
