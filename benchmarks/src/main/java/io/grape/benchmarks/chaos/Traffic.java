package io.grape.benchmarks.chaos;

import java.util.Optional;

/**
 * What the network has carried to the nodes, fault by fault. A cluster that sends the same bytes over and over loses nothing and may come to rest in
 * the end, so no other check would mind (docs/adr/0102). One thread.
 */
final class Traffic {
    private static final long MB = 1_000_000;

    /** A fault writes 4 MB at most; the rest is for replicas, snapshots and what is lost. */
    private static final long MOST_OF_A_FAULT = 400 * MB;

    private long carriedBytes;
    private long greatestBytes;

    /** Takes the bytes since the start of the run, after each fault; returns what was violated. */
    Optional<String> afterFault(long carriedByNow) {
        long bytes = carriedByNow - carriedBytes;
        carriedBytes = carriedByNow;
        greatestBytes = Math.max(greatestBytes, bytes);
        return bytes <= MOST_OF_A_FAULT
                ? Optional.empty()
                : Optional.of("a storm: the nodes were sent " + bytes / MB + " MB from one fault to the next");
    }

    /** Returns it for people. */
    String summary() {
        return "they were sent " + carriedBytes / MB + " MB, at most " + greatestBytes / MB + " for one fault";
    }
}
