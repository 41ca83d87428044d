package io.grape.client.session;

import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * A queue of delayed tasks, used to retry requests with a newer shard table.
 *
 * <p>Any thread may add tasks, and the polling thread runs them. Polling an empty queue does not allocate.
 */
final class LaterWork {
    private final ManyToOneConcurrentLinkedQueue<Item> added = new ManyToOneConcurrentLinkedQueue<>();
    private final List<Item> waiting = new ArrayList<>();

    private record Item(long atNs, Runnable work) {}

    void add(long atNs, Runnable work) {
        added.add(new Item(atNs, work));
    }

    /** Runs the tasks that are due. Any tasks that they add are deferred to a later call. */
    @HotPath
    int doWork(long nowNs) {
        return isEmpty() ? 0 : runDue(nowNs);
    }

    @HotPath
    boolean isEmpty() {
        return added.isEmpty() && waiting.isEmpty();
    }

    private int runDue(long nowNs) {
        takeOver();
        int done = 0;
        for (int i = 0; i < waiting.size(); ) {
            Item item = waiting.get(i);
            if (nowNs - item.atNs() >= 0) {
                waiting.remove(i);
                item.work().run();
                done++;
            } else {
                i++;
            }
        }
        return done;
    }

    private void takeOver() {
        for (Item item = added.poll(); item != null; item = added.poll()) {
            waiting.add(item);
        }
    }

    /** Runs all tasks immediately at shutdown. Each task detects that the client is closed and fails its request. */
    void runAll() {
        takeOver();
        List<Item> last = List.copyOf(waiting);
        waiting.clear();
        EvenIfOneThrows.forEach(last.size(), i -> last.get(i).work().run());
    }
}
