package io.grape.cluster.health;

import io.grape.cluster.MemberConfig;
import io.grape.shards.health.Problem;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/** The members of other clusters that still take this node for their peer. Thread-safe. */
public final class ForeignPeers {
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(10);

    private final NanoClock clock;
    private final Map<Integer, Long> lastHeardNs = new ConcurrentSkipListMap<>();

    /** Creates an empty record. */
    public ForeignPeers(NanoClock clock) {
        this.clock = clock;
    }

    /** Records a message from the node that has the given id in another cluster. */
    public void onMessage(int nodeId) {
        if (nodeId >= 0 && nodeId <= MemberConfig.MAX_NODE_ID) {
            lastHeardNs.put(nodeId, clock.nanoTime());
        }
    }

    List<Problem> problems(int localNodeId) {
        long nowNs = clock.nanoTime();
        lastHeardNs.values().removeIf(heardNs -> nowNs - heardNs >= EXPIRY_NS);
        if (lastHeardNs.isEmpty()) {
            return List.of();
        }
        String message = "node " + localNodeId + " receives messages from nodes " + lastHeardNs.keySet()
                + " of another cluster, such as its former cluster before a recovery;"
                + " stop those nodes, because writes to them do not reach this cluster";
        return List.of(Problem.of(Problem.Kind.OTHER_CLUSTER, localNodeId, HostedGroups.METADATA, false, message));
    }
}
