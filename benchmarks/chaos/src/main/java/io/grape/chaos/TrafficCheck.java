package io.grape.chaos;

import java.util.Optional;

/**
 * Detects retransmission storms by checking the bytes sent to the nodes during each fault. A storm loses no data and
 * may end by itself, so no other check would catch it. Not thread-safe.
 */
final class TrafficCheck {
    private static final long MB = 1_000_000;

    /** A fault writes at most 4 MB. The margin covers replication, snapshots and retransmissions. */
    private static final long MAX_BYTES_PER_FAULT = 400 * MB;

    private long totalBytes;
    private long peakBytes;

    /** Records the cumulative byte count after a fault. Returns a violation if the increase exceeds the limit. */
    Optional<String> afterFault(long newTotalBytes) {
        long bytes = newTotalBytes - totalBytes;
        totalBytes = newTotalBytes;
        peakBytes = Math.max(peakBytes, bytes);
        return bytes <= MAX_BYTES_PER_FAULT
                ? Optional.empty()
                : Optional.of("retransmission storm: " + bytes / MB + " MB sent to nodes during one fault, limit "
                        + MAX_BYTES_PER_FAULT / MB + " MB");
    }

    /** Returns a summary of total and peak traffic. */
    String summary() {
        return totalBytes / MB + " MB sent to nodes, peak " + peakBytes / MB + " MB per fault";
    }
}
