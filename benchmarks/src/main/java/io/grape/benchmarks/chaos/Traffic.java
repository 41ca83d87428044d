package io.grape.benchmarks.chaos;

import java.util.Optional;

/**
 * Detects retransmission storms by checking the bytes sent to the nodes during each fault. A storm loses no data and
 * may end by itself, so no other check would catch it. Not thread-safe.
 */
final class Traffic {
    private static final long MB = 1_000_000;

    /** A fault writes at most 4 MB. The margin covers replication, snapshots and retransmissions. */
    private static final long MOST_OF_A_FAULT = 400 * MB;

    private long carriedBytes;
    private long greatestBytes;

    /** Records the cumulative byte count after a fault. Returns a violation if the increase exceeds the limit. */
    Optional<String> afterFault(long carriedByNow) {
        long bytes = carriedByNow - carriedBytes;
        carriedBytes = carriedByNow;
        greatestBytes = Math.max(greatestBytes, bytes);
        return bytes <= MOST_OF_A_FAULT
                ? Optional.empty()
                : Optional.of("retransmission storm: " + bytes / MB + " MB sent to nodes during one fault, limit " + MOST_OF_A_FAULT / MB + " MB");
    }

    /** Returns a summary of total and peak traffic. */
    String summary() {
        return carriedBytes / MB + " MB sent to nodes, peak " + greatestBytes / MB + " MB per fault";
    }
}
