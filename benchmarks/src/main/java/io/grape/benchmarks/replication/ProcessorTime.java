package io.grape.benchmarks.replication;

import io.grape.benchmarks.cluster.ThreadTimes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What the processes of a contender have had of the processors, in the kernel and outside of it. NaN where the system does not tell.
 *
 * @param seconds         of all their threads
 * @param compilerSeconds of those that compile, which are among them
 */
record ProcessorTime(double seconds, double compilerSeconds) {
    /**
     * Reads it, since the start of the processes.
     *
     * @throws UncheckedIOException if one of them has ended
     */
    static ProcessorTime of(long... processIds) {
        if (!Files.isDirectory(Path.of("/proc/self/task"))) {
            return new ProcessorTime(Double.NaN, Double.NaN);
        }
        try {
            ThreadTimes times = ThreadTimes.of(processIds);
            return new ProcessorTime(times.total(), times.ofCompilers());
        } catch (IOException gone) {
            throw new UncheckedIOException("a member has ended; its log says why", gone);
        }
    }

    /** Returns what was used since an earlier reading. A compiler's thread that has ended meanwhile takes its time with it. */
    ProcessorTime since(ProcessorTime before) {
        return new ProcessorTime(seconds - before.seconds, Math.max(0, compilerSeconds - before.compilerSeconds));
    }

    /** Returns the compilers' share, per cent. */
    double compilerPercent() {
        return 100 * compilerSeconds / seconds;
    }
}
