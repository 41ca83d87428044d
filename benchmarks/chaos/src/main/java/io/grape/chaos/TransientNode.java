package io.grape.chaos;

import io.grape.cli.demo.cluster.Await;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * Adds, drains and removes an extra node, one step per call, so that other faults occur between the steps. Each cycle
 * uses a new node id. A rejected step is retried on the next call. Not thread-safe.
 */
final class TransientNode {
    private static final int NO_NODE = 0;

    private final FaultyCluster cluster;
    private final GrapeClient client;
    private int node = NO_NODE;
    private boolean isAdded;
    private boolean isDraining;

    TransientNode(FaultyCluster cluster, GrapeClient client) {
        this.cluster = cluster;
        this.client = client;
    }

    /**
     * Performs the next membership step.
     *
     * @param killProcess whether to also kill the node's process; healing restarts it
     * @return a description of the step
     */
    String advance(boolean killProcess) throws IOException {
        String description;
        try {
            description = step();
        } catch (GrapeException e) {
            description = "membership change for node " + node + " rejected with " + e.code();
        }
        if (killProcess && node != NO_NODE && cluster.processes().isRunning(node)) {
            cluster.processes().kill(node);
            description += "; process killed";
        }
        return description;
    }

    private String step() throws IOException {
        if (node == NO_NODE) {
            node = cluster.addJoiningNode();
            isAdded = false;
            isDraining = false;
        }
        if (!isAdded) {
            client.admin().addNode(node, cluster.processes().endpoint(node));
            isAdded = true;
            cluster.start(node);
            return "node " + node + " added";
        }
        if (!isDraining) {
            client.admin().drain(node);
            isDraining = true;
            return "node " + node + " draining";
        }
        ReplicaPlacement placement = client.admin().placement();
        int remainingReplicas = placement.groupsOf(node).size();
        if (remainingReplicas > 0) {
            return "node " + node + " still draining, " + remainingReplicas + " replicas remaining";
        }
        if (placement.hasNode(node)) {
            // Skipped if an earlier attempt succeeded but its response was lost.
            client.admin().removeNode(node);
        }
        String description = "node " + node + " removed";
        cluster.processes().retire(node);
        node = NO_NODE;
        return description;
    }

    /**
     * Performs the remaining steps to remove the current node, if any.
     *
     * @throws GrapeException with {@code TIMED_OUT} if the node is not removed in time
     */
    void leave(Duration timeout) {
        if (node != NO_NODE) {
            Await.until("node " + node + " to leave", timeout, this::tryLeave);
        }
    }

    private boolean tryLeave() {
        try {
            step();
            return node == NO_NODE;
        } catch (GrapeException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
