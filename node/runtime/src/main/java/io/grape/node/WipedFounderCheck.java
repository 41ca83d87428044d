package io.grape.node;

import io.grape.node.config.NodeConfig;
import io.grape.transport.PeerProbe;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node that founded a cluster alone from founding a second one after it has lost its disk. Its configuration
 * names no peer to ask, so the only evidence is that the other members still send to its port. Thread-safe.
 */
public final class WipedFounderCheck {
    private static final Logger LOG = LoggerFactory.getLogger(WipedFounderCheck.class);

    /** Delays the first start of every single node. */
    private static final Duration LISTEN_TIME = Duration.ofSeconds(1);

    private WipedFounderCheck() {}

    /** Call before launching the node. If peers expect it, prepares its empty data directory so that it rejoins them. */
    public static void run(NodeConfig config) {
        if (config.members().size() > 1 || DataDirectory.isInitialized(config.dataDirectory())) {
            return;
        }
        // The probe listens on the port and may initialize the directory. The launch logs any warning.
        ExposureCheck.run(config, config.bindEndpoint());
        PeerProbe.listen(config.bindEndpoint(), LISTEN_TIME).ifPresent(peer -> {
            LOG.warn(
                    "Data directory is empty, but a cluster expects a member at this address, so the node rejoins it."
                            + " To found a new cluster, use another port and directory: endpoint={} peer={}",
                    config.endpoint(),
                    peer.getHostAddress());
            var params = DataDirectory.ClusterParams.of(InitialGroups.resolve(config));
            DataDirectory.createForRejoin(config.dataDirectory(), config.nodeId(), params);
        });
    }
}
