package io.grape.simulation.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Minimizes a failing fault script by removing progressively smaller chunks (delta debugging; Zeller and Hildebrandt,
 * "Simplifying and isolating failure-inducing input", 2002).
 */
public final class ScriptMinimizer {
    private final Predicate<FaultScript> fails;
    private int remainingRuns;

    /**
     * Creates a minimizer.
     *
     * @param fails tests whether a script still reproduces the failure
     * @param maxRuns maximum number of trial runs
     */
    public ScriptMinimizer(Predicate<FaultScript> fails, int maxRuns) {
        this.fails = fails;
        this.remainingRuns = maxRuns;
    }

    /** Returns a script that still fails. Unless the run limit was reached, no single fault can be removed from it. */
    public FaultScript minimize(FaultScript failing) {
        List<TimedFault> remaining = new ArrayList<>(failing.faults());
        int chunkSize = Math.max(1, remaining.size() / 2);
        while (remainingRuns > 0) {
            boolean isSmaller = false;
            for (int from = 0; from < remaining.size() && remainingRuns > 0; ) {
                List<TimedFault> candidate = new ArrayList<>(remaining);
                candidate
                        .subList(from, Math.min(remaining.size(), from + chunkSize))
                        .clear();
                if (stillFails(candidate)) {
                    remaining = candidate;
                    isSmaller = true;
                } else {
                    from += chunkSize;
                }
            }
            if (chunkSize == 1 && !isSmaller) {
                break;
            }
            chunkSize = Math.max(1, chunkSize / 2);
        }
        return new FaultScript(remaining);
    }

    private boolean stillFails(List<TimedFault> candidate) {
        remainingRuns--;
        return fails.test(new FaultScript(candidate));
    }
}
