package io.grape.chaos;

import io.grape.client.GrapeClient;
import io.grape.client.LayoutChange;
import io.grape.codecs.GrapeException;

/**
 * Partitions a cluster of full copies and merges it again, in turn, so that other faults occur while the shards move. A
 * rejected step is retried on the next call. Not thread-safe.
 */
final class LayoutChanges {
    private final GrapeClient client;
    private LayoutChange current;
    private boolean isAccepted = true;
    private int started;
    private int completed;

    LayoutChanges(GrapeClient client) {
        this.client = client;
        this.current = client.admin().unpartition();
    }

    /** Starts the next change if the current one is complete, and describes the state. */
    String advance() {
        try {
            if (isAccepted) {
                int remaining = current.poll();
                if (remaining > 0) {
                    return direction() + " under way, " + remaining + " shards remaining";
                }
                completed = started++;
                current = started % 2 == 1
                        ? client.admin().partition()
                        : client.admin().unpartition();
                isAccepted = false;
            }
            startCurrent();
            return direction() + " started";
        } catch (GrapeException e) {
            return direction() + " rejected with " + e.code();
        }
    }

    private void startCurrent() {
        current.start();
        isAccepted = true;
    }

    private String direction() {
        return started % 2 == 1 ? "partitioning" : "merging into full copies";
    }

    boolean hasCompletedBoth() {
        return completed >= 2;
    }

    /** Returns whether the last change is complete. Repeats its request if the outcome of that is unknown. */
    boolean isComplete() {
        if (!isAccepted) {
            startCurrent();
        }
        return current.poll() == 0;
    }

    String summary() {
        return completed + " changes completed under faults, ending with " + direction();
    }
}
