package io.grape.simulation.linearizability;

import io.grape.simulation.linearizability.history.PointKey;
import java.util.List;

/**
 * The result of a linearizability check.
 *
 * @param verdict worst verdict over all points
 * @param keys number of points checked
 * @param operations number of operations that constrained the search
 * @param configurations number of configurations visited
 * @param violations one counterexample per non-linearizable point
 * @param undecidedKeys points whose search reached the configuration limit
 */
public record CheckReport(
        Verdict verdict,
        int keys,
        int operations,
        long configurations,
        List<Violation> violations,
        List<PointKey> undecidedKeys) {
    /** The verdict on a history. */
    public enum Verdict {
        /** A valid linearization exists for every point. */
        LINEARIZABLE,
        /** The search reached its limit for some point, and no violation was found for the others. */
        UNDECIDED,
        /** At least one point has no valid linearization. */
        NOT_LINEARIZABLE
    }

    /**
     * A point with no valid linearization.
     *
     * @param key the point's id
     * @param explanation multi-line text with a minimized counterexample and its longest valid partial order
     */
    public record Violation(PointKey key, String explanation) {}

    /** Copies the lists. */
    public CheckReport {
        violations = List.copyOf(violations);
        undecidedKeys = List.copyOf(undecidedKeys);
    }

    /** Returns whether every point is linearizable; false for an undecided history. */
    public boolean isLinearizable() {
        return verdict == Verdict.LINEARIZABLE;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder()
                .append(verdict)
                .append(": ")
                .append(operations)
                .append(" operations on ")
                .append(keys)
                .append(" points, ")
                .append(configurations)
                .append(" configurations");
        if (!undecidedKeys.isEmpty()) {
            text.append("; undecided: ").append(undecidedKeys);
        }
        for (Violation violation : violations) {
            text.append('\n').append(violation.explanation());
        }
        return text.toString();
    }
}
