package io.grape.benchmarks.report;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * CPU steal time since boot: time during which a virtual CPU was runnable but the hypervisor ran something else. See
 * {@code proc_stat(5)}. A few percent of steal time can dominate p99 latency.
 *
 * @param stolenTicks steal time summed over all CPUs
 * @param allTicks time in all states summed over all CPUs, or 0 if unavailable
 */
public record StolenTime(long stolenTicks, long allTicks) {
    private static final Path COUNTS = Path.of("/proc/stat");

    /**
     * User, nice, system, idle, iowait, irq, softirq and steal. The guest fields that follow are already included in
     * user and nice.
     */
    private static final int KINDS = 8;

    /** Reads the current counters. */
    public static StolenTime now() {
        try {
            return Files.isReadable(COUNTS) ? of(Files.readAllLines(COUNTS).getFirst()) : new StolenTime(0, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static StolenTime of(String line) {
        long[] ticks = Arrays.stream(line.split(" +", -1))
                .skip(1)
                .limit(KINDS)
                .mapToLong(Long::parseLong)
                .toArray();
        return new StolenTime(ticks[KINDS - 1], Arrays.stream(ticks).sum());
    }

    /** Returns steal time as a percentage of all CPU time since an earlier reading, or NaN if no ticks have elapsed. */
    public double percentSince(StolenTime before) {
        return 100.0 * (stolenTicks - before.stolenTicks) / (allTicks - before.allTicks);
    }
}
