package io.grape.transport;

import io.grape.platform.HotPath;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts offers by {@link SendOutcome}. Thread-safe. */
public final class OutcomeCounters {
    private final AtomicLongArray counts = new AtomicLongArray(SendOutcome.COUNT);

    @HotPath
    SendOutcome count(SendOutcome outcome) {
        counts.getAndIncrement(outcome.counterIndex());
        return outcome;
    }

    /** Returns the total number of offers with the given outcome. */
    public long get(SendOutcome outcome) {
        return counts.get(outcome.counterIndex());
    }
}
