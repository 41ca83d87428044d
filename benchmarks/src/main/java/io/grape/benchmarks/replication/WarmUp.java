package io.grape.benchmarks.replication;

import java.util.function.Supplier;

/**
 * How long a contender runs before it is measured: until its compilers have little left to do. Four JVMs share the processors with their compilers,
 * and how soon those are done depends on the machine and on how much code a contender has (docs/adr/0114).
 *
 * @param leastSeconds also where the system does not tell what compilers take
 * @param mostSeconds  after which it is measured as it is
 */
public record WarmUp(double leastSeconds, double mostSeconds) {
    /** Of the contender's processor time. Rare paths are still compiled after minutes, so it never is none. */
    static final int QUIET_PERCENT = 5;

    /** Long enough to meet what comes every few seconds, such as a checkpoint. */
    static final double PASS_SECONDS = 10;

    /** One pass over every kind of cell. */
    @FunctionalInterface
    interface Pass {
        /** Runs for about so long. */
        void run(double seconds);
    }

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the most is less than the least
     */
    public WarmUp {
        if (mostSeconds < leastSeconds) {
            throw new IllegalArgumentException(
                    "a warm-up of at least " + leastSeconds + " s cannot end after " + mostSeconds);
        }
    }

    /** Returns the rule, for a report. */
    String describe() {
        return leastSeconds + " to " + mostSeconds + " s, until the compilers have " + QUIET_PERCENT
                + " % of the contender's processor time or less";
    }

    /** Runs passes until the compilers were quiet in one, or the time is over; returns the seconds of all. */
    double run(Pass pass, Supplier<ProcessorTime> used) {
        double seconds = 0;
        boolean isCompiling = true;
        while (seconds < (isCompiling ? mostSeconds : leastSeconds)) {
            double next = Math.min(PASS_SECONDS, mostSeconds - seconds);
            ProcessorTime before = used.get();
            pass.run(next);
            isCompiling = used.get().since(before).compilerPercent() > QUIET_PERCENT;
            seconds += next;
        }
        return seconds;
    }
}
