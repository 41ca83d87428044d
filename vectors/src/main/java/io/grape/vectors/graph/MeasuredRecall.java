package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import org.jspecify.annotations.Nullable;

/** What is known of the recall of each beam, and whether anybody asked. Any thread. */
final class MeasuredRecall {
    private volatile boolean wanted;
    private volatile @Nullable RecallTable table;

    /** The beam that finds a share of the k nearest; 0 while that is not measured, which is asked for then. */
    @HotPath
    int beamFor(int k, float recall) {
        if (!wanted) {
            wanted = true;
        }
        RecallTable known = table;
        return known == null ? 0 : known.beamFor(k, recall);
    }

    /** Whether somebody asked for a recall, and a graph of so many rows was not measured since it was a third smaller. */
    boolean isDue(int indexed) {
        RecallTable known = table;
        return wanted && indexed > 0 && (known == null || indexed > known.rows() + known.rows() / 2);
    }

    void set(RecallTable measured) {
        table = measured;
    }
}
