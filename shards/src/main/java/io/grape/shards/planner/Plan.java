package io.grape.shards.planner;

import io.grape.shards.table.Placement;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;

/**
 * The planner's output: the moves to perform and their expected effect.
 *
 * @param after placement after the plan has been executed
 * @param moves replica moves in priority order
 * @param leaderTransfers number of units whose leader changes after the moves
 * @param replicas deviation in replicas per node
 * @param leaders deviation in leaders per node
 * @param load excess of the most loaded node over its share
 * @param loadBound lower bound on the load deviation of any placement
 * @param limits limits used to compute the plan
 */
public record Plan(
        Placement after,
        List<Move> moves,
        int leaderTransfers,
        DeviationChange replicas,
        DeviationChange leaders,
        DeviationChange load,
        double loadBound,
        PlannerLimits limits) {
    public Plan {
        moves = List.copyOf(moves);
    }

    /** A deviation before and after the plan; 0.1 means 10%. */
    public record DeviationChange(double before, double after) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%7.2f %% -> %6.2f %%", 100 * before, 100 * after);
        }
    }

    /** Returns the total bytes transferred by all moves. */
    public long bytes() {
        return moves.stream().mapToLong(Move::bytes).sum();
    }

    /** Returns whether every possible placement exceeds the load deviation threshold. */
    public boolean isLoadTargetUnreachable() {
        return loadBound > limits.startDeviation();
    }

    /** Returns a human-readable summary of the deviations and moves, with advice if the load cannot be balanced. */
    public String explain() {
        try (Formatter text = new Formatter(Locale.ROOT)) {
            text.format("deviation   before      after%n");
            text.format("replicas %s%n", replicas);
            text.format("leaders  %s%n", leaders);
            text.format("load     %s, lower bound %.2f %%%n", load, 100 * loadBound);
            int maxConcurrent = limits.maxConcurrentMoves(after.unitCount());
            text.format("moves: %d (%,d bytes), up to %d at a time", moves.size(), bytes(), maxConcurrent);
            text.format("; leader transfers: %d%n", leaderTransfers);
            for (MoveReason reason : MoveReason.values()) {
                List<Move> matchingMoves =
                        moves.stream().filter(move -> move.reason() == reason).toList();
                if (!matchingMoves.isEmpty()) {
                    long bytes = matchingMoves.stream().mapToLong(Move::bytes).sum();
                    text.format("  %-6s %5d moves, %,d bytes%n", reason, matchingMoves.size(), bytes);
                }
            }
            if (isLoadTargetUnreachable()) {
                text.format(
                        "Some shards or groups exceed a node's share of the load. Moving data cannot bring the deviation%n");
                text.format("below %.0f %%. Read replicas or splitting them would help.%n", 100 * loadBound);
            }
            return text.toString();
        }
    }
}
