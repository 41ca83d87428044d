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
 * @param stealTicks steal time summed over all CPUs
 * @param totalTicks time in all states summed over all CPUs, or 0 if unavailable
 */
public record StealTime(long stealTicks, long totalTicks) {
    private static final Path PROC_STAT = Path.of("/proc/stat");

    /**
     * User, nice, system, idle, iowait, irq, softirq and steal. The guest fields that follow are already included in
     * user and nice.
     */
    private static final int FIELD_COUNT = 8;

    /** Reads the current counters. */
    public static StealTime now() {
        try {
            return Files.isReadable(PROC_STAT)
                    ? parse(Files.readAllLines(PROC_STAT).getFirst())
                    : new StealTime(0, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static StealTime parse(String line) {
        long[] ticks = Arrays.stream(line.split(" +", -1))
                .skip(1)
                .limit(FIELD_COUNT)
                .mapToLong(Long::parseLong)
                .toArray();
        return new StealTime(ticks[FIELD_COUNT - 1], Arrays.stream(ticks).sum());
    }

    /** Returns steal time as a percentage of all CPU time since an earlier reading, or NaN if no ticks have elapsed. */
    public double percentSince(StealTime before) {
        return 100.0 * (stealTicks - before.stealTicks) / (totalTicks - before.totalTicks);
    }
}
