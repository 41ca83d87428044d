package io.grape.node;

import io.grape.platform.HotPath;
import io.grape.store.state.Activity;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Feeds write and search counters to the workload monitor at most once per millisecond. Runs on the pipeline thread.
 */
final class ActivityWatch implements Agent {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Activity activity;
    private final LongSupplier writtenBytes;
    private final LongSupplier searches;
    private final NanoClock clock;
    private long lookedNs;

    /**
     * @param activity the monitor to update
     * @param writtenBytes supplies the journal's write position
     * @param searches supplies the total number of searches
     */
    ActivityWatch(Activity activity, LongSupplier writtenBytes, LongSupplier searches, NanoClock clock) {
        this.activity = activity;
        this.writtenBytes = writtenBytes;
        this.searches = searches;
        this.clock = clock;
        this.lookedNs = clock.nanoTime() - LOOK_NS;
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - lookedNs >= LOOK_NS) {
            lookedNs = nowNs;
            activity.look(writtenBytes.getAsLong(), searches.getAsLong(), nowNs);
        }
        return 0;
    }

    @Override
    public String roleName() {
        return "workload";
    }
}
