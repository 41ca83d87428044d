package io.grape.benchmarks.chaos;

import java.util.random.RandomGenerator;

/**
 * A scheduled fault.
 *
 * @param kind type of fault
 * @param onLeader whether to target the current leader instead of a random node
 * @param draw random value that selects the nodes and the variant of the fault
 * @param lastsMs time until the fault is healed
 * @param quietMs fault-free time after healing
 * @param noisy whether messages are also dropped, duplicated and delayed at random
 */
record Episode(Kind kind, boolean onLeader, int draw, int lastsMs, int quietMs, boolean noisy) {
    /** The types of fault. The {@code --faults} option selects them by name. */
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
        /** Isolates a node and slows its clock, so only a quorum check can reveal that it has lost leadership. */
        SLOW_CLOCK(1, 1_500),
        CLOCK_JUMP(1, 0),
        HAND_OFF(2, 500),
        /** The election sequence from figure 8 of the Raft paper; see {@link FigureEight}. */
        FIGURE_8(1, 1_500),
        /** Adds, drains or removes an extra node, one step per event. The change overlaps with later faults. */
        MEMBERSHIP(3, 1_000),
        /** Pauses a node for long enough that its peers' streams time out. */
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

        /** Returns the number of occurrences per round of the schedule. */
        int weight() {
            return weight;
        }

        /** Returns whether this fault uses {@link Outages}, which is unavailable on loopback. */
        boolean needsNetwork() {
            return this == PARTITION || this == FIREWALL || this == NO_ROUTE || this == BAD_LINK;
        }

        /** Returns whether this fault can time out streams between running processes. */
        boolean breaksStreams() {
            return needsNetwork() || this == LONG_PAUSE;
        }
    }

    private static final int SHORTEST_MS = 300;
    private static final int LONGEST_MS = 2_500;
    private static final int QUIET_MS = 1_500;

    /** Exceeds Aeron's stream inactivity timeouts: 5 s at the sender and 10 s at the receiver. */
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

    /** Returns the zero-based variant of the fault to inject. */
    int oneOf(int forms) {
        return (draw >> 3) % forms;
    }

    /** Returns whether a network fault also affects client traffic. */
    boolean hitsClients() {
        return (draw & 4) == 0;
    }

    /** Returns whether to also kill the process, for faults in which that is optional. */
    boolean dies() {
        return (draw & 2) == 0;
    }

    /** Returns whether a power cut loses a random subset of the unsynced sectors instead of all of them. */
    boolean keepsSome() {
        return (draw & 1) == 0;
    }
}
