package io.grape.benchmarks.capacity;

import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** The tables of {@link CapacityBenchmark}. Not thread-safe. */
record CapacityReports(Report events, Report space, Report searches, Consumer<String> progress) {
    /** Something that a server does. */
    interface Event {
        void run() throws IOException;
    }

    CapacityReports(Consumer<String> progress) {
        this(
                new Report("Capacity: events"),
                new Report("Capacity: space"),
                new Report("Capacity: top 10 with payloads, one at a time"),
                progress);
    }

    /** Runs an event, and adds its duration and what the whole server used meanwhile. */
    Report.Row time(String name, long pid, Event event) throws IOException {
        double startCpuSeconds = ProcStat.totalCpuSeconds(List.of(pid));
        long startBytes = DiskUsage.of(pid, "").totalBytes();
        long startNs = System.nanoTime();
        event.run();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        progress.accept(String.format(Locale.ROOT, "%s: %.1f s", name, seconds));
        return events.row(name)
                .lower("seconds", 2, seconds)
                .lower("CPU seconds", 1, ProcStat.totalCpuSeconds(List.of(pid)) - startCpuSeconds)
                .lower("MiB read", 1, (DiskUsage.of(pid, "").totalBytes() - startBytes) / ProcStat.MIB);
    }

    void addSpace(String name, long bytes, long points) {
        space.row(name).lower("MiB", 1, bytes / ProcStat.MIB).lower("bytes/point", 0, (double) bytes / points);
    }
}
