package io.grape.server.ingress;

import io.grape.cluster.PeriodicTask;
import io.grape.platform.HotPath;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Polls infrequent per-group tasks in round-robin batches. With thousands of groups, polling every task on every duty
 * cycle would dominate an idle node's CPU usage. Not thread-safe.
 */
final class RoundRobinTasks implements PeriodicTask {
    /** Maximum number of tasks polled per call. */
    static final int BATCH_SIZE = 32;

    /** Minimum interval between batches if there is more than one, because each wakeup causes several duty cycles. */
    static final long BATCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final PeriodicTask[] tasks;
    private int next;
    private long lastRunNs;

    RoundRobinTasks(List<PeriodicTask> tasks) {
        this.tasks = tasks.toArray(PeriodicTask[]::new);
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        if (tasks.length > BATCH_SIZE && nowNs - lastRunNs < BATCH_INTERVAL_NS) {
            return 0;
        }
        lastRunNs = nowNs;
        int work = 0;
        int count = Math.min(BATCH_SIZE, tasks.length);
        for (int i = 0; i < count; i++) {
            work += tasks[next].doWork(nowNs);
            next = next + 1 == tasks.length ? 0 : next + 1;
        }
        return work;
    }
}
