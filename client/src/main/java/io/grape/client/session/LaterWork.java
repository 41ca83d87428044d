package io.grape.client.session;

import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * What the polling thread does again after a pause: requests that are sent anew by a newer shard table.
 *
 * <p>Any thread adds; the polling thread runs. Looking allocates nothing while there is nothing to do.
 */
final class LaterWork {
    private final ManyToOneConcurrentLinkedQueue<Item> added = new ManyToOneConcurrentLinkedQueue<>();
    private final List<Item> waiting = new ArrayList<>();

    private record Item(long atNs, Runnable work) {}

    void add(long atNs, Runnable work) {
        added.add(new Item(atNs, work));
    }

    /** Runs what is due; what that adds waits for the next call. */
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

    /** Runs everything at once: the client is closed, which each of them finds out for itself. */
    void runAll() {
        takeOver();
        List<Item> last = List.copyOf(waiting);
        waiting.clear();
        EvenIfOneThrows.forEach(last.size(), i -> last.get(i).work().run());
    }
}
