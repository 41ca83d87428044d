package io.grape.simulation;

import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.node.SimNode;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Slows the disks or processes of some nodes. Leadership must leave them if the others are a quorum, and return some time
 * after they have recovered. Otherwise there must be no election. Used once.
 */
final class SlowNodeCheck {
    private static final long MS = 1_000_000;

    /** Longer than a leader waits before it transfers its leadership to the preferred node. */
    private static final long BALANCING_NS = 4_000 * MS;

    private static final long REPLACEMENT_NS = 2_000 * MS;

    /** Shorter than the recovery time in the nodes' settings, but longer than the interval of leader placement. */
    private static final long EARLY_RETURN_NS = 1_500 * MS;

    /** Just below the election timeout, so that followers never give up on such a leader. */
    private static final int STOP_MS = 135;

    private static final int STOP_PERIOD_MS = 150;

    private final SimCluster cluster;
    private final List<Integer> slowNodes;
    private final int syncMs;

    /** @param syncMs the duration of the nodes' syncs, or 0 to stop their processes for most of the time instead */
    SlowNodeCheck(SimCluster cluster, List<Integer> slowNodes, int syncMs) {
        this.cluster = cluster;
        this.slowNodes = slowNodes;
        this.syncMs = syncMs;
    }

    void run() {
        cluster.runUntil(BALANCING_NS);
        require(leadsAnyGroup(), "no slow node leads before the fault");
        long elections = cluster.checker().elections();
        slowNodes.forEach(node -> cluster.inject(new Fault.SlowSync(node, syncMs)));
        runSlowly(REPLACEMENT_NS);
        if (2 * slowNodes.size() >= cluster.nodes()) {
            runSlowly(BALANCING_NS);
            require(cluster.checker().elections() == elections, "leadership has moved, but not to a faster quorum");
            return;
        }
        require(!leadsAnyGroup(), "a slow node still leads");
        elections = cluster.checker().elections();
        runSlowly(BALANCING_NS);
        slowNodes.forEach(node -> cluster.inject(new Fault.SlowSync(node, 0)));
        cluster.runUntil(cluster.nowNs() + EARLY_RETURN_NS);
        require(cluster.checker().elections() == elections, "leadership has returned to a slow node too early");
        cluster.await("leadership to return to a recovered node", 5 * BALANCING_NS, this::leadsAnyGroup);
    }

    private void runSlowly(long durationNs) {
        for (long endNs = cluster.nowNs() + durationNs; cluster.nowNs() < endNs; ) {
            if (syncMs == 0) {
                slowNodes.forEach(node -> cluster.inject(new Fault.Pause(node, STOP_MS)));
            }
            cluster.runUntil(cluster.nowNs() + STOP_PERIOD_MS * MS);
        }
    }

    private boolean leadsAnyGroup() {
        return IntStream.range(0, cluster.groups()).anyMatch(groupId -> {
            SimNode leader = cluster.leader(groupId);
            return leader != null && slowNodes.contains(leader.nodeId());
        });
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new Violation(Violation.Invariant.LIVENESS, failure);
        }
    }
}
