package io.grape.vectors.priority;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.StringTokenizer;

/** A thread of this process as Linux schedules it ({@code Documentation/scheduler/sched-stats.rst}). For one other thread, which watches it. */
public final class ScheduledThread implements AutoCloseable {
    private final int id;
    private final RandomAccessFile statistics;
    private final byte[] line = new byte[64];

    /**
     * Since the thread began.
     *
     * @param ranNs    on a processor
     * @param waitedNs for one, while it was ready to run
     */
    public record Times(long ranNs, long waitedNs) {}

    private ScheduledThread(int id) throws IOException {
        this.id = id;
        this.statistics = new RandomAccessFile("/proc/self/task/" + id + "/schedstat", "r");
    }

    /**
     * Finds the oldest thread whose name begins so; none on other systems.
     *
     * @throws IOException if the kernel keeps no such statistics
     */
    public static Optional<ScheduledThread> named(String name) throws IOException {
        List<Integer> ids = ThreadPriority.idsOf(name);
        return ids.isEmpty() ? Optional.empty() : Optional.of(new ScheduledThread(ids.getFirst()));
    }

    /**
     * Asks the system.
     *
     * @throws IOException if the thread has ended
     */
    public Times times() throws IOException {
        statistics.seek(0);
        int length = statistics.read(line);
        StringTokenizer numbers = new StringTokenizer(new String(line, 0, length, StandardCharsets.US_ASCII));
        return new Times(Long.parseLong(numbers.nextToken()), Long.parseLong(numbers.nextToken()));
    }

    /** Gives it the nice value of the process and so many steps; returns whether the system allowed it. */
    public boolean nice(int steps) {
        return ThreadPriority.set(id, steps);
    }

    @Override
    public void close() throws IOException {
        statistics.close();
    }
}
