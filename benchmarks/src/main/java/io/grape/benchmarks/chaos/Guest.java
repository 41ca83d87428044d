package io.grape.benchmarks.chaos;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.GrapeClient;
import io.grape.client.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * Adds, drains and removes an extra node, one step per call, so that other faults occur between the steps. Each cycle
 * uses a new node id. A rejected step is retried on the next call. Not thread-safe.
 */
final class Guest {
    private static final int NOBODY = 0;

    private final ChaosCluster cluster;
    private final GrapeClient client;
    private int node = NOBODY;
    private boolean isNamed;
    private boolean isDraining;

    Guest(ChaosCluster cluster, GrapeClient client) {
        this.cluster = cluster;
        this.client = client;
    }

    /**
     * Performs the next membership step.
     *
     * @param dies whether to also kill the node's process; healing restarts it
     * @return a description of the step
     */
    String next(boolean dies) throws IOException {
        String did;
        try {
            did = step();
        } catch (GrapeException refused) {
            did = "membership change for node " + node + " rejected with " + refused.code();
        }
        if (dies && node != NOBODY && cluster.processes().isRunning(node)) {
            cluster.processes().kill(node);
            did += "; process killed";
        }
        return did;
    }

    private String step() throws IOException {
        if (node == NOBODY) {
            node = cluster.addGuest();
            isNamed = false;
            isDraining = false;
        }
        if (!isNamed) {
            client.admin().addNode(node, cluster.processes().endpoint(node));
            isNamed = true;
            cluster.start(node);
            return "node " + node + " added";
        }
        if (!isDraining) {
            client.admin().drain(node);
            isDraining = true;
            return "node " + node + " draining";
        }
        ReplicaPlacement placement = client.admin().placement();
        int left = placement.groupsOf(node).size();
        if (left > 0) {
            return "node " + node + " still draining, " + left + " replicas remaining";
        }
        if (placement.hasNode(node)) {
            // Skipped if an earlier attempt succeeded but its response was lost.
            client.admin().removeNode(node);
        }
        String did = "node " + node + " removed";
        cluster.processes().retire(node);
        node = NOBODY;
        return did;
    }

    /**
     * Performs the remaining steps to remove the current node, if any.
     *
     * @throws GrapeException with {@code TIMED_OUT} if the node is not removed in time
     */
    void leave(Duration timeout) {
        if (node != NOBODY) {
            Await.until("node " + node + " to leave", timeout, this::hasLeft);
        }
    }

    private boolean hasLeft() {
        try {
            step();
            return node == NOBODY;
        } catch (GrapeException notNow) {
            return false;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
