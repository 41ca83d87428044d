package io.grape.benchmarks.replication;

/**
 * How entries are offered in one cell of the table.
 *
 * @param amount in the unit of its kind
 */
record Offer(Kind kind, int amount) {
    /** What an amount means. */
    enum Kind {
        /** Entries a second, open loop. */
        RATE,
        /** Entries in flight, closed loop. */
        WINDOW,
        /** Open loop, at so many percent of the most that the same processes took with any window: a rate of each contender's own. */
        SHARE
    }

    /** Returns what a table calls it. */
    String title() {
        return switch (kind) {
            case RATE -> amount + "/s";
            case WINDOW -> "window " + amount;
            case SHARE -> amount + " % of saturation";
        };
    }
}
