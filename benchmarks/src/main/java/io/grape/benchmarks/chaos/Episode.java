package io.grape.benchmarks.chaos;

import java.util.random.RandomGenerator;

/**
 * One thing that goes wrong, and for how long.
 *
 * @param kind       what
 * @param onLeader   the leader of that moment suffers it; otherwise the node that {@code draw} picks
 * @param draw       picks nodes, and what chance decides
 * @param lastsMs    until it is healed
 * @param quietMs    afterwards
 * @param noisy      messages are lost, doubled and held back meanwhile
 */
record Episode(Kind kind, boolean onLeader, int draw, int lastsMs, int quietMs, boolean noisy) {
    /** What goes wrong. */
    enum Kind {
        KILL(1, 0),
        KILL_ALL(2, 0),
        KILL_MAJORITY(2, 0),
        PAUSE(1, 0),
        DEAF(1, 0),
        MUTE(1, 0),
        ISOLATE(1, 0),
        ONE_LINK_ONE_WAY(1, 0),
        NOISE(1, 0),
        DISK_FULL(2, 2_000),
        SLOW_DISK(1, 0),
        SWAPPED_DISK(1, 0),
        /** A leader is cut off, and its own clock does not tell it that time passes: only asking the others can. */
        SLOW_CLOCK(1, 1_500),
        CLOCK_JUMP(1, 0),
        HAND_OFF(2, 500),
        /** The order of elections of figure 8 of the Raft paper; see {@link FigureEight}. */
        FIGURE_8(1, 1_500),
        /** A node more joins; the next time it is told to go, and then it goes. What that takes goes on while other things go wrong. */
        MEMBERSHIP(3, 1_000),
        /** So long that the others give up its streams. */
        LONG_PAUSE(1, BEYOND_TIMEOUTS_MS),
        PARTITION(1, 0),
        FIREWALL(1, 0),
        NO_ROUTE(1, 0),
        BAD_LINK(1, 0);

        private final int weight;
        private final int leastMs;

        Kind(int weight, int leastMs) {
            this.weight = weight;
            this.leastMs = leastMs;
        }

        /** Returns how often it comes in a round of the schedule. */
        int weight() {
            return weight;
        }

        /** Returns whether it is one of the {@link Outages}, which loopback does not have. */
        boolean needsNetwork() {
            return this == PARTITION || this == FIREWALL || this == NO_ROUTE || this == BAD_LINK;
        }

        /** Returns whether it may end streams between processes that live on. */
        boolean breaksStreams() {
            return needsNetwork() || this == LONG_PAUSE;
        }
    }

    private static final int SHORTEST_MS = 300;
    private static final int LONGEST_MS = 2_500;
    private static final int QUIET_MS = 1_500;

    /** Aeron's sender gives a stream up after 5 s of silence, and its receiver after 10. */
    private static final int BEYOND_TIMEOUTS_MS = 12_000;

    private static final int LONGEST_OUTAGE_MS = 2 * BEYOND_TIMEOUTS_MS;

    static Episode draw(Kind kind, RandomGenerator random) {
        boolean onLeader = random.nextInt(3) > 0;
        int draw = random.nextInt(1 << 20);
        int longestMs = kind.breaksStreams() ? LONGEST_OUTAGE_MS : LONGEST_MS;
        int lastsMs = Math.max(kind.leastMs, random.nextInt(SHORTEST_MS, longestMs));
        int quietMs = random.nextInt(QUIET_MS / 3, QUIET_MS);
        return new Episode(kind, onLeader, draw, lastsMs, quietMs, random.nextInt(3) == 0);
    }

    /** Returns which of the forms of a fault it takes, from 0. */
    int oneOf(int forms) {
        return (draw >> 3) % forms;
    }

    /** Returns whether a fault of the network lies between a node and the clients too. */
    boolean hitsClients() {
        return (draw & 4) == 0;
    }

    /** Returns whether a process is killed besides, where the fault leaves that open. */
    boolean dies() {
        return (draw & 2) == 0;
    }

    /** Returns whether what was written and not forced is partly kept when the power is cut. */
    boolean keepsSome() {
        return (draw & 1) == 0;
    }
}
