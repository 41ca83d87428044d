package io.grape.client.internal.session;

import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * A queue of delayed tasks, used to retry requests with a newer shard table.
 *
 * <p>Any thread may add tasks, and the polling thread runs them. Polling an empty queue does not allocate.
 */
final class RetryQueue {
    private final ManyToOneConcurrentLinkedQueue<Entry> incoming = new ManyToOneConcurrentLinkedQueue<>();
    private final List<Entry> scheduled = new ArrayList<>();

    private record Entry(long dueNs, Runnable task) {}

    void add(long dueNs, Runnable task) {
        incoming.add(new Entry(dueNs, task));
    }

    /** Runs the tasks that are due. Any tasks that they add are deferred to a later call. */
    @HotPath
    int doWork(long nowNs) {
        return isEmpty() ? 0 : runDue(nowNs);
    }

    @HotPath
    boolean isEmpty() {
        return incoming.isEmpty() && scheduled.isEmpty();
    }

    private int runDue(long nowNs) {
        drainIncoming();
        int workCount = 0;
        for (int i = 0; i < scheduled.size(); ) {
            Entry entry = scheduled.get(i);
            if (nowNs - entry.dueNs() >= 0) {
                scheduled.remove(i);
                entry.task().run();
                workCount++;
            } else {
                i++;
            }
        }
        return workCount;
    }

    private void drainIncoming() {
        for (Entry entry = incoming.poll(); entry != null; entry = incoming.poll()) {
            scheduled.add(entry);
        }
    }

    /** Runs all tasks immediately at shutdown. Each task detects that the client is closed and fails its request. */
    void runAll() {
        drainIncoming();
        List<Entry> remaining = List.copyOf(scheduled);
        scheduled.clear();
        CallbackInvoker.invokeAll(remaining.size(), i -> remaining.get(i).task().run());
    }
}
