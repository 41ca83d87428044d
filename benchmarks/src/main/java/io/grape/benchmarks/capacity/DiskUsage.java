package io.grape.benchmarks.capacity;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.testbed.process.Subprocess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * What a server and its child processes have read from the disk, according to {@code /proc}.
 *
 * @param searchBytes bytes that the threads which run searches have requested
 * @param searchFaults page faults of those threads that started a read
 * @param totalBytes bytes that any thread has requested
 */
record DiskUsage(long searchBytes, long searchFaults, long totalBytes) {
    /** Reads the counters. A thread runs searches if its name contains {@code searchThread}. */
    static DiskUsage of(long pid, String searchThread) {
        ProcessHandle server = ProcessHandle.of(pid).orElseThrow();
        long searchBytes = 0;
        long searchFaults = 0;
        long totalBytes = 0;
        for (ProcessHandle process :
                Stream.concat(Stream.of(server), server.descendants()).toList()) {
            String[] tasks = new File("/proc/" + process.pid() + "/task").list();
            for (String task : tasks == null ? new String[0] : tasks) {
                try {
                    if (task.equals(Long.toString(process.pid()))) {
                        totalBytes += ProcStat.field(ProcStat.read(process.pid(), "io"), "read_bytes");
                    }
                    if (ProcStat.read(process.pid(), "task/" + task + "/comm").contains(searchThread)) {
                        searchBytes +=
                                ProcStat.field(ProcStat.read(process.pid(), "task/" + task + "/io"), "read_bytes");
                        searchFaults += ProcStat.ofThread(process.pid(), task).majorFaults();
                    }
                } catch (UncheckedIOException exited) {
                    // The threads that run searches outlive a measurement.
                }
            }
        }
        return new DiskUsage(searchBytes, searchFaults, totalBytes);
    }

    /** Returns the allocated size of a directory whose files may be deleted meanwhile. */
    static long sizeOf(Path directory) throws IOException {
        String kib = Subprocess.run("sh", "-c", "du -sk \"$0\" 2>/dev/null | cut -f 1", directory.toString());
        return Long.parseLong(kib.strip()) << 10;
    }

    /** Syncs the files of a directory and drops their unmapped pages from the page cache. */
    static void evict(Path directory) throws IOException {
        Subprocess.run(BenchCluster.TIMEOUT, "sync", "--file-system", directory.toString());
        Subprocess.run(
                BenchCluster.TIMEOUT,
                "find",
                directory.toString(),
                "-type",
                "f",
                "-exec",
                "dd",
                "if={}",
                "iflag=nocache",
                "count=0",
                ";");
    }
}
