package io.grape.simulation;

import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.FaultScript;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one simulation run.
 *
 * @param seed random seed of the run
 * @param script faults that were injected
 * @param violation the invariant violation, or null if the run passed
 * @param eventHash hash of all events, equal for identical runs
 * @param stats statistics of the run
 * @param trace most recent events; empty unless tracing was enabled
 */
public record RunResult(
        long seed,
        FaultScript script,
        @Nullable Violation violation,
        long eventHash,
        RunStats stats,
        List<String> trace) {
    /** Makes an immutable copy of the trace. */
    public RunResult {
        trace = List.copyOf(trace);
    }

    /** Returns whether the run ended without an invariant violation. */
    public boolean passed() {
        return violation == null;
    }
}
