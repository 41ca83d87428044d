package io.grape.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Resource usage of a process, read from {@code /proc}.
 *
 * @param cpuSeconds user plus system CPU time, with a resolution of 10 ms
 * @param residentBytes resident set size, including heap, off-heap memory and mapped files
 */
public record ProcStat(double cpuSeconds, long residentBytes) {
    /** USER_HZ, which is 100 on all Linux platforms that Java supports. */
    private static final double TICKS_PER_SECOND = 100;

    /** Field index counted from after the parenthesized command name, which may contain spaces; see proc(5). */
    private static final int UTIME_FIELD = 11;

    private static final int STIME_FIELD = 12;

    /**
     * Reads the current usage of a process.
     *
     * @throws IOException if the process or {@code /proc} does not exist
     */
    public static ProcStat of(long processId) throws IOException {
        Path procDirectory = Path.of("/proc", Long.toString(processId));
        return new ProcStat(
                cpuSeconds(Files.readString(procDirectory.resolve("stat"))),
                residentBytes(Files.readString(procDirectory.resolve("status"))));
    }

    static double cpuSeconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[UTIME_FIELD]) + Long.parseLong(fields[STIME_FIELD])) / TICKS_PER_SECOND;
    }

    static long residentBytes(String status) {
        return status.lines()
                        .filter(line -> line.startsWith("VmRSS:"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                        .findFirst()
                        .orElse(0)
                << 10;
    }
}
