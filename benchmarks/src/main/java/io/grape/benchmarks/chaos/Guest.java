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
 * A node that joins the cluster, is drained and goes, one step a call, so that other things go wrong in between. After it comes another one, with
 * a number of its own. Requests that are refused are made again at the next step. One thread.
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
     * Takes the next step.
     *
     * @param dies whether its process is also killed; healing starts it again
     * @return what was done, for people
     */
    String next(boolean dies) throws IOException {
        String did;
        try {
            did = step();
        } catch (GrapeException refused) {
            did = "a step of node " + node + " refused with " + refused.code();
        }
        if (dies && node != NOBODY && cluster.processes().isRunning(node)) {
            cluster.processes().kill(node);
            did += "; it dies";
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
            return "node " + node + " joins";
        }
        if (!isDraining) {
            client.admin().drain(node);
            isDraining = true;
            return "node " + node + " is drained";
        }
        ReplicaPlacement placement = client.admin().placement();
        int left = placement.groupsOf(node).size();
        if (left > 0) {
            return "node " + node + " is still drained, " + left + " replicas are left";
        }
        if (placement.hasNode(node)) {
            // Unless an answer to this was lost.
            client.admin().removeNode(node);
        }
        String did = "node " + node + " leaves";
        cluster.processes().retire(node);
        node = NOBODY;
        return did;
    }

    /**
     * Lets it go, if there is one, step by step and without other faults.
     *
     * @throws GrapeException TIMED_OUT if it does not get there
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
