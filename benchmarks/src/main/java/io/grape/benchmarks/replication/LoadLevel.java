package io.grape.benchmarks.replication;

/**
 * The load offered during one trial.
 *
 * @param amount rate, window size or percentage, depending on the kind
 */
record LoadLevel(Kind kind, int amount) {
    /** Determines the unit of the amount. */
    enum Kind {
        /** Entries per second, open loop. */
        RATE,
        /** Entries in flight, closed loop. */
        WINDOW,
        /** Percentage of the highest closed-loop throughput measured on the same cluster, open loop. */
        SATURATION_PERCENT
    }

    /** Returns the label used in reports. */
    String label() {
        return switch (kind) {
            case RATE -> amount + "/s";
            case WINDOW -> "window " + amount;
            case SATURATION_PERCENT -> amount + " % of saturation";
        };
    }
}
