package io.grape.chaos;

import java.util.random.RandomGenerator;

/**
 * A scheduled fault.
 *
 * @param kind type of fault
 * @param targetsLeader whether to target the current leader instead of a random node
 * @param randomBits random value that selects the nodes and the variant of the fault
 * @param durationMs time until the fault is healed
 * @param quietMs fault-free time after healing
 * @param noisy whether messages are also dropped, duplicated and delayed at random
 */
record FaultEvent(Kind kind, boolean targetsLeader, int randomBits, int durationMs, int quietMs, boolean noisy) {
    /** The types of fault. The {@code --faults} option selects them by name. */
    enum Kind {
        KILL(1, 0),
        KILL_ALL(2, 0),
        KILL_MAJORITY(2, 0),
        PAUSE(1, 0),
        DROP_INBOUND(1, 0),
        DROP_OUTBOUND(1, 0),
        ISOLATE(1, 0),
        ONE_LINK_ONE_WAY(1, 0),
        NOISE(1, 0),
        DISK_FULL(2, 2_000),
        SLOW_DISK(1, 0),
        SWAPPED_DISK(1, 0),
        /** Isolates a node and slows its clock, so only a quorum check can reveal that it has lost leadership. */
        SLOW_CLOCK(1, 1_500),
        CLOCK_JUMP(1, 0),
        MIGRATION(2, 500),
        /** The election sequence from figure 8 of the Raft paper; see {@link FigureEight}. */
        FIGURE_8(1, 1_500),
        /** Adds, drains or removes an extra node, one step per event. The change overlaps with later faults. */
        MEMBERSHIP(3, 1_000),
        /** Pauses a node for long enough that its peers' streams time out. */
        LONG_PAUSE(1, STREAM_EXPIRY_MS),
        PARTITION(1, 0),
        FIREWALL(1, 0),
        NO_ROUTE(1, 0),
        BAD_LINK(1, 0),
        WIPE(1, 0),
        STORE_BIT_FLIP(1, 0),
        JOURNAL_BIT_FLIP(1, 0),
        MANIFEST_BIT_FLIP(1, 0);

        private final int weight;
        private final int minDurationMs;

        Kind(int weight, int minDurationMs) {
            this.weight = weight;
            this.minDurationMs = minDurationMs;
        }

        /** Returns the number of occurrences per round of the schedule. */
        int weight() {
            return weight;
        }

        /** Returns whether this fault uses {@link NetworkFaults}, which is unavailable on loopback. */
        boolean needsNetwork() {
            return this == PARTITION || this == FIREWALL || this == NO_ROUTE || this == BAD_LINK;
        }

        /** Returns whether this fault destroys durable data; see {@link DiskDamage}. */
        boolean destroysData() {
            return this == WIPE || this == STORE_BIT_FLIP || this == JOURNAL_BIT_FLIP || this == MANIFEST_BIT_FLIP;
        }

        /** Returns whether this fault can time out streams between running processes. */
        boolean breaksStreams() {
            return needsNetwork() || this == LONG_PAUSE;
        }
    }

    private static final int MIN_DURATION_MS = 300;
    private static final int MAX_DURATION_MS = 2_500;
    private static final int MAX_QUIET_MS = 1_500;

    /** Exceeds Aeron's stream inactivity timeouts: 5 s at the sender and 10 s at the receiver. */
    private static final int STREAM_EXPIRY_MS = 12_000;

    private static final int MAX_OUTAGE_MS = 2 * STREAM_EXPIRY_MS;

    static FaultEvent generate(Kind kind, RandomGenerator random) {
        boolean targetsLeader = random.nextInt(3) > 0;
        int randomBits = random.nextInt(1 << 20);
        int maxDurationMs = kind.breaksStreams() ? MAX_OUTAGE_MS : MAX_DURATION_MS;
        int durationMs = Math.max(kind.minDurationMs, random.nextInt(MIN_DURATION_MS, maxDurationMs));
        int quietMs = random.nextInt(MAX_QUIET_MS / 3, MAX_QUIET_MS);
        return new FaultEvent(kind, targetsLeader, randomBits, durationMs, quietMs, random.nextInt(3) == 0);
    }

    /** Returns the zero-based variant of the fault to inject. */
    int variant(int variantCount) {
        return (randomBits >> 3) % variantCount;
    }

    /** Returns whether a network fault also affects client traffic. */
    boolean affectsClients() {
        return (randomBits & 4) == 0;
    }

    /** Returns whether to also kill the process, for faults in which that is optional. */
    boolean killsProcess() {
        return (randomBits & 2) == 0;
    }

    /** Returns whether a power cut loses a random subset of the unsynced sectors instead of all of them. */
    boolean isPartialLoss() {
        return (randomBits & 1) == 0;
    }
}
