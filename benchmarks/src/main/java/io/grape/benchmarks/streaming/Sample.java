package io.grape.benchmarks.streaming;

import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.stores.StreamingStore;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The state of a run at one time.
 *
 * @param cpuSeconds CPU time of the server since it was started
 * @param diskMib allocated size of its data directories
 * @param upserted number of points upserted so far
 */
record Sample(long timeNs, double cpuSeconds, double diskMib, int upserted) {
    static Sample of(StreamingStore store, int upserted) throws IOException {
        return new Sample(
                System.nanoTime(),
                ProcStat.totalCpuSeconds(store.pids()),
                allocatedMib(store.dataDirectories()),
                upserted);
    }

    /** Java cannot see the holes of a sparse file. The errors of du are ignored, as the server deletes files meanwhile. */
    private static double allocatedMib(List<Path> directories) throws IOException {
        long kib = 0;
        for (Path directory : directories) {
            kib += Long.parseLong(
                    Subprocess.run("sh", "-c", "du -sk \"$0\" 2>/dev/null | cut -f 1", directory.toString())
                            .strip());
        }
        return kib / 1024.0;
    }

    double secondsSince(Sample start) {
        return (timeNs - start.timeNs) / 1e9;
    }

    double coresSince(Sample start) {
        return (cpuSeconds - start.cpuSeconds) / secondsSince(start);
    }
}
