package io.grape.benchmarks.report;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * For how long the processors of a virtual machine had work and its host ran something else, since the machine was started ("steal" in
 * {@code proc_stat(5)}). Nothing inside shows it otherwise, and a few per cent of it decide a 99th percentile.
 *
 * @param stolenTicks of all processors
 * @param allTicks    whatever they did; 0 where the system does not tell
 */
public record StolenTime(long stolenTicks, long allTicks) {
    private static final Path COUNTS = Path.of("/proc/stat");

    /** User, nice, system, idle, iowait, irq, softirq, steal; those behind are counted in the first two as well. */
    private static final int KINDS = 8;

    /** Reads it. */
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

    /** Returns its share of all time since an earlier reading, per cent; NaN if none was counted. */
    public double percentSince(StolenTime before) {
        return 100.0 * (stolenTicks - before.stolenTicks) / (allTicks - before.allTicks);
    }
}
